"""Only one process may answer. Without requests, process 0 answers at once, and process 1 after `delay`."""

from parley import (
    Id,
    Monitor,
    Node,
    Parameter,
    always,
    each_process,
    each_step,
    eventually,
)
from parley.problems import OfferedRequest


class OneAnswers(Monitor):
    answering: set[int]

    def observe(self, who: Id, request: OfferedRequest) -> None:
        self.answering.add(who)

    @always
    def one_answers(self) -> bool:
        """No second process answers."""
        return len(self.answering) <= 1

    @eventually
    def is_answered(self) -> bool:
        """Some process answers."""
        return len(self.answering) > 0


class Claimant(Node):
    monitor = OneAnswers
    tolerates_byzantine = False
    awaits_requests: Parameter[bool] = False
    delay: Parameter[int] = 1
    most: Parameter[int] = 10**6
    forgets_at: Parameter[int] = -1
    waiting: list[OfferedRequest]
    taken: int

    def on_start(self) -> None:
        if not self.awaits_requests and self.id == 0:
            self.emit(OfferedRequest(0, b""))
        elif not self.awaits_requests and self.id == 1:
            self.on_request(self.id, OfferedRequest(1, b""))

    def on_request(self, sender: Id, request: OfferedRequest) -> None:
        self.taken = 0 if self.taken == self.forgets_at else self.taken + 1
        self.waiting.append(request)
        if len(self.waiting) == 1:
            self.set_timer(self.delay)

    def on_timer(self) -> None:
        while self.waiting:
            self.emit(self.waiting.pop(0))

    @each_process
    def takes_few(self) -> bool:
        """A process takes at most `most` requests."""
        return self.taken <= self.most

    @each_step
    def counts_up(self, before: "Claimant") -> bool:
        """The count of requests never falls."""
        return self.taken >= before.taken
