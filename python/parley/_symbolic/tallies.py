"""Collections with an element for each of some processes. Only single entries and sizes can be known of them."""

import itertools
import operator
from collections.abc import Sequence
from typing import Any

from .cells import (
    PRESENT,
    both,
    cell_of,
    cells_in,
    count,
    entry_of,
    having,
    is_merged,
    looked_up,
    matches,
    without,
    write,
)
from .ids import MEMBER, Anonymous, Forwarder, who_of
from .numbers import is_filled
from .plain import (
    drawn,
    entry_number,
    key_of,
    lasts_in,
    note_holders,
    unlisted_in,
    use_key,
    walk,
    widen_to,
)
from .splits import FEWER, MORE, doubts_of, with_doubts
from .step import Symbolic, Writes, natively, refuse, step
from .words import ABSENT, Name, Pattern, words

Row = tuple[Any, Pattern]  # an element, which occurs once for each process that matches


class Few(Symbolic):
    """What `{sender}` makes."""

    _advice = "a set of ids is built outside a tally; add to a field of type set[Id]"

    def __init__(self, elements: list[Any]) -> None:
        self.elements = elements

    def __contains__(self, element: object) -> bool:
        return natively(operator.contains, self.elements, element)

    def __or__(self, other: object) -> Any:
        return other | self if isinstance(other, Senders) else self._refuse()


def holds_id(value: object) -> bool:
    return isinstance(value, (Anonymous, Forwarder)) or (type(value) is tuple and any(map(holds_id, value)))


def elements_of(others: object) -> list[Any]:
    if isinstance(others, Few):
        return others.elements
    if not isinstance(others, (set, frozenset, list, tuple)):
        refuse("a tally is merged with another; keep them apart, and take len(one | other)")
    return list(others)


def _union_of(rows: list[Row]) -> Pattern:
    """It counts each process once."""
    doubts = [doubt for _, pattern in rows for doubt in doubts_of(pattern) if doubt != MORE]
    return with_doubts(frozenset().union(*[pattern for _, pattern in rows]), doubts)


def _operand(others: object) -> object:
    """Unlike a method, an operator takes only a set."""
    if isinstance(others, (list, tuple)):
        raise TypeError
    return others


class Bag(Symbolic):
    """Elements in an unknown order."""

    _advice = (
        "a tally is ordered, indexed, copied or looped over; use len(), `in`, count(), or sum() of a comprehension"
    )

    def __init__(self, rows: list[Row], writes: Writes | None, owner: "Bag | None" = None) -> None:
        self.rows = rows
        self.writes = writes  # None while it is the field itself; a copy keeps those up to its making
        self._owner = owner  # of a view of a dict
        self.is_borrowed = False  # from get(): it is the field only if the key was there

    def now(self) -> Writes:
        if self._owner is not None:
            return self._owner.now()
        if self.is_borrowed and self._part_of(step.writes) != self._part_of(self.writes or {}):
            refuse("a tally changes after get() has returned it or its default; call get() again")
        return step.writes if self.writes is None else self.writes

    def cells(self) -> set[int]:
        return {cell for _, pattern in self.rows for cell in cells_in(pattern)}

    def _part_of(self, writes: Writes) -> Writes:
        cells = self.cells()
        return {key: entry for key, entry in writes.items() if key[1] in cells}

    def copied_writes(self) -> Writes:
        return self._part_of(self.now())

    def with_rows(self, rows: list[Row]) -> "Listed":
        return Listed(rows, self.copied_writes())

    def size(self) -> Any:
        return sum(count(pattern, self.now()) for _, pattern in self.rows)

    def number_of(self, element: object) -> Any:
        if any(part is MEMBER for part in walk(element)):  # tuples would take it for the same process
            MEMBER._refuse()
        doubts = [FEWER] if lasts_in(element) else None
        rows = [row for row in self.rows if row[0] == element]
        return self.with_rows([(one, with_doubts(tests, doubts or doubts_of(tests))) for one, tests in rows]).size()

    def __contains__(self, element: object) -> bool:
        return bool(self.number_of(element) > 0)

    def __bool__(self) -> bool:
        return bool(self.size() > 0)

    def present(self, is_ordered: bool) -> list[Any]:
        """Its distinct elements. `is_ordered` asks for every order of them."""
        distinct = {key_of(element): element for element, _ in self.rows}
        found = [drawn(element, True) for element in distinct.values() if is_filled(self.number_of(element))]
        if not is_ordered:
            return found
        first = self._known_order()
        rest = [one for one in found if key_of(one) not in map(key_of, first)]
        order = [*map(drawn, first), *step.fork(list(itertools.permutations(rest)))]
        if self._owner is not None:
            step.orders[id(self._owner)] = self._owner, self.copied_writes(), order
        return order

    def _known_order(self) -> list[Any]:
        """The values of a dict keep their order while it only grows."""
        if id(self._owner) not in step.orders:
            return []
        _, before, order = step.orders[id(self._owner)]
        changed = [key for key, entry in self.copied_writes().items() if before.get(key) != entry]
        return order if order and all(entry_of(*key, before) == ABSENT for key in changed) else []


