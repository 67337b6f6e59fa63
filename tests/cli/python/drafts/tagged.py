"""Echo broadcast whose messages name their kind in a string. The quorum is one too small."""
from parley import Id, Node, Parameter, Sorted, message
from parley.problems import ConsistentBroadcast


@message
class Msg:
    kind: str
    value: int

class Broadcast(Node):
    monitor = ConsistentBroadcast[int]
    resilience = 3
    sender: Parameter[Id] = 0
    value: Parameter[int] = 1
    echoes: Sorted[dict[Id, int]]
    delivered: bool

    def on_start(self) -> None:
        if self.id == self.sender:
            self.send_all(Msg("init", self.value))

    def on_msg(self, sender: Id, m: Msg) -> None:
        if m.kind == "init" and sender == self.sender and self.id not in self.echoes:
            self.send_all(Msg("echo", m.value))
        elif m.kind == "echo":
            value = self.echoes.setdefault(sender, m.value)
            if not self.delivered and list(self.echoes.values()).count(value) >= (self.n + self.t) // 2:
                self.delivered = True
                self.emit(value)
