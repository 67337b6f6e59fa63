"""The values that are not tallies: how they are told apart, kept, listed and spelled."""

import collections
import copy
import enum
import itertools
import json
import types
from collections.abc import Callable, Hashable, Iterator, Sequence
from typing import Annotated, Any, Literal, get_args, get_origin

from .._alternatives import alternatives_of
from .._declared import fields_of, is_record
from .._records import is_frozen
from .._types import marks_of
from ..values import Certificate, Signed
from .ids import ITSELF
from .integers import Distinct, Drawn, Keys, Unlisted, admit, integers_for
from .numbers import Number
from .step import Symbolic, refuse, step
from .words import SELF, Name, words

_ATOMS = (int, bool, str, bytes, float, types.NoneType)
# A location has a path for each message, and a tally a counter for each value.
MOST_VALUES = 200


class Formed(Symbolic):
    """A certificate with some votes. `quorums` are the positions in words.quorums of those that it has."""

    def __init__(self, body: object, quorums: frozenset[int]) -> None:
        self.body, self.quorums = body, quorums


def parts_of(value: Any) -> Sequence[Any]:
    if type(value) in _ATOMS or isinstance(value, (enum.Enum, Symbolic, type)):
        return ()
    if isinstance(value, dict):
        return [*value, *value.values()]
    if isinstance(value, (tuple, list, set, frozenset, collections.deque)):
        return list(value)
    return [getattr(value, name) for name in fields_of(value.__class__)] if is_record(type(value)) else ()


def walk(value: object) -> Iterator[Any]:
    yield value
    if type(value) in _ATOMS:
        return
    for part in [value.body] if isinstance(value, Formed) else parts_of(value):
        yield from walk(part)


def key_of(value: Any, is_kept: bool = False) -> Hashable:
    """Equal for values that no code can tell apart. A field may keep more than a message or a key can hold."""
    if type(value) in _ATOMS or isinstance(value, enum.Enum):
        return type(value), value
    if isinstance(value, Formed):
        return key_of(value.body), value.quorums
    if isinstance(value, Unlisted):
        return words.sorts[value.field].fields, value.number
    if is_kept and (value is ITSELF or (isinstance(value, Number) and not value.has_counts())):
        step.tell_apart([SELF] if value is ITSELF else [])
        return None if value is ITSELF else frozenset(value.terms.items())
    if isinstance(value, Number):
        refuse("n, t or a count is sent, emitted, or kept in a field; compare it, and keep the result")
    if isinstance(value, Symbolic):
        value._refuse()
    if type(value) is Certificate and value.votes:
        refuse("a certificate is built outside its field; gather it as in self.votes = self.votes.plus(vote)")
    if not isinstance(value, (dict, tuple, list, set, frozenset, collections.deque)) and not is_record(type(value)):
        refuse(f"a {type(value).__name__} is kept or sent; use the types of docs/python-reference.md")
    return type(value), tuple([key_of(part, is_kept) for part in parts_of(value)])


def record(cls: Any, parts: Sequence[object]) -> Any:
    """As decoding makes it, without __init__."""
    if issubclass(cls, tuple):
        return tuple.__new__(cls, parts)
    made = object.__new__(cls)
    for name, part in zip(fields_of(cls), parts):
        object.__setattr__(made, name, part)
    return made


def settled(value: Any) -> Any:
    """With a value in place of each certificate that was being gathered."""
    if isinstance(value, Symbolic):
        return value.formed() if hasattr(type(value), "formed") else value
    parts = parts_of(value)
    new = [settled(part) for part in parts]
    if all(one is other for one, other in zip(parts, new)):
        return value
    if isinstance(value, dict):
        made = copy.copy(value)
        made.update(zip(value, new[len(value) :]))
        return made
    return new if type(value) is list else record(type(value), new)


def _with_integers(value: Any, replace: Callable[[Any], Any]) -> Any:
    if type(value) in (int, Unlisted):
        return replace(value)
    parts = [_with_integers(part, replace) for part in parts_of(value)]
    return rebuilt(value, parts) if parts else value


def rebuilt(value: Any, parts: list[Any]) -> Any:
    if isinstance(value, dict):
        made = copy.copy(value)
        made.clear()
        dict.update(made, zip(parts[: len(value)], parts[len(value) :]))
        return made
    if isinstance(value, collections.deque):
        return collections.deque(parts, value.maxlen)
    return type(value)(parts) if type(value) in (list, set, frozenset) else record(type(value), parts)


def with_holders(value: Any, holder: object = None) -> Any:
    """Each place gets its own unlisted integers, as tuples take one object for equal to itself. A set is one place."""
    if not words.has_unlisted or not any(type(part) is Unlisted for part in walk(value)):
        return value
    if type(value) is Unlisted:
        step.last_holders += holder is None and value.is_last()
        step.has_many_lasts |= holder is not None and value.is_last()
        step.holders.add(holder := holder or object())
        return Unlisted(value.field, value.number, holder)
    if isinstance(value, Formed):
        return type(value)(with_holders(value.body, holder), value.quorums)
    keys, shared = len(value) if isinstance(value, (set, frozenset, dict)) else 0, holder or Keys()
    parts = [with_holders(one, shared if at < keys else holder) for at, one in enumerate(parts_of(value))]
    return rebuilt(value, parts)


