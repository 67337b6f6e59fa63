"""Process 1 holds a lock from tick 5 to 25, and process 2 from 70 to 90. Each logs a change before it says so."""

from parley import Durable, Id, Node, message
from parley.problems import MutualExclusion


@message
class Unused:
    pass


class Holder(Node):
    monitor = MutualExclusion
    tolerates_byzantine = False
    resilience = 2
    holds: Durable[bool]
    has_begun: Durable[bool]

    def on_start(self) -> None:
        if self.id and not self.has_begun:
            self.set_timer(5 if self.id == 1 else 70)

    def on_timer(self) -> None:
        self.holds = not self.holds
        self.has_begun = True
        self.persist()
        self.emit(self.holds)
        if self.holds:
            self.set_timer(20)

    def on_unused(self, sender: Id, unused: Unused) -> None:
        pass
