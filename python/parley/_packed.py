"""Classes that contain themselves, such as a block with its parent.

Engines walk a value as a tree, and a chain whose votes each hold the block has exponentially many paths. So one field
on each cycle is packed: to Parley it is a blob, which lists each nested value once, after those that it names by hash.
"""

import collections
import hashlib
from collections.abc import Callable, Iterator
from typing import Any, get_args, get_origin

from ._alternatives import alternatives_of
from ._codec import Codec, expected, tag_of
from ._records import is_frozen
from ._store import address_of, store
from ._wire import get_blob, put, reply
from .values import Certificate, Signed

_NAME_BYTES = 16
_open: list[dict[bytes, bytes]] = []  # the entries, by name, of the blobs that are being written or read


class Garbled(BaseException):
    """A Byzantine process has changed the bytes of a packed value."""


def _name_of(data: bytes) -> bytes:
    return hashlib.blake2b(data, digest_size=_NAME_BYTES).digest()


class Packed(Codec):
    def __init__(self, tag: object, resolve: Callable[[], Codec]) -> None:
        super().__init__(tag, self._encode, self._decode, b"\0" if tag is Certificate else None)
        self.resolve = resolve
        self._by_address, self._by_name = store.cache(), store.cache()

    def _inside(self, entries: dict[bytes, bytes], work: Callable[[Any], Any], argument: object) -> Any:
        _open.append(entries)
        try:
            return work(argument)
        finally:
            _open.pop()

    def _encode(self, value: Any) -> bytes:
        store.conversions += 1
        if self.tag is Certificate and value == Certificate():
            return bytes(_NAME_BYTES if _open else 1)
        if address_of(value) not in self._by_address:
            if tag_of(value) != self.tag:
                expected("a value of the declared class", value)
            entries: dict[bytes, bytes] = {}
            body = put(self.index) + self._inside(entries, self.resolve().plain, value)
            name = _name_of(body)
            entries[name] = put(_NAME_BYTES + len(body)) + name + body
            store.frozen[address_of(value)] = value
            self._by_address[address_of(value)] = name, entries
        name, entries = self._by_address[address_of(value)]
        if _open:
            _open[-1].update(entries)
            return name
        data = name + b"".join(entries.values())
        return put(_NAME_BYTES + len(data)) + _name_of(put(self.index) + data) + data

    def _named(self, name: bytes) -> Any:
        if name not in self._by_name:
            value = self._by_name[name] = self.resolve().load_plain(_open[-1][name][len(put(self.index)) :])
            store.frozen[address_of(value)] = value
        return self._by_name[name]

    def _decode(self, data: bytes, at: int) -> tuple[Any, int]:
        if self.tag is Certificate and data.startswith(empty := bytes(_NAME_BYTES if _open else 1), at):
            return Certificate(), at + len(empty)
        if _open:
            return self._named(data[at : at + _NAME_BYTES]), at + _NAME_BYTES
        blob, end = get_blob(data, at)
        if blob[:_NAME_BYTES] != _name_of(put(self.index) + blob[_NAME_BYTES:]):
            raise Garbled
        entries, at = {}, 2 * _NAME_BYTES
        name = blob[_NAME_BYTES:at]
        while at < len(blob) and name not in self._by_name:
            entry, at = get_blob(blob, at)
            entries[entry[:_NAME_BYTES]] = entry[_NAME_BYTES:]
        return self._inside(entries, self._named, name), end


def _mentions(hint: Any, is_signed: bool = False) -> Iterator[tuple[Any, bool]]:
    for one in alternatives_of(hint):
        cls = get_origin(one) or one
        if isinstance(cls, type) and cls not in (Signed, Certificate):
            yield cls, is_signed
        for argument in get_args(one):
            yield from _mentions(argument, is_signed or cls in (Signed, Certificate))


def fields_to_pack(root: type, fields_of: Callable[[type], dict[str, Any]]) -> set[tuple[type, str]]:
    """Cuts the cycles through `root`, if possible where a field holds the class that most others refer to."""

    def edges(cls: type) -> list[tuple[type, str, type, bool]]:
        fields = [(name, hint) for name, hint in fields_of(cls).items() if (cls, name) not in packed]
        return [(cls, name, *mention) for name, hint in fields for mention in _mentions(hint)]

    def reached(start: type) -> list[type]:
        found = [start]
        for cls in found:
            found += dict.fromkeys(edge[2] for edge in edges(cls) if edge[2] not in found)
        return found

    packed: set[tuple[type, str]] = set()
    cyclic = [edge for cls in reached(root) for edge in edges(cls) if root in reached(edge[2])]
    uses = collections.Counter(edge[2] for edge in cyclic)
    store.recursive.update(uses)
    cyclic.sort(key=lambda edge: (edge[3], -uses[edge[2]], -len(fields_of(edge[2])), edge[0].__name__))
    for cls, name, target, _ in cyclic:
        if cls in reached(target):
            packed.add((cls, name))
    return packed


def freeze(cls: Any) -> None:
    """Values of a recursive class are shared, so they must not change. Each is hashed once, not once for each path."""
    hashes, plain_hash, plain_assign = store.cache(), cls.__hash__, cls.__setattr__

    def remembered_hash(self: object) -> Any:
        if address_of(self) not in hashes:
            store.frozen[address_of(self)] = self
            hashes[address_of(self)] = plain_hash(self)
        return hashes[address_of(self)]

    def assign(self: object, name: str, value: object) -> None:
        if address_of(self) in store.frozen:
            reply.refuse(f"{cls.__name__} contains itself, so its field {name} must not change; make a new one")
        plain_assign(self, name, value)

    if plain_hash is not None:
        cls.__hash__ = remembered_hash
    if not is_frozen(cls):
        cls.__setattr__ = assign
