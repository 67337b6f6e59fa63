"""Runs the handlers of mutated.py without Parley's engines: each message takes a tick, and each timer is on time."""

import collections
import types
from typing import Any

from mutated import Mutated

HANDLERS = {name: one for name, one in vars(Mutated).items() if isinstance(one, types.FunctionType)}


class Process:
    def __init__(self, run: "Run", id_: int, parameters: dict[str, Any]) -> None:
        self.run, self.id, self.n = run, id_, run.n
        self.has_voted = self.has_decided = self.value = self.leads = self.is_ready = False
        self.count = self.contact = 0
        self.heard: set[int] = set()
        vars(self).update(parameters)

    def send(self, to: int, message: object) -> None:
        if self.run.sent != self.run.lost:
            self.run.in_flight.append((self.run.now + 1, self.id, to, message))
        self.run.sent += 1

    def broadcast(self, message: object) -> None:
        for to in range(self.n):
            if to != self.id:
                self.send(to, message)

    def set_timer(self, ticks: int, timer: int) -> None:
        self.run.timers[self.id, timer] = self.run.now + ticks

    def now(self) -> int:
        return self.run.now

    def emit(self, _value: bool) -> None:
        self.run.waiting.discard(self.id)


class Run:
    """`lost` is the number of the one message that never arrives."""

    def __init__(self, n: int, parameters: dict[str, Any], lost: int | None) -> None:
        self.n, self.lost, self.now, self.sent = n, lost, 0, 0
        self.waiting = set(range(n))
        self.in_flight: collections.deque[tuple[int, int, int, object]] = collections.deque()
        self.timers: dict[tuple[int, int], int] = {}
        self.processes = [type("Plain", (Process,), HANDLERS)(self, id_, parameters) for id_ in range(n)]

    def stalls(self, ticks: int) -> bool:
        for process in self.processes:
            process.on_start()
        while self.waiting and self.now < ticks and (self.in_flight or self.timers):
            if self.in_flight and self.in_flight[0][0] <= min(self.timers.values(), default=self.now + 1):
                self.now, sender, to, message = self.in_flight.popleft()
                self.processes[to].on_message(sender, message)
            else:
                owner, timer = min(self.timers, key=self.timers.__getitem__)
                self.now = self.timers.pop((owner, timer))
                self.processes[owner].on_timer(timer)
        return bool(self.waiting)
