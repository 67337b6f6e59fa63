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


def after_split(difference: Any, written: Constraint, is_true: bool, is_strict: bool) -> bool:
    """Whether the difference is positive. `is_true` says so for the listed integers alone."""
    terms, constant = written
    counts = [variable for variable, _ in terms if words.variables.things[variable] == COUNTER]
    larger = [one for one in counts if (difference.terms[one] > 0) == is_true]
    tests_for_members = len(terms) == 1 and constant in (0, -1)
    if len(larger) != 1 or tests_for_members or not any(one.is_last() for one in integers_counted.get(larger[0], ())):
        return is_true
    factor, leads = difference.terms[larger[0]], step.leads.setdefault(larger[0], [])
    if len(counts) > 1:
        if len(terms) == 2 and sorted(difference.terms[one] for one in counts) == [-1, 1]:
            leads.append(difference * int(factor))
        return is_true
    if not (step.is_split or step.fork([False, True])):
        return is_true
    # It may be the result of max(), which is no less than the other counts.
    others = [difference - lead * int(factor) for lead in leads if factor == int(factor)]
    if any(one._is_positive(is_strict) == is_true for one in others):
        return is_true
    step.is_split = True
    return not is_true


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
