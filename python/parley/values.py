"""What messages and states are made of, beside Python's own types."""

import dataclasses
import enum
import functools
import hashlib
import operator
from collections.abc import Sequence
from typing import (
    Annotated,
    Any,
    Generic,
    NamedTuple,
    TypeAlias,
    TypeVar,
    dataclass_transform,
)

from ._declared import fields_of, is_record
from ._store import address_of, store
from ._wire import HASH, head, put, reply

T = TypeVar("T")
_HASH_HEAD = head(HASH) + put(32)
_signer_of = operator.attrgetter("signer")

Id: TypeAlias = Annotated[int, "parley.id"]
Nat: TypeAlias = Annotated[int, "parley.nat"]
Digest: TypeAlias = Annotated[bytes, "parley.digest"]
Sorted: TypeAlias = Annotated[T, "parley.sorted"]
Durable: TypeAlias = Annotated[T, "parley.durable"]
Parameter: TypeAlias = Annotated[T, "parley.parameter"]
Stake: TypeAlias = Annotated[tuple[Nat, ...], "parley.stake"]  # by server
Topology: TypeAlias = Annotated[tuple[tuple[Id, ...], ...], "parley.topology"]  # the neighbours of each server


@dataclass_transform(order_default=True)
def message(cls: type[T]) -> type[T]:
    """Makes a frozen, ordered dataclass."""
    return dataclasses.dataclass(frozen=True, order=True)(cls)


@dataclasses.dataclass(frozen=True, order=True, init=False)
class Signed(Generic[T]):
    """A statement with a verified signature. Anyone may have forwarded it."""

    body: T
    signer: Id
    signature: bytes = dataclasses.field(compare=False, repr=False)

    def __init__(self, *arguments: object, **named: object) -> None:
        reply.refuse("only Node.sign makes a Signed")


def _signed(body: T, signer: Id) -> Signed[T]:
    made: Signed[T] = object.__new__(Signed)
    fields = made.__dict__
    fields["body"], fields["signer"], fields["signature"] = body, signer, b""
    return made


@dataclasses.dataclass(frozen=True)
class Certificate(Generic[T]):
    """Votes for one statement. A Byzantine process may fill one with any votes, so check it with `has`."""

    votes: tuple[Signed[T], ...] = ()

    def __bool__(self) -> bool:
        return len(self.votes) > 0

    @property
    def body(self) -> T:
        return self.votes[0].body

    def plus(self, vote: Signed[T]) -> "Certificate[T]":
        """Leaves out a vote for another statement, and a signer's second vote."""
        if not (votes := self.votes):
            return Certificate((vote,))
        if (vote.body is not votes[0].body and vote.body != votes[0].body) or vote.signer in map(_signer_of, votes):
            return self
        return Certificate(tuple(sorted((*votes, vote), key=_signer_of)))

    def has(self, quorum: int, of: int) -> bool:
        """Whether it holds only votes for one statement, by at least `quorum` distinct processes below `of`."""
        if len(self.votes) < quorum:
            return False
        found, greatest = _signers.get(address_of(self)) or _signers_of(self)
        return greatest < of if found else not self.votes

    def signers(self, of: int) -> frozenset[Id]:
        """Empty unless it holds only votes for one statement, by distinct processes below `of`."""
        found, greatest = _signers.get(address_of(self)) or _signers_of(self)
        return found if greatest < of else frozenset()


def _signers_of(certificate: Certificate[Any]) -> tuple[frozenset[Id], Id]:
    """With the greatest of them."""
    body = (votes := certificate.votes) and votes[0].body
    signers = frozenset([one.signer for one in votes if one.body is body or one.body == body])
    found = (signers, max(signers)) if votes and len(signers) == len(votes) else (frozenset[Id](), 0)
    if (address := address_of(certificate)) in store.frozen:
        _signers[address] = found
    return found


@message
class CommonCoinName:
    """A signature on it is a share of that coin."""

    instance: Nat = 0
    round: Nat = 0


CoinShare: TypeAlias = Signed[CommonCoinName]
CoinShares: TypeAlias = Certificate[CommonCoinName]


@message
class VerifiableRandomInput:
    """A signature on it is a proof of the verifiable random function."""

    round: Nat = 0
    seed: Nat = 0
    data: bytes = b""


VrfInput: TypeAlias = VerifiableRandomInput
VrfProof: TypeAlias = Signed[VerifiableRandomInput]


