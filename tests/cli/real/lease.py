"""Process 0 holds a lease until tick 100, and process 1 takes over at tick 120."""

from parley import Id, Monitor, Node, Parameter, always, message
from parley.problems import OfferedRequest


@message
class TookOver:
    pass


@message
class Answered:
    request: OfferedRequest
    is_served: bool


class OneHolder(Monitor):
    is_over: bool
    is_stale: bool

    def observe(self, who: Id, output: TookOver | Answered) -> None:
        self.is_over |= isinstance(output, TookOver)
        self.is_stale |= self.is_over and isinstance(output, Answered) and output.is_served

    @always
    def no_stale_read(self) -> bool:
        """The old holder serves nothing after the take-over."""
        return not self.is_stale


class Holder(Node):
    monitor = OneHolder
    tolerates_byzantine = False
    trusts_timer: Parameter[bool] = False
    has_expired: bool

    def on_start(self) -> None:
        self.set_timer(100 if self.id == 0 else 120)

    def on_timer(self) -> None:
        self.has_expired = True
        if self.id == 1:
            self.emit(TookOver())

    def on_request(self, sender: Id, request: OfferedRequest) -> None:
        self.emit(Answered(request, not self.has_expired if self.trusts_timer else self.now() < 100))
