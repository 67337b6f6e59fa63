"""Codecs of dataclasses, named tuples and plain classes."""

import contextlib
import dataclasses
from typing import Any

from ._codec import Codec, expected, joined, same
from ._store import Mismatch, store
from ._wire import DEFINE, get, item, put
from .values import Signed

_create, _assign = object.__new__, object.__setattr__


def is_frozen(cls: Any) -> bool:
    return issubclass(cls, tuple) or (hasattr(cls, "__dataclass_params__") and cls.__dataclass_params__.frozen)


def _default_of(cls: Any, name: str, part: Codec) -> bytes | None:
    if field := getattr(cls, "__dataclass_fields__", {}).get(name):
        default = field.default if field.default_factory is dataclasses.MISSING else field.default_factory()
    else:
        default = getattr(cls, "_field_defaults", {}).get(name, dataclasses.MISSING)
    return part.empty if default is dataclasses.MISSING else part.encode(default)


class Record(Codec):
    """One that is immutable throughout is decoded once, and then travels as the number of its slot."""

    def __init__(self, cls: Any, parts: dict[str, Codec]) -> None:
        self._cls, self._parts = cls, parts
        self._encoders = [(name, part.encode) for name, part in parts.items()]
        self._decoders = [(name, part.decode) for name, part in parts.items()]
        self._is_tuple = issubclass(cls, tuple)
        has_slots = any(vars(base).get("__slots__") for base in cls.__mro__)
        self._size = 0 if self._is_tuple or has_slots else len(parts)  # of its __dict__
        self._is_frozen = is_frozen(cls) or cls in store.recursive
        tag = (Signed, parts["body"].tag) if cls is Signed else cls
        if self._is_frozen and not any(part.copy for part in parts.values()):
            super().__init__(tag, self._refer, self._follow, None)
            self._by_address, self._by_definition = store.cache(), store.cache()
        else:
            super().__init__(tag, self._encode, self._decode, None, self._copy, self._is_intact)
        compares_all = all(field.compare for field in getattr(cls, "__dataclass_fields__", {}).values())
        has_own_eq = getattr(getattr(cls.__eq__, "__code__", None), "co_filename", "<")[0] != "<"
        self.is_exact = (
            (compares_all or cls is Signed) and not has_own_eq and all(part.is_exact for part in parts.values())
        )
        if cls is not Signed:
            self.empty = joined([_default_of(cls, name, part) for name, part in parts.items()])
            with contextlib.suppress(Exception):  # it may need arguments
                self.empty = self.encode(cls())  # as a defaultdict would make it

    def _accept(self, value: Any) -> None:
        if type(value) is not self._cls:
            expected(f"a {self._cls.__name__}", value)
        if not (attributes := getattr(value, "__dict__", self._parts).keys()) <= self._parts.keys():
            raise Mismatch(f"{self._cls.__name__}.{min(attributes - self._parts.keys())} is not a declared field")
        if not self._is_frozen:
            store.claims.append(value)

    def _encode(self, value: Any) -> bytes:
        if type(value) is not self._cls or not self._is_frozen or len(getattr(value, "__dict__", ())) != self._size:
            self._accept(value)
        data = b""
        try:
            for name, encode in self._encoders:
                data += encode(getattr(value, name))
        except (Mismatch, AttributeError) as error:
            raise Mismatch(f"{self._cls.__name__}.{name}: {error}") from None
        return data

    def _decode(self, data: bytes, at: int) -> tuple[Any, int]:
        if self._is_tuple:
            values = []
            for _, decode in self._decoders:
                one, at = decode(data, at)
                values.append(one)
            return tuple.__new__(self._cls, values), at
        value = _create(self._cls)
        for name, decode in self._decoders:
            one, at = decode(data, at)
            _assign(value, name, one)
        return value, at

    def _copy(self, value: Any) -> Any:
        if self._is_tuple:
            return tuple.__new__(
                self._cls, [(part.copy or same)(one) for part, one in zip(self._parts.values(), value)]
            )
        other = _create(self._cls)
        for name, part in self._parts.items():
            _assign(other, name, part.copy(getattr(value, name)) if part.copy else getattr(value, name))
        return other

    def _is_intact(self, value: Any, original: Any) -> bool:
        self._accept(value)
        for name, part in self._parts.items():
            if not part.is_intact(getattr(value, name, self), getattr(original, name)):
                return False
        return True

    def _refer(self, value: Any) -> bytes:
        if not store.is_on:
            return self._encode(value)
        reference: bytes | None = self._by_address.get(id(value))
        if reference is not None:
            return reference
        conversions = store.conversions
        if (reference := self._by_definition.get(data := b"\0" + self._encode(value))) is None:
            reference = self._by_definition[data] = put(slot := len(store.definitions))
            store.defined.append(item(DEFINE, self.index, data))
            store.definitions.append(data)
            if conversions == store.conversions:  # the handler's own object spares decoding one
                self.kept[slot] = value
        if conversions == store.conversions:
            store.frozen[address := id(value)] = value
            self._by_address[address] = reference
        return reference

    def _follow(self, data: bytes, at: int) -> tuple[Any, int]:
        if not store.is_on:
            value, at = self._decode(data, at)
            if self._cls in store.recursive:
                store.frozen[id(value)] = value
            return value, at
        if (slot := data[at]) > 127:
            if (group := data[at := at + 1]) < 128:
                slot += group - 1 << 7
            else:
                slot, at = get(data, at - 1)
                at -= 1
        value = self.kept.get(slot)
        return self.decode_slot(slot) if value is None else value, at + 1

    def decode_slot(self, slot: int) -> Any:
        value = self.kept[slot] = self._decode(data := store.definitions[slot], 1)[0]
        if self.copy is None:
            store.frozen[address := id(value)] = value
            self._by_address[address] = self._by_definition[data] = put(slot)
        return value
