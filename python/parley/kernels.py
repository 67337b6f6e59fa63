"""Reed-Solomon codes, Merkle trees and masked sums, computed by Parley's kernels. The manual is docs/gpu.md.

The results are those of protocols/core/crypto.hpp and masking.hpp. All functions are pure. Those that check what a
peer has sent return None or False; the others raise ValueError.
"""

import array
import ctypes
import hashlib
import os
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from ._program import find_library
from ._wire import HASH, item, reply
from .values import Digest

__all__ = [
    "MODULUS",
    "MerkleTree",
    "add_masks",
    "add_vectors",
    "agree",
    "decode",
    "encode",
    "is_vector",
    "merkle_tree",
    "merkle_verify",
    "public_key",
]

MODULUS = (1 << 61) - 1
_MOST_FRAGMENTS = 1 << 16  # the points of GF(2^16)
_KEY_BYTES = 32
_Take = ctypes.CFUNCTYPE(None, ctypes.c_void_p, ctypes.c_size_t)


# These two are as in protocols/crypto/c_kernels.hpp.
class _Part(ctypes.Structure):
    _fields_ = (("bytes", ctypes.c_char_p), ("size", ctypes.c_size_t), ("index", ctypes.c_uint32))


class _Call(ctypes.Structure):
    _fields_ = (
        ("parts", ctypes.POINTER(_Part)),
        ("count", ctypes.c_size_t),
        ("take", _Take),
        ("data", ctypes.c_uint32),
        ("fragments", ctypes.c_uint32),
        ("errors", ctypes.c_uint32),
    )


def _is_loaded(name: str) -> bool:
    try:
        ctypes.CDLL(name, os.RTLD_NOLOAD)
    except OSError:
        return False
    return True


def _open(file: Path) -> ctypes.CDLL:
    """On a host of `up`, the libraries that it needs lie beside it, where Python's loader does not look."""
    supplied = {file}
    while True:
        try:
            return ctypes.CDLL(str(file))
        except OSError as error:
            needed = file.parent / Path(str(error).partition(": ")[0]).name
            # A process cannot have a second C library.
            if needed in supplied or not needed.is_file() or _is_loaded(needed.name):
                raise
            supplied.add(needed)
            _open(needed)


def _load() -> ctypes.CDLL:
    if (file := find_library()) is None:
        raise ImportError("cannot find libparley.so; put parley on the path, or name the library in PARLEY_LIBRARY")
    library = _open(Path(file))
    for name in ("encode", "decode", "hash_leaves", "add_masks", "add_vectors", "agree"):
        getattr(library, "parley_" + name).restype = ctypes.c_bool
    return library


_library = _load()


def _run(kernel: str, parts: Iterable[tuple[int, bytes]], *code: int) -> list[bytes]:
    given = [_Part(data, len(data), index) for index, data in parts]
    results: list[bytes | None] = []

    def take(at: int, size: int) -> None:
        results.append(None)  # ctypes drops an exception of a callback, so a gap must show
        results[-1] = ctypes.string_at(at, size)

    call = _Call((_Part * len(given))(*given), len(given), _Take(take), *code)
    if not getattr(_library, "parley_" + kernel)(ctypes.byref(call)) or None in results:
        raise MemoryError(f"in the kernel {kernel}")
    return [one for one in results if one is not None]


def _bytes(value: bytes, size: int | None = None) -> bytes:
    if type(value) is not bytes or size not in (None, len(value)):
        raise ValueError(f"expected {size or 'a value of type'} bytes, found {value!r:.60}")
    return value


def _check_code(data: int, fragments: int) -> None:
    if not 0 < data <= fragments <= _MOST_FRAGMENTS:
        raise ValueError(f"expected 0 < data <= fragments <= {_MOST_FRAGMENTS}, found {data} and {fragments}")


def encode(payload: bytes, data: int, fragments: int) -> tuple[bytes, ...]:
    """Any `data` of the fragments give the payload."""
    _check_code(data, fragments)
    return tuple(_run("encode", [(0, _bytes(payload))], data, fragments))


