"""One path through a handler. The handler runs once for each path, and repeats the decisions of a script."""

import collections
import os
import sys
import traceback
import types
from collections.abc import Callable, Hashable, Iterable, Sequence
from typing import Any, NoReturn, TypeVar

from .._purity import is_users
from .words import ABSENT, ANONYMOUS, SELF, Constraint, Name, words

T = TypeVar("T")
Writes = dict[tuple[int, int], int]  # by process and cell

# Only a loop up to a count or up to n makes so many.
_MOST_DECISIONS = 60

_PACKAGE = os.path.dirname(__file__) + os.sep

rewritten: set[str] = set()  # files
_sides: dict[tuple[frozenset[Constraint], Constraint], list[Constraint]] = {}


class NotFollowed(BaseException):
    pass


class Redundant(BaseException):
    """Ends a path for whose steps there are others."""


def negation(constraint: Constraint) -> Constraint:
    return tuple([(variable, -factor) for variable, factor in constraint[0]]), -constraint[1] - 1


def possible_sides(constraint: Constraint, known: frozenset[Constraint]) -> list[Constraint]:
    opposite = negation(constraint)
    if constraint in known or opposite in known:
        return [constraint if constraint in known else opposite]
    if (sides := _sides.get(key := (known, constraint))) is None:
        answers = words.ask([[*known, one] for one in (constraint, opposite)])
        sides = _sides[key] = [one for one, can in zip((constraint, opposite), answers) if can] or [constraint]
    return sides


def place_in(frames: Sequence[tuple[types.FrameType, int]]) -> tuple[str, int] | None:
    """The first that is the user's, or else one of a standard problem."""
    for is_own in (True, False):
        for frame, line in frames:
            if (file := frame.f_code.co_filename) in rewritten and is_users(file) == is_own:
                return shown(file), line
    return None


def shown(file: str) -> str:
    return file.removeprefix(os.getcwd() + os.sep)


def current_place() -> tuple[str, int] | None:
    frames, frame = [], sys._getframe().f_back
    while frame:
        frames.append((frame, frame.f_lineno))
        frame = frame.f_back
    return place_in(frames)


def natively(function: Callable[..., T], /, *arguments: Any, **named: Any) -> T:
    """Leaves an operation of the code to Python, with no rule for the comparisons that it makes."""
    return function(*arguments, **named)


def is_native(frame: types.FrameType | None) -> bool:
    """Whether it runs for an operation of the code that Python does by itself, and not for this package."""
    while frame and (file := frame.f_code.co_filename) not in rewritten:
        if file.startswith(_PACKAGE):
            return frame.f_code is natively.__code__
        frame = frame.f_back
    return True


