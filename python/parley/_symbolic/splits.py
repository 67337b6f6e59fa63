"""Votes may be split among more integers than a proof lists, so that none reaches a threshold.

The last unlisted integer of a range stands for all further ones (further.py), and its count for the sum of theirs.
No progress follows from that count. It need not, since the code treats the unlisted integers of a range alike, and so
the first one can stand for whichever is emitted first.
"""

import collections
from collections.abc import Iterable
from typing import Any

from .integers import Unlisted
from .step import negation, possible_sides, step
from .words import Constraint, Pattern, Test, words

# How the real number of processes may differ from a count.
FEWER, MORE = 1, -1

# An entry among the monitor's fields, with its values. A renamed run has a twin that emits the first integer first.
ORDER, IN_ORDER, RENAMED, ONLY_LAST = "the order of outputs", 1, 2, 3


class _Doubtful(frozenset[frozenset[Test]]):
    doubts: frozenset[int]


def doubts_of(pattern: Pattern) -> frozenset[int]:
    return pattern.doubts if isinstance(pattern, _Doubtful) else frozenset()


def with_doubts(pattern: Pattern, doubts: Iterable[int]) -> Pattern:
    made = _Doubtful(pattern)
    made.doubts = frozenset(doubts)
    return made


def term_for(counter: int, doubt: int) -> int:
    """The key with which a Number notes the doubt. It has the counter's factor, and is below ONE and GROWTH."""
    return -3 - 2 * counter - (doubt == MORE)


def is_upset(terms: dict[int, Any], is_true: bool, met: Constraint) -> bool:
    """Whether the real counts give another result for these terms than the listed ones, which satisfy `met`."""
    doubts = [((-3 - key) // 2, FEWER if key % 2 else MORE, factor) for key, factor in terms.items() if key <= -3]
    if not doubts:
        return False
    may_fail = any((factor * doubt > 0) == is_true for _, doubt, factor in doubts)
    merged = {counter for counter, doubt, factor in doubts if doubt == FEWER and terms.get(counter) == factor}
    has_several = step.last_holders > 1 or step.has_many_lasts or step.mixes_keys
    if has_several or len(merged) < len(doubts) or not merged.issuperset(step.merged.intersection(terms)):
        return may_fail and step.takes_further()
    # These counts are all under one further integer, so the answers must fit together.
    if any(not (merged - step.merged).isdisjoint(dict(one[0])) for one in step.real):
        step.real = frozenset()  # it has such a counter as a sum
    step.merged |= merged
    known = step.real | {one for one in step.condition if step.merged.isdisjoint(dict(one[0]))}
    sides = possible_sides(met, known | {(((counter, 1),), 0) for counter in step.merged}) if may_fail else [met]
    fails = step.takes_further() if len(sides) > 1 else sides != [met]
    _note_real(negation(met) if fails else met)
    return fails


def _note_real(fact: Constraint) -> None:
    """If the greatest count has not reached a threshold, no other has."""
    for other in step.real:
        total = collections.Counter(dict(fact[0]))
        total.update(dict(other[0]))
        terms = tuple(sorted(term for term in total.items() if term[1]))
        if terms and step.merged.isdisjoint(dict(terms)):
            step.require((terms, fact[1] + other[1]))
    step.real |= {fact}


def order_after(fields: dict[str, int], parts: list[Any]) -> dict[str, int]:
    """What the monitor notes of an output with these parts."""
    unlisted = [part for part in parts if isinstance(part, Unlisted) and not part.is_exact()]
    if fields.get(ORDER, ONLY_LAST) != ONLY_LAST or not unlisted or words.orders_unlisted:
        return {}
    if all(one.is_last() for one in unlisted):
        return {ORDER: ONLY_LAST}
    return {ORDER: RENAMED if ORDER in fields or unlisted[0].is_last() else IN_ORDER}


def has_met_first(fields: dict[str, int], kept: list[Any]) -> bool:
    """Whether the monitor has seen an unlisted integer that is not the last of its range."""
    is_kept = any(isinstance(one, Unlisted) and not one.is_exact() and not one.is_last() for one in kept)
    return is_kept or fields.get(ORDER) in (IN_ORDER, RENAMED) or bool(words.orders_unlisted)


def has_twin(fields: dict[str, int], is_safety: bool) -> bool:
    """Whether a run with other names for its integers decides the property instead."""
    return fields.get(ORDER) == ONLY_LAST or (fields.get(ORDER) == RENAMED and not is_safety)
