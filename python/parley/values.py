"""What messages and states are made of, beside Python's own types."""

import dataclasses
import enum
import functools
import hashlib
from typing import Annotated, Any, Generic, TypeAlias, TypeVar, dataclass_transform

from ._wire import HASH, item, reply

T = TypeVar("T")

Id: TypeAlias = Annotated[int, "parley.id"]
Nat: TypeAlias = Annotated[int, "parley.nat"]
Digest: TypeAlias = Annotated[bytes, "parley.digest"]
Sorted: TypeAlias = Annotated[T, "parley.sorted"]
Durable: TypeAlias = Annotated[T, "parley.durable"]
Parameter: TypeAlias = Annotated[T, "parley.parameter"]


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


@dataclasses.dataclass(frozen=True)
class Certificate(Generic[T]):
    """Votes for one statement. A Byzantine process may fill one with any votes, so check it with `has`."""

    votes: tuple[Signed[T], ...] = ()

    def __bool__(self) -> bool:
        return bool(self.votes)

    @property
    def body(self) -> T:
        return self.votes[0].body

    def plus(self, vote: Signed[T]) -> "Certificate[T]":
        """Leaves out a vote for another statement, and a signer's second vote."""
        if self.votes and (vote.body != self.body or vote.signer in [one.signer for one in self.votes]):
            return self
        return Certificate(tuple(sorted((*self.votes, vote), key=lambda one: one.signer)))

    def has(self, quorum: int, of: int) -> bool:
        """Whether it holds only votes for one statement, by at least `quorum` distinct processes below `of`."""
        if len(self.votes) < quorum:
            return False
        return len({one.signer for one in self.votes if one.signer < of and one.body == self.body}) == len(self.votes)


def _canonical(value: Any) -> object:
    """A signature counts by its signer, so that a real run replays with the same digests."""
    if isinstance(value, int):
        return int(value)
    if isinstance(value, enum.Enum):
        return value.value if isinstance(value, str) else {type(value).__name__: value.name}
    if value is None or isinstance(value, (str, bytes)):
        return value
    if isinstance(value, (tuple, list)):
        return tuple(map(_canonical, value))
    if isinstance(value, (set, frozenset)):
        return sorted(ascii(_canonical(one)) for one in value)
    if isinstance(value, dict):
        return sorted(ascii(_canonical(entry)) for entry in value.items())
    if not dataclasses.is_dataclass(value):
        reply.refuse(f"digest() cannot take a {type(value).__name__}")
    return {type(value).__name__: [_canonical(getattr(value, name)) for name in _digested(value.__class__)]}


@functools.cache
def _digested(cls: Any) -> list[str]:
    return ["body", "signer"] if cls is Signed else [field.name for field in dataclasses.fields(cls)]


def digest(value: object) -> Digest:
    """SHA-256 of a value. The adversary sees it being computed, and can fit its messages to it."""
    result = hashlib.sha256(ascii(_canonical(value)).encode()).digest()
    if reply.is_open:
        reply.items.append(item(HASH, 0, result))
    return result
