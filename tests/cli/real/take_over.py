"""Process 0 leads at once, and process 1 takes over after `delay` without asking. Both have durable state."""

from parley import Durable, Id, Monitor, Node, Parameter, always, each_pair, message
from parley.problems import OfferedRequest


@message
class Leads:
    pass


class OneLeader(Monitor):
    leaders: set[Id]

    def observe(self, who: Id, output: Leads | OfferedRequest) -> None:
        if isinstance(output, Leads):
            self.leaders.add(who)

    @always
    def one_leader(self) -> bool:
        """No two correct processes lead."""
        return len(self.correct & self.leaders) <= 1


class Candidate(Node):
    monitor = OneLeader
    tolerates_byzantine = False
    delay: Parameter[int] = 1
    term: Durable[int]

    def on_start(self) -> None:
        if self.id < 2:
            self.set_timer(1 + self.id * self.delay)

    def on_timer(self) -> None:
        self.term += 1
        self.persist()
        self.emit(Leads())

    def on_request(self, sender: Id, request: OfferedRequest) -> None:
        self.emit(request)

    @each_pair
    def one_has_a_term(self, other: "Candidate") -> bool:
        """No two processes that are up have led."""
        return self.id == other.id or not (self.term and other.term)
