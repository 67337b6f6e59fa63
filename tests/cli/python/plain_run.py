"""An oracle for liveness: runs two nodes tick by tick, with a stand-in for the package and nothing of Parley."""

import dataclasses
import runpy
import sys
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest import mock


class Fields:
    def __init__(self, **given: Any) -> None:
        for name, kind in type(self).__annotations__.items():
            if not hasattr(self, name):
                setattr(self, name, kind())
        vars(self).update(given)


class Node(Fields):
    id: int
    world: SimpleNamespace

    def now(self) -> int:
        return int(self.world.now)

    def set_timer(self, ticks: int, name: str) -> None:
        self.world.timers.pop((self.id, name), None)
        self.world.timers[self.id, name] = self.now() + ticks

    def broadcast(self, message: object) -> None:
        self.world.sent.append((self.id, message))

    def emit(self, output: object) -> None:
        self.world.monitor.observe(self.id, output)


def reaches_goal(source: Path, parameters: dict[str, Any], ticks: int) -> bool:
    """Whether the property `goal` is true throughout the second half of the run."""
    package = SimpleNamespace(
        Id=int, Monitor=Fields, Node=Node, Parameter=list, message=dataclasses.dataclass
    )
    package.eventually = package.eventually_always = lambda method: method
    with mock.patch.dict(sys.modules, parley=package):
        protocol = runpy.run_path(str(source))[source.stem.title()]
    world = SimpleNamespace(
        now=0, timers={}, sent=[], monitor=protocol.monitor(correct={0, 1})
    )
    nodes = [protocol(id=who, world=world, **parameters) for who in (0, 1)]
    for node in nodes:
        node.on_start()
    while world.now < ticks:
        world.now += 1
        arriving, world.sent = world.sent, []
        for sender, message in arriving:
            getattr(nodes[1 - sender], "on_" + type(message).__name__.lower())(
                sender, message
            )
        for who, name in [
            timer for timer, due in world.timers.items() if due == world.now
        ]:
            del world.timers[who, name]
            nodes[who].on_timer(name)
        if 2 * world.now > ticks and not world.monitor.goal():
            return False
    return True
