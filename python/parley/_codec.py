"""Parley's canonical encoding, for each kind of type. An encoder refuses a value that would not decode as it is."""

import operator
import struct
from collections.abc import Callable, Sequence
from typing import Any, NoReturn

from ._store import SLOTS_OF_VALUES, Mismatch, store
from ._wire import get, get_blob, put
from .values import Signed

Encoder = Callable[[Any], bytes]
Decoder = Callable[[bytes, int], tuple[Any, int]]

_MAGNITUDE = (1 << 63) - 1
SMALL_INTS = [put(2 * number) for number in range(1024)]


class Codec:
    # What _generated.py writes for a part of this type.
    encoding = "{encode}({value})"
    decoding = "{value}, at = {decode}(data, at)"
    # What _native.py must know of a codec whose functions are closures.
    kind = "other"
    parts: Sequence["Codec"] = ()
    members: Sequence[object] = ()

    def __init__(
        self,
        tag: Any,
        encode: Encoder,
        decode: Decoder,
        empty: bytes | None,
        copy: Callable[[Any], Any] | None = None,
        is_intact: Callable[[Any, Any], bool] = lambda value, original: False,
    ) -> None:
        self.tag = tag  # what tag_of() gives for its values
        self.encode = encode
        self.decode = decode
        self.empty = empty  # the plain encoding of a field without a default
        self.copy = copy  # None if its values are immutable
        self.lend = copy  # makes the copy that a handler gets of a field
        self.index = -1  # in the schema
        self.is_exact = tag in (bool, int, str, bytes)  # whether equal values are known to have one encoding
        self.kept = store.table(SLOTS_OF_VALUES)
        # Whether a copy still holds the very objects of its original, which spares encoding it.
        self.is_intact: Callable[[Any, Any], bool] = operator.is_ if copy is None else is_intact

    def shaped(self, kind: str, parts: Sequence["Codec"], members: Sequence[object] = ()) -> "Codec":
        self.kind, self.parts, self.members = kind, parts, members
        return self

    def decode_slot(self, slot: int) -> Any:
        value = self.kept[slot] = self.decode(store.definitions[slot], 1)[0]
        return value

    def edit(self, value: Any, original: Any, slot: int) -> bytes | None:
        """How the value differs from that of the slot; None if it must be written whole."""
        return b"" if self.is_intact(value, original) else None

    def plain(self, value: object) -> bytes:
        was_on, store.is_on = store.is_on, False
        try:
            return self.encode(value)
        finally:
            store.is_on = was_on

    def load_plain(self, data: bytes) -> Any:
        was_on, store.is_on = store.is_on, False
        try:
            value = self.decode(data, 0)[0]
        finally:
            store.is_on = was_on
        return value if self.copy is None else self.copy(value)  # as of a slot: a copy of a set has its own order

    def load(self, source: int | bytes) -> Any:
        """From a slot, or from a plain encoding."""
        if (value := self.kept.get(source, self)) is self:
            if isinstance(source, bytes):
                return self.load_plain(source)
            value = self.decode_slot(source)
        return value if self.copy is None else self.copy(value)


def tag_of(value: Any) -> object:
    return (Signed, type(value.body)) if type(value) is Signed else type(value)


def expected(what: str, value: object) -> NoReturn:
    raise Mismatch(f"expected {what}, found the {type(value).__name__} {value!r:.80}")


def same(value: Any) -> Any:
    return value


def _put_int(value: Any) -> bytes:
    if type(value) is int and 0 <= value < 1024:
        return SMALL_INTS[value]
    if type(value) is not int and type(value) is not bool:
        expected("an int", value)
    store.conversions += type(value) is bool
    return put(value << 1 if value >= 0 else ~(value << 1))


def _get_int(data: bytes, at: int) -> tuple[int, int]:
    if not (number := data[at]) & 129:
        return number >> 1, at + 1
    number, at = get(data, at)
    return (number >> 1) ^ -(number & 1), at


def _put_float(value: Any) -> bytes:
    if type(value) is not float and type(value) is not int:
        expected("a float", value)
    store.conversions += 1
    (bits,) = struct.unpack("q", struct.pack("d", float(value)))
    return _put_int(bits if bits >= 0 else bits ^ _MAGNITUDE)


def _get_float(data: bytes, at: int) -> tuple[float, int]:
    number, at = _get_int(data, at)
    return struct.unpack("d", struct.pack("q", number if number >= 0 else number ^ _MAGNITUDE))[0], at


def _put_nat(value: Any) -> bytes:
    store.conversions += type(value) is bool
    return put(value) if type(value) is int or type(value) is bool else expected("an int", value)


def _put_id(value: Any) -> bytes:
    return put(value) if type(value) is int and 0 <= value < 1 << 32 else expected("the id of a process", value)


def _put_bool(value: Any) -> bytes:
    return put(value) if type(value) is bool else expected("a bool", value)


def _put_bytes(value: Any) -> bytes:
    return put(len(value)) + value if type(value) is bytes else expected("bytes", value)


# A Byzantine process may send text that is not UTF-8.
def _put_str(value: Any) -> bytes:
    return _put_bytes(value.encode(errors="surrogateescape")) if type(value) is str else expected("a str", value)


