"""Votes may be split among more integers than a proof lists, so that none reaches a threshold.

The last unlisted integer of a range therefore stands for all further ones: when its count has reached a threshold,
theirs may not have. No progress follows from that count. It need not, since the code treats the unlisted integers of a
range alike, and so the first one can stand for whichever is emitted first.
"""

from typing import Any

from .integers import Unlisted
from .step import step
from .words import COUNTER, Constraint, words

integers_counted: dict[int, list[Unlisted]] = {}  # by counter

# An entry among the monitor's fields, with its values. A renamed run has a twin that emits the first integer first.
ORDER, IN_ORDER, RENAMED = "the order of outputs", 1, 2


def after_split(constraint: Constraint, is_true: bool) -> bool:
    """The result of a comparison of counts, as the code has written it."""
    terms, constant = constraint
    counts = [term for term in terms if words.variables.things[term[0]] == COUNTER]
    tests_for_members = len(terms) == 1 and constant in (0, -1)
    if len(counts) != 1 or tests_for_members or is_true != (counts[0][1] > 0):
        return is_true
    if not any(one.is_last() for one in integers_counted.get(counts[0][0], ())):
        return is_true
    step.is_split = step.is_split or step.fork([False, True])
    return is_true != step.is_split


def telling(split: list[dict[str, Any]], others: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Those that wait, or that act as no other path does. A test for `count == quorum` must not succeed twice."""

    def outcome(path: dict[str, Any]) -> object:
        return path["effects"], sorted(path["own"]), path["control"], path["ending"]

    known = list(map(outcome, others)) if split else []
    return [path for path in split if not path["effects"] or outcome(path) not in known]


def order_after(fields: dict[str, int], parts: list[Any]) -> dict[str, int]:
    """What the monitor notes of an output with these parts."""
    unlisted = [part for part in parts if isinstance(part, Unlisted) and not part.is_exact()]
    if ORDER in fields or not unlisted or words.orders_unlisted:
        return {}
    return {ORDER: RENAMED if unlisted[0].is_last() else IN_ORDER}