class Step:
    def __init__(self) -> None:
        # Of all paths for one input. The engine reuses them wherever these make no difference.
        self.own_reads: dict[int, None] = {}  # cells, in the order of reading
        # For SELF and for ANONYMOUS: the named processes with which, in its place, the code might act otherwise.
        self.unlike: dict[int, set[int]] = {}
        self.begin([], ANONYMOUS, {}, SELF)

    def begin(self, script: list[int], name: int, own: dict[int, int], origin: int) -> None:
        self._script, self.name, self.own, self.origin = script, name, own, origin
        self._taken: list[int] = []
        self.other_scripts: list[list[int]] = []
        self.condition: frozenset[Constraint] = frozenset()
        self.before: dict[int, dict[int, int]] = {}
        self.writes: Writes = {}
        self.subject = origin  # whose message is being handled
        self.is_first = False
        self.is_of_monitor = False
        self.for_all = 0  # while positive, the code runs once for many members of a tally, so it must change nothing

        self.epochs: dict[Name, int] = {}
        self.keys: set[Name] = set()  # that are known to be in their dicts
        self.created: set[Name] = set()  # those of them that may have an empty tally
        self.missing: set[Name] = set()
        self.views: dict[Name, Any] = {}
        self.orders: dict[int, tuple[object, Writes, list[Any]]] = {}  # in which a tally has shown its values
        self.fresh: object = None  # a container to which the code has no other reference

        self.effects: list[tuple[int, int, int]] = []
        self.draws: list[int] = []
        self.route = 0
        self.hashed: dict[tuple[str, int], Any] = {}  # unlisted integers, and the keys that they may equal (lookups.py)
        self.hashed_keys: list[Any] = []
        self.holders: set[object] = set()  # the places in which this step has found unlisted integers
        self.compared: dict[object, Any] = {}  # by holder, those that it has compared with each other
        self.missed: set[object] = set()  # the lookups of them that have gone both ways
        self.stored: dict[object, list[object]] = {}  # by dict, the holders of the last integer that it got as a key
        self.overwritten: set[int] = set()  # the dicts that have lost an entry under it
        self.pivots: dict[object, Any] = {}  # by holder, those with which a loop over a tally compares one entry
        self.acts: collections.Counter[object] = collections.Counter()  # changes, and results by site (turns.py)
        self.has_looped = False
        self.is_adding = False  # to a set
        self.is_idle = False  # a path that changes something now is redundant (counters.py)
        self.staying: dict[object, list[Any]] = {}  # by loop, the unlisted integers of a turn that has not ended
        self.further: dict[Hashable, bool] = {}  # the answers of takes_further()
        self.entries: dict[tuple[int, int, int, bool], object] = {}  # with holders, and by whether it wrote them
        self.repeats_last = False  # it emits for a further integer what the process has emitted for the last one
        self.knows_first = True  # a monitor sees the whole run, and can give the first integer to whichever comes first
        self.may_split = True  # whether counts of the last integer may differ from the real ones (splits.py)
        self.merged: set[int] = set()  # the counters that have been compared for a further integer
        self.real: frozenset[Constraint] = frozenset()  # with those counters in the place of its real counts
        self.last_holders = 0  # the single places in which it has found the last integer of a range
        self.has_many_lasts = False  # it has found that integer where it stands for several at once, as in a set
        self.key_holders: dict[Name, list[object]] = {}  # by tally, those of the last integer among its keys
        self.mixes_keys = False  # it has used one tally under two keys that may be different further integers
        self.place: tuple[str, int] | None = None
        self.problem = ""

    def fork(self, options: Sequence[T]) -> T:
        if len(options) == 1:
            return options[0]
        if len(self._taken) < len(self._script):
            index = self._script[len(self._taken)]
        elif len(self._taken) < _MOST_DECISIONS:
            index = 0
            self.other_scripts += [[*self._taken, other] for other in range(1, len(options))]
        else:
            refuse("a loop runs up to n or up to a count; compare the count with its threshold instead")
        self._taken.append(index)
        return options[index]

    def takes_further(self, question: Hashable = None) -> bool:
        """Whether the last integer of a range is, this time, another one of those that it stands for (further.py)."""
        if (question := question or object()) not in self.further:
            self.further[question] = self.fork([False, True])
        return self.further[question]

    def decide(self, constraint: Constraint) -> bool:
        side = self.fork(sides := possible_sides(constraint, self.condition))
        if len(sides) > 1:
            self.condition |= {side}
        return side == constraint

    def require(self, constraint: Constraint) -> None:
        """For one without which the path would be redundant."""
        if constraint not in (sides := possible_sides(constraint, self.condition)):
            raise Redundant
        if len(sides) > 1:
            self.condition |= {constraint}

    def first_entry(self, who: int, cell: int, entries: Sequence[int]) -> int:
        """Before the step. That of another process may be any, and is drawn when it is first needed."""
        if who == SELF:
            self.own_reads[cell] = None
            return self.own.get(cell, ABSENT)
        record = self.before.setdefault(who, {})
        if cell not in record:
            record[cell] = self.fork([ABSENT, *entries])
        return record[cell]

    def tell_apart(self, whom: Sequence[int], names: Iterable[int] | None = None) -> None:
        """By default from all named processes."""
        for who in whom:
            self.unlike.setdefault(who, set()).update(words.names if names is None else names)

    def next_row(self) -> None:
        """Of a loop over a tally."""
        if self.for_all == 1:
            self.pivots = {}

    def is_new(self, test: Hashable) -> bool:
        """False if a loop or a recursion has come round to it again, so that those end."""
        calls = frozenset((frame.f_code, frame.f_lasti) for frame, _ in traceback.walk_stack(sys._getframe()))
        is_new = (test := (test, calls)) not in self.missed
        self.missed.add(test)
        return is_new

    def act(self, site: object = None) -> None:
        if self.is_idle and site is None:
            raise Redundant
        self.acts[site] += 1

    def change(self) -> None:
        self.act()
        if self.for_all:
            refuse("a loop over a tally changes something; count first, as with sum(...), and act afterwards")


step = Step()


def refuse(why: str) -> NoReturn:
    """It counts even if the exception is caught."""
    if not step.problem:
        step.problem, step.place = why, current_place() or step.place
    raise NotFollowed


def refusing(why: str) -> Callable[..., Any]:
    return lambda *arguments, **named: refuse(why)


class Symbolic:
    """Stands for a value. Each special method refuses unless it is overridden, since Python's defaults would be wrong."""

    _advice = ""

    def _refuse(self, *arguments: object) -> Any:
        refuse(self._advice)

    def __getattr__(self, name: str) -> Any:
        refuse(f"`{name}` is not followed here: {self._advice}")

    def __deepcopy__(self, memo: object) -> Any:
        return self


for _method in ["eq", "hash", "bool", "repr", "str", "format", "reduce_ex", "copy", "lt", "le", "gt", "ge", "index", "int", "float", "iter", "len", "contains", "getitem", "setitem", "delitem", "add", "radd", "sub", "rsub", "mul", "rmul", "mod", "rmod", "floordiv", "or", "ror", "and", "rand", "xor", "rxor", "pow", "rpow", "rlshift"]:
    setattr(Symbolic, f"__{_method}__", Symbolic._refuse)
