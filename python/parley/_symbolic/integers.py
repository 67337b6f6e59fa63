"""The integers that a Byzantine process can put into messages: a few exact ones, and some for each range of the others.

Whatever the code compares an unlisted integer with divides its range, until each comparison has one result for the
whole range. Other results are left open. A range has as many unlisted integers as one step compares with each other.
An exact one cannot serve for that, since the code may treat it otherwise.
"""

import functools
import itertools
import math
import numbers
import operator
import sys
from collections.abc import Callable
from typing import Any

from .step import Symbolic, is_native, refuse, step
from .words import Sort, words

# Of one field. Each multiplies the messages and the locations.
_MOST_INTEGERS = 8


def sort_of(field: str, is_open: bool = False) -> Sort:
    """`is_open` is for a field of a message, as opposed to one of a tally."""
    if field not in words.sorts:
        is_open = is_open and words.is_byzantine
        exact = words.given[1:] if words.is_byzantine else words.given
        words.sorts[field] = Sort(frozenset([field]), is_open, frozenset(exact), frozenset())
        words.has_unlisted |= is_open
    return words.sorts[field]


@functools.cache
def _range_of(sort: Sort, member: int) -> tuple[float, float]:
    """Without its end."""
    low = max([cut for cut in sort.cuts if cut <= member], default=-math.inf)
    return low, min([cut for cut in sort.cuts if cut > member], default=math.inf)


def _unlisted_in(sort: Sort, low: float, high: float) -> float:
    return high - low - sum(low <= one < high for one in sort.exact)


@functools.cache
def _stand_ins(sort: Sort, low: float, high: float) -> list[int]:
    """The choice for a range stays while that range shrinks around it."""
    needed = max([least for member, least in sort.needs if low <= member < high], default=1)
    tries = range(len(sort.exact) + needed)
    near = [words.given[0], *[int(max(low, 0)) + at for at in tries], *[int(min(high, 0)) - 1 - at for at in tries]]
    return [one for one in dict.fromkeys(near) if low <= one < high and one not in sort.exact][:needed]


@functools.cache
def _is_exact(sort: Sort, number: int) -> bool:
    low, high = _range_of(sort, number)
    return number in sort.exact or _unlisted_in(sort, low, high) <= len(_stand_ins(sort, low, high))


def _integers_of(sort: Sort) -> list[int]:
    ranges = itertools.pairwise([-math.inf, *sorted(sort.cuts), math.inf]) if sort.is_open else ()
    return sorted([*sort.exact, *[one for low, high in ranges for one in _stand_ins(sort, low, high)]])


def integers_for(field: str, is_open: bool) -> list[Any]:
    """They stay the same until the search begins anew."""
    if field not in words.integers:
        ones = [Unlisted(field, one) for one in _integers_of(sort_of(field, is_open))]
        words.integers[field] = [one.number if one.is_exact() else one for one in ones]
    return words.integers[field]


def _learn(sort: Sort) -> None:
    if len(_integers_of(sort)) > _MOST_INTEGERS:
        refuse(
            f"the code tells more than {_MOST_INTEGERS} integers in messages apart; limit rounds and views with "
            "within_bounds, and other fields with Literal"
        )
    words.is_stale |= any(words.sorts[field] != sort for field in sort.fields)
    words.sorts.update(dict.fromkeys(sort.fields, sort))


def _learn_exact(field: str, *integers: int) -> None:
    _learn((sort := words.sorts[field])._replace(exact=sort.exact.union(integers)))


def _join(field: str, other: str) -> None:
    if (one := words.sorts[field]) != (two := words.sorts[other]):
        _learn(Sort._make(map(operator.or_, one, two)))


def admit(field: str, integer: Any) -> None:
    """Makes it one of those that the field may hold."""
    if field not in words.sorts:
        return
    if isinstance(integer, Unlisted) and not integer.is_exact():
        _join(field, integer.field)
    elif not any(type(one) is int and one == integer for one in words.integers.get(field, ())):
        _learn_exact(field, operator.index(integer))


class Keys:
    """The holder of all keys of one set or dict."""


class Drawn:
    """The holder of one that the code has taken out of a tally. It may go into a set, and stand for several there."""


