"""Loops over the keys of a set or dict, which may hold more unlisted integers than a proof lists, in another order.

Code cannot count those as long as at most one of each range has an effect in a loop, and two of a range show whether
that is so. An order that depends on their numbers is replaced by every order.
"""

import collections
import itertools
import operator
from collections.abc import Iterable, Iterator, Mapping, ValuesView
from collections.abc import Set as AbstractSet
from typing import Any, NamedTuple

from .fields import Keyed, KeyedView
from .plain import require_one_of_a_range, some_order, unlisted_in
from .step import refuse, step
from .words import words

# These make a result of each element. The fillers do so too, but copy a mapping whole.
_LISTERS = {sum, list, tuple, sorted, reversed, enumerate, zip, iter, itertools.chain, itertools.product}
_FILLERS = {"dict", "defaultdict", "Counter", "update"}

_ADVICE = (
    "a loop, a list or a sum takes in several integers that a Byzantine process may choose, and so may count them; "
    "use len(), any(), all(), min() or max(), or annotate their field with Literal"
)


class Turns(NamedTuple):
    """For a loop whose source has chosen the order already."""

    entries: Iterable[tuple[Any, Any]]


def _entries(source: Any, is_ordered: bool = True) -> Iterable[tuple[Any, Any]] | None:
    """Each key with what a loop yields for it. None unless the keys may be unlisted integers."""
    if not words.has_unlisted:
        return None
    if isinstance(source, Turns):
        return source.entries
    if isinstance(source, (Keyed, KeyedView)):
        return (source.keys() if isinstance(source, Keyed) else source).entries(is_ordered)
    if not isinstance(source, (AbstractSet, Mapping, ValuesView)):
        return None
    keys = list(getattr(source, "mapping", source))
    if not unlisted_in(keys):
        return None
    order = some_order(keys) if is_ordered and isinstance(source, (set, frozenset)) else None
    # The source itself is iterated too, since it raises if the loop changes its size.
    return ((order[at], order[at]) if order else (keys[at], element) for at, element in enumerate(source))


def _watched(entries: Iterable[tuple[Any, Any]], site: object, is_listed: bool) -> Iterator[Any]:
    acting: list[Any] = []
    step.has_looped, token = True, object()
    for key, element in entries:
        before = step.acts[None], step.acts[site]
        # An outer loop, or one that has ended early, stays at its key. Each may need another integer.
        staying = step.staying[token] = unlisted_in(key)
        for one in staying:
            one.require_neighbours(sum(any(map(one.is_beside, others)) for others in step.staying.values()))
        yield element
        del step.staying[token]
        if is_listed or before != (step.acts[None], step.acts[site]):
            require_one_of_a_range(acting := [*acting, key], _ADVICE)


def turns(source: Any, site: object = None) -> Any:
    """For a loop, or for the comprehension at `site`."""
    return source if (entries := _entries(source)) is None else _watched(entries, site, False)


def copied_turns(call: Any, function: Any, source: Any, site: object) -> Any:
    """For a loop over `function(source)`, which the code cannot see as a whole."""
    if function not in (list, tuple, sorted) or (entries := _entries(source, function is not sorted)) is None:
        return turns(call(function, source), site)
    copied = sorted(entries, key=operator.itemgetter(1)) if function is sorted else list(entries)
    return _watched(copied, site, False)


def listed(source: Any) -> Any:
    """For whatever keeps or adds up all elements."""
    return source if (entries := _entries(source)) is None else _watched(entries, None, True)


def extension(value: Any) -> Any:
    """The right side of +=. Two Counters add up by key."""
    return value if isinstance(value, collections.Counter) else listed(value)


def act(value: Any = None, site: object = None) -> Any:
    """Returns `value`, which is a result of the present turn."""
    step.act(site)
    return value


def shrunk(whole: Any) -> Any:
    """A key that a loop has found may be taken out, and then the next, so this counts like a list."""
    if step.has_looped and isinstance(whole, (AbstractSet, Mapping)):
        require_one_of_a_range(list(whole), _ADVICE)
    return whole


def arguments_for(function: Any, arguments: tuple[Any, ...], has_key: bool) -> tuple[Any, ...]:
    """Of a function that was not rewritten."""
    name, owner = getattr(function, "__name__", ""), getattr(function, "__self__", None)
    if function in (min, max) and len(arguments) == 1:
        step.has_looped = True
        return (turns(arguments[0]),) if has_key else arguments
    if isinstance(owner, (AbstractSet, Mapping)):
        step.has_looped |= name in ("pop", "popitem") and not arguments
        if name in ("pop", "popitem", "remove", "discard", "difference", "difference_update"):
            shrunk(owner)
        if name == "pop" and isinstance(owner, set) and len(owner) > 1 and unlisted_in(list(owner)):
            refuse("pop() picks among integers that a Byzantine process may choose; use min(), or Literal")
        if name in ("most_common", "total", "elements") and arguments != (1,):
            require_one_of_a_range(list(owner), _ADVICE)
    if function is reversed:
        return tuple(one if (each := listed(one)) is one else list(each) for one in arguments)
    if function in _LISTERS or name in ("extend", "extendleft"):
        return tuple(map(listed, arguments))
    if name in _FILLERS and not isinstance(owner, AbstractSet):
        return tuple(one if isinstance(one, (Mapping, Keyed)) else listed(one) for one in arguments)
    return arguments
