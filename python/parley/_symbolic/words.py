"""The numbers by which the engine knows things, and what has been learned about the code."""

from collections.abc import Callable, Hashable
from typing import Any, NamedTuple

SELF, ANONYMOUS, ALL_OTHERS = -2, -1, -3
ABSENT = 0
PARAMETER, COUNTER, SIGNERS = range(3)

Constraint = tuple[tuple[tuple[int, int], ...], int]  # terms + constant >= 0
Test = tuple[int, int, bool]  # a cell, a value, and whether they must be equal
Pattern = frozenset[frozenset[Test]]
Name = tuple[Any, ...]  # of a tally: its field, its keys, and how often each part has been emptied


class Sort(NamedTuple):
    """What the code tells apart among the integers of some fields, which it mixes (integers.py)."""

    fields: frozenset[str]
    is_open: bool  # they may hold any integer, and not only the exact ones
    exact: frozenset[int]
    cuts: frozenset[int]  # at which a range begins
    needs: frozenset[tuple[int, int]] = frozenset()  # a member of a range, and how many unlisted ones it must show


class Numbering:
    """Keeps each thing with a description, of which the engine is told once."""

    def __init__(self) -> None:
        self.numbers: dict[Hashable, int] = {}
        self.things: list[Any] = []
        self._descriptions: list[Any] = []
        self.told = 0

    def number(self, key: Hashable, thing: Any = None, describe: Callable[[], Any] = lambda: None) -> int:
        if key not in self.numbers:
            description = describe()
            self.numbers[key] = len(self.things)
            self.things.append(thing)
            self._descriptions.append(description)
        return self.numbers[key]

    def add(self, description: Hashable) -> None:
        self.number(description, None, lambda: description)

    def news(self) -> list[Any]:
        told, self.told = self.told, len(self.things)
        return self._descriptions[told:]


class Words:
    def __init__(self) -> None:
        self.variables, self.statements, self.outputs, self.timers = (Numbering() for _ in range(4))
        self.cells, self.entries, self.facts, self.comparisons = (Numbering() for _ in range(4))
        self.entries.number(None)  # ABSENT
        for name in "nt":
            self.variables.number(name, PARAMETER, {"kind": PARAMETER, "name": name}.copy)

        # Lessons. Paths that were found without one are wrong, so the search then begins anew.
        self.is_stale = False
        self.names: list[int] = []
        self.sorts: dict[str, Sort] = {}  # by field
        self.counts: list[str] = []  # the integer fields that count messages
        self.hiding: list[str] = []  # the fields that lose entries under the last integer of a range (further.py)
        self.compounds: list[Pattern] = []  # of counters that span several cells
        self.quorums: list[Any] = []  # for which certificates in messages are tested
        self.keys: dict[Name, list[Any]] = {}  # that a dict of tallies has had
        self.may_be_empty: set[str] = set()  # the fields in which a key may have an empty tally
        self.orders_unlisted: list[bool] = []  # not empty if the code orders two unlisted integers of one range

        # What the paths so far rely on.
        self.listed: set[Name] = set()
        self.taken_for_filled: set[str] = set()
        self.integers: dict[str, list[Any]] = {}  # by field
        self.in_messages: set[int] = set()
        self.tally_values: dict[Any, list[Any]] = {}  # that the entries of a field may have
        self.keys_used: dict[Name, dict[Hashable, Any]] = {}

        self.most_names = 0
        self.given: list[int] = []  # the integers with which each field begins
        self.is_byzantine = True
        self.has_unlisted = False
        self.ask: Callable[[list[list[Constraint]]], list[bool]] = lambda conditions: []

    def learn(self, lessons: list[Any], lesson: object) -> None:
        if lesson not in lessons:
            lessons.append(lesson)
            self.is_stale = True

    def learn_key(self, name: Name, key: object) -> None:
        if key not in (keys := self.keys.setdefault(name, [])):
            keys.append(key)
            self.is_stale |= name in self.listed

    def keys_of(self, name: Name) -> list[Any]:
        self.listed.add(name)
        return list(self.keys.get(name, ()))

    def learn_may_be_empty(self, field: str) -> None:
        self.is_stale |= field in self.taken_for_filled and field not in self.may_be_empty
        self.may_be_empty.add(field)

    def begin(self) -> None:
        self.is_stale, self.listed, self.taken_for_filled, self.comparisons = False, set(), set(), Numbering()
        self.integers, self.in_messages, self.tally_values, self.keys_used = {}, set(), {}, {}
        for numbering in (self.variables, self.statements, self.outputs, self.timers, self.facts):
            numbering.told = 0

    def news(self) -> dict[str, Any]:
        parts = ("variables", "statements", "outputs", "timers", "facts", "comparisons")
        return {name: getattr(self, name).news() for name in parts} | {"stale": self.is_stale}


words = Words()
