"""What rewritten code calls. A function that was not rewritten gets a symbolic value only if it is listed here."""

import builtins
import collections
import dataclasses
import enum
import functools
import itertools
import logging
import math
import sys
import types
from collections.abc import Callable, Iterator, ValuesView
from collections.abc import Set as AbstractSet
from typing import Any

from .._declared import is_record
from .._fields import Stateful
from .._instrument import _is_identical
from .._wire import reply
from ..values import Certificate, Signed
from .certificates import Gathered
from .counters import Greatest, counted
from .fields import Keyed, KeyedView
from .further import (
    Sought,
    apart,
    apart_in_place,
    may_differ,
    merged,
    require_one_holder,
    unpacked,
)
from .ids import MEMBER
from .integers import Computed
from .lookups import HASHED, container, indexed, operand, searched
from .numbers import Number, is_filled
from .plain import Formed, lasts_in, parts_of, size_of_keys, walk
from .splits import FEWER, doubts_of, with_doubts
from .step import Symbolic, natively, refuse, rewritten, step
from .tallies import Bag, Few, as_set, holds_id
from .turns import act, arguments_for, copied_turns, extension, listed, shrunk, turns
from .words import Pattern, words

# These use their arguments only through operators, and change nothing.
_BLIND = {
    *(len, sum, min, max, abs, any, all, bool, list, tuple, set, frozenset, dict, range, divmod, sorted, reversed),
    *(enumerate, zip, iter, math.floor, math.ceil, itertools.chain, itertools.product, dataclasses.replace),
    *(collections.Counter, collections.defaultdict, Certificate),
}
_CONTAINERS = (list, tuple, set, frozenset, dict, collections.defaultdict, collections.Counter, collections.deque)
_READERS = {"get", "count", "index", "keys", "values", "items", "copy", "most_common", "total", "issubset", "has"}
_LOGGERS = {"debug", "info", "warning", "error", "exception", "critical", "log"}
_CONSTANTS = (int, float, str, bytes, range, types.NoneType, enum.Enum, type, types.ModuleType, types.GenericAlias)


class _Last(Symbolic):
    _advice = "the variable of a loop over a tally is used after the loop; which element was last is not known"


class _Text(Symbolic):
    _advice = "n, t, a count, an id or an integer from a message is put into a text; only print or log that"


def _is_concrete(value: object) -> bool:
    """Functions and iterators may hide anything."""
    if isinstance(value, _CONSTANTS) or type(value).__module__ == "typing":
        return True
    is_transparent = type(value) in _CONTAINERS or (is_record(type(value)) and not isinstance(value, Symbolic))
    return is_transparent and all(map(_is_concrete, parts_of(value)))


def _is_rewritten(function: Any) -> bool:
    if isinstance(function, type):
        return getattr(sys.modules.get(function.__module__), "__file__", None) in rewritten
    function = function.__func__ if type(function) is types.MethodType else function
    return type(function) is types.FunctionType and function.__code__.co_filename in rewritten


def _of_bag(function: Any, bag: Bag, arguments: tuple[Any, ...], named: dict[str, Any]) -> Any:
    if function in (min, max):
        return natively(function, bag.present("key" in named), *arguments, **named)
    if function is sum:
        return sum([bag.with_rows([row]).size() * row[0] for row in bag.rows], *arguments, **named)
    if arguments or named:
        bag._refuse()
    if function in (len, bool):
        return bag.size() if function is len else bool(bag)
    if function in (list, tuple):
        return bag.with_rows(bag.rows)
    if function in (set, frozenset):
        return function(made) if isinstance(made := as_set(bag), set) else made if function is set else made | set()
    if function in (any, all):
        decisive = bag.with_rows([row for row in bag.rows if bool(row[0]) == (function is any)])
        return bool(decisive) == (function is any)
    if function is collections.Counter:
        return collections.Counter({element: bag.number_of(element) for element in bag.present(True)})
    return bag._refuse()


def _of_symbolic(function: Any, first: Symbolic, arguments: tuple[Any, ...]) -> Any:
    """NotImplemented if the function needs no help."""
    if function is len and isinstance(first, (Keyed, KeyedView)):
        return first.size()
    if isinstance(first, Computed) and function in (int, type, isinstance):
        return first if function is int and not arguments else function(0, *arguments)
    if function is int and isinstance(first, Number) and not arguments:
        return math.floor(first) if first >= 0 else math.ceil(first)
    if function is isinstance:
        classes = arguments[0] if type(arguments[0]) is tuple else getattr(arguments[0], "__args__", arguments)
        if all(one is Signed or (_is_rewritten(one) and is_record(one)) for one in classes):
            return False
        return Certificate in classes if isinstance(first, (Formed, Gathered)) and len(classes) == 1 else _no_types()
    return _no_types() if function is type else NotImplemented


