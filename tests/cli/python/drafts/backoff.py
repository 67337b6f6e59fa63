"""A correct stubborn broadcast, whose timeout doubles and is capped where it is used."""
from parley import Id, Node, Parameter, message
from parley.problems import ConsistentBroadcast


@message
class Data:
    value: int

@message
class Ack:
    pass

class Stubborn(Node):
    monitor = ConsistentBroadcast[int]
    tolerates_byzantine = False
    sender: Parameter[Id] = 0
    value: Parameter[int] = 1
    timeout: int = 10
    acked: set[Id]
    delivered: bool

    def on_start(self) -> None:
        if self.id == self.sender:
            self.on_timer()

    def on_timer(self) -> None:
        if len(self.acked) < self.n:
            self.send_all(Data(self.value))
            self.set_timer(min(self.timeout, 1000))
            self.timeout *= 2

    def on_data(self, sender: Id, m: Data) -> None:
        self.send(sender, Ack())
        if not self.delivered:
            self.delivered = True
            self.emit(m.value)

    def on_ack(self, sender: Id, m: Ack) -> None:
        self.acked.add(sender)
