"""Turns annotations into codecs, and into the types of the schema."""

import collections
import contextlib
import dataclasses
import enum
import functools
import inspect
import itertools
import operator
import re
from collections.abc import Iterator
from typing import Annotated, Any, Literal, TypeVar, get_args, get_origin, is_typeddict

from . import _codec
from ._alternatives import alternatives_of
from ._cached import recomputed
from ._codec import LEAVES, Codec
from ._containers import Collection, Dictionary, of_bounded_deque, of_typed_dict
from ._declared import fields_of, is_record
from ._packed import Packed, fields_to_pack
from ._records import Record
from ._source import bounds_a_deque
from ._store import Mismatch, store
from .values import Signed

Bindings = dict[Any, Codec]  # of type variables

_NONE = type(None)
_MOST_FLAGS = 8  # each combination is a member
_DICTS = (dict, collections.defaultdict, collections.Counter, collections.OrderedDict)
_COLLECTIONS = {list: "list", tuple: "list", collections.deque: "list", set: "set", frozenset: "set"}


class Problems:
    """Collects the refusals of a protocol's declarations. One without a text follows from an earlier one."""

    def __init__(self) -> None:
        self.found: list[str] = []
        self._places: list[str] = []

    def add(self, text: str) -> None:
        if text not in self.found:
            self.found.append(text)

    @contextlib.contextmanager
    def at(self, place: str, is_inner: bool = False) -> Iterator[None]:
        outer = self._places
        self._places = [*outer, place] if is_inner else [place]
        try:
            yield
        except (Mismatch, NameError, OverflowError) as error:
            if str(error):
                self.add(": ".join(filter(None, [*self._places, str(error)])))
        finally:
            self._places = outer


def marks_of(hint: Any) -> list[str]:
    marks = get_args(hint)[1:] if get_origin(hint) is Annotated else ()
    return [mark.removeprefix("parley.") for mark in marks if isinstance(mark, str) and mark.startswith("parley.")]


