"""Codecs of lists, sets and dicts. A long one travels as its difference from the one before."""

import collections
import functools
import itertools
import types
from collections.abc import Callable, Iterable
from operator import is_, is_not
from typing import Any

from ._codec import LEAVES, Codec, expected, of_tuple, same
from ._generated import Source
from ._store import SLOTS_OF_ENTRIES, Mismatch, store
from ._wire import get, put

_LEAST_EDITED = 4  # elements
_LEAST_LENT = 8
_claim = store.claims.append


class Container(Codec):
    def __init__(self, cls: Any, copy: Callable[[Any], Any] | None, *parts: Codec) -> None:
        """`parts` are those of an entry."""
        super().__init__(cls, self._encode, self._decode, b"\0", copy, self._is_intact)
        source, names = Source(), ["key", "value"][-len(parts) :]
        self._read: Callable[[bytes, int], tuple[list[Any], int]] = source.function(
            "data, at",
            source.decoded(LEAVES["nat"], "count"),
            "    entries = []",
            "    while count:",
            *[source.decoded(part, name, 2) for part, name in zip(parts, names)],
            f"        entries.append(({', '.join(names)})); count -= 1",
            "    return entries, at",
        )
        self._joined: Callable[[Any], bytes] = source.function(
            "entries",
            "    parts = []",
            f"    for {', '.join(names)} in entries: parts.append({' + '.join(map(source.encoded, parts, names))})",
            # The order of a set depends on its history.
            "    parts.sort(); store.conversions += 1" if cls in (set, frozenset) else "",
            "    return (SMALL[len(parts)] if len(parts) < 128 else put(len(parts))) + b''.join(parts)",
        )
        self._entries = store.table(SLOTS_OF_ENTRIES)  # in Parley's order
        self._make = cls

    def _encode(self, value: Any) -> bytes:
        raise NotImplementedError

    def _is_intact(self, value: Any, original: Any) -> bool:
        raise NotImplementedError

    def _edit(self, value: Any, original: Any) -> bytes | None:
        raise NotImplementedError

    def _decode(self, data: bytes, at: int) -> tuple[Any, int]:
        entries, at = self._read(data, at)
        return self._make(entries), at

    def _entries_at(self, slot: int) -> list[Any]:
        edits = []
        while (entries := self._entries.get(slot)) is None:
            base, at = get(data := store.definitions[slot], 0)
            if not base:
                entries = self._read(data, at)[0]
                break
            edits.append((data, at))
            slot = base - 1
        for data, at in reversed(edits):
            front, at = get(data, at)
            back, at = get(data, at)
            entries = entries.copy()
            entries[front : len(entries) - back] = self._read(data, at)[0]
        return entries

    def decode_slot(self, slot: int) -> Any:
        data = store.definitions[slot]
        entries = self._entries[slot] = self._entries_at(slot) if data[0] else self._read(data, 1)[0]
        value = self.kept[slot] = self._make(entries)
        return value

    def edit(self, value: Any, original: Any, slot: int) -> bytes | None:
        # Python may have merged elements that Parley tells apart, and positions then differ.
        if _LEAST_EDITED <= len(original) == len(self._entries[slot]):
            return self._edit(value, original)
        return b"" if self.is_intact(value, original) else None


def _intact_count(part: Codec, values: Iterable[Any], originals: Iterable[Any], most: int) -> int:
    """How many of the first elements are unchanged."""
    if part.copy is None:
        return next(itertools.compress(range(most), map(is_not, values, originals)), most)
    now, before = list(values), list(originals)
    for index in itertools.compress(range(most), map(is_not, now, before)):
        claimed = len(store.claims)
        if not part.is_intact(now[index], before[index]):
            del store.claims[claimed:]  # encoding claims them again
            return index
    return most


