"""Consistent broadcast by echoes. It tolerates t < n/3 Byzantine processes."""

from parley import Id, Node, Parameter, Sorted, message
from parley.problems import ConsistentBroadcast


@message
class Announce:
    value: int

@message
class Echo:
    value: int

class Broadcast(Node):
    monitor = ConsistentBroadcast[int]
    resilience = 3

    sender: Parameter[Id] = 0
    value: Parameter[int] = 1

    echoes: Sorted[dict[Id, int]]  # the first echo of each process
    delivered: bool = False

    def on_start(self) -> None:
        if self.id == self.sender:
            self.send_all(Announce(self.value))

    def on_announce(self, sender: Id, announce: Announce) -> None:
        if sender == self.sender and self.id not in self.echoes:
            self.send_all(Echo(announce.value))

    def on_echo(self, sender: Id, echo: Echo) -> None:
        value = self.echoes.setdefault(sender, echo.value)
        # Two quorums share a correct process, which echoes only one value. Lower this to see a counterexample.
        quorum = (self.n + self.t) // 2 + 1
        if not self.delivered and list(self.echoes.values()).count(value) >= quorum:
            self.delivered = True
            self.emit(value)
