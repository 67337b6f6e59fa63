"""The fields that are tallies: which annotations make one, and what reading and assigning it means."""

import collections
import itertools
import operator
from collections.abc import Callable, Iterator, Sequence
from typing import Any, get_args, get_origin

from .._types import marks_of
from ..values import Certificate
from .cells import PRESENT, cell_of, count, entry_of, excess, having, is_merged, write
from .certificates import Gathered
from .numbers import is_filled
from .plain import (
    bare,
    drawn,
    is_id,
    lasts_in,
    note_holders,
    size_of_keys,
    use_key,
    values_of,
)
from .step import Symbolic, natively, refuse, step
from .tallies import (
    Few,
    Pairs,
    SenderList,
    Senders,
    SenderSet,
    Stored,
    Votes,
    elements_of,
)
from .words import ABSENT, Name, words

_DICTS = (dict, collections.defaultdict, collections.Counter)


def name_now(slot: Name) -> Name:
    """A tally that is emptied goes on in new cells."""
    return (*slot, step.epochs.get(slot, 0))


class Shape:
    """The type of a tally. A slot is a field, or a key of a dict of tallies."""

    def __init__(self, cls: Any, detail: Any = None, inner: "Shape | None" = None, has_nat_keys: bool = False) -> None:
        self.cls, self.detail, self.inner, self.has_nat_keys = cls, detail, inner, has_nat_keys

    def read(self, slot: Name) -> Any:
        name = name_now(slot)
        if self.cls is int:
            return count(having(cell_of(name)), step.writes)
        if self.cls is Gathered:
            return Gathered(name, step.writes)
        if name not in step.views:
            if self.cls is Keyed:
                step.views[name] = Keyed(name, self)
            elif self.cls is Votes:
                step.views[name] = Votes(name, self._values(slot[0]))
            else:
                step.views[name] = Pairs(name, self.detail) if self.cls is Pairs else self.cls(name)
        return step.views[name]

    def _values(self, field: str) -> list[Any]:
        if (key := (field, self.detail)) not in words.tally_values:
            words.tally_values[key] = values_of(self.detail, None, f"{field}.")
        return words.tally_values[key]

    def is_empty_value(self, value: object) -> bool:
        if self.cls in (int, Gathered):
            return type(value) is (int if self.cls is int else Certificate) and not value
        return type(value) in (set, frozenset, tuple, list, *_DICTS) and not value

    def assign(self, slot: Name, value: Any, is_fresh: bool) -> None:
        step.change()
        name = name_now(slot)
        if value is step.views.get(name, self):
            return
        if self.cls is int and (more := excess(value, self.read(slot))) is not None:
            return _add_to_count(name, more)
        if isinstance(value, (Stored, Gathered)) and type(value) is self.cls and value.name == name:
            return _replace_by_copy(name, value)
        if isinstance(value, Symbolic) and not isinstance(value, Few):
            refuse("a tally is assigned to another field or key; keep each in one place, and keep what it shows")
        if not is_fresh and type(value) not in (int, frozenset, Certificate):
            refuse("a tally is assigned from a variable; assign set() or {} directly, or use setdefault()")
        is_untouched = not any(words.cells.things[cell][: len(name)] == name for _, cell in step.writes)
        is_new = is_untouched and (step.is_first or slot in step.missing) and name not in step.views
        if not is_new and not (lasts_in(slot) and step.takes_further()):  # other integers may keep their members
            step.epochs[slot] = name[-1] + 1
        self._fill(slot, value)

    def _fill(self, slot: Name, value: Any) -> None:
        if self.cls is Keyed and type(value) is self.detail and self.inner:
            for key, part in value.items():
                self.read(slot).store(key, part, True)
        elif self.cls is int and type(value) is int:
            _add_to_count(name_now(slot), value)
        elif self.cls is Gathered and type(value) is Certificate and len(value.votes) == 1:
            self.assign(slot, self.read(slot).plus(value.votes[0]), False)
        elif self.cls in (SenderSet, Pairs) and isinstance(value, (Few, set)):
            self.read(slot).update(value)
        elif self.cls is SenderList and type(value) is list:
            for process in elements_of(value):
                self.read(slot).append(process)
        elif self.cls is Keyed or not self.is_empty_value(value) or (self.cls is Votes and type(value) is not dict):
            refuse("a tally starts with members, or is not of its annotated class; start it empty")


