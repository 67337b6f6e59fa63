"""Votes may be split among more integers than a proof lists, so that none reaches a threshold.

That shows only in a step that looks at the counts of all unlisted integers of a range. There, a count that has reached
its threshold may also stand for several that have not.
"""

from typing import Any

from .integers import Unlisted
from .step import step
from .words import COUNTER, Constraint, words

# By counter: its field, and the unlisted integers for which it counts.
integers_counted: dict[int, tuple[str, list[Unlisted]]] = {}


def after_split(constraint: Constraint, is_true: bool) -> bool:
    """The result of a comparison of counts, as the code has written it."""
    terms, constant = constraint
    counts = [term for term in terms if term[0] in integers_counted]
    tests_for_members = len(terms) == 1 and constant in (0, -1)
    is_total = len(counts) > 1 and len({factor for _, factor in counts}) == 1
    if not counts or tests_for_members or is_total:
        return is_true
    are_all_counted = False
    for variable, _ in counts:
        field, integers = integers_counted[variable]
        (counted := step.counted.setdefault(field, set())).update(one.number for one in integers)
        are_all_counted |= any(one.is_among_all(counted) for one in integers)
    is_threshold = sum(words.variables.things[variable] == COUNTER for variable, _ in terms) == 1
    if not (are_all_counted and is_threshold) or is_true != (counts[0][1] > 0):
        return is_true
    step.is_split = step.is_split or step.fork([False, True])
    return is_true != step.is_split


def with_new_outcomes(split: list[dict[str, Any]], others: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """The listed integers show the rest, and with conditions from which progress can be proved."""

    def outcome(path: dict[str, Any]) -> object:
        return path["effects"], sorted(path["own"]), path["control"], path["ending"]

    known = list(map(outcome, others)) if split else []
    return [path for path in split if outcome(path) not in known]