def anew(value: Any, holder_of: Callable[[Unlisted], object]) -> Any:
    """With new objects for its unlisted integers, since Python's containers do not compare an object with itself."""
    if type(value) is Unlisted:
        return Unlisted(value.field, value.number, holder_of(value))
    if isinstance(value, Symbolic) or not unlisted_in(value):
        return value
    return rebuilt(value, [anew(part, holder_of) for part in parts_of(value)])


def drawn(value: Any, is_of_many: bool = False) -> Any:
    """An entry or a key of a tally, as the code gets it. Each time, the last integer may be another one."""
    if not words.has_unlisted:
        return value
    step.last_holders += len(lasts := lasts_in(value))
    step.has_many_lasts |= is_of_many and bool(lasts)
    return anew(value, lambda one: Drawn())


def as_decoded(codec: Any, value: Any) -> Any:
    """What the codec makes of it, which may be in another order. Nothing in it is symbolic but unlisted integers."""
    taken = {part for part in walk(value) if type(part) is int}
    numbers: dict[Hashable, int] = {}
    unlisted: dict[int, Unlisted] = {}
    for part in walk(value):
        if isinstance(part, Unlisted) and key_of(part) not in numbers:
            number = part.number if part.number not in taken else max(taken) + 1
            numbers[key_of(part)], unlisted[number] = number, part
            taken.add(number)
    if not numbers:
        return codec.load_plain(codec.plain(value))
    data = codec.plain(_with_integers(value, lambda one: numbers.get(key_of(one), one)))
    for key, number in numbers.items():
        if unlisted[number].may_be_negative():
            lowered = numbers | {key: -1}
            try:
                codec.plain(_with_integers(value, lambda one: lowered.get(key_of(one), one)))  # noqa: B023
            except OverflowError:  # it is a Nat
                unlisted[number].divide_at_zero()
    return _with_integers(codec.load_plain(data), lambda one: unlisted.get(one, one))


def size_of_keys(keys: Sequence[Any]) -> Any:
    unlisted = [part for key in keys for part in walk(key) if isinstance(part, Unlisted)]
    return Distinct(len(keys), unlisted) if unlisted else len(keys)


def unlisted_in(value: object) -> list[Unlisted]:
    return [part for part in walk(value) if isinstance(part, Unlisted) and not part.is_exact()]


def lasts_in(value: object) -> list[Unlisted]:
    return [part for part in walk(value) if type(part) is Unlisted and part.is_last()] if words.has_unlisted else []


def require_one_of_a_range(value: object, advice: str) -> None:
    """Where two unlisted integers of a range can be, any number can. That is not followed."""
    for one in (found := unlisted_in(value)):
        one.require_neighbours(2)
        if any(one.number != other.number and one.is_beside(other) for other in found) and not one.make_exact():
            refuse(advice)


def some_order(keys: list[Any]) -> Sequence[Any]:
    """Of keys whose order depends on the numbers of the unlisted integers among them."""
    if len(set(map(key_of, keys))) > 4 or len(keys) > 5:  # within a step, a set may hold the last integer twice
        refuse("many integers from messages may come in any order; annotate their field with Literal")
    return step.fork(list(itertools.permutations(keys)))


def reordered(value: Any) -> Any:
    """With each dict that has unlisted keys in some order."""
    if not unlisted_in(value) or isinstance(value, Symbolic):
        return value
    made = rebuilt(value, [reordered(part) for part in parts_of(value)])
    if isinstance(made, dict) and unlisted_in(list(made)):
        for key in some_order(list(made)):
            made[key] = made.pop(key)
    return made


def use_key(name: Name, key: object) -> None:
    """In a tally. An unlisted integer may be any other key that the code uses there, so it is compared with them."""
    known = key_of(key)
    if words.has_unlisted and known not in (used := words.keys_used.setdefault((name[0], len(name)), {})):
        list(used.values()).count(key)
        for part in unlisted_in(key):
            part.require_neighbours(2)
        used[known] = key


def note_holders(name: Name, key: object) -> None:
    """Of a key that the code gives to a tally, which has only one place for all further integers."""
    if holders := [one.holder for one in lasts_in(key)]:
        is_single = all(type(one) in (object, Drawn) for one in holders)
        step.mixes_keys |= not is_single or step.key_holders.setdefault(name, holders) != holders