def _add_to_count(name: Name, more: int) -> None:
    """A count is the number of processes for whose messages it was raised."""
    if more not in (0, 1):
        refuse("a count of messages changes by something other than + 1; take len() of a set[Id]")
    if more and entry_of(step.subject, cell_of(name), step.writes) != ABSENT and not is_merged(cell_of(name)):
        refuse("this may count a process twice; first test and add its id in a set[Id]")
    if more:
        write(step.subject, cell_of(name), PRESENT, step.writes)


def _replace_by_copy(name: Name, value: Any) -> None:
    if isinstance(value, Stored):
        if value.writes is None or (value.is_borrowed and name[:-1] not in step.keys):
            refuse("a tally is put back after it was replaced; change it in place")
        if name in step.views:  # a variable may still hold the old one
            step.views[name].writes = dict(step.writes)
    writes = dict(value.writes)
    for who, cell in {*step.writes, *writes}:
        if words.cells.things[cell][: len(name)] == name:
            step.writes[who, cell] = entry_of(who, cell, writes)
    if isinstance(value, Stored):
        step.views[name], value.writes, value.is_borrowed = value, None, False


class Keyed(Symbolic):
    """A dict of tallies. A key is there if its tally has a member, unless the code has been seen to leave one empty."""

    _advice = "of a dict of tallies, only [], in, get(), setdefault(), len() and loops are followed; keep its keys"

    def __init__(self, name: Name, shape: Shape) -> None:
        assert shape.inner
        self._name, self._class, self._inner = name, shape.detail, shape.inner
        self._has_nat_keys = shape.has_nat_keys

    def _slot(self, key: object) -> Name:
        use_key(self._name, key)
        note_holders(self._name, key)
        return (*self._name, key)

    def _has_members(self, slot: Name) -> bool:
        tally = self._inner.read(slot) if self._inner.cls is not Keyed else Keyed(name_now(slot), self._inner)
        return bool(tally) if self._inner.cls is Keyed else is_filled(tally if self._inner.cls is int else tally.size())

    def __contains__(self, key: object) -> bool:
        is_known = (slot := self._slot(key)) in step.keys or slot in step.missing
        if step.mixes_keys and lasts_in(slot) and self._holds(key) and step.is_new(slot):
            is_known = False
            step.keys.add(slot)
            step.missing.discard(slot)
        if self._holds(key) and not is_known and lasts_in(slot) and step.knows_first and step.takes_further():
            step.keys.discard(slot)
            step.missing.add(slot)
            step.missed.add(slot)
        return slot in step.keys

    def _holds(self, key: object) -> bool:
        """Under any of the integers that it stands for."""
        use_key(self._name, key)
        if (slot := (*self._name, key)) not in step.keys and slot not in step.missing:
            words.taken_for_filled.add(slot[0])
            had_view = name_now(slot) in step.views
            is_there = self._has_members(slot) or (slot[0] in words.may_be_empty and step.fork([False, True]))
            (step.keys if is_there else step.missing).add(slot)
            if not had_view:
                step.views.pop(name_now(slot), None)
        return slot in step.keys or slot in step.missed

    def _create(self, key: Any) -> Name:
        if self._has_nat_keys and key < 0:
            raise OverflowError
        words.learn_key(self._name, key)
        if (slot := self._slot(key)) not in step.keys and step.for_all:  # the element may have no member
            words.learn_may_be_empty(slot[0])
            step.missing.discard(slot)
        elif slot not in step.keys:
            step.keys.add(slot)
            step.created.add(slot)
        return slot

    def __getitem__(self, key: object) -> Any:
        if self._class is dict and not self._holds(key):
            raise KeyError
        return self._inner.read(self._create(key) if self._class is collections.defaultdict else self._slot(key))

    def store(self, key: object, value: object, is_fresh: bool) -> None:
        self._inner.assign(slot := self._create(key), value, is_fresh)
        step.created.add(slot)
        step.missing.discard(slot)

    def __setitem__(self, key: object, value: object) -> None:
        self.store(key, value, value is step.fresh)

    def get(self, key: object, default: object = None) -> Any:
        slot = self._slot(key)
        if slot in step.keys or self._inner.cls is Keyed or not self._inner.is_empty_value(default):
            return self._inner.read(slot) if key in self else default
        if isinstance(tally := self._inner.read(slot), Stored):
            tally = tally.copy()
            tally.is_borrowed = True
        return tally

    def setdefault(self, key: object, default: object = None) -> Any:
        step.change()
        is_like_new = self._inner.cls is not Keyed or type(default) is self._inner.detail
        if self._inner.is_empty_value(default) and is_like_new and default is step.fresh:
            return self._inner.read(self._create(key))
        if key not in self:
            self[key] = default
        return self[key]

    def _present(self) -> list[Any]:
        return [key for key in words.keys_of(self._name) if self._holds(key)]

    def size(self) -> Any:
        return size_of_keys(self._present())

    def __bool__(self) -> bool:
        return any(map(self._holds, words.keys_of(self._name)))

    def __iter__(self) -> Iterator[Any]:
        return self._keys(True)

    def _keys(self, is_ordered: bool) -> Iterator[Any]:
        """`is_ordered` asks for every order of them."""
        if len(keys := self._present()) > 4 and is_ordered:
            refuse("a loop runs over many keys, in every order; loop over range() or a tuple of the keys instead")
        return self._unless_grown(step.fork(list(itertools.permutations(keys))) if is_ordered else keys)

    def _unless_grown(self, keys: Sequence[Any]) -> Iterator[Any]:
        for key in keys:
            yield drawn(key, True)
            if sum(slot[:-1] == self._name for slot in step.keys) > len(keys):
                raise RuntimeError

    def keys(self) -> "KeyedView":
        return KeyedView(self, _itself)

    def values(self) -> "KeyedView":
        return KeyedView(self, self.__getitem__)

    def items(self) -> "KeyedView":
        return KeyedView(self, lambda key: (key, self[key]))


