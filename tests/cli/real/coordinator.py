"""A rotating coordinator in synchronous rounds. Each tells the others its estimate, and then decides."""

from parley import Id, Node, message
from parley.problems import Agreement


@message
class Estimate:
    value: int


class Coordinator(Node):
    monitor = Agreement[int]
    tolerates_byzantine = False
    estimate: int

    def on_start(self) -> None:
        self.estimate = self.id
        self.set_timer(10 + 50 * self.id)

    def on_timer(self) -> None:
        self.broadcast(Estimate(self.estimate))
        self.emit(self.estimate)

    def on_estimate(self, sender: Id, estimate: Estimate) -> None:
        self.estimate = estimate.value
