"""A process is settled for one tick in 31, or for good if it `stays`."""

from parley import Id, Monitor, Node, Parameter, eventually_always
from parley.problems import OfferedRequest


class Settles(Monitor):
    is_settled: bool

    def observe(self, who: Id, output: OfferedRequest | bool) -> None:
        if isinstance(output, bool):
            self.is_settled = output

    @eventually_always
    def settled(self) -> bool:
        """The process settles for good."""
        return self.is_settled


class Flapper(Node):
    monitor = Settles
    stays: Parameter[bool] = False
    is_settled: bool

    def on_start(self) -> None:
        self.set_timer(30)

    def on_timer(self) -> None:
        self.is_settled = self.stays or not self.is_settled
        self.emit(self.is_settled)
        self.set_timer(1 if self.is_settled else 30)

    def on_request(self, sender: Id, request: OfferedRequest) -> None:
        self.emit(request)
