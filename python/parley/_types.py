"""Turns annotations into codecs, and into the types of the schema."""

import collections
import contextlib
import dataclasses
import enum
import types
from collections.abc import Iterator
from typing import Annotated, Any, TypeVar, Union, get_args, get_origin, get_type_hints

from . import _codec
from ._codec import LEAVES, Codec, Mismatch
from .values import Signed

Bindings = dict[Any, Codec]  # of type variables

_DICTS = (dict, collections.defaultdict, collections.Counter, collections.OrderedDict)
_COLLECTIONS = {list: "list", tuple: "list", collections.deque: "list", set: "set", frozenset: "set"}


@contextlib.contextmanager
def at_place(place: str) -> Iterator[None]:
    try:
        yield
    except (Mismatch, NameError, OverflowError) as error:
        raise Mismatch(f"{place}: {error}") from None


def marks_of(hint: Any) -> list[str]:
    marks = get_args(hint)[1:] if get_origin(hint) is Annotated else ()
    return [mark.removeprefix("parley.") for mark in marks if isinstance(mark, str) and mark.startswith("parley.")]


def alternatives_of(hint: Any) -> tuple[Any, ...]:
    return get_args(hint) if get_origin(hint) in (Union, types.UnionType) else (hint,)


class Types:
    def __init__(self) -> None:
        self.listed: list[dict[str, Any]] = []
        self.statements: dict[object, tuple[Codec, Codec]] = {}  # the codecs of T and Signed[T]
        self._classes: dict[tuple[Any, ...], Codec | None] = {}  # None while its fields are being read
        for kind, codec in LEAVES.items():
            self.add(codec, kind, [])

    def add(self, codec: Codec, kind: str, parts: list[Codec], **more: Any) -> Codec:
        entry = {"kind": kind, "parts": [part.index for part in parts], **more}
        if entry not in self.listed:
            self.listed.append(entry)
        codec.index = self.listed.index(entry)
        return codec

    def record(self, name: str, parts: dict[str, Codec]) -> Codec:
        """A struct whose values are tuples."""
        codecs = list(parts.values())
        return self.add(_codec.of_tuple(codecs), "struct", codecs, name=name, names=list(parts))

    def union(self, parts: list[Codec], what: str) -> Codec:
        return self.add(_codec.of_union(parts, what), "union", parts)

    def optional(self, part: Codec) -> Codec:
        return self.add(_codec.of_optional(part), "optional", [part])

    def bindings_of(self, hint: Any, outer: Bindings) -> Bindings:
        """Of a generic class and its bases. A missing argument is int."""
        cls = get_origin(hint) or hint
        variables = getattr(cls, "__parameters__", ())
        bound = {one: self.of(given, outer) for one, given in zip(variables, get_args(hint) or [int] * len(variables))}
        for base in vars(cls).get("__orig_bases__", cls.__bases__):
            bound = self.bindings_of(base, bound) | bound
        return bound

    def of(self, hint: Any, bound: Bindings, is_field: bool = False) -> Codec:
        marks = marks_of(hint)
        if not is_field and {"durable", "parameter"}.intersection(marks):
            raise Mismatch("Durable and Parameter must enclose the whole type of a node's field")
        if get_origin(hint) is Annotated:
            hint = get_args(hint)[0]
        cls, arguments = get_origin(hint) or hint, get_args(hint)
        if cls in _DICTS and arguments:
            key, mapped = self._key(arguments[0], bound), self.of((*arguments, int)[1], bound)
            return self._dict(cls, key, mapped, "sorted" in marks)
        if "sorted" in marks:
            raise Mismatch("Sorted takes a dict, as in Sorted[dict[Id, int]]")
        if cls in (bool, int, str, bytes):
            return LEAVES[next((mark for mark in marks if mark in LEAVES), cls.__name__)]
        if isinstance(hint, TypeVar) and hint in bound:
            return bound[hint]
        if hasattr(hint, "__supertype__"):
            return self.of(hint.__supertype__, bound)
        if cls in (Union, types.UnionType):
            parts = [self.of(one, bound) for one in arguments if one is not type(None)]
            whole = parts[0] if len(parts) == 1 else self.union(parts, f"one of {hint}")
            return whole if len(parts) == len(arguments) else self.optional(whole)
        if cls is tuple and arguments and arguments[-1] is not ...:
            parts = [self.of(one, bound) for one in arguments]
            return self.add(_codec.of_tuple(parts), "tuple", parts)
        if cls in _COLLECTIONS and arguments:
            part = self._key(arguments[0], bound) if cls in (set, frozenset) else self.of(arguments[0], bound)
            return self.add(_codec.of_collection(cls, part), _COLLECTIONS[cls], [part])
        if isinstance(cls, type) and issubclass(cls, enum.Enum) and not issubclass(cls, enum.Flag):
            names = ["".join(map(str.capitalize, member.name.split("_"))) for member in cls]
            return self.add(_codec.of_enum(cls), "enum", [], name=cls.__name__, names=names)
        if isinstance(cls, type) and dataclasses.is_dataclass(cls):
            return self._dataclass(cls, self.bindings_of(hint, bound))
        raise Mismatch(
            f"{getattr(hint, '__name__', hint)} is not supported; expected bool, int, str, bytes, an enum, "
            "a dataclass, a union, or a container with the type of its elements"
        )

    def _key(self, hint: Any, bound: Bindings) -> Codec:
        if (codec := self.of(hint, bound)).copy:
            raise Mismatch("a key, or an element of a set, must be immutable")
        return codec

    def _dict(self, cls: Any, key: Codec, mapped: Codec, is_sorted: bool) -> Codec:
        codec, entry = _codec.of_dict(cls, key, mapped), [key, mapped]
        if is_sorted:
            return self.add(codec, "map", entry)
        # A handler can see the order of insertion, so that is part of the state.
        return self.add(codec, "list", [self.add(_codec.of_tuple(entry), "tuple", entry)])

    def _dataclass(self, cls: Any, bound: Bindings) -> Codec:
        key = (cls, *bound.values())
        if known := self._classes.get(key):
            return known
        if key in self._classes:
            raise Mismatch(f"{cls.__name__} contains itself, which is not supported; refer to it by its digest")
        if any(other is not cls and other.__name__ == cls.__name__ for other, *_ in self._classes):
            raise Mismatch(f"two classes are named {cls.__name__}")
        if cls.__eq__ is object.__eq__:
            raise Mismatch(f"{cls.__name__} compares by identity, which a copy does not keep; leave out eq=False")
        self._classes[key] = None
        hints, parts = get_type_hints(cls, include_extras=True), {}
        for field in dataclasses.fields(cls):
            with at_place(f"{cls.__name__}.{field.name}"):
                parts[field.name] = self.of(hints[field.name], bound)
        codec = self._classes[key] = _codec.of_dataclass(cls, parts)
        if cls is not Signed:
            return self.add(codec, "struct", list(parts.values()), name=cls.__name__, names=list(parts))
        body = parts["body"]
        if body.copy or not dataclasses.is_dataclass(body.tag):
            raise Mismatch("Signed takes a frozen dataclass whose fields are immutable")
        self.statements[body.tag] = body, codec
        return self.add(codec, "signed", [body])