@dataclasses.dataclass(frozen=True)
class ThresholdSignature(Generic[T]):
    """It travels as the certificate of its shares. `of` is the number of servers, or their stake."""

    shares: Certificate[T] = Certificate()

    @staticmethod
    def combine(shares: Certificate[T], threshold: int, of: int | Sequence[int]) -> "ThresholdSignature[T] | None":
        """None unless the shares weigh at least `threshold`. It keeps no more of them than it needs."""
        if (spare := _weight(shares, of) - max(threshold, 1)) < 0:
            return None
        kept = []
        for share in shares.votes:
            if (weight := 1 if isinstance(of, int) else of[share.signer]) <= spare:
                spare -= weight
            else:
                kept.append(share)
        return ThresholdSignature(Certificate(tuple(kept)))

    def open(self, threshold: int, of: int | Sequence[int]) -> T | None:
        """The statement, or None if the signature is invalid."""
        return self.shares.body if _weight(self.shares, of) >= max(threshold, 1) else None

    def verifies(self, body: T, threshold: int, of: int | Sequence[int]) -> bool:
        return body is not None and self.open(threshold, of) == body


def _weight(shares: Certificate[Any], of: int | Sequence[int]) -> int:
    return len(shares.signers(of)) if isinstance(of, int) else sum(of[one] for one in shares.signers(len(of)))


class Operation(NamedTuple):
    """One end of what a client has asked for. The id need only be unique within its process."""

    id: int
    ends: bool


@dataclasses.dataclass(frozen=True)
class Domain:
    """What the adversary of `explore` makes its messages from."""

    values: tuple[int, ...]
    signers: tuple[Id, ...]
    known: tuple[Signed[Any], ...]

    def sign(self, body: T) -> list[Signed[T]]:
        """The statement under each Byzantine key."""
        return [_signed(body, signer) for signer in self.signers]

    def seen(self, cls: type[T]) -> list[Signed[T]]:
        """The statements of correct processes that it has been sent."""
        return [one for one in self.known if type(one.body) is cls and one.signer not in self.signers]


# Of records: how their text begins, their fields, and those of them that may hold a list or a tuple.
_layouts: dict[type, tuple[str, list[str], list[str]]] = {}
# By the address of a frozen value.
_signers, _texts, _digests = store.cache(), store.cache(), store.cache()


def _text(value: Any) -> str:
    """What is hashed. A signature counts by its signer, so that a real run replays with the same digests."""
    if (cls := type(value)) is int or cls is bytes or cls is str:
        return ascii(value)
    if (text := _texts.get(address_of(value))) is None:
        text = _text_of_parts(value)
        if cls in store.recursive:
            text = hashlib.sha256(text.encode()).hexdigest()
            store.frozen[address_of(value)] = value
        if address_of(value) in store.frozen:
            _texts[address_of(value)] = text
    return text


def _digested_text(value: object) -> bytes:
    return _text(value).encode()


def _text_of_parts(value: Any) -> str:
    if layout := _layouts.get(type(value)):
        text = layout[0] + ", ".join([_text(getattr(value, name)) for name in layout[1]]) + "]}"
        return text + "".join([_brackets(getattr(value, name)) for name in layout[2]]) if layout[2] else text
    if isinstance(value, int):
        return ascii(int(value))
    if isinstance(value, (tuple, list)):
        text = f"({', '.join([_text(one) for one in value])}{',' if len(value) == 1 else ''})"
        return text + _brackets(value) if _is_named_with_sequence(type(value)) else text
    if isinstance(value, enum.Enum):
        return ascii(value.value if isinstance(value, str) else {type(value).__name__: value.name})
    if value is None or isinstance(value, (str, bytes)):
        return ascii(value)
    if isinstance(value, float):
        return ascii(int(value) if value.is_integer() else value)
    if isinstance(value, (set, frozenset, dict)):
        return ascii(sorted(map(_text, value.items() if isinstance(value, dict) else value)))
    hints = _digested(type(value))
    loose = [name for name, hint in hints.items() if "Sequence[" in str(hint)]
    _layouts[type(value)] = f"{{{type(value).__name__!a}: [", list(hints), loose
    return _text_of_parts(value)


@functools.cache
def _is_named_with_sequence(cls: type) -> bool:
    return "Sequence[" in str(getattr(cls, "__annotations__", ""))


def _brackets(value: object) -> str:
    """A list does not equal a tuple. A Byzantine process that may send either must not get a collision."""
    if isinstance(value, dict):
        return "".join([_brackets(value[key]) for key in sorted(value, key=_text)])
    if not isinstance(value, (list, tuple)):
        return ""
    return ("[{}]" if isinstance(value, list) else "({})").format("".join(map(_brackets, value)))


def _digested(cls: Any) -> dict[str, object]:
    """With their annotations, which may still be text while the module loads."""
    if dataclasses.is_dataclass(cls):
        return {one.name: one.type for one in dataclasses.fields(cls) if cls is not Signed or one.name != "signature"}
    if not is_record(cls):
        reply.refuse(f"digest() cannot take a {cls.__name__}")
    return fields_of(cls)


def digest(value: object) -> Digest:
    """SHA-256 of a value. The adversary sees it being computed, and can fit its messages to it."""
    if (result := _digests.get(address_of(value))) is None:
        result = hashlib.sha256(_digested_text(value)).digest()
        if address_of(value) in store.frozen:
            _digests[address_of(value)] = result
    if reply.is_open:
        reply.items.append(_HASH_HEAD + result)
    return result
