"""A process counts messages to itself, beside a state of a given size. Its invariant is false at one count."""

from parley import Id, Node, Parameter, each_process, message
from parley.problems import Agreement


@message
class Again:
    pass


class Blink(Node):
    monitor = Agreement[int]
    size: Parameter[int] = 1
    wrong_at: Parameter[int] = -1
    ballast: bytes
    count: int

    def on_start(self) -> None:
        self.ballast = bytes(self.size)
        self.emit(0)
        self.send(self.id, Again())

    def on_again(self, sender: Id, again: Again) -> None:
        self.count += 1
        self.send(self.id, again)

    @each_process
    def is_right(self) -> bool:
        """The count is not `wrong_at`."""
        return self.count != self.wrong_at