class Collection(Container):
    def __init__(self, cls: Any, part: Codec) -> None:
        self._part, self._is_mutable, self._is_set = part, cls not in (tuple, frozenset), cls in (set, frozenset)
        copy: Any = part.copy
        shallow = cls if self._is_mutable else None
        super().__init__(cls, (lambda value: cls(map(copy, value))) if copy else shallow, part)

    def _accept(self, value: Any) -> None:
        if type(value) is not self.tag:
            expected(f"a {self._make.__name__}", value)
        if self._is_mutable:
            if self.tag is collections.deque and value.maxlen is not None:
                expected("a deque without maxlen", value)
            _claim(value)

    def _encode(self, value: Any) -> bytes:
        if self._is_mutable or type(value) is not self.tag:
            self._accept(value)
        return self._joined(value) if value else b"\0"

    def _is_intact(self, value: Any, original: Any) -> bool:
        self._accept(value)
        return len(value) == len(original) and all(map(self._part.is_intact, value, original))

    def _edit(self, value: Any, original: Any) -> bytes | None:
        self._accept(value)
        if self._is_set:
            # An equal element may differ in a field that is not compared.
            added = value - original
            if len(value) != len(original) + len(added) or not self._part.is_exact:
                return None
            return put(len(original)) + b"\0" + self._joined(added) if added else b""
        if type(value) is list and len(value) >= len(original) and all(map(is_, value, original)):
            added = value[len(original) :]
            return put(len(original)) + b"\0" + self._joined(added) if added else b""
        most = min(len(value), len(original))
        front = _intact_count(self._part, value, original, most)
        if front == len(value) == len(original):
            return b""
        back = _intact_count(self._part, reversed(value), reversed(original), most - front) if front < most else 0
        return put(front) + put(back) + self._joined(list(itertools.islice(value, front, len(value) - back)))


def of_bounded_deque(pair: Codec, part: Codec) -> Codec:
    """`pair` encodes a tuple of the elements, and maxlen."""

    def encode(value: Any) -> bytes:
        if type(value) is not collections.deque:
            expected("a deque", value)
        _claim(value)
        return pair.encode((tuple(value), value.maxlen))

    def decode(data: bytes, at: int) -> tuple[Any, int]:
        (values, most), at = pair.decode(data, at)
        return collections.deque(values, most and min(most, 1 << 62)), at

    def copy(value: Any) -> Any:
        return collections.deque(map(part.copy or same, value), value.maxlen)

    codec = Codec(collections.deque, encode, decode, pair.empty, copy)
    codec.index = pair.index
    return codec


def of_typed_dict(name: str, parts: dict[str, Codec]) -> Codec:
    """Its keys come back in the order of their declaration."""
    values = of_tuple(list(parts.values()))

    def encode(value: Any) -> bytes:
        if type(value) is not dict or value.keys() != parts.keys():
            expected(f"a {name}", value)
        _claim(value)
        return values.encode(tuple([value[key] for key in parts]))

    def decode(data: bytes, at: int) -> tuple[Any, int]:
        found, at = values.decode(data, at)
        return dict(zip(parts, found)), at

    def copy(value: Any) -> Any:
        return {key: (part.copy or same)(value[key]) for key, part in parts.items()}

    return Codec(dict, encode, decode, values.empty, copy)


def _lending(base: Any, copy: Callable[[Any], Any]) -> Any:
    """A subclass of dict that copies each value of its `_original` only when a handler first reaches it."""

    def own(self: Any, key: object) -> None:
        if (value := dict.get(self, key)) is not None and value is self._original.get(key):
            self[key] = copy(value)

    def of_one(method: Any) -> Any:
        def wrapper(self: Any, key: object, *more: object) -> Any:
            own(self, key)
            return method(self, key, *more)

        return wrapper

    def of_all(method: Any) -> Any:
        def wrapper(self: Any, *more: object) -> Any:
            for key in self._original:
                own(self, key)
            self._original = {}
            return method(self, *more)

        return wrapper

    members = {name: of_one(getattr(base, name)) for name in ("__getitem__", "get", "setdefault", "pop")}
    for name in ("values", "items", "popitem", "copy", "__or__", "__ror__"):
        members[name] = of_all(getattr(base, name))
    members["__copy__"] = members["copy"]
    members["__reduce_ex__"] = lambda self, _: (
        base,
        () if base is dict else (self.default_factory,),
        None,
        None,
        iter(self.items()),
    )
    # With this, dict(), update() and ** go through __getitem__.
    members["__iter__"] = lambda self: dict.__iter__(self)
    return type(base.__name__, (base,), members | {"_original": {}, "_parley_base": base})


