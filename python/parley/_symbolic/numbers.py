"""Linear expressions over n, t and counts."""

import functools
import math
import operator
from fractions import Fraction
from typing import Any

from .ids import name_process
from .integers import Computed
from .splits import is_upset
from .step import Symbolic, negation, refuse, step
from .words import COUNTER, PARAMETER, Constraint, words

# Beside the variables: the constant, and how much the step has added to the counts. The code's threshold lacks that.
# Lower keys mark the counts that may differ from the real ones (splits.py).
ONE, GROWTH = -1, -2
Terms = dict[int, Any]


def _sum(one: Terms, other: Terms, factor: Any = 1) -> Terms:
    total = dict(one)
    for variable, value in other.items():
        total[variable] = total.get(variable, 0) + factor * value
    return {variable: value for variable, value in total.items() if value}


def at_least_zero(terms: Terms, is_strict: bool = False) -> Constraint:
    return _normalised(tuple(terms.items()), is_strict)


@functools.cache
def _normalised(parts: tuple[tuple[int, Any], ...], is_strict: bool) -> Constraint:
    terms = dict(parts)
    scale = math.lcm(*[value.denominator for value in terms.values()])
    factors = sorted([(variable, int(value * scale)) for variable, value in terms.items() if variable >= 0])
    divisor = math.gcd(*[value for _, value in factors]) or 1
    constant = int((terms.get(ONE, 0) + terms.get(GROWTH, 0)) * scale) - is_strict
    if any(abs(value) >> 40 for _, value in (*factors, (ONE, constant))):
        refuse("a count is compared with a huge number")
    return tuple([(variable, value // divisor) for variable, value in factors]), constant // divisor


def terms_of(value: object) -> Terms:
    if isinstance(value, Number):
        return value.terms
    if isinstance(value, (int, Computed)):
        return {ONE: int(operator.index(value))}
    if isinstance(value, float) and math.isfinite(value) and (value * 1024).is_integer():
        return {ONE: Fraction(value)}
    refuse("a threshold has a part that is no integer; multiply the comparison out, as in 3 * count > 2 * self.n")


def number(terms: Terms, is_rounded: bool = False) -> Any:
    if any(variable >= 0 for variable in terms):
        return Number(terms, is_rounded)
    constant = terms.get(ONE, 0) + terms.get(GROWTH, 0)
    return int(constant) if constant == int(constant) else float(constant)


class Number(Symbolic):
    _advice = "n, t or a count is used as an index, a key, a range or text; only compare it, and send with broadcast"

    def __init__(self, terms: Terms, is_rounded: bool = False) -> None:
        self.terms = terms
        # It is a float such as n / 3. That compares rightly with integers, but further arithmetic may not be exact.
        self._is_rounded = is_rounded

    def has_counts(self) -> bool:
        return any(variable >= 0 and words.variables.things[variable] != PARAMETER for variable in self.terms)

    def _is_whole(self) -> bool:
        return all(value.denominator == 1 for value in self.terms.values())

    def _plus(self, other: object, factor: int) -> Any:
        terms = terms_of(other)
        is_rounded = isinstance(other, Number) and other._is_rounded
        if (self._is_rounded and not Number(terms)._is_whole()) or (is_rounded and not self._is_whole()):
            refuse("floats are combined, which may round; multiply the comparison out")
        if any(key < GROWTH and value * factor * self.terms.get(key, 0) < 0 for key, value in terms.items()):
            return Computed()  # the two counts may be those of different integers, and so do not cancel
        return self.plus_as_listed(terms, factor, is_rounded)

    def plus_as_listed(self, terms: Terms, factor: int, is_rounded: bool = False) -> Any:
        return number(_sum(self.terms, terms, factor), self._is_rounded or is_rounded)

    def _times(self, factor: Any, is_rounded: bool = False) -> Any:
        if self._is_rounded:
            refuse("a quotient is multiplied or divided, which may round; divide last, as in 2 * self.n / 3")
        return number(_sum({}, self.terms, factor), is_rounded)

    def is_positive_as_listed(self, is_strict: bool) -> bool:
        if not (constraint := at_least_zero(self.terms, is_strict))[0]:
            return constraint[1] >= 0
        if not step.is_of_monitor and any(one >= 0 and words.variables.things[one] == COUNTER for one in self.terms):
            written = {key: value for key, value in self.terms.items() if key != GROWTH}
            words.comparisons.add(at_least_zero(written, is_strict))
        return step.decide(constraint)

    def _is_positive(self, is_strict: bool) -> bool:
        is_true = self.is_positive_as_listed(is_strict)
        if not (words.has_unlisted and step.may_split):
            return is_true
        met = at_least_zero(self.terms, is_strict)
        return is_true != is_upset(self.terms, is_true, met if is_true else negation(met))

    def _exceeds(self, other: object, is_strict: bool) -> Any:
        if isinstance(other, Symbolic) and not isinstance(other, Number):
            return NotImplemented
        difference = self._plus(other, -1)
        if isinstance(difference, Number):
            return difference._is_positive(is_strict)
        return bool(difference > 0 if is_strict else difference >= 0)

    def __ge__(self, other: object) -> Any:
        return self._exceeds(other, False)

    def __gt__(self, other: object) -> Any:
        return self._exceeds(other, True)

    def __le__(self, other: object) -> Any:
        return result if (result := self._exceeds(other, True)) is NotImplemented else not result

    def __lt__(self, other: object) -> Any:
        return result if (result := self._exceeds(other, False)) is NotImplemented else not result

    def __eq__(self, other: object) -> Any:
        if other is None or (isinstance(other, Symbolic) and not isinstance(other, Number)):
            return False if other is None else NotImplemented
        return self >= other and self <= other

    __hash__ = Symbolic._refuse

    def __bool__(self) -> bool:
        return bool(self > 0 or self < 0)

    def __add__(self, other: object) -> Any:
        return self._plus(other, 1)

    def __sub__(self, other: object) -> Any:
        return self._plus(other, -1)

    def __rsub__(self, other: object) -> Any:
        return -self + other

    def __neg__(self) -> Any:
        return number(_sum({}, self.terms, -1), self._is_rounded)

    def __abs__(self) -> Any:
        return self if self >= 0 else -self

    def __mul__(self, other: object) -> Any:
        return self._times(_constant(other))

    __radd__, __rmul__ = __add__, __mul__

    def __truediv__(self, other: object) -> Any:
        factor = 1 / Fraction(_constant(other))
        return self._times(factor, factor.denominator.bit_count() != 1)

    def __floordiv__(self, other: object) -> Any:
        return math.floor(self / other)

    def __mod__(self, other: object) -> Any:
        return self - self // other * other

    def __rmod__(self, other: object) -> Any:
        """As in `view % self.n`, which is the id of a process."""
        if self.terms != {0: 1} or type(other) is not int or other < 0:
            refuse("a remainder is taken by a count or by t; only `number % self.n` is followed")
        name_process(other)
        return other

    def __floor__(self) -> Any:
        if self._is_whole():
            return Number(self.terms)
        if self.has_counts():
            refuse("a count is divided and rounded; multiply the other side instead, as in 2 * count > self.n")
        if Number(self.terms) >= 0:
            return Number({_quotient_of(self.terms): 1})
        scale = math.lcm(*[value.denominator for value in self.terms.values()])
        return -math.floor(number(_sum({ONE: Fraction(scale - 1, scale)}, self.terms, -1)))

    def __ceil__(self) -> Any:
        return -math.floor(-self)


def is_filled(size: Any) -> bool:
    """Whether a tally has a member under any of the integers that its key stands for."""
    return size.is_positive_as_listed(True) if isinstance(size, Number) else bool(size > 0)


def _quotient_of(exact: Terms) -> int:
    """A further parameter, which the engine takes for a natural number."""
    if (key := tuple(sorted(exact.items()))) not in words.variables.numbers:
        if words.ask([[at_least_zero(_sum({}, exact, -1), True)]])[0]:
            refuse("a quotient is negative for some n and t; write the threshold without it")
        description = {"kind": PARAMETER, "name": f"quotient{len(words.facts.things) // 2}"}
        rest = _sum(exact, {words.variables.number(key, PARAMETER, description.copy): 1}, -1)
        for fact in (at_least_zero(rest), at_least_zero(_sum({ONE: 1}, rest, -1), True)):
            words.facts.add(fact)
    return words.variables.numbers[key]


def _constant(value: object) -> Any:
    if isinstance(value, Number):
        refuse("two of n, t and the counts are multiplied or divided; a threshold must be linear")
    return terms_of(value).get(ONE, 0)


N, T = Number({0: 1}), Number({1: 1})