def _no_types() -> Any:
    refuse("the type of n, t, a count, an id or a tally is inspected; rely on the annotations")


def call(function: Any, /, *arguments: Any, **named: Any) -> Any:
    owner = getattr(function, "__self__", None) if callable(function) else None
    is_ours = isinstance(owner, (Symbolic, Stateful)) and type(function) is types.MethodType
    if words.has_unlisted and isinstance(function, enum.EnumType):  # it looks the value up in a dict
        members: list[enum.Enum] = list(function)
        step.hashed_keys += [member.value for member in members]
    if not reply.is_open or _is_rewritten(function) or (is_ours and function.__module__.startswith("parley.")):
        return function(*arguments, **named)
    if function is logging.getLogger:
        return logging.root
    if function is print or (getattr(function, "__module__", "") == "logging" and function.__name__ in _LOGGERS):
        return None
    if callable(key := named.get("key")):
        named["key"] = functools.partial(call, key)
    if arguments and isinstance(first := arguments[0], Symbolic):
        if (result := _of_symbolic(function, first, arguments[1:])) is not NotImplemented:
            return result
        if isinstance(first, Greatest) and function is max:
            return max(first.counts, **named)
        if isinstance(first, Bag) and function in _BLIND:
            return _of_bag(function, first, arguments[1:], named)
    if words.has_unlisted:
        searched(owner, *arguments)
        if isinstance(owner, AbstractSet) and function.__name__ not in ("add", "discard", "remove"):
            if function.__name__ == "issuperset" and len(arguments) == 1:
                return operand(owner) >= operand(natively(set, arguments[0]))
            lists = [list(one) for one in arguments]
            arguments = tuple(apart(owner, natively(set, one)) if lasts_in(one) else one for one in lists)
            step.hashed_keys += (arguments := tuple(map(list, arguments)))
        elif isinstance(owner, HASHED):
            step.hashed_keys += arguments[:1]
        elif type(owner) in _CONTAINERS and function.__name__ in ("count", "index", "remove") and lasts_in(arguments):
            arguments = (Sought(arguments[0]), *arguments[1:])
        if id(owner) in step.overwritten and function.__name__ in ("values", "items"):
            refuse("all entries of a dict are read after one was changed for any integer; use Literal for its keys")
        if isinstance(owner, dict) and function.__name__ == "update":
            arguments = tuple(one if isinstance(one, HASHED) else dict(listed(one)) for one in arguments)
            merged(owner, *arguments)
        if function in (collections.Counter, dict) and not isinstance(next(iter(arguments), {}), (*HASHED, Keyed)):
            arguments, place = (list(listed(arguments[0])), *arguments[1:]), object()
            for element in arguments[0]:
                require_one_holder(parts_of(element)[:1] if function is dict else element, place)
        if function is len and len(arguments) == 1 and isinstance(sized := arguments[0], (*HASHED, ValuesView)):
            return size_of_keys(list(getattr(sized, "mapping", sized)))
    is_method = type(owner) in (*_CONTAINERS, Certificate)
    if function not in _BLIND and function not in (isinstance, type):
        if not is_method or function.__name__ not in _READERS:
            step.change()
        is_blind = is_method or function is next
        if not is_blind and not (_is_plain_function(function) and _is_concrete([owner, *arguments, *named.values()])):
            name = getattr(function, "__name__", "a function")
            refuse(f"{name}() is not followed on n, t, counts, ids or tallies; write it with operators")
    if words.has_unlisted:
        arguments = arguments_for(function, arguments, "key" in named)
    takes_key = isinstance(owner, HASHED) and bool(arguments)
    if is_method and takes_key and function.__name__ in ("get", "setdefault", "pop", "remove", "discard"):
        function = getattr(container(owner), function.__name__)
    step.is_adding = type(owner) is set and function.__name__ == "add"
    result = natively(function, *arguments, **named)
    step.is_adding = False
    return searched(result)


def _is_plain_function(function: object) -> bool:
    """Other callables, such as partial objects, may hold arguments."""
    return isinstance(function, (type, types.FunctionType, types.BuiltinFunctionType, types.MethodType)) or (
        type(function).__module__ in ("typing", "types") or hasattr(function, "cache_info")
    )


