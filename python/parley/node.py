"""The two classes from which a protocol derives."""

import math
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, ClassVar, Literal, TypeVar

from . import _wire
from ._codec import Codec, expected, tag_of
from ._fields import Stateful
from ._store import Mismatch
from ._wire import get, item, put, reply
from .values import (
    CoinShares,
    CommonCoinName,
    Id,
    Parameter,
    Signed,
    VrfInput,
    VrfProof,
    _signed,
)

T = TypeVar("T")

_MOST_TICKS = (1 << 64) - 1
SHADOWED = ("toss_coin", "vrf_output", "own_secret")  # a protocol may use these names for its own fields


def _encoded(codec: Codec, value: object) -> bytes:
    try:
        return codec.encode(value)
    except Mismatch as error:
        reply.refuse(str(error))


class Monitor(Stateful):
    """Sees the outputs of correct processes in `observe(self, who, output)`. Its annotated fields are its state."""

    correct: frozenset[Id]
    n: Parameter[int]
    t: Parameter[int]

    uniform: ClassVar[bool] = False  # it also sees the outputs of servers that later stop for good
    sees_restarted: ClassVar[bool] = False  # and those of all other faulty processes that do not lie


class Node(Stateful):
    """One process. Its annotated fields are its state, and its methods named on_* are its handlers."""

    id: Id
    n: Parameter[int]
    t: Parameter[int]

    monitor: ClassVar[type[Monitor]]
    resilience: ClassVar[int] = 0  # it needs n > resilience * t
    tolerates_byzantine: ClassVar[bool] = True
    ranges: ClassVar[Mapping[str, Sequence[object]]] = {}  # from which campaigns draw parameters
    _parley_schema: ClassVar[Any]
    _parley_role: ClassVar[Any]
    _parley_ids: ClassVar[Any] = None
    _parley_is_trusted: ClassVar[bool] = False

    def __init_subclass__(
        cls,
        ids: int | Iterable[int] | Literal["clients"] | Callable[[Any], Iterable[int]] | None = None,
        trusted: bool = False,
        **others: Any,
    ) -> None:
        """`ids` are the processes that run this class, if there are several. A trusted one is never faulty."""
        super().__init_subclass__(**others)
        if ids is not None:
            cls._parley_ids = ids
        cls._parley_is_trusted |= trusted

    def validate(self) -> tuple[str, str] | None:
        """A parameter that is wrong, and what it must be."""
        return None

    def on_start(self) -> None:
        """Runs at the start, and after each restart."""

    def receive(self, sender: Id, message: Any) -> None:
        """Calls the handler of this type of message."""
        handlers = self._parley_role.handlers
        handler = (
            handlers.get(type(message))
            or handlers.get(tag_of(message))
            or expected("a message with a handler", message)
        )
        handler(self, sender, message)

    def send(self, to: Id, message: object) -> None:
        if not 0 <= to < self.n + (getattr(self, "clients", 0) if self._parley_schema.has_clients else 0):
            raise IndexError(f"there is no process {to}")
        reply.act(item(_wire.SEND, to, _encoded(self._parley_schema.message, message)))

    def broadcast(self, message: object) -> None:
        """Sends to every other server."""
        reply.act(item(_wire.BROADCAST, 0, _encoded(self._parley_schema.message, message)))

    def send_all(self, message: object) -> None:
        """Broadcasts, and handles its own copy before it returns."""
        self.broadcast(message)
        copy = self._parley_schema.message.copy
        self.receive(self.id, copy(message) if copy else message)

    def set_timer(self, ticks: float | tuple[float, float], timer: object = ()) -> None:
        """Arms the timer, or arms it anew. A pair gives the least and the greatest delay. Both round up."""
        if isinstance(ticks, int) and 0 <= ticks <= _MOST_TICKS:
            return reply.act(item(_wire.SET_TIMER, ticks, _encoded(self._parley_schema.timer, timer), ticks))
        least, most = ticks if isinstance(ticks, tuple) else (ticks, ticks)
        if type(least) not in (int, float) or type(most) not in (int, float) or not 0 <= least <= most:
            raise ValueError(f"expected a number of ticks, or a range of them, found {ticks!r}")
        least, most = math.ceil(min(least, _MOST_TICKS)), math.ceil(min(most, _MOST_TICKS))  # a backoff needs no cap
        reply.act(item(_wire.SET_TIMER, least, _encoded(self._parley_schema.timer, timer), most))

    def cancel_timer(self, timer: object = ()) -> None:
        reply.act(item(_wire.CANCEL_TIMER, 0, _encoded(self._parley_schema.timer, timer)))

    def persist(self) -> None:
        """Saves the Durable fields as they are now. Later effects wait until they are on disk."""
        schema, role = self._parley_schema, self._parley_role
        if not role.durable_names:
            reply.refuse("persist() needs a field of type Durable[...]")
        saved = tuple([getattr(self, name) for name in role.durable_names])
        if len(schema.roles) > 1:
            saved = tuple([saved if one is role else None for one in schema.roles])
        reply.act(item(_wire.PERSIST, 0, _encoded(schema.durable, saved)))

    def emit(self, output: object) -> None:
        reply.act(item(_wire.EMIT, 0, _encoded(self._parley_schema.output, output)))

    def choose(self, bound: int) -> int:
        """A number below `bound`. The simulator samples it, and the explorer tries each."""
        if bound < 1:
            raise ValueError("choose() needs a positive bound")
        if bound >> 64:  # with 64 spare bits, the remainder is as good as uniform
            return sum(self.choose(1 << 53) << at for at in range(0, bound.bit_length() + 64, 53)) % bound
        return get(reply.ask(item(_wire.CHOOSE, bound)), 0)[0]

    def now(self) -> int:
        """This process's own clock, in ticks."""
        return get(reply.ask(item(_wire.CLOCK)), 0)[0]

    def sign(self, body: T) -> Signed[T]:
        codecs = self._parley_schema.types.statements.get(type(body))
        if codecs is None:
            reply.refuse(f"no message or field holds a Signed[{type(body).__name__}]")
        if not reply.may_act:
            reply.refuse("only a handler may sign")
        signed = _signed(body, self.id)
        if reply.flags & _wire.SIGNS:
            answer = reply.ask(item(_wire.SIGN, codecs[1].index, codecs[1].plain(signed)))
            vars(signed)["signature"] = codecs[1].load(answer).signature
        return signed

    def toss_coin(self, name: CommonCoinName, shares: CoinShares) -> int | None:
        """The common coin, of 32 bits. It is None unless the signers of `shares` outweigh t."""
        if not shares.signers(self.n) or shares.body != name:
            return None
        codec = self._parley_schema.types.statements[CommonCoinName][1]
        data = put(len(shares.votes)) + b"".join(map(codec.plain, shares.votes))
        value = get(reply.ask(item(_wire.TOSS, 0, data)), 0)[0]
        return value - 1 if value else None

    def vrf_output(self, proof: VrfProof) -> int:
        """The signer's one random output for this input, of 64 bits. Check the signer and the input first."""
        if type(proof) is not Signed or type(proof.body) is not VrfInput:
            raise TypeError(f"expected a Signed[VrfInput], found {proof!r:.80}")
        codec = self._parley_schema.types.statements[VrfInput][1]
        return get(reply.ask(item(_wire.TOSS, _wire.ASKS_VRF, codec.plain(proof), codec.index)), 0)[0]

    def own_secret(self) -> bytes:
        """32 bytes for the keys of the protocol's own cryptography. They are the same in every step."""
        return reply.ask(item(_wire.TOSS, _wire.ASKS_SECRET))
