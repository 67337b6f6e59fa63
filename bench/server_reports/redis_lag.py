"""The lag of a stream's consumer group is the number of entries that it has not yet been given."""

import random

from parley_workload import Operation, Request, Turn

READS = {"lag"}


def generate(turn: Turn) -> Request:
    return random.choice(["append", "append", "take", "lag"]), {"key": turn.number // 100}


def part(operation: Operation) -> object:
    return operation.arguments["key"]


class Model:
    waiting = 0

    def append(self, key: int) -> None:
        self.waiting += 1

    def take(self, key: int) -> bool:
        found = self.waiting > 0
        self.waiting -= found
        return found

    def lag(self, key: int) -> int:
        return self.waiting