class Listed(Bag):
    """What list() or a comprehension makes of a tally."""

    count = Bag.number_of


class Members(Bag):
    """A set of ids."""

    def __init__(self, pattern: Pattern, writes: Writes | None, owner: Bag | None = None) -> None:
        super().__init__([(MEMBER, pattern)], writes, owner)
        self.pattern = pattern

    def __contains__(self, process: object) -> bool:
        return process is not None and matches(who_of(process), self.pattern, self.now(), looked_up)

    def _combined(self, other: object, combine: Any, signs: tuple[int, int] = (1, 1)) -> "Members":
        if isinstance(other, (set, frozenset)) and not other:
            other = Members(frozenset(), {})
        if not isinstance(other, Members) or isinstance(other, SenderList):
            refuse("a tally is combined with something that is no set of ids; use `in` for single processes")
        mine, theirs, common = self.copied_writes(), other.copied_writes(), self.cells() & other.cells()
        if any(mine.get(key) != theirs.get(key) for key in mine | theirs if key[1] in common):
            refuse("a tally is combined with an earlier copy of itself; test `sender in tally` before adding")
        if step.mixes_keys and -1 in signs and any(map(is_merged, common)):
            refuse("the tallies of two integers that a Byzantine process may choose are compared; use Literal")
        doubts = [sign * doubt for sign, one in zip(signs, (self, other)) for doubt in doubts_of(one.pattern)]
        return Members(with_doubts(combine(self.pattern, other.pattern), doubts), mine | theirs)

    def __or__(self, other: object) -> Any:
        return self._combined(other, frozenset.union)

    def __and__(self, other: object) -> Any:
        return self._combined(other, both)

    def __sub__(self, other: object) -> Any:
        return self._combined(other, without, (1, -1))

    def __le__(self, other: object) -> bool:
        return not self._combined(other, without, (1, -1))

    def __ge__(self, other: object) -> bool:
        return not self._combined(other, lambda mine, theirs: without(theirs, mine), (-1, 1))

    def __eq__(self, other: object) -> bool:
        return other is not None and self <= other and self >= other

    __hash__ = Symbolic._refuse

    def union(self, *others: object) -> Any:
        result = self | set()
        for other in others:
            result = (self if len(others) == 1 else result) | other
        return result

    def isdisjoint(self, other: object) -> bool:
        return not self & other

    intersection, difference, issubset, issuperset = __and__, __sub__, __le__, __ge__


class Stored(Bag):
    """What a field can hold."""

    name: Name

    def copy(self) -> Any:
        made = object.__new__(type(self))
        vars(made).update(vars(self), writes=dict(self.now()), is_borrowed=False)
        return made

    def _put(self, process: object, cell: int, entry: int) -> None:
        step.change()
        if self.is_borrowed:
            refuse("a tally from get() is changed, which is lost if the key is missing; use setdefault()")
        write(who_of(process), cell, entry, self.now())


class Senders(Members, Stored):
    """A frozenset[Id]."""

    def __init__(self, name: Name) -> None:
        self.name, self._cell = name, cell_of(name)
        super().__init__(having(self._cell), None)

    def _with(self, others: object, entry: int) -> Any:
        made = self.copy()
        for process in elements_of(_operand(others)):
            write(who_of(process), self._cell, entry, made.writes)
        return made

    def __or__(self, other: object) -> Any:
        return super().__or__(other) if isinstance(other, Bag) else self._with(other, PRESENT)

    def __sub__(self, other: object) -> Any:
        return super().__sub__(other) if isinstance(other, Bag) else self._with(other, ABSENT)

    __ror__ = __or__


class SenderSet(Senders):
    def add(self, process: object) -> None:
        self._put(process, self._cell, PRESENT)

    def discard(self, process: object) -> None:
        self._put(process, self._cell, ABSENT)

    def update(self, others: object) -> None:
        for process in elements_of(others):
            self.add(process)

    def __ior__(self, others: object) -> Any:
        self.update(_operand(others))
        return self

    def __isub__(self, others: object) -> Any:
        for process in elements_of(_operand(others)):
            self.discard(process)
        return self

    __iand__ = Symbolic._refuse