def _captures_state(factory: Any) -> bool:
    """Whether it holds an object that may change, and so might make another value in a later step."""
    if factory is None or isinstance(factory, (type, int, float, str, bytes, Codec)):
        return False
    if isinstance(factory, functools.partial):
        return any(map(_captures_state, [factory.func, *factory.args, *factory.keywords.values()]))
    if isinstance(factory, types.FunctionType):
        held = [cell.cell_contents for cell in factory.__closure__ or ()] + list(factory.__defaults__ or ())
        return any(_captures_state(one) for one in held if one is not factory)
    return not isinstance(factory, types.MethodType) or _captures_state(factory.__self__)


class Dictionary(Container):
    def __init__(self, cls: Any, key: Codec, mapped: Codec) -> None:
        super().__init__(cls, self._copy if mapped.copy else cls.copy, key, mapped)
        self._key, self._mapped = key, mapped
        self._first: tuple[Any, ...] = ()  # arguments of its constructor
        if cls is collections.defaultdict:
            if mapped.empty is None:
                raise Mismatch("the values of a defaultdict need an empty value")
            is_builtin = mapped.tag in (list, set, dict)
            self._first = (mapped.tag if is_builtin else functools.partial(mapped.load_plain, mapped.empty),)
            self._make = functools.partial(cls, *self._first)
        elif cls is collections.Counter:
            self._make = lambda entries: cls(dict(entries))
        self._values = cls.values
        if mapped.copy and cls in (dict, collections.defaultdict):
            self._lending, self.lend = _lending(cls, mapped.copy), self._lend

    def _copy(self, value: Any) -> Any:
        other, copy = value.copy(), self._mapped.copy or same
        for key, one in value.items():
            other[key] = copy(one)
        return other

    def _lend(self, value: Any) -> Any:
        if not value:
            return value.copy()
        if len(value) < _LEAST_LENT:
            return self._copy(value)
        lent = self._lending(*self._first, value)
        lent._original = value
        return lent

    def _accept(self, value: Any) -> None:
        if type(value) is not self.tag and getattr(value, "_parley_base", None) is not self.tag:
            expected(f"a {self.tag.__name__}", value)
        is_foreign = self._first and (factory := value.default_factory) not in (self._first[0], self._mapped.tag)
        if is_foreign and (
            factory is None or _captures_state(factory) or self._mapped.plain(factory()) != self._mapped.empty
        ):
            raise Mismatch(
                "the factory of a defaultdict must always make the empty value of its type, and not use self; "
                "take a dict, with get() or setdefault()"
            )
        _claim(value)

    def _encode(self, value: Any) -> bytes:
        _claim(value) if type(value) is dict is self.tag else self._accept(value)
        return self._joined(value.items()) if value else b"\0"

    def _is_intact(self, value: Any, original: Any) -> bool:
        _claim(value) if type(value) is dict is self.tag else self._accept(value)
        return len(value) == len(original) and (
            not value
            or (all(map(is_, value, original)) and all(map(self._mapped.is_intact, value.values(), original.values())))
        )

    def _edit(self, value: Any, original: Any) -> bytes | None:
        self._accept(value)
        now, before = self._values(value), original.values()
        if (
            (added := len(value) - len(original)) in (0, 1)
            and all(map(is_, now, before))
            and all(map(is_, value, original))
        ):
            return put(len(original)) + b"\0" + self._joined([next(reversed(self.tag.items(value)))]) if added else b""
        most = min(len(value), len(original))
        front = _intact_count(self._mapped, now, before, _intact_count(self._key, value, original, most))
        if front == len(value) == len(original):
            return b""
        if back := most - front:
            back = _intact_count(self._key, reversed(value), reversed(original), back)
            back = _intact_count(self._mapped, reversed(now), reversed(before), back)
        changed = list(itertools.islice(reversed(self.tag.items(value)), back, len(value) - front))
        return put(front) + put(back) + self._joined(changed[::-1])