class Computed(Symbolic):
    """Any integer. Each comparison goes both ways."""

    _advice = (
        "an integer that a Byzantine process may choose is computed with, or used as an index; first test that it is "
        "one of a few, or annotate its field with Literal"
    )

    def _compare(self, other: Any, relation: Callable[[Any, Any], Any]) -> Any:
        if not isinstance(other, (int, float, Symbolic)):
            return self._refuse() if isinstance(other, numbers.Number) else NotImplemented
        if step.for_all:  # each member of the tally may have another result
            self._refuse()
        return step.fork([False, True])

    def _compute(self, function: Callable[..., Any], *others: Any) -> Any:
        return Computed() if all(isinstance(one, (int, Symbolic)) for one in others) else self._refuse()

    def __bool__(self) -> bool:
        return bool(self.__ne__(0))

    __hash__ = Symbolic._refuse


class Unlisted(Computed):
    """Any integer of its range that is not exact. A scenario has `number` in its place."""

    def __init__(self, field: str, number: int, holder: object = None) -> None:
        self.field, self.number, self.holder = field, number, holder

    def _range(self) -> tuple[float, float]:
        return _range_of(words.sorts[self.field], self.number)

    def is_exact(self) -> bool:
        return _is_exact(words.sorts[self.field], self.number)

    def stand_ins(self) -> list[int]:
        """The numbers of its range."""
        return _stand_ins(words.sorts[self.field], *self._range())

    def may_be_negative(self) -> bool:
        return not self.is_exact() and self._range()[0] < 0

    def divide_at_zero(self) -> None:
        self._divide(0, operator.lt)

    def is_last(self) -> bool:
        """Among several of its range. It then also stands for all further ones (further.py)."""
        return not self.is_exact() and self.stand_ins()[1:][-1:] == [self.number]

    def is_beside(self, other: "Unlisted") -> bool:
        return other.field in words.sorts[self.field].fields and other.number in self.stand_ins()

    def make_exact(self) -> bool:
        """False if its range has too many."""
        sort, (low, high) = words.sorts[self.field], self._range()
        more = _unlisted_in(sort, low, high) - len(self.stand_ins())
        if not self.is_exact() and more + len(_integers_of(sort)) <= _MOST_INTEGERS:
            _learn_exact(self.field, *range(int(low), int(high)))
        return self.is_exact()

    def require_neighbours(self, least: int) -> None:
        """Its range gets so many unlisted integers, if it has them."""
        if not self.is_exact() and len(self.stand_ins()) < least:
            _learn((sort := words.sorts[self.field])._replace(needs=sort.needs | {(self.number, least)}))

    def may_differ(self, other: "Unlisted") -> bool:
        """For two occurrences of the last one."""
        holders = frozenset([self.holder, other.holder])
        are_single = all(type(holder) is object for holder in holders)
        if not step.knows_first or (are_single and (len(holders) == 1 or step.is_of_monitor)):
            return False
        # One that stands for several may equal the other and also differ from it. add() settles which it does.
        is_settled = are_single or step.is_adding or holders in step.further
        return step.takes_further(holders if is_settled and not step.for_all and None not in holders else None)

    def _meet(self, other: "Unlisted", is_ordered: bool) -> None:
        """Those in tallies have no holder."""
        step.compared.update({one.holder: one for one in (self, other) if one.holder in step.holders})
        self.require_neighbours(max(2, sum(map(self.is_beside, step.compared.values()))))
        if step.for_all and None in (self.holder, other.holder):
            step.has_many_lasts |= self.holder is other.holder and self.is_last() and other.is_last()
            # All members with one integer take the same branch, so each way to lie among the pivots needs its own.
            step.pivots.update({one.holder: one for one in (self, other) if one.holder})
            self.require_neighbours((1 + is_ordered) * sum(map(self.is_beside, step.pivots.values())) + 1)

    def _divide(self, other: float, relation: Callable[[Any, Any], Any]) -> None:
        sort, (low, high) = words.sorts[self.field], self._range()
        if relation is operator.eq:
            if low <= other < high and other == int(other) and other not in sort.exact:
                _learn_exact(self.field, int(other))
            return
        cut = math.ceil(other) if relation in (operator.lt, operator.ge) else math.floor(other) + 1
        if low < cut < high and _unlisted_in(sort, low, cut) and _unlisted_in(sort, cut, high):
            _learn(sort._replace(cuts=sort.cuts | {cut}))

    def _compare(self, other: Any, relation: Callable[[Any, Any], Any]) -> Any:
        if self.is_exact():
            return relation(self.number, other)
        if isinstance(other, Unlisted) and other.is_exact():
            other = other.number
        if isinstance(other, Unlisted):
            _join(self.field, other.field)
            if self.is_beside(other):
                self._meet(other, relation is not operator.eq)
                if relation is not operator.eq:
                    words.learn(words.orders_unlisted, True)
            if self.number != other.number:
                return relation(self.number, other.number)
            if relation is not operator.eq:
                return step.takes_further() if self.is_last() else step.fork([False, True])
            # The frame is that of whoever has called __eq__.
            return not (self.is_last() and is_native(sys._getframe(2)) and self.may_differ(other))
        if isinstance(other, (int, float)):
            if math.isfinite(other):
                self._divide(other, relation)
            return relation(self.number, other)
        if isinstance(other, Symbolic) and self.make_exact():
            return relation(self.number, other)
        return super()._compare(other, relation)

    def _compute(self, function: Callable[..., Any], *others: Any) -> Any:
        return function(self.number, *others) if self.make_exact() else super()._compute(function, *others)

    def __index__(self) -> int:
        return self.number if self.make_exact() else int(self._refuse())

    def __hash__(self) -> int:  # type: ignore[override]
        step.hashed[self.field, self.number] = self
        return hash(self.number)