class SenderList(Senders):
    __or__ = __ror__ = __and__ = __sub__ = __le__ = __ge__ = __eq__ = __hash__ = Symbolic._refuse

    def append(self, process: object) -> None:
        if process in self:
            refuse("a list may get the same id twice; use a set[Id], or append only if it is not in the list")
        self._put(process, self._cell, PRESENT)


class Votes(Stored):
    """A dict[Id, V]."""

    def __init__(self, name: Name, values: Sequence[Any]) -> None:
        self.name, self._entries = name, [entry_number(value) for value in values]
        self._cell = cell_of(name, self._entries)
        for one in unlisted_in(values):  # its rows share their objects, so a comparison would not always learn this
            one.require_neighbours(2)
        super().__init__([(MEMBER, having(self._cell, entry)) for entry in self._entries], None)

    def __contains__(self, process: object) -> bool:
        return process is not None and looked_up(who_of(process), self._cell, self.now()) != ABSENT

    def get(self, process: object, default: object = None) -> Any:
        if (entry := looked_up(who := who_of(process), self._cell, self.now())) == ABSENT:
            return default
        if (place := (who, self._cell, entry, (who, self._cell) in self.now())) not in step.entries:
            step.entries[place] = drawn(words.entries.things[entry])
        return step.entries[place]

    def __getitem__(self, process: object) -> Any:
        if process not in self:
            raise KeyError
        return self.get(process)

    def __setitem__(self, process: object, value: object) -> None:
        if (entry := entry_number(value)) not in self._entries:
            widen_to(value, f"{self.name[0]}.")
        self._put(process, self._cell, entry)
        if (place := (who_of(process), self._cell, entry, True)) in step.entries:
            value = drawn(value, True)  # a copy of the tally may still have the earlier one
        step.entries[place] = value if unlisted_in(value) else words.entries.things[entry]

    def setdefault(self, process: object, value: object = None) -> Any:
        if process not in self:
            self[process] = value
        return self[process]

    def keys(self) -> Members:
        return Members(_union_of(self.rows), None, self)

    def values(self) -> Bag:
        return Bag([(words.entries.things[entry], having(self._cell, entry)) for entry in self._entries], None, self)

    def items(self) -> Bag:
        return Bag([((MEMBER, value), pattern) for value, pattern in self.values().rows], None, self)


class Pairs(Stored):
    """A set of tuples, which have an id at one position."""

    def __init__(self, name: Name, position: int) -> None:
        self.name, self._position = name, position
        self.writes, self._owner, self.is_borrowed = None, None, False

    @property
    def rows(self) -> list[Row]:  # type: ignore[override]
        at = self._position
        rests = words.keys_of(self.name)
        # A process may have a pair for each of the integers that the last one stands for.
        doubts = [[FEWER] * bool(lasts_in(self.name)) + [MORE] * bool(lasts_in(rest)) for rest in rests]
        patterns = [with_doubts(having(cell_of((*self.name, rest))), one) for rest, one in zip(rests, doubts)]
        return [((*rest[:at], MEMBER, *rest[at:]), pattern) for rest, pattern in zip(rests, patterns)]

    def _cell_for(self, element: Any) -> int:
        if type(element) is not tuple:
            self._refuse()
        use_key(self.name, rest := element[: self._position] + element[self._position + 1 :])
        note_holders(self.name, rest)
        words.learn_key(self.name, rest)
        return cell_of((*self.name, rest))

    def __contains__(self, element: Any) -> bool:
        cell = self._cell_for(element)
        return looked_up(who_of(element[self._position]), cell, self.now()) != ABSENT

    def add(self, element: Any) -> None:
        self._put(element[self._position], self._cell_for(element), PRESENT)

    def update(self, others: object) -> None:
        for element in elements_of(others):
            self.add(element)

    def __ior__(self, others: object) -> Any:
        self.update(_operand(others))
        return self


def as_set(bag: Bag) -> Any:
    if isinstance(bag, (SenderSet, Pairs)):
        return bag.copy()
    if all(element is MEMBER for element, _ in bag.rows):
        return Members(_union_of(bag.rows), bag.copied_writes())
    # The order of a set depends on that of its filling only where hashes collide.
    return set(bag.present(not all(isinstance(element, int) and 0 <= element < 8 for element, _ in bag.rows)))