def _holds_iterator(cell: types.CellType) -> bool:
    try:
        return isinstance(cell.cell_contents, Iterator)
    except ValueError:  # it has no value yet
        return False


def each(comprehension: Callable[[Any], Any], source: object) -> Any:
    if not isinstance(source, Bag):
        return comprehension(source)
    if any(map(_holds_iterator, comprehension.__closure__ or ())):
        refuse("a loop over a tally uses up an iterator; make a list of that first")
    step.for_all += 1
    made = []
    for element, pattern in source.rows:
        step.next_row()
        asked = len(step.further)
        results = list(comprehension([element]))
        made += [(result, _selected(element, pattern, asked)) for result in results]
    step.for_all -= 1
    return source.with_rows(made)


def _selected(element: object, pattern: Pattern, asked: int) -> Pattern:
    """If the code has asked which integer the last one is, the answer holds only for some members of the row."""
    if not lasts_in(element) or not (answers := list(step.further.values())[asked:]):
        return pattern
    return with_doubts(pattern, {FEWER, *(doubts_of(pattern) if any(answers) else ())})


class _Times(Symbolic):
    """How often a turn of a summation counts, given what it has asked so far."""

    def __init__(self, bag: Bag, element: object, pattern: Pattern) -> None:
        self._bag, self._element, self._pattern, self._asked = bag, element, pattern, len(step.further)

    def __rmul__(self, amount: Any) -> Any:
        pattern = _selected(self._element, self._pattern, self._asked)
        return amount * self._bag.with_rows([(self._element, pattern)]).size()


def rows(bag: Bag, is_keyed: bool) -> Iterator[tuple[Any, Any]]:
    """Each element with its number. Adding under keys also creates them, and in some order."""
    found = bag.rows
    if is_keyed:
        found = [(one, with_doubts(pattern, [FEWER]) if lasts_in(one) else pattern) for one, pattern in found]
        if len(found := [row for row in found if is_filled(bag.with_rows([row]).size())]) > 4:
            refuse("a loop adds up many kinds of entry under keys; use count() for the one that matters")
        found = list(step.fork(list(itertools.permutations(found))))
    step.for_all += 1
    for element, pattern in found:
        step.next_row()
        yield element, _Times(bag, element, pattern)
    step.for_all -= 1


def set_of(elements: Any) -> Any:
    if isinstance(elements, Bag):
        return as_set(elements)
    if any(one is MEMBER for one in walk(elements)):
        MEMBER._refuse()
    return Few(elements) if any(map(holds_id, elements)) else searched(natively(set, elements))


def is_identical(left: object, right: object) -> bool:
    if isinstance(left, _Last) or isinstance(right, _Last):
        refuse(_Last._advice)
    if left is not None and right is not None and (isinstance(left, Symbolic) or isinstance(right, Symbolic)):
        refuse("`is` compares a count, an id or a tally; use ==")
    return _is_identical(left, right) and not may_differ(left, right)


def text(make: Callable[[Any], str], *parts: object) -> Any:
    return _Text() if any(isinstance(one, Symbolic) for one in walk(parts)) else make(parts)


def subject(value: object, tests_for_int: bool) -> object:
    for part in walk(value):
        if isinstance(part, Symbolic) and (tests_for_int or not isinstance(part, Computed)):
            refuse("`match` looks at a count, an id, a signature, a certificate or an integer's type; use `if`")
    return searched(value)


def fresh(value: object) -> object:
    step.fresh = value
    return value


def install_hooks() -> None:
    hooks = {
        "call": call,
        "each": each,
        "rows": rows,
        "turns": turns,
        "copied_turns": functools.partial(copied_turns, call),
        "counted": functools.partial(counted, call),
        "listed": listed,
        "extension": extension,
        "act": act,
        "shrunk": shrunk,
        "set": set_of,
        "is": is_identical,
        "searched": searched,
        "container": container,
        "operand": operand,
        "key": require_one_holder,
        "keys": unpacked,
        "merged": merged,
        "apart": apart_in_place,
        "indexed": indexed,
        "text": text,
        "subject": subject,
        "fresh": fresh,
        "change": step.change,
        "is_bag": lambda value: isinstance(value, Bag),
        "last_element": _Last,
        "refuse": lambda why: refuse(why) if reply.is_open else None,
    }
    vars(builtins).update({f"_parley_{name}": hook for name, hook in hooks.items()})
