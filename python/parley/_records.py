"""Codecs of dataclasses, named tuples and plain classes."""

import contextlib
import dataclasses
import functools
import inspect
from typing import Any

from ._codec import Codec, Decoder, Encoder, expected, joined
from ._generated import Source
from ._store import ADDRESSES, Mismatch, address_of, store
from ._wire import DEFINE, SMALL, get, head, put
from .values import Signed

_FOLLOW = """\
if not store.is_on: {value}, at = {decode}(data, at)
else:
    if (slot := data[at]) < 128: at += 1
    elif (group := data[at + 1]) < 128: slot += group - 1 << 7; at += 2
    else: slot, at = get(data, at)
    if ({value} := {kept}.get(slot)) is None: {value} = {decode_slot}(slot)"""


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
        self._is_frozen = is_frozen(cls) or cls in store.recursive
        self._source = Source(cls=cls, names=parts.keys(), accept=self._accept, blame=self._blame, Mismatch=Mismatch)
        self._variables = [f"part{index}" for index in range(len(parts))]
        self._encode: Encoder = self._encoder()
        self._decode: Decoder = self._decoder()
        tag = (Signed, parts["body"].tag) if cls is Signed else cls
        if self._is_frozen and not any(part.copy for part in parts.values()):
            super().__init__(tag, self._refer, self._follow, None)
            self.by_address, self._by_definition = store.table(ADDRESSES), store.cache()
            self.encoding = "store.is_on and {by_address}.get(address_of({value})) or {encode}({value})"
            self.decoding = _FOLLOW
        else:
            super().__init__(tag, self._encode, self._decode, None, self._copier(), self._comparer())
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

    def _blame(self, value: Any) -> None:
        for name, part in self._parts.items():
            try:
                part.encode(getattr(value, name))
            except (Mismatch, AttributeError) as error:
                raise Mismatch(f"{self._cls.__name__}.{name}: {error}") from None

    def _has_only_a_dict(self) -> bool:
        members = [inspect.getattr_static(self._cls, name, None) for name in self._parts]
        return bool(self._cls.__dictoffset__) and not any(map(inspect.isdatadescriptor, members))

    def _accepted(self) -> str:
        if not self._cls.__dictoffset__:
            is_odd = "False"
        elif self._is_frozen:
            is_odd = f"len(value.__dict__) != {len(self._parts) if self._has_only_a_dict() else 0}"
        else:
            is_odd = "value.__dict__.keys() != names"
        claim = "" if self._is_frozen else "\n    else: store.claims.append(value)"
        return f"    if type(value) is not cls or {is_odd}: accept(value){claim}"

    def _made(self, values: list[str]) -> list[str]:
        if issubclass(self._cls, tuple):
            return [f"    made = tuple.__new__(cls, [{', '.join(values)}])"]
        if self._has_only_a_dict():
            lines = [f"    fields[{name!r}] = {value}" for name, value in zip(self._parts, values)]
            return ["    fields = (made := object.__new__(cls)).__dict__", *lines]
        lines = [f"    object.__setattr__(made, {name!r}, {value})" for name, value in zip(self._parts, values)]
        return ["    made = object.__new__(cls)", *lines]

    def _encoder(self) -> Any:
        parts = map(self._source.encoded, self._parts.values(), self._variables)
        return self._source.function(
            "value",
            self._accepted(),
            "    try:",
            *[f"        {variable} = value.{name}" for variable, name in zip(self._variables, self._parts)],
            f"        return {' + '.join(parts) or 'bytes()'}",
            "    except (Mismatch, AttributeError): blame(value); raise",
        )

    def _decoder(self) -> Any:
        lines = map(self._source.decoded, self._parts.values(), self._variables)
        return self._source.function("data, at", *lines, *self._made(self._variables), "    return made, at")

    def _copier(self) -> Any:
        values = [self._source.copied(part, f"value.{name}") for name, part in self._parts.items()]
        return self._source.function("value", *self._made(values), "    return made")

    def _comparer(self) -> Any:
        tests = [self._source.intact(part, f"value.{name}", f"old.{name}") for name, part in self._parts.items()]
        return self._source.function(
            "value, old",
            self._accepted(),
            f"    try: return {' and '.join(tests) or True}",
            "    except AttributeError: return False",
        )

    def _refer(self, value: Any) -> bytes:
        if not store.is_on:
            return self._encode(value)
        reference: bytes | None = self.by_address.get(address := address_of(value))
        if reference is not None:
            return reference
        conversions = store.conversions
        if (reference := self._by_definition.get(data := b"\0" + self._encode(value))) is None:
            reference = self._by_definition[data] = put(slot := len(store.definitions))
            store.defined.append(self._head + (SMALL[len(data)] if len(data) < 128 else put(len(data))) + data)
            store.definitions.append(data)
            if conversions == store.conversions:  # the handler's own object spares decoding one
                self.kept[slot] = value
        if conversions == store.conversions:
            store.frozen[address] = value
            self.by_address[address] = reference
        return reference

    @functools.cached_property
    def _head(self) -> bytes:
        return head(DEFINE, self.index)

    def _follow(self, data: bytes, at: int) -> tuple[Any, int]:
        if not store.is_on:
            value, at = self._decode(data, at)
            if self._cls in store.recursive:
                store.frozen[address_of(value)] = value
            return value, at
        slot, at = get(data, at)
        value = self.kept.get(slot)
        return self.decode_slot(slot) if value is None else value, at

    def decode_slot(self, slot: int) -> Any:
        value = self.kept[slot] = self._decode(data := store.definitions[slot], 1)[0]
        if self.copy is None:
            store.frozen[address := address_of(value)] = value
            self.by_address[address] = self._by_definition[data] = put(slot)
        return value
