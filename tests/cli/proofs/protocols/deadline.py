"""Each process decides at its deadline, which it may extend at a ping or at a beat of its own."""

from typing import Literal

from parley import Id, Node, Parameter, message
from parley.problems import Agreement


@message
class Ping:
    pass


class Waiter(Node):
    monitor = Agreement[int]
    resilience = 3

    extends: Parameter[Literal["first_ping", "any_ping", "second_ping", "beat"]] = "first_ping"
    has_beats: Parameter[bool] = False

    heard: set[Id]
    has_decided: bool

    def on_start(self) -> None:
        self.broadcast(Ping())
        self.set_timer(100, "deadline")
        if self.has_beats:
            self.set_timer(10, "beat")

    def on_ping(self, sender: Id, ping: Ping) -> None:
        is_first = sender not in self.heard
        self.heard.add(sender)
        if self.extends == "second_ping" and not is_first:
            self.heard.discard(sender)
        if is_first or self.extends == "any_ping":
            self.extend()

    def on_timer(self, timer: Literal["deadline", "beat"]) -> None:
        if timer == "deadline":
            self.has_decided = True
            self.emit(0)
            return
        self.broadcast(Ping())
        self.set_timer(10, "beat")
        if self.extends == "beat":
            self.extend()

    def extend(self) -> None:
        if not self.has_decided:
            self.set_timer(100, "deadline")
