"""Tells the adversary what a handler compares in a dry run (docs/adversary.md)."""

import builtins
import itertools
from typing import Any

from ._wire import COMPARED, item, put, reply

ORDER, EQUALITY, MEMBERSHIP = range(3)
_LEFT_IS_CONSTANT, _RIGHT_IS_CONSTANT = 2, 4
_WHOLE, _REAL, _TEXT = 0, 8, 16
_MOST_PER_SITE = 4
_MOST_BITS = 120


def _blob(value: Any) -> bytes:
    data: bytes = value if type(value) is bytes else str(value).encode(errors="backslashreplace")
    return put(len(data)) + data


class Comparisons:
    def __init__(self) -> None:
        self.watching = False
        self.constants: set[object] = set()
        self._operands: list[object] = []  # the latest, by site
        self._counts: dict[int, int] = {}

    def add_sites(self, count: int) -> int:
        self._operands += [None] * count
        return len(self._operands) - count

    def watch(self, is_on: bool) -> None:
        self.watching = vars(builtins)["_parley_watching"] = is_on
        self._counts.clear()

    def note(self, site: int, relation: int | None, value: Any) -> Any:
        """An operand, which stands in `relation` to that of the site before."""
        self._operands[site] = value
        left = self._operands[site - 1]
        if relation in (ORDER, EQUALITY):
            self._report(site, relation, left, value)
        elif relation is None:
            pass
        elif type(value) is range:
            self._report(site, ORDER, left, value.start)
            self._report(site, ORDER, left, value.stop)
        elif type(value) in (str, bytes):
            self._report(site, EQUALITY, left, value)
        elif type(value) in (tuple, list, set, frozenset) or isinstance(value, dict):
            members = value if isinstance(value, (set, frozenset)) else reversed(value)
            for member in itertools.islice(members, _MOST_PER_SITE):
                self._report(site, EQUALITY, left, member)
        return value

    def _report(self, site: int, relation: int, left: Any, right: Any) -> None:
        sorts = {type(left), type(right)}
        if self._counts.get(site, 0) == _MOST_PER_SITE:
            return
        if isinstance(left, tuple) and isinstance(right, tuple):
            for pair in zip(left[:_MOST_PER_SITE], right):
                self._report(site, relation, *pair)
        elif len(sorts) == 1 and hasattr(left, "__dataclass_fields__") and left is not right:
            for name in left.__dataclass_fields__:
                self._report(site, relation, getattr(left, name, None), getattr(right, name, None))
        elif sorts in ({str}, {bytes}) or (sorts <= {int, float} and max(abs(left), abs(right)) < 1 << _MOST_BITS):
            self._counts[site] = self._counts.get(site, 0) + 1
            relation |= _REAL if float in sorts else _WHOLE if int in sorts else _TEXT
            relation |= _LEFT_IS_CONSTANT * (left in self.constants) | _RIGHT_IS_CONSTANT * (right in self.constants)
            reply.items.append(item(COMPARED, site, _blob(left) + _blob(right), relation))


comparisons = Comparisons()
