"""Process i holds a lock from tick 100 i for 100 ticks. From tick `breaks_at`, process 1 is not sane."""

from parley import Id, Monitor, Node, Parameter, always, each_process
from parley.problems import OfferedRequest


class Holders(Monitor):
    uniform = True
    holders: set[Id]

    def observe(self, who: Id, holds: bool | OfferedRequest) -> None:
        if isinstance(holds, bool):
            self.holders = self.holders | {who} if holds else self.holders - {who}

    @always
    def exclusion(self) -> bool:
        """At most one correct process holds the lock."""
        return len(self.holders & self.correct) <= 1


class Slots(Node):
    monitor = Holders
    tolerates_byzantine = False
    overstays: Parameter[int] = 0
    breaks_at: Parameter[int] = -1
    throws_from: Parameter[int] = 10**6
    is_broken: bool

    def on_start(self) -> None:
        assert self.now() < self.throws_from
        if self.id == 0:
            self.emit(True)
        self.set_timer(1)

    def on_timer(self) -> None:
        self.is_broken |= self.id == 1 and self.now() == self.breaks_at
        if self.now() == 100 * self.id:
            self.emit(True)
        if self.now() == 100 * self.id + 100 + self.overstays:
            self.emit(False)
        self.set_timer(1)

    def on_request(self, sender: Id, request: OfferedRequest) -> None:
        self.emit(request)

    @each_process
    def sane(self) -> bool:
        """No process is broken."""
        return not self.is_broken
