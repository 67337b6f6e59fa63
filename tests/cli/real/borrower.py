"""Process 0 holds a token for `hold` ticks, in which it takes `steps` steps. Process 1 takes it later."""

from parley import Id, Monitor, Node, Parameter, always, eventually, message


@message
class Holds:
    is_held: bool


class OneHolds(Monitor):
    holders: set[Id]

    def observe(self, who: Id, output: Holds) -> None:
        self.holders = self.holders | {who} if output.is_held else self.holders - {who}

    @always
    def one_holds(self) -> bool:
        """No two processes hold the token."""
        return len(self.holders) <= 1

    @eventually
    def all_return(self) -> bool:
        """No correct process keeps the token."""
        return not self.holders & self.correct


@message
class Work:
    left: int


class Borrower(Node):
    monitor = OneHolds
    tolerates_byzantine = False
    hold: Parameter[int] = 1
    steps: Parameter[int] = 0

    def on_start(self) -> None:
        if self.id == 0:
            self.emit(Holds(True))
            self.send(self.id, Work(self.steps))
        if self.id < 2:
            self.set_timer((1 + self.id) * self.hold)

    def on_work(self, sender: Id, work: Work) -> None:
        if work.left > 0:
            self.send(self.id, Work(work.left - 1))

    def on_timer(self) -> None:
        self.emit(Holds(self.id == 1))
