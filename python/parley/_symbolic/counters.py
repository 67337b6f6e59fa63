"""A Counter of a tally, of which the code asks so little that it need not be built in every order of its keys."""

import ast
import collections
from collections.abc import Callable, Hashable, Iterator
from typing import Any

from .._source import name_read_by
from .numbers import Number, at_least_zero, is_filled
from .plain import drawn, key_of, unlisted_in
from .step import Redundant, Symbolic, step
from .tallies import Bag
from .turns import Turns


class Greatest(Symbolic):
    """The values of a Counter, for max()."""

    _advice = "the counts of a Counter go to a function of your own named max; rename it"

    def __init__(self, counts: list[Any]) -> None:
        self.counts = counts


class Counted(Symbolic):
    _advice = "this use of a Counter is not followed; use [], most_common(1) or a loop over items()"

    def __init__(self, bag: Bag) -> None:
        self._bag = bag.with_rows(bag.rows)
        self._keys = list({key_of(element): element for element, _ in bag.rows}.values())
        self._counts: dict[Hashable, Any] = {}

    def __getitem__(self, key: object) -> Any:
        if (known := key_of(key)) not in self._counts:
            self._counts[known] = self._bag.number_of(key)
        return self._counts[known]

    def _require_key(self, key: object) -> None:
        if not isinstance(count := self[key], Number):
            raise Redundant
        step.require(at_least_zero(count.terms, True))

    def most_common(self, one: int) -> list[tuple[Any, Any]]:
        """Any order can decide a tie."""
        if not is_filled(self._bag.size()):
            return []
        self._require_key(best := step.fork(self._keys))
        if not all(self[best] >= self[key] for key in self._keys if key is not best):
            raise Redundant
        return [(drawn(best), self[best])]

    def values(self) -> Greatest:
        return Greatest([count for _, count in self.most_common(1)])

    def items(self) -> Turns:
        return Turns(self._turns())

    def _turns(self) -> Iterator[tuple[Any, Any]]:
        """Either no turn has an effect, or some have, in any order. The others are then left out, which allows more."""
        left, was_idle = dict(enumerate(self._keys)), step.is_idle
        while (at := step.fork([None, *left])) is not None:
            key, before = drawn(left.pop(at)), step.acts[None]
            self._require_key(key)
            yield key, (key, self[key])
            if step.acts[None] == before:
                raise Redundant
        if len(left) == len(self._keys):
            for key in map(drawn, self._keys):
                if is_filled(self[key]):
                    step.is_idle = True  # also after a turn that leaves the loop, since that turn can come first
                    yield key, (key, self[key])
                    step.is_idle = was_idle


def counted(call: Callable[..., Any], function: Any, source: Any) -> Any:
    if function is collections.Counter and isinstance(source, Bag) and unlisted_in([row[0] for row in source.rows]):
        return Counted(source)
    return call(function, source)


def _keeps_its_variables(loop: ast.For, function: ast.AST) -> bool:
    """Whether a turn without an effect leaves nothing behind."""
    names = [one for one in ast.walk(loop) if isinstance(one, ast.Name)]
    if loop.orelse or any(isinstance(one, (ast.FunctionDef, ast.Lambda, ast.Match)) for one in ast.walk(loop)):
        return False
    stored = {one.id for one in names if isinstance(one.ctx, ast.Store)}
    loops = [one for one in ast.walk(function) if isinstance(one, (ast.For, ast.While)) and one is not loop]
    is_nested = any(loop in ast.walk(one) for one in loops)
    for other in loops:  # which has its own values for them
        if isinstance(other, ast.For) and loop not in ast.walk(other):
            own = {one.id for one in ast.walk(other.target) if isinstance(one, ast.Name)}
            inside = [one for part in other.body for one in ast.walk(part) if isinstance(one, ast.Name)]
            names += [one for one in inside if one.id in own]
    outside = [one for one in ast.walk(function) if isinstance(one, ast.Name) and one not in names]
    reads = [one for one in outside if one.id in stored and isinstance(one.ctx, ast.Load)]
    return not any(is_nested or one.lineno >= loop.lineno for one in reads)


def little_used_counters(function: ast.AST) -> list[ast.AST]:
    """The calls of Counter for which a Counted will do."""
    parents: dict[Any, ast.AST] = {child: node for node in ast.walk(function) for child in ast.iter_child_nodes(node)}

    def is_followed(use: ast.AST) -> bool:
        call = parents.get(parents[use])
        match parents[use], call, parents.get(call):
            case ast.Subscript(ctx=ast.Load(), value=whole), _, _:
                return whole is use
            case ast.Attribute(attr="most_common"), ast.Call(args=[ast.Constant(value=1)], keywords=[]), _:
                return True
            case ast.Attribute(attr="values"), ast.Call(args=[]), ast.Call(func=ast.Name(id="max"), args=[only]) as top:
                return only is call and all(one.arg == "default" for one in top.keywords)
            case ast.Attribute(attr="items"), ast.Call(args=[], keywords=[]), ast.For() as loop:
                return loop.iter is call and _keeps_its_variables(loop, function)
            case ast.Assign(targets=[ast.Name() as target]) | ast.AnnAssign(target=ast.Name() as target), _, _:
                uses = [one for one in parents if isinstance(one, ast.Name) and one.id == target.id]
                return isinstance(use, ast.Call) and all(one is target or is_followed(one) for one in uses)
        return False

    calls = [one for one in parents if isinstance(one, ast.Call) and name_read_by(one.func) == "Counter"]
    return [one for one in calls if len(one.args) == 1 and not one.keywords and is_followed(one)]
