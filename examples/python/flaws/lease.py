"""examples/flaws/lease: holder and servers both wait 100 ticks, which is safe only without clock drift."""

import enum

from parley import Id, Nat, Node, Parameter, message
from parley.problems import MutualExclusion


@message
class Ask:
    attempt: Nat


@message
class Grant:
    attempt: Nat


class Timer(enum.Enum):
    TRY = enum.auto()
    LEASE_ENDS = enum.auto()
    PROMISE_ENDS = enum.auto()


class Lease(Node):
    monitor = MutualExclusion
    tolerates_byzantine = False
    attempts: Parameter[Nat] = 6
    fixed: Parameter[bool] = False

    attempt: Nat
    asking: bool
    leading: bool
    promised: bool
    grants: set[Id]

    def on_start(self) -> None:
        if self.attempt < self.attempts:
            self.set_timer((1, 200), Timer.TRY)

    def on_timer(self, timer: Timer) -> None:
        if timer is Timer.TRY:
            self.asking = True
            self.set_timer(20 if self.fixed else 100, Timer.LEASE_ENDS)  # FLAW
            if self.promise():
                self.grants.add(self.id)
            self.attempt += 1
            self.broadcast(Ask(self.attempt))
        elif timer is Timer.LEASE_ENDS:
            if self.leading:
                self.emit(False)
            self.asking, self.leading, self.grants = False, False, set()
            self.on_start()
        else:
            self.promised = False

    def promise(self) -> bool:
        if self.promised:
            return False
        self.set_timer(100, Timer.PROMISE_ENDS)
        self.promised = True
        return True

    def on_ask(self, sender: Id, ask: Ask) -> None:
        if self.promise():
            self.send(sender, Grant(ask.attempt))

    def on_grant(self, sender: Id, grant: Grant) -> None:
        if self.asking and grant.attempt == self.attempt:
            self.grants.add(sender)
            if not self.leading and 2 * len(self.grants) > self.n:
                self.leading = True
                self.emit(True)