def _itself(key: Any) -> Any:
    return key


class KeyedView(Symbolic):
    _advice = Keyed._advice

    def __init__(self, keyed: Keyed, element_of: Callable[[Any], Any]) -> None:
        self._keyed, self._element_of = keyed, element_of

    def __iter__(self) -> Iterator[Any]:
        return map(self._element_of, self._keyed)

    def entries(self, is_ordered: bool) -> Iterator[tuple[Any, Any]]:
        """Each key with its element. `is_ordered` asks for every order of them."""
        return ((key, self._element_of(key)) for key in self._keyed._keys(is_ordered))

    def __contains__(self, element: object) -> bool:
        return natively(operator.contains, self._keyed if self._element_of is _itself else iter(self), element)

    def size(self) -> Any:
        return self._keyed.size()

    def __len__(self) -> int:
        """For list() and the like. The code's own len() gets size()."""
        return len(self._keyed._present())

    def __bool__(self) -> bool:
        return bool(self._keyed)


def note_empty_tallies() -> None:
    """At the end of a step."""
    filled = [words.cells.things[cell] for (_, cell), entry in step.writes.items() if entry != ABSENT]
    for slot in step.created:
        if not any(name[: len(slot) + 1] == name_now(slot) for name in filled):
            words.learn_may_be_empty(slot[0])


def shape_of(hint: Any, counts: bool, gathers: bool, bound: dict[Any, Any]) -> Shape | None:
    """None if it is no tally. An int is one only if it `counts`, and a certificate if it `gathers` votes."""
    hint = bare(hint)
    cls, arguments = get_origin(hint), [bound.get(one, one) for one in get_args(hint)]
    if counts and (hint is int or "nat" in marks_of(hint)):
        return Shape(int)
    if cls is Certificate and gathers:
        return Shape(Gathered)
    if cls in (set, frozenset, list) and arguments and is_id(arguments[0]):
        return Shape({set: SenderSet, frozenset: Senders, list: SenderList}[cls])
    if cls is set and arguments and get_origin(arguments[0]) is tuple:
        positions = [at for at, part in enumerate(get_args(arguments[0])) if is_id(part)]
        return Shape(Pairs, positions[0]) if len(positions) == 1 and ... not in get_args(arguments[0]) else None
    if cls is dict and arguments and is_id(arguments[0]):
        return Shape(Votes, arguments[1])
    if cls in _DICTS and arguments:
        inner = shape_of(int if cls is collections.Counter else arguments[1], counts, gathers, bound)
        return Shape(Keyed, cls, inner, "nat" in marks_of(arguments[0])) if inner else None
    return None


class TallyField:
    def __init__(self, name: str, shape: Shape) -> None:
        self.slot, self.shape = (name,), shape

    def __get__(self, owner: object, cls: type) -> Any:
        return self if owner is None else self.shape.read(self.slot)

    def __set__(self, owner: object, value: object) -> None:
        self.shape.assign(self.slot, value, value is step.fresh)
