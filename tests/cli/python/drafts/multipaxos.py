"""Multi-Paxos with a commit index in its heartbeats. The parameter `flaw` plants a bug."""

from parley import Durable, Id, Node, Parameter, message
from parley.problems import ReplicatedLog


@message
class Prepare:
    ballot: int


@message
class Accept:
    ballot: int
    slot: int
    value: int


@message
class Promise:
    ballot: int
    accepted: tuple[Accept, ...]


@message
class Accepted:
    ballot: int
    slot: int


@message
class Heartbeat:
    ballot: int
    chosen: int


class Server(Node):
    monitor = ReplicatedLog[int]
    resilience = 2
    tolerates_byzantine = False
    flaw: Parameter[str] = "none"

    promised: Durable[int]
    accepted: Durable[dict[int, Accept]]
    ballot: int
    promises: dict[Id, Promise]
    proposals: list[int]
    acks: set[tuple[int, Id]]
    learned: int

    def on_start(self) -> None:
        self.set_timer((20, 40))

    def on_timer(self) -> None:
        self.ballot = (self.promised // self.n + 1) * self.n + self.id
        self.promises, self.proposals = {}, []
        self.acks = set()
        self.send_all(Prepare(self.ballot))

    def on_prepare(self, sender: Id, m: Prepare) -> None:
        if m.ballot > self.promised:
            self.promised = m.ballot
            if self.flaw != "promise_not_saved" or sender == self.id:
                self.persist()
            self.set_timer((20, 40))
            self.send(sender, Promise(m.ballot, tuple(self.accepted.values())))

    def on_promise(self, sender: Id, m: Promise) -> None:
        if self.proposals or not self.ballot or (m.ballot != self.ballot and self.flaw != "old_promises"):
            return
        self.promises[sender] = m
        if 2 * len(self.promises) > self.n:
            known = [one for promise in self.promises.values() for one in promise.accepted]
            best = {one.slot: one.value for one in sorted(known, key=lambda one: one.ballot)}
            self.proposals = [best.get(slot, self.ballot) for slot in range(2)]
            for slot, value in enumerate(self.proposals):
                self.send_all(Accept(self.ballot, slot, value))

    def on_accept(self, sender: Id, m: Accept) -> None:
        if m.ballot < self.promised:
            return
        if self.flaw != "accept_keeps_promise":
            self.promised = m.ballot
        if self.flaw != "keeps_old_ballot" or m.slot not in self.accepted or self.accepted[m.slot].value != m.value:
            self.accepted[m.slot] = m
        self.persist()
        self.send(sender, Accepted(m.ballot, m.slot))

    def on_accepted(self, sender: Id, m: Accepted) -> None:
        if m.ballot == self.ballot and self.proposals:
            self.acks.add((m.slot, sender))
            chosen = 0
            while chosen < 2 and 2 * sum(slot == chosen for slot, _ in self.acks) > self.n:
                chosen += 1
            if chosen > self.learned:
                for slot in range(self.learned, chosen):
                    self.emit((slot, self.proposals[slot]))
                self.learned = chosen
                self.broadcast(Heartbeat(self.ballot, chosen))

    def on_heartbeat(self, sender: Id, m: Heartbeat) -> None:
        while self.learned < m.chosen and self.learned in self.accepted:
            own = self.accepted[self.learned]
            if own.ballot != m.ballot and self.flaw != "learns_own_value":
                return
            self.emit((self.learned, own.value))
            self.learned += 1
