"""Reads, writes and counts the records of processes."""

import functools
import itertools
from collections.abc import Callable, Sequence
from typing import Any

from .integers import Unlisted
from .numbers import GROWTH, Number, number, terms_of
from .plain import lasts_in, walk
from .splits import FEWER, doubts_of, term_for, with_doubts
from .step import Writes, refuse, step
from .words import ABSENT, COUNTER, SELF, Name, Pattern, words

PRESENT = words.entries.number((bool, True), True)

_entries: dict[int, Sequence[int]] = {}  # that each cell may hold


def cell_of(name: Name, entries: Sequence[int] = (PRESENT,)) -> int:
    _entries[cell := words.cells.number(name, name)] = entries
    return cell


def having(cell: int, entry: int = PRESENT) -> Pattern:
    pattern = frozenset([frozenset([(cell, entry, True)])])
    return with_doubts(pattern, [FEWER]) if is_merged(cell) else pattern


def is_merged(cell: int) -> bool:
    """Whether it is under the last integer of a range, and so stands for many cells."""
    return _may_be_merged(cell) and bool(lasts_in(words.cells.things[cell]))


@functools.cache
def _may_be_merged(cell: int) -> bool:
    return any(type(part) is Unlisted for part in walk(words.cells.things[cell]))


def both(one: Pattern, other: Pattern) -> Pattern:
    def is_possible(tests: frozenset[tuple[int, int, bool]]) -> bool:
        required = [(cell, entry) for cell, entry, is_equal in tests if is_equal]
        return len(dict(required)) == len(required) and all((*one, False) not in tests for one in required)

    return frozenset(filter(is_possible, [left | right for left, right in itertools.product(one, other)]))


def without(one: Pattern, other: Pattern) -> Pattern:
    for tests in other:
        one = both(one, frozenset([frozenset([(cell, entry, not is_equal)]) for cell, entry, is_equal in tests]))
    return one


@functools.cache
def cells_in(pattern: Pattern) -> tuple[int, ...]:
    return tuple(sorted({cell for tests in pattern for cell, _, _ in tests}))


def entry_of(who: int, cell: int, writes: Writes) -> int:
    return writes[who, cell] if (who, cell) in writes else step.first_entry(who, cell, _entries[cell])


def looked_up(who: int, cell: int, writes: Writes) -> int:
    """The entry that the code finds."""
    entry = entry_of(who, cell, writes)
    if not (step.knows_first and is_merged(cell)):
        return entry
    if step.mixes_keys and step.is_new((who, cell)):  # the entry may have been written under the other key
        others = [one for one in dict.fromkeys([ABSENT, entry_of(who, cell, {})]) if one != entry]
        return step.fork(others) if others and step.takes_further() else entry
    is_doubtful = entry != ABSENT and (who, cell) not in writes
    return ABSENT if is_doubtful and step.takes_further((who, cell)) else entry


def matches(who: int, pattern: Pattern, writes: Writes, read: Callable[[int, int, Writes], int] = entry_of) -> bool:
    record = {cell: read(who, cell, writes) for cell in cells_in(pattern)}
    return any(all((record[cell] == entry) == is_equal for cell, entry, is_equal in tests) for tests in pattern)


def write(who: int, cell: int, entry: int, writes: Writes) -> None:
    if who not in (SELF, step.origin):
        refuse("a tally gets an entry for a third process; add only the sender, the signer or self.id")
    # The engine works out how each counter changes, for which it needs all of the counter's cells.
    for other in [cell] + [one for pattern in words.compounds if cell in cells_in(pattern) for one in cells_in(pattern)]:
        entry_of(who, other, {})
    if entry == ABSENT and is_merged(cell) and step.takes_further():
        return  # it is still there under another integer
    writes[who, cell] = entry
    if entry == ABSENT:
        words.learn_may_be_empty(words.cells.things[cell][0])


def count(pattern: Pattern, writes: Writes) -> Any:
    cells, doubts = cells_in(pattern), doubts_of(pattern)
    if not pattern:
        return 0
    if len(pattern) > 1 and len(cells) == 1 and all(len(tests) == 1 for tests in pattern):
        return sum(count(with_doubts(frozenset([tests]), doubts), writes) for tests in sorted(pattern, key=sorted))
    if len(cells) > 1 and not step.is_of_monitor:
        words.learn(words.compounds, pattern)
    variable = words.variables.number(
        pattern, COUNTER, lambda: {"kind": COUNTER, "pattern": [list(tests) for tests in pattern]}
    )
    changed = sorted({who for who, cell in writes if cell in cells})
    growth = sum(matches(who, pattern, writes) - matches(who, pattern, {}) for who in changed)
    known = [SELF] + [who for who, record in step.before.items() if all(cell in record for cell in cells)]
    if least := sum(matches(who, pattern, {}) for who in known):
        step.condition |= {(((variable, 1),), -least)}
    if FEWER in doubts and any(matches(who, pattern, writes) and matches(who, pattern, {}) for who in changed):
        step.merged.add(variable)  # if the process was counted only for another integer, it is now for this one too
        step.real |= {(((variable, 1),), -1)}
    return number({variable: 1, GROWTH: growth} | {term_for(variable, doubt): 1 for doubt in doubts})


def excess(one: object, other: Number) -> int | None:
    """By how much the first exceeds the second, if it is a constant."""
    difference = one.plus_as_listed(terms_of(other), -1) if isinstance(one, Number) else None
    return difference if type(difference) is int else None
