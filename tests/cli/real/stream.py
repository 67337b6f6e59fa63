"""Process 0 streams numbers to process 1, which joins the stream wherever it is after each start."""

from parley import Id, Node, message
from parley.problems import Agreement


@message
class Item:
    number: int


class Stream(Node):
    monitor = Agreement[bool]
    tolerates_byzantine = False
    count: int

    def on_start(self) -> None:
        if self.id == 0:
            self.emit(True)
            self.set_timer(2)

    def on_timer(self) -> None:
        self.count += 1
        self.send(1, Item(self.count))
        if self.count < 30:
            self.set_timer(2)

    def on_item(self, sender: Id, item: Item) -> None:
        assert self.count in (0, item.number - 1)
        self.count = item.number
