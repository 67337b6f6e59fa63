"""Two processes hand the lead to each other, each after a term of some heartbeats."""

from parley import Id, Monitor, Node, Parameter, eventually, eventually_always, message


@message
class Lead:
    left: int


class Led(Monitor):
    has_leader: bool

    def observe(self, who: Id, leads: bool) -> None:
        self.has_leader = leads

    @eventually_always
    def goal(self) -> bool:
        return self.has_leader

    @eventually
    def recurs(self) -> bool:
        return self.has_leader


class Flaps(Node):
    monitor = Led
    handovers: Parameter[int] = -1  # negative: without end
    term: Parameter[int] = 1
    counts: Parameter[bool] = False  # so that no state returns
    rests: Parameter[bool] = False  # the last leader stops its timer
    left: int
    age: int

    def on_start(self) -> None:
        if self.id == 0:
            self.on_lead(self.id, Lead(self.handovers))

    def on_lead(self, sender: Id, lead: Lead) -> None:
        self.left = lead.left
        self.emit(True)
        self.set_timer(10, "beat")

    def on_timer(self, name: str) -> None:
        self.age = (self.age + 1) % self.term
        if self.age == 0 and self.left != 0:
            self.emit(False)
            self.broadcast(Lead(self.left - (self.left > 0 or self.counts)))
        elif self.left != 0 or not self.rests:
            self.set_timer(10, name)

    def validate(self) -> tuple[str, str] | None:
        return None if self.n == 2 else ("n", "must be 2")
