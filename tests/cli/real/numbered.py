"""Process 1 numbers its requests for process 0, which notices a gap. Each start of process 0 is an output."""

from parley import Id, Monitor, Node, Parameter, always, each_process, message
from parley.problems import OfferedRequest


@message
class Started:
    pass


@message
class Entry:
    number: int


class Starts(Monitor):
    sees_restarted = True
    starts: int

    def observe(self, who: Id, output: Started | OfferedRequest) -> None:
        self.starts += output == Started() and who in self.correct

    @always
    def starts_once(self) -> bool:
        """A correct process does not start again."""
        return self.starts <= 1


class Numbered(Node):
    monitor = Starts
    tolerates_byzantine = False
    step: Parameter[int] = 1
    sent: int
    count: int
    last: int

    def on_start(self) -> None:
        if self.id == 0:
            self.emit(Started())

    def on_request(self, sender: Id, request: OfferedRequest) -> None:
        self.sent += 1
        self.send(0, Entry(self.sent))
        self.emit(request)

    def on_entry(self, sender: Id, entry: Entry) -> None:
        self.count += self.step
        self.last = max(self.last, entry.number)

    @each_process
    def no_gaps(self) -> bool:
        """Process 0 has counted every entry once."""
        return self.count == self.last
