"""A trusted dealer, which is not among the fallible processes, hands out a value."""
from parley import Id, Node, message
from parley.problems import Agreement


@message
class Deal:
    value: int

class Process(Node):
    monitor = Agreement[int]

    def fallible(self) -> list[Id]:
        return list(range(1, self.n))

    def on_start(self) -> None:
        if self.id == 0:
            self.send_all(Deal(7))

    def on_deal(self, sender: Id, m: Deal) -> None:
        if sender == 0:
            self.emit(m.value)
