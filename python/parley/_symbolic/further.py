"""The last unlisted integer of a range stands for all further ones, and each earlier one for a single integer.

So two occurrences of the last one may differ. Whatever relies on their being equal also goes the other way: a
comparison, a lookup (lookups.py, cells.py) or a count (splits.py). So does each comparison that Python makes by itself,
as within a tuple, a sort or a set (natively() in step.py). And an entry that a set or dict loses under the last integer
may still be there, under a further one.
"""

import copy
import functools
import operator
from collections.abc import Callable, Hashable, Iterator, Sequence
from collections.abc import Set as AbstractSet
from typing import Any

from .integers import Keys, Unlisted
from .plain import anew, key_of, lasts_in, parts_of, rebuilt, settled, walk
from .step import natively, refuse, step
from .words import words

Entry = tuple[tuple[Hashable, ...], Any, Any]  # the way to a set or dict, a key, and its value


def may_differ(left: object, right: object) -> bool:
    """For two values that are equal as listed."""
    left, right = (list(side) if isinstance(side, AbstractSet) else side for side in (left, right))
    return any(map(Unlisted.may_differ, lasts_in(left), lasts_in(right)))


def _shared_may_differ(left: object, right: object) -> bool:
    """Python does not compare an object with itself, but one that has come from a set or tally stands for several."""
    left, right = (list(side) if isinstance(side, AbstractSet) else side for side in (left, right))
    others = set(map(id, lasts_in(right)))
    return any(one.may_differ(one) for one in lasts_in(left) if id(one) in others)


def apart(left: object, right: Any) -> Any:
    """The right operand of an operation on sets, perhaps without the further integers that it seems to share."""
    if not (words.has_unlisted and isinstance(left, AbstractSet) and isinstance(right, AbstractSet)):
        return right
    kept = [one for one in right if not _shared_may_differ(one, left)]
    return natively(set, kept) if len(kept) < len(right) else right


def apart_in_place(right: Any) -> Any:
    """The same for &=, -= and ^=."""
    if not (isinstance(right, AbstractSet) and step.knows_first):
        return right
    others = {one for one in right if lasts_in(one) and step.takes_further()}
    return right - others if others else right


def require_one_holder(key: Any, place: object, is_stored: bool = True) -> Any:
    """Returns the key. Within a step, a dict has room for only one entry under the last integer."""
    holders: list[object] = [one.holder for one in lasts_in(key)]
    if holders and (step.stored.setdefault if is_stored else step.stored.get)(place, holders) != holders:
        refuse("a dict is used with several integers that a Byzantine process may choose; use Literal")
    step.has_many_lasts |= is_stored and None in holders  # the entry is for a whole row of a tally
    return key


def unpacked(whole: Any, place: object) -> Any:
    """Returns the dict, whose keys go into another."""
    for key in whole if words.has_unlisted and isinstance(whole, dict) else ():
        require_one_holder(key, place)
    return whole


def merged(*dicts: Any) -> Any:
    """Call it before they become one. Returns the first."""
    place = object()
    for one in dicts:
        unpacked(one, place)
    return dicts[0]


class Sought:
    """In the place of the argument of count(), index() or remove()."""

    def __init__(self, value: object) -> None:
        self._value = value

    def __eq__(self, other: object) -> bool:
        return other == self._value and not may_differ(other, self._value)


class Operand:
    """In the place of each operand of a comparison, or of an operator that sets have."""

    def __init__(self, value: Any) -> None:
        self._value = value

    def __eq__(self, other: object) -> Any:
        assert isinstance(other, Operand)
        return natively(operator.eq, self._value, other._value) and not _shared_may_differ(self._value, other._value)

    def __ne__(self, other: object) -> Any:
        assert isinstance(other, Operand)
        return natively(operator.ne, self._value, other._value) or _shared_may_differ(self._value, other._value)

    def __or__(self, other: Any) -> Any:
        merged(self._value, other._value)
        return natively(operator.or_, self._value, other._value)

    def apply(self, function: Callable[[Any, Any], Any], other: "Operand") -> Any:
        left, right = self._value, other._value
        if not (isinstance(left, AbstractSet) and isinstance(right, AbstractSet)):
            return natively(function, left, anew(right, lambda one: one.holder))
        if function in (operator.ge, operator.gt):
            return other.apply(operator.le if function is operator.ge else operator.lt, self)
        if function is operator.lt:  # the greater one may hold further integers
            is_open = step.knows_first and bool(lasts_in(list(right)))
            return self.apply(operator.le, other) and (len(left) < len(right) or (is_open and step.takes_further()))
        return natively(function, left, apart(left, right))


for _name in ("lt", "le", "gt", "ge", "and", "xor", "sub"):
    setattr(Operand, f"__{_name}__", functools.partialmethod(Operand.apply, getattr(operator, f"__{_name}__")))


def _ways_into(value: Any) -> Sequence[Hashable]:
    """One for each part. None is for a key."""
    if isinstance(value, dict):
        return [None] * len(value) + [key_of(key, True) for key in value]
    return [None] * len(value) if isinstance(value, (set, frozenset)) else range(len(parts_of(value)))


def _further_entries(value: Any, way: tuple[Hashable, ...] = ()) -> Iterator[Entry]:
    for turn, part in zip(_ways_into(value), parts_of(value)):
        if turn is not None:
            yield from _further_entries(part, (*way, turn))
        elif lasts_in(part):
            yield way, part, value[part] if isinstance(value, dict) else None


def _by_contents(entries: Iterator[Entry] | Sequence[Entry]) -> dict[Hashable, Entry]:
    return {(way, key_of((key, value), True)): (way, key, value) for way, key, value in entries}


def hidden_after(hidden: Sequence[Entry], before: object, after: object) -> dict[Hashable, Entry]:
    """The entries that a field has under further integers, beside those that it shows."""
    # Without a lookup, the step has treated all of them alike.
    if not hidden and all(type(one.holder) is Keys for one in lasts_in(step.hashed_keys)):
        return {}
    shown = _by_contents(_further_entries(settled(after)))
    return {key: one for key, one in _by_contents([*hidden, *_further_entries(before)]).items() if key not in shown}


def with_entry(whole: Any, entry: Entry) -> Any:
    way, key, value = entry
    if way:
        ways, parts = _ways_into(whole), parts_of(whole)
        inner = [with_entry(part, (way[1:], key, value)) if at == way[0] else part for at, part in zip(ways, parts)]
        return rebuilt(whole, inner) if way[0] in ways else whole
    if isinstance(whole, dict):
        (whole := copy.copy(whole))[key] = value
    return whole | {key} if isinstance(whole, (set, frozenset)) else whole


def require_one_for_each_place(fields: Sequence[Any]) -> None:
    """A monitor takes the last integer for a single one outside sets, and so gets one for each such place."""
    keys = [key for part in walk(fields) if isinstance(part, (set, frozenset, dict)) for key in walk(list(part))]
    for one in (kept := [part for part in walk(fields) if isinstance(part, Unlisted)]):
        in_keys = sum(isinstance(key, Unlisted) and one.is_beside(key) for key in keys)
        one.require_neighbours(sum(map(one.is_beside, kept)) - in_keys)
