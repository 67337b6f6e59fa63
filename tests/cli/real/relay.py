"""A request goes to the next process and back, and is then done: two message delays."""
from parley import Id, Monitor, Node, Parameter, always, message
from parley.problems import OfferedRequest


@message
class Ping:
    request: OfferedRequest


@message
class Pong:
    request: OfferedRequest


class Returns(Monitor):
    is_intact: bool = True

    def observe(self, who: Id, request: OfferedRequest) -> None:
        self.is_intact &= len(request.payload) == 7

    @always
    def intact(self) -> bool:
        """A payload comes back with its seven bytes."""
        return self.is_intact


class Relay(Node):
    monitor = Returns
    flaw: Parameter[str] = ""

    def on_request(self, sender: Id, request: OfferedRequest) -> None:
        if self.flaw == "throws" and request.number == 3:
            raise ValueError("the fourth request")
        if self.flaw != "forgets" or request.number % 2:
            self.send((self.id + 1) % self.n, Ping(request))

    def on_ping(self, sender: Id, ping: Ping) -> None:
        is_cut = self.flaw == "cuts" and ping.request.number == 3
        self.send(sender, Pong(OfferedRequest(3, b"") if is_cut else ping.request))

    def on_pong(self, sender: Id, pong: Pong) -> None:
        if self.flaw == "swaps" and pong.request.number == 3:
            return self.emit(OfferedRequest(3, b"another"))
        for _ in range(3 if self.flaw == "repeats" and pong.request.number in (3, 4) else 1):
            self.emit(pong.request)
