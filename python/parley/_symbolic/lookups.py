"""Sets and dicts compare no keys with different hashes, so an unlisted integer would not learn which it may equal.

Rewritten code therefore notes the keys of those that it uses, and the end of the step compares them.
"""

import collections
from collections.abc import Mapping, ValuesView
from collections.abc import Set as AbstractSet
from typing import Any

from .further import Operand, may_differ, require_one_holder
from .ids import Anonymous
from .integers import Computed, Unlisted
from .numbers import Number
from .plain import lasts_in, walk
from .step import current_place, step
from .words import words

HASHED = (AbstractSet, Mapping)


class _Lookup:
    """In the place of a container, for one `in` or [] of the code."""

    def __init__(self, whole: Any) -> None:
        self._whole = searched(whole)

    def __contains__(self, key: Any) -> bool:
        if type(whole := self._whole) is range:
            is_interval = isinstance(key, Computed) and whole.step == 1
            return bool(whole.start <= key < whole.stop) if is_interval else key in whole
        if isinstance(whole, (list, tuple, collections.deque, ValuesView)):
            return any((one is key or one == key) and not may_differ(one, key) for one in whole)
        step.hashed_keys.append(key)
        return key in whole and not (self._may_be_further(key) and step.takes_further())

    def _may_be_further(self, key: object) -> bool:
        """A container may take in more integers than a proof lists. A test that comes round again finds it added."""
        if (lasts := lasts_in(key)) and step.is_of_monitor:  # see knows_first
            held = {part.number for part in walk(list(self._whole)) if isinstance(part, Unlisted)}
            lasts = [one for one in lasts if held.issuperset(one.stand_ins())]
        tests = {(one.holder, current_place(), id(self._whole)) for one in lasts}
        is_new = not tests <= step.missed
        step.missed |= tests
        return is_new

    def __getitem__(self, key: object) -> Any:
        step.hashed_keys.append(require_one_holder(key, id(self._whole), False))
        if not hasattr(whole := self._whole, "__missing__") or key in self:
            return whole[key]
        # A loop over a tally also runs for elements that have no member.
        if type(whole) is collections.defaultdict:
            step.change()
        return whole.__missing__(key)

    def get(self, key: object, default: object = None) -> Any:
        return self[key] if key in self else default  # noqa: SIM401 - this is get()

    def setdefault(self, key: object, default: object = None) -> Any:
        if key not in self:
            self[key] = default
        return self[key]

    def __setitem__(self, key: object, value: object) -> None:
        step.hashed_keys.append(require_one_holder(key, id(self._whole)))
        if lasts_in(key) and key in self._whole and self._whole[key] is not value:
            step.overwritten.add(id(self._whole))
        self._whole[key] = value

    def __delitem__(self, key: object) -> None:
        step.hashed_keys.append(key)
        if not self._may_stay(key):
            del self._whole[key]

    def _may_stay(self, key: object) -> bool:
        """Once is enough, since a step may not remove several keys that it has found (turns.py)."""
        if not (lasts := lasts_in(key)) or not step.knows_first or key not in self._whole:
            return False
        is_new = (removal := (lasts[0].holder, id(self._whole))) not in step.missed
        step.missed.add(removal)
        return is_new and step.takes_further()

    def pop(self, key: object, *default: object) -> Any:
        if default and key not in self:
            return default[0]
        return self[key] if self._may_stay(key) else self._whole.pop(key)

    def remove(self, key: object) -> None:
        if not self._may_stay(key):
            self._whole.remove(key)

    def discard(self, key: object) -> None:
        if not self._may_stay(key):
            self._whole.discard(key)


def searched(value: Any, *others: Any) -> Any:
    """Returns the first."""
    if words.has_unlisted and (others or not isinstance(value, (int, Number, Computed, Anonymous))):
        for part in walk([value, *others]):
            if isinstance(part, HASHED):
                step.hashed_keys += part
    return value


def container(value: Any) -> Any:
    kinds = (*HASHED, range, list, tuple, collections.deque, ValuesView)
    return _Lookup(value) if words.has_unlisted and isinstance(value, kinds) else searched(value)


def operand(value: Any) -> Any:
    return Operand(searched(value)) if words.has_unlisted else value


def indexed(value: Any, is_read: bool) -> Any:
    if not (words.has_unlisted or step.for_all) or not isinstance(value, Mapping):
        return value
    return _Lookup(value) if is_read or not step.for_all else searched(value)  # a summation adds under its own keys


def compare_hashed() -> None:
    if step.hashed:
        numbers = [part for part in walk(step.hashed_keys) if isinstance(part, (int, float, Unlisted))]
        for unlisted in list(step.hashed.values()):
            numbers.count(unlisted)