def _integers_in(value: Any, prefix: str, field: str = "") -> Iterator[tuple[str, Any]]:
    """Each with its field, as values_of() names it."""
    if type(value) in (int, Unlisted):
        yield prefix + field, value
    elif isinstance(value, Formed):
        yield from _integers_in(value.body, prefix, field)
    else:
        kind: Any = type(value)
        names = fields_of(kind) if is_record(kind) else itertools.repeat(field)
        for name, part in zip(names, parts_of(value)):
            yield from _integers_in(part, prefix, name)


def widen_to(value: object, prefix: str = "") -> None:
    """Call it for a message or an entry that is not among those listed."""
    for field, integer in _integers_in(value, prefix):
        admit(field, integer)
    for _, integer in _integers_in(value, prefix):
        if not words.is_stale and isinstance(integer, Unlisted):  # it may be meant for a Literal
            integer.make_exact()
    if not words.is_stale:
        refuse("this value does not fit the annotation of its message or tally")


def entry_number(value: object) -> int:
    return words.entries.number(key_of(value), value)


def bare(hint: Any) -> Any:
    """Id and Nat stay."""
    if get_origin(hint) is Annotated and not {"id", "nat", "digest"}.intersection(marks_of(hint)):
        return bare(get_args(hint)[0])
    return hint


def is_id(hint: Any) -> bool:
    return "id" in marks_of(hint)


def values_of(
    hint: Any,
    certify: Callable[[Any], list[Any]] | None,
    prefix: str = "",
    field: str = "",
    within: tuple[Any, ...] = (),
) -> list[Any]:
    """All of a type. For a message, `certify` gives the certificates for a statement.

    A tally gives its name as `prefix`, and its values must be immutable.
    """
    hint = bare(hint)
    if (alternatives := alternatives_of(hint)) != (hint,):
        return [value for one in alternatives for value in values_of(one, certify, prefix, field, within)]
    cls, arguments = get_origin(hint), get_args(hint)
    if hint is int or "nat" in marks_of(hint):
        numbered = [(one if type(one) is int else one.number, one) for one in integers_for(prefix + field, not prefix)]
        for _, one in numbered if hint is not int else ():
            if isinstance(one, Unlisted):
                one.divide_at_zero()
        numbered = [(number, one) for number, one in numbered if number >= 0 or hint is int]
        words.in_messages.update(number for number, _ in numbered if not prefix)
        return [one for _, one in numbered]
    if hint in (bool, None, types.NoneType):
        return [False, True] if hint is bool else [None]
    if cls is Literal or (isinstance(hint, enum.EnumType) and not issubclass(hint, enum.Flag)):
        return list(arguments or hint)
    if cls is Certificate and certify:
        bodies = values_of(arguments[0], certify, prefix, field, within)
        return [Certificate()] + [one for body in bodies for one in certify(body)]
    is_tuple = cls is tuple and ... not in arguments
    is_plain = cls is None and is_record(hint) and not issubclass(hint, dict) and (certify or is_frozen(hint))
    if not is_tuple and (not is_plain or hint in within):
        kind = "a Digest" if "digest" in marks_of(hint) else f"{getattr(hint, '__name__', hint)}"
        what = "an Id; use the sender or the signer" if is_id(hint) else f"{kind}; use"
        refuse(
            f"a message or a tally holds {what}"
            + ("" if is_id(hint) else " bool, int, Literal, enums, certificates, and frozen classes of those")
        )
    named = [(field, one) for one in arguments] if is_tuple else fields_of(hint).items()
    parts = [values_of(one, certify, prefix, name, (*within, hint)) for name, one in named]
    found = list(itertools.islice(itertools.product(*parts), MOST_VALUES + 1))
    if len(found) > MOST_VALUES:
        refuse(f"a message has more than {MOST_VALUES} values; narrow its fields with Literal")
    return [record(tuple if is_tuple else hint, one) for one in found]


def statement_number(body: object) -> int:
    return words.statements.number(key_of(body), body, lambda: text_of(body))


def text_of(value: Any, in_full: bool = False) -> str:
    """As in a scenario. A pattern leaves out the votes of certificates."""
    if isinstance(value, Formed):
        votes = f"$votes({statement_number(value.body)})"
        forged = f"{text_of(value.body, True)} signed by $sender"
        return f"{{votes: [{votes if value.quorums else forged}]}}" if in_full else "_"
    if type(value) is Signed:
        return text_of(value.body, in_full) + " signed by $signer" * in_full
    if isinstance(value, Unlisted):
        return str(value.number)
    if isinstance(value, enum.Enum):
        return "".join(word[:1].upper() + word[1:].lower() for word in value.name.split("_"))
    if type(value) in _ATOMS:
        return "none" if value is None else json.dumps(value) if type(value) is not bytes else "0x" + value.hex()
    if not is_record(type(value)):
        return f"[{', '.join([text_of(part, in_full) for part in parts_of(value)])}]"
    fields = [f"{name}: {text_of(getattr(value, name), in_full)}" for name in fields_of(value.__class__)]
    return f"{type(value).__name__ * (type(value) is not Certificate)}{{{', '.join(fields)}}}"
