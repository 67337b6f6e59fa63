"""An object's declared fields. Each call rebuilds the object from them, so nothing else in it can outlive a step."""

import collections
import functools
from collections.abc import Sequence
from typing import Any, NoReturn

from ._cached import recomputed
from ._codec import Codec
from ._store import Mismatch, address_of, store
from ._wire import EDIT, READ, WRITE, head, item, put, reply


class _Attributes:
    pass


_set_attributes = vars(_Attributes)["__dict__"].__set__


def _refuse_reflection(*arguments: object) -> NoReturn:
    reply.refuse("a node or monitor does not support vars(), __dict__, del of a field, or copying")


class Stateful(_Attributes):
    __slots__ = ("_parley_data", "_parley_first", "_parley_read", "_parley_values")
    _parley_data: Any  # by field, its slot or its plain encoding
    _parley_first: int | None  # where its fields begin in the request; None if they are not from there
    _parley_read: dict[str, Any]  # as decoded; a handler gets copies of those that are mutable and shared
    _parley_values: dict[str, Any]  # its __dict__

    # These would see only the fields that have been decoded.
    __dict__ = property(_refuse_reflection)  # type: ignore[assignment]
    __delattr__ = __reduce_ex__ = _refuse_reflection


class Field:
    """Decodes a field when it is first read, and tells Parley, which remembers a step by what it has read."""

    def __init__(self, name: str, index: int, codec: Codec, default: bytes | None) -> None:
        self.name = name
        self.index = index
        self.codec = codec
        self.default = default
        self.writes: dict[int, bytes] = {}  # the items for small numbers
        self.write_head, self.edit_head = head(WRITE, index), head(EDIT, index)
        self._read, self._kept, self._lend = item(READ, index), codec.kept, codec.lend

    def __get__(self, owner: Stateful | None, cls: type) -> Any:
        if owner is None:
            if reply.is_open:
                reply.refuse(f"{cls.__name__}.{self.name} is a field of each process; use self.{self.name}")
            return self
        if (first := owner._parley_first) is not None:
            reply.items.append(item(READ, first + self.index) if first else self._read)
        data = owner._parley_data[self.index]
        if (value := self._kept.get(data, self)) is self:
            if type(data) is bytes:
                value = owner._parley_read[self.name] = owner._parley_values[self.name] = self.codec.load_plain(data)
                return value
            if data is None:
                reply.refuse(f"{cls.__name__}.{self.name} has no empty value; assign it in __init__, or allow None")
            value = self.codec.decode_slot(data)
        owner._parley_read[self.name] = value
        owner._parley_values[self.name] = value = value if self._lend is None else self._lend(value)
        return value


class _NoFields(dict[int, Any]):
    def __init__(self, name: str) -> None:
        self._name = name

    def __missing__(self, index: int) -> NoReturn:
        reply.refuse(f"the cached property {self._name} uses a field, so its result is state; keep it in a field")


class Layout:
    """The fields of a node or monitor. The first, `id` or `correct`, is Parley's."""

    def __init__(self, cls: Any, fields: list[Field]) -> None:
        self.cls = cls
        self.fields = {field.name: field for field in fields}

    def install(self) -> None:
        for name, field in self.fields.items():
            setattr(self.cls, name, field)
        for name in dir(self.cls):
            if isinstance(member := getattr(self.cls, name, None), functools.cached_property):
                setattr(self.cls, name, recomputed(self._without_state(member.func)))

    def _without_state(self, method: Any) -> Any:
        """It runs on an object that has only the id and the parameters."""

        @functools.wraps(method)
        def compute(owner: Any) -> Any:
            layout = getattr(type(owner), "_parley_role", self)  # a role may derive from this one
            first = next(iter(layout.fields))
            known = {name: one for name, one in owner._parley_values.items() if name not in layout.fields}
            known[first] = getattr(owner, first)
            bare = layout.build(known, _NoFields(method.__qualname__), None)
            may_act, reply.may_act = reply.may_act, False
            try:
                value = method(bare)
            finally:
                reply.may_act = may_act
            if layout.changes(bare, known):
                reply.refuse(f"the cached property {method.__qualname__} must not change a field")
            return value

        return compute

    def defaults(self, first: bytes) -> dict[int, bytes | None]:
        return {field.index: field.default for field in self.fields.values()} | {0: first}

    def build(self, constants: dict[str, Any], data: Sequence[Any] | dict[int, Any], first: int | None) -> Any:
        built = object.__new__(self.cls)
        built._parley_values = values = constants.copy()
        _set_attributes(built, values)
        built._parley_data, built._parley_first, built._parley_read = data, first, constants.copy()
        return built

    def changes(self, built: Stateful, constants: dict[str, Any]) -> dict[str, bytes]:
        """The items that write them. A plain call trusts no object, so it also sees a frozen one that was altered."""
        if type(built) is not self.cls:
            raise Mismatch(f"{self.cls.__name__}.__class__ was changed; keep a role in a field")
        changed, read, claims = {}, built._parley_read, store.claims
        trusted = read if store.is_on else constants
        owned: set[int] = set()
        claims.clear()
        try:
            for name, value in built._parley_values.items():
                if (original := trusted.get(name, self)) is value:
                    continue
                if (field := self.fields.get(name)) is None:
                    if name in constants:
                        raise Mismatch("a parameter must not be assigned")
                    raise Mismatch("this is not a declared field; annotate it in the class or in __init__")
                if field.index == 0 and read.get(name, self) is not value:
                    raise Mismatch("this must not be assigned")
                if type(value) is int and 0 <= value < 1024 and field.index:
                    if value not in field.writes:
                        field.writes[value] = item(WRITE, field.index, field.codec.encode(value))
                    changed[name] = field.writes[value]
                    continue
                before = built._parley_data[field.index]
                if original is self or (data := field.codec.edit(value, original, before)) is None:
                    claims.clear()
                    # An unread field counts even if it is equal: the reply also stands for states in which it differs.
                    if (data := field.codec.encode(value)) != before or name not in read:
                        changed[name] = field.write_head + put(len(data)) + data
                elif data:
                    changed[name] = field.edit_head + put(len(data)) + data
                while claims:  # decoding would turn an object with two owners into two objects
                    if (address := address_of(one := claims.pop())) in owned or store.is_outside_fields(address):
                        others = "another field, element or global, a parameter or a cached result"
                        raise Mismatch(f"this {type(one).__name__} is shared with {others}; copy it")
                    owned.add(address)
        except (Mismatch, OverflowError) as error:
            raise type(error)(f"{self.cls.__name__}.{name}: {error}") from None
        return changed

    def require_unchanged(self, built: Stateful, constants: dict[str, Any], by: str) -> None:
        for name in self.changes(built, constants):
            codec, before = self.fields[name].codec, built._parley_data[self.fields[name].index]
            if codec.plain(built._parley_values[name]) != codec.plain(codec.load(before)):
                advice = "; read a defaultdict with get()" if codec.tag is collections.defaultdict else ""
                raise Mismatch(f"{by} must not change {self.cls.__name__}.{name}{advice}")