class Distinct(Symbolic):
    """The size of a set or dict that holds unlisted integers. It takes enough integers to reach each bound."""

    _advice = "the number of different integers from messages is used; compare it only with a small constant"

    def __init__(self, size: int, unlisted: list[Unlisted]) -> None:
        self.size, self._unlisted, self._token = size, unlisted, object()

    def _compare(self, other: Any, relation: Callable[[Any, Any], Any]) -> Any:
        if isinstance(other, Distinct):
            return relation(self._real_size(other.size + 1), other._real_size(self.size + 1))
        if not isinstance(other, int):
            self._refuse()
        bound = other + (relation not in (operator.lt, operator.ge))
        for one in self._unlisted:
            one.require_neighbours(bound)
        return relation(self.size if step.is_of_monitor else self._real_size(bound), other)

    def _real_size(self, most: int) -> int:
        for one in self._unlisted:
            one.require_neighbours(2)
        size = self.size
        while size < most and any(one.is_last() for one in self._unlisted) and step.takes_further((self._token, size)):
            size += 1
        return size

    def __bool__(self) -> bool:
        return True


def _comparing(relation: Callable[[Any, Any], Any]) -> Callable[..., Any]:
    return lambda self, other: self._compare(other, relation)


def _computing(function: Callable[..., Any]) -> Callable[..., Any]:
    return lambda self, *others: self._compute(function, *others)


def _install(name: str, is_refused: Callable[[Any], Any], error: type[Exception]) -> None:
    """An operator, which raises for some right operands."""

    def apply(left: Any, right: Any) -> Any:
        if is_refused(right):
            raise error
        function = getattr(operator, f"__{name}__")
        if isinstance(left, Computed):
            return left._compute(function, right)
        return right._compute(lambda own, other: function(other, own), left)

    setattr(Computed, f"__{name}__", apply)
    setattr(Computed, f"__r{name}__", lambda self, other: apply(other, self))


for _name in ("eq", "lt", "le", "gt", "ge"):
    for _class in (Computed, Distinct):
        setattr(_class, f"__{_name}__", _comparing(getattr(operator, _name)))
for _name in ("neg", "abs", "invert"):
    setattr(Computed, f"__{_name}__", _computing(getattr(operator, _name)))
for _name in ("add", "sub", "mul", "and", "or", "xor"):
    _install(_name, lambda right: False, ValueError)
for _name in ("floordiv", "mod"):
    _install(_name, lambda right: right == 0, ZeroDivisionError)
for _name in ("lshift", "rshift"):
    _install(_name, lambda right: right < 0, ValueError)