def _get_str(data: bytes, at: int) -> tuple[str, int]:
    blob, at = get_blob(data, at)
    return blob.decode(errors="surrogateescape"), at


def _put_digest(value: Any) -> bytes:
    return value if type(value) is bytes and len(value) == 32 else expected("a digest of 32 bytes", value)


LEAVES = {
    "bool": Codec(bool, _put_bool, lambda data, at: (data[at] == 1, at + 1), b"\0"),
    "int": Codec(int, _put_int, _get_int, b"\0"),
    "nat": Codec(int, _put_nat, get, b"\0"),
    "float": Codec(float, _put_float, _get_float, b"\0"),
    "id": Codec(int, _put_id, get, b"\0"),
    "str": Codec(str, _put_str, _get_str, b"\0"),
    "bytes": Codec(bytes, _put_bytes, get_blob, b"\0"),
    "digest": Codec(bytes, _put_digest, lambda data, at: (data[at : at + 32], at + 32), bytes(32)),
}
LEAVES["int"].encoding = "SMALL_INTS[{value}] if type({value}) is int and 0 <= {value} < 1024 else {encode}({value})"
LEAVES["int"].decoding = """\
if ({value} := data[at]) & 129: {value}, at = {decode}(data, at)
else: {value} >>= 1; at += 1"""
for _leaf in LEAVES["nat"], LEAVES["id"]:
    _leaf.encoding = "SMALL[{value}] if type({value}) is int and 0 <= {value} < 128 else {encode}({value})"
    _leaf.decoding = "if ({value} := data[at]) < 128: at += 1\nelse: {value}, at = get(data, at)"
LEAVES["bytes"].encoding = "SMALL[0] if type({value}) is bytes and not {value} else {encode}({value})"
LEAVES["digest"].encoding = "{value} if type({value}) is bytes and len({value}) == 32 else {encode}({value})"
LEAVES["digest"].decoding = "{value} = data[at : (at := at + 32)]"


def of_choice(members: Sequence[object], what: str) -> Codec:
    """Of an enum or a Literal."""
    classes = set(map(type, members))
    encodings = {(type(member), member): put(index) for index, member in enumerate(members)}

    def encode(value: Any) -> bytes:
        return (type(value) in classes and encodings.get((type(value), value))) or expected(what, value)

    def decode(data: bytes, at: int) -> tuple[Any, int]:
        index, at = get(data, at)
        return members[index], at

    return Codec(type(members[0]), encode, decode, b"\0").shaped("choice", (), members)


def of_optional(part: Codec) -> Codec:
    copy = part.copy or same
    return Codec(
        None,
        lambda value: b"\0" if value is None else b"\1" + part.encode(value),
        lambda data, at: part.decode(data, at + 1) if data[at] else (None, at + 1),
        b"\0",
        (lambda value: None if value is None else copy(value)) if part.copy else None,
        lambda value, original: (
            value is original if value is None or original is None else part.is_intact(value, original)
        ),
    ).shaped("optional", [part])


def of_union(parts: list[Codec], what: str) -> Codec:
    by_tag = {part.tag: (put(index), part) for index, part in enumerate(parts)}
    if len(by_tag) < len(parts):
        raise Mismatch("two alternatives are of one class, so a value does not tell which it is")

    def find(value: Any) -> tuple[bytes, Codec]:
        return by_tag.get(tag_of(value)) or by_tag.get(getattr(value, "_parley_base", 0)) or expected(what, value)

    def encode(value: Any) -> bytes:
        index, part = by_tag.get(type(value)) or find(value)
        return index + part.encode(value)

    def decode(data: bytes, at: int) -> tuple[Any, int]:
        index, at = (data[at], at + 1) if data[at] < 128 else get(data, at)
        return parts[index].decode(data, at)

    def copy(value: Any) -> Any:
        return (find(value)[1].copy or same)(value)

    empty = None if parts[0].empty is None else b"\0" + parts[0].empty
    return Codec(None, encode, decode, empty, copy if any(part.copy for part in parts) else None).shaped("union", parts)


def joined(parts: list[bytes | None]) -> bytes | None:
    return None if None in parts else b"".join(filter(None, parts))


def of_tuple(parts: list[Codec]) -> Codec:
    def encode(value: Any) -> bytes:
        if type(value) is not tuple or len(value) != len(parts):
            expected(f"a tuple of {len(parts)}", value)
        return b"".join([part.encode(one) for part, one in zip(parts, value)]) if parts else b""

    def decode(data: bytes, at: int) -> tuple[Any, int]:
        values = []
        for part in parts:
            value, at = part.decode(data, at)
            values.append(value)
        return tuple(values), at

    def copy(value: Any) -> Any:
        return tuple([(part.copy or same)(one) for part, one in zip(parts, value)])

    empty = joined([part.empty for part in parts])
    codec = Codec(tuple, encode, decode, empty, copy if any(part.copy for part in parts) else None)
    codec.is_exact = all(part.is_exact for part in parts)
    return codec.shaped("tuple", parts)
