"""A process serves its requests in order, and takes `service` ticks for each."""

from parley import Id, Monitor, Node, Parameter, always
from parley.problems import OfferedRequest


class InOrder(Monitor):
    last: int = -1
    is_in_order: bool = True

    def observe(self, who: Id, request: OfferedRequest) -> None:
        self.is_in_order &= request.number > self.last
        self.last = request.number

    @always
    def in_order(self) -> bool:
        """No request overtakes another."""
        return self.is_in_order


class Server(Node):
    monitor = InOrder
    service: Parameter[int] = 1
    queue: list[OfferedRequest]

    def on_request(self, sender: Id, request: OfferedRequest) -> None:
        self.queue.append(request)
        if len(self.queue) == 1:
            self.set_timer(self.service)

    def on_timer(self) -> None:
        self.emit(self.queue.pop(0))
        if self.queue:
            self.set_timer(self.service)
