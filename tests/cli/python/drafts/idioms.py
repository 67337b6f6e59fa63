"""A weighted echo broadcast in everyday Python. Half of the stake is too small a quorum."""
from collections import deque
from typing import Literal, NamedTuple

from parley import Id, Node, Parameter
from parley.problems import ConsistentBroadcast


class Msg(NamedTuple):
    kind: Literal["init", "echo"]
    value: int


class Tally:
    def __init__(self) -> None:
        self.first: dict[Id, int] = {}


class Broadcast(Node):
    monitor = ConsistentBroadcast[int]
    sender: Parameter[Id] = 0
    value: Parameter[int] = 1
    stake: Parameter[list[float]] = [0.25, 0.25, 0.25, 0.25]  # noqa: RUF012

    def __init__(self) -> None:
        self.tally: Tally = Tally()
        self.recent: deque[Msg] = deque(maxlen=4)
        self.delivered: bool = False

    def validate(self):
        return None if len(self.stake) == self.n else ("n", "must match the stake")

    def on_start(self) -> None:
        if self.id == self.sender:
            self.set_timer(1.5)

    def on_timer(self) -> None:
        self.send_all(Msg("init", self.value))

    def on_msg(self, sender: Id, m: Msg) -> None:
        self.recent.append(m)
        if m.kind == "init" and sender == self.sender and self.id not in self.tally.first:
            self.send_all(Msg("echo", m.value))
        elif m.kind == "echo":
            value = self.tally.first.setdefault(sender, m.value)
            if not self.delivered and sum(self.stake[p] for p, v in self.tally.first.items() if v == value) >= 0.5:
                self.delivered = True
                self.emit(value)
