"""Process 0 decides at once, and the others after 100 ticks. Where they `differ`, that violates uniform agreement."""

from parley import Id, Monitor, Node, Parameter, always, message
from parley.problems import OfferedRequest


@message
class Decided:
    value: int


class Decisions(Monitor):
    uniform = True
    values: set[int]
    deciders: set[int]
    has_repeated: bool

    def observe(self, who: Id, output: Decided | OfferedRequest) -> None:
        if isinstance(output, Decided):
            self.values.add(output.value)
            self.has_repeated |= who in self.deciders
            self.deciders.add(who)

    @always
    def agreement(self) -> bool:
        """No two processes decide differently, even if one stops later."""
        return len(self.values) <= 1

    @always
    def once(self) -> bool:
        """No process decides twice."""
        return not self.has_repeated


class Decider(Node):
    monitor = Decisions
    tolerates_byzantine = False
    differ: Parameter[bool] = False

    def on_start(self) -> None:
        if self.id == 0:
            self.emit(Decided(0))
        else:
            self.set_timer(100)

    def on_timer(self) -> None:
        self.emit(Decided(int(self.differ)))

    def on_request(self, sender: Id, request: OfferedRequest) -> None:
        self.emit(request)