class Types:
    def __init__(self) -> None:
        self.listed: list[dict[str, Any]] = []
        self.statements: dict[object, tuple[Codec, Codec]] = {}  # the codecs of T and Signed[T]
        self.problems = Problems()
        self._classes: dict[tuple[Any, ...], Codec | None] = {}  # None if it was refused
        self._packed_fields: set[tuple[type, str]] = set()
        self._packed: dict[object, Packed] = {}
        self._packs = False  # within a packed field
        self._keeps_ints = False  # where a float is declared
        store.recursive.clear()
        for kind, codec in LEAVES.items():
            self.add(codec, {"int": "integer", "nat": "natural"}.get(kind, kind), [])

    def finish(self) -> None:
        done = 0
        while done < len(self._packed):
            with self.problems.at(""):
                list(self._packed.values())[done].resolve()
            done += 1
        if found := self.problems.found:
            raise Mismatch("\n  ".join([f"{len(found)} problems:", *found] if found[1:] else found))

    def classes(self) -> list[Any]:
        return [cls for cls, *_ in self._classes]

    def uncache_properties(self) -> None:
        """Of an immutable value, they can as well be computed anew, and then add nothing to it."""
        for (cls, *_), codec in self._classes.items():
            for name in dir(cls) if codec and not codec.copy else ():
                if isinstance(member := getattr(cls, name, None), functools.cached_property):
                    setattr(cls, name, recomputed(member.func))

    def describe_packed(self) -> dict[str, Any]:
        if not self._packed:
            return {}
        inside = [codec.resolve().index for codec in self._packed.values()]
        for index in inside:
            inside += set(self.listed[index]["parts"]).difference(inside)
        fields = ", ".join(sorted(f"{cls.__name__}.{name}" for cls, name in self._packed_fields))
        return {
            "limits": f"Byzantine processes reuse the values of {fields} whole, and make up none",
            "packs_signatures": any(self.listed[index]["kind"] == "signed" for index in inside),
        }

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
        """To Parley a list and a tuple are one type, so they get names where both are alternatives."""
        codec, indexes = _codec.of_union(parts, what), [part.index for part in parts]
        named = [
            self.record(part.tag.__name__, {"items": part}) if indexes.count(part.index) > 1 else part for part in parts
        ]
        return self.add(codec, "union", named)

    def optional(self, part: Codec) -> Codec:
        return self.add(_codec.of_optional(part), "optional", [part])

    def bindings_of(self, hint: Any, outer: Bindings) -> Bindings:
        """Of a generic class and its bases. A missing argument is int."""
        cls = get_origin(hint) or hint
        variables = getattr(cls, "__parameters__", ())
        bound = {one: self.of(given, outer) for one, given in zip(variables, get_args(hint) or [int] * len(variables))}
        for base in vars(cls).get("__orig_bases__", cls.__bases__):
            if isinstance(get_origin(base) or base, type):  # NamedTuple is a function
                bound = self.bindings_of(base, bound) | bound
        return bound

    def of_state(self, hint: Any, bound: Bindings) -> Codec:
        """After `best = min(math.inf, 1)`, a field must still hold an int in the next step."""
        self._keeps_ints = True
        try:
            return self.of(hint, bound, is_field=True)
        finally:
            self._keeps_ints = False

    def of(self, hint: Any, bound: Bindings, is_field: bool = False) -> Codec:
        if hint is None:
            raise Mismatch("annotate it with its type")
        marks = marks_of(hint)
        if not is_field and {"durable", "parameter"}.intersection(marks):
            raise Mismatch("Durable and Parameter must enclose the whole type of a node's field")
        if get_origin(hint) is Annotated:
            hint = get_args(hint)[0]
        if (alternatives := alternatives_of(hint)) != (hint,) and is_record(hint):
            codec = self.union([self.of(one, bound) for one in alternatives], f"a subclass of {hint.__name__}")
            codec.empty = None
            return codec
        if "sorted" not in marks and (alternatives[1:] or (alternatives == (float,) and self._keeps_ints)):
            return self._one_of(alternatives, bound, f"one of {hint}")
        if not alternatives[1:] and get_origin(hint := alternatives[0]) is Annotated:
            return self.of(hint, bound)
        cls, arguments = get_origin(hint) or hint, get_args(hint)
        if cls in _DICTS and arguments:
            key, mapped = self._key(arguments[0], bound), self.of((*arguments, int)[1], bound)
            return self._dict(cls, key, mapped, "sorted" in marks)
        if "sorted" in marks:
            raise Mismatch("Sorted takes a dict, as in Sorted[dict[Id, int]]")
        if cls in (bool, int, float, str, bytes):
            return LEAVES[next((mark for mark in marks if mark in LEAVES), cls.__name__)]
        if isinstance(hint, TypeVar) and hint in bound:
            return bound[hint]
        if cls is tuple and arguments and arguments[-1] is not ...:
            parts = [self.of(one, bound) for one in arguments]
            return self.add(_codec.of_tuple(parts), "tuple", parts)
        if cls in _COLLECTIONS and arguments:
            part = self._key(arguments[0], bound) if cls in (set, frozenset) else self.of(arguments[0], bound)
            if cls is collections.deque and bounds_a_deque():
                elements = self.add(Collection(tuple, part), "list", [part])
                pair = self.record("deque", {"items": elements, "maxlen": self.optional(LEAVES["nat"])})
                return of_bounded_deque(pair, part)
            return self.add(Collection(cls, part), _COLLECTIONS[cls], [part])
        if cls is Literal:
            return self._literal(arguments)
        if isinstance(cls, type) and issubclass(cls, enum.Enum) and len(cls):
            return self._enum(cls)
        if is_record(cls):
            keeps_ints, self._keeps_ints = self._keeps_ints, False  # it may be a message too
            codec = self._pack(hint, bound) if self._packs else self._class(cls, self.bindings_of(hint, bound))
            self._keeps_ints = keeps_ints
            return codec
        raise Mismatch(
            f"{getattr(hint, '__name__', hint)} is not supported; expected bool, int, float, str, bytes, an enum, "
            "a Literal, a class with typed fields, a union, or a container with the type of its elements"
        )

    def _one_of(self, hints: tuple[Any, ...], bound: Bindings, what: str) -> Codec:
        parts = [LEAVES["float"] if one is float else self.of(one, bound) for one in hints if one is not _NONE]
        if self._keeps_ints and float in hints and all(part.tag is not int for part in parts):
            parts.append(LEAVES["int"])
        whole = parts[0] if len(parts) == 1 else self.union(parts, what)
        return self.optional(whole) if _NONE in hints else whole

    def _enum(self, cls: Any) -> Codec:
        members = list(cls)
        if issubclass(cls, enum.Flag):
            if len(members) > _MOST_FLAGS:
                raise Mismatch(f"{cls.__name__} has over {_MOST_FLAGS} flags; use a set of the members of an Enum")
            subsets = [one for size in range(len(cls) + 1) for one in itertools.combinations(cls, size)]
            members = [functools.reduce(operator.or_, subset, cls(0)) for subset in subsets]
        names = ["".join(map(str.capitalize, re.split("[_|]", member.name or "none"))) for member in members]
        return self.add(_codec.of_choice(members, f"a {cls.__name__}"), "enum", [], name=cls.__name__, names=names)

    def _literal(self, members: tuple[Any, ...]) -> Codec:
        names = [re.sub(r"[^A-Za-z0-9]", "_", str(member)) for member in members]
        if len(set(names)) < len(names) or {"", "_"}.intersection(names):
            names = [f"{name}_{index}" for index, name in enumerate(names)]
        codec = _codec.of_choice(members, f"one of {', '.join(map(repr, members))}")
        return self.add(codec, "enum", [], name="Literal", names=names)

    def _pack(self, hint: Any, bound: Bindings) -> Codec:
        if hint not in self._packed:
            cls = get_origin(hint) or hint
            tag = (Signed, get_args(hint)[0]) if cls is Signed else cls
            codec = self._packed[hint] = Packed(tag, functools.cache(lambda: self.of(hint, bound)))
            self.add(codec, "packed", [], name=f"{cls.__name__}_{len(self._packed)}")
        return self._packed[hint]

    def _key(self, hint: Any, bound: Bindings) -> Codec:
        if (codec := LEAVES["float"] if hint is float else self.of(hint, bound)).copy:
            raise Mismatch("a key, or an element of a set, must be immutable")
        return codec

    def _dict(self, cls: Any, key: Codec, mapped: Codec, is_sorted: bool) -> Codec:
        codec, entry = Dictionary(cls, key, mapped), [key, mapped]
        if is_sorted:
            return self.add(codec, "map", entry)
        # A handler can see the order of insertion, so that is part of the state.
        return self.add(codec, "dict", [self.add(_codec.of_tuple(entry), "tuple", entry)])

    def _parts(self, cls: Any, bound: Bindings) -> dict[str, Codec]:
        if cls not in store.recursive:
            self._packed_fields |= fields_to_pack(cls, fields_of)
        if cls.__eq__ is object.__eq__ and dataclasses.is_dataclass(cls):
            raise Mismatch(f"{cls.__name__} compares by identity, which a copy does not keep; leave out eq=False")
        if cls.__eq__ is object.__eq__ and cls in store.recursive:
            raise Mismatch(f"{cls.__name__} contains itself, so it must compare by value; make it a dataclass")
        if optional := getattr(cls, "__optional_keys__", None):
            raise Mismatch(f"{cls.__name__}.{min(optional)} may be missing; require it, and allow None")
        if issubclass(cls, (list, dict, set, collections.deque)) and not is_typeddict(cls):
            raise Mismatch(f"{cls.__name__} derives from a container; give it one as a field")
        for name, _ in inspect.getmembers_static(cls, inspect.ismemberdescriptor):
            if name not in fields_of(cls) and not name.startswith("__"):
                raise Mismatch(f"{cls.__name__}.{name} is not a declared field")
        parts = {}
        for name, hint in fields_of(cls).items():
            with self.problems.at(f"{cls.__name__}.{name}", is_inner=True):
                self._packs = (cls, name) in self._packed_fields
                if (part := self.of(hint, bound)).copy and cls in store.recursive:
                    raise Mismatch("a class that contains itself needs immutable fields; use a tuple or a frozenset")
                parts[name] = part
            self._packs = False
        if len(parts) < len(fields_of(cls)):
            raise Mismatch
        return parts

    def _class(self, cls: Any, bound: Bindings) -> Codec:
        key = (cls, *bound.values())
        if known := self._classes.get(key):
            return known
        if key in self._classes:
            raise Mismatch(
                "" if self.problems.found else f"{cls.__name__} contains itself in a way that is not supported"
            )
        if any(other is not cls and other.__name__ == cls.__name__ for other, *_ in self._classes):
            raise Mismatch(f"two classes are named {cls.__name__}")
        self._classes[key] = None
        parts = self._parts(cls, bound)
        codec = of_typed_dict(cls.__name__, parts) if is_typeddict(cls) else Record(cls, parts)
        if cls is Signed:
            body = parts["body"]
            if body.copy or not isinstance(body, Record):
                raise Mismatch("Signed takes a frozen dataclass or a NamedTuple whose fields are immutable")
            self.statements[body.tag] = body, codec
            self.add(codec, "signed", [body], shared=True)
        else:
            self.add(codec, "struct", list(parts.values()), name=cls.__name__, names=list(parts), shared=not codec.copy)
        self._classes[key] = codec
        return codec