def decode(known: Mapping[int, bytes], data: int, fragments: int, errors: int = 0) -> bytes | None:
    """From fragments by their index, of which up to `errors` may be wrong. It needs data + 2 * errors of them.

    With no errors it trusts the first `data`. Fragments that are no codeword may then still give a payload.
    """
    _check_code(data, fragments)
    if errors < 0:
        raise ValueError(f"expected a number of errors, found {errors}")
    if len(known) < data + 2 * errors or not all(0 <= index < fragments for index in known):
        return None
    parts = [(index, _bytes(one)) for index, one in known.items()]
    found = _run("decode", parts, data, fragments, errors)
    return found[0] if found else None


class MerkleTree(NamedTuple):
    """Of RFC 6962. The path of a leaf holds the siblings on its way to the root, lowest first."""

    root: Digest
    paths: tuple[tuple[Digest, ...], ...]


def _shown(digest: Digest) -> Digest:
    """To the adversary, which can then fit a tree to fragments of its own."""
    if reply.is_open:
        reply.items.append(item(HASH, 0, digest))
    return digest


def _leaf_digests(leaves: Sequence[bytes]) -> list[Digest]:
    (joined,) = _run("hash_leaves", [(0, _bytes(leaf)) for leaf in leaves])
    return [joined[at : at + 32] for at in range(0, len(joined), 32)]


def _parent(left: Digest, right: Digest) -> Digest:
    return hashlib.sha256(b"\1" + left + right).digest()


def merkle_tree(leaves: Sequence[bytes]) -> MerkleTree:
    if not leaves:
        raise ValueError("expected at least one leaf")
    levels = [_leaf_digests(leaves)]
    while len(level := levels[-1]) > 1:
        levels.append([*map(_parent, level[::2], level[1::2]), *level[len(level) & ~1 :]])
    paths = [
        tuple([one[at] for height, one in enumerate(levels) if (at := index >> height ^ 1) < len(one)])
        for index in range(len(leaves))
    ]
    return MerkleTree(_shown(level[0]), tuple(paths))


def merkle_verify(root: Digest, size: int, index: int, leaf: bytes, path: Sequence[Digest]) -> bool:
    """Whether `leaf` is number `index` of `size` leaves under `root`."""
    if not 0 <= index < size or any(len(one) != 32 for one in path):
        return False
    node, used = _shown(*_leaf_digests([leaf])), 0
    while size > 1:
        if index ^ 1 < size:
            if used == len(path):
                return False
            node, used = (_shown(_parent(path[used], node) if index % 2 else _parent(node, path[used])), used + 1)
        size, index = (size + 1) // 2, index // 2
    return used == len(path) and node == root


def is_vector(values: Sequence[int], length: int) -> bool:
    """Whether it has that many numbers below MODULUS. Check a peer's vector with this before you add it."""
    return len(values) == length and (length == 0 or (min(values) >= 0 and max(values) < MODULUS))


def _words(values: Sequence[int], length: int) -> tuple[int, bytes]:
    if not is_vector(values, length):
        raise ValueError(f"expected {length} numbers from 0 to 2^61 - 2")
    return 0, array.array("Q", iter(values)).tobytes()


def add_masks(vector: Sequence[int], add: Iterable[bytes] = (), subtract: Iterable[bytes] = ()) -> tuple[int, ...]:
    """Adds and subtracts the keystreams of ChaCha20 under keys of 32 bytes, modulo MODULUS."""
    keys = [(sign, _bytes(key, _KEY_BYTES)) for sign, some in enumerate((add, subtract)) for key in some]
    return tuple(array.array("Q", *_run("add_masks", [_words(vector, len(vector)), *keys])))


def add_vectors(vectors: Iterable[Sequence[int]]) -> tuple[int, ...]:
    """Modulo MODULUS."""
    if not (terms := list(vectors)):
        raise ValueError("expected at least one vector")
    return tuple(array.array("Q", *_run("add_vectors", [_words(one, len(terms[0])) for one in terms])))


def public_key(secret: bytes) -> bytes:
    """Of X25519 (RFC 7748)."""
    return _run("agree", [(0, _bytes(secret, _KEY_BYTES))])[0]


def agree(secret: bytes, theirs: bytes) -> bytes | None:
    """The key that two processes share. None if `theirs` is no public key, or has small order."""
    if len(theirs) != _KEY_BYTES:
        return None
    found = _run("agree", [(0, _bytes(secret, _KEY_BYTES)), (0, _bytes(theirs))])
    return found[0] if found else None
