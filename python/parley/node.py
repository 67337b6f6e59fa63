"""The two classes from which a protocol derives."""

from collections.abc import Mapping, Sequence
from typing import Any, ClassVar, TypeVar

from . import _wire
from ._codec import Codec, Mismatch, expected, tag_of
from ._fields import Stateful
from ._wire import get, item, reply
from .values import Id, Parameter, Signed

T = TypeVar("T")

_MOST_TICKS = (1 << 64) - 1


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

    def validate(self) -> tuple[str, str] | None:
        """A parameter that is wrong, and what it must be."""
        return None

    def on_start(self) -> None:
        """Runs at the start, and after each restart."""

    def receive(self, sender: Id, message: Any) -> None:
        """Calls the handler of this type of message."""
        handler = self._parley_schema.handlers.get(tag_of(message)) or expected("a message with a handler", message)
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

    def set_timer(self, ticks: int | tuple[int, int], timer: object = ()) -> None:
        """Arms the timer, or arms it anew. A pair gives the least and the greatest delay."""
        least, most = ticks if isinstance(ticks, tuple) else (ticks, ticks)
        if type(least) is not int or type(most) is not int or not 0 <= least <= most:
            raise ValueError(f"expected a whole number of ticks, or a range of them, found {ticks!r}")
        least, most = min(least, _MOST_TICKS), min(most, _MOST_TICKS)  # a backoff needs no cap
        reply.act(item(_wire.SET_TIMER, least, _encoded(self._parley_schema.timer, timer), most))

    def cancel_timer(self, timer: object = ()) -> None:
        reply.act(item(_wire.CANCEL_TIMER, 0, _encoded(self._parley_schema.timer, timer)))

    def persist(self) -> None:
        """Saves the Durable fields as they are now. Later effects wait until they are on disk."""
        schema = self._parley_schema
        if not schema.durable_names:
            reply.refuse("persist() needs a field of type Durable[...]")
        saved = tuple([getattr(self, name) for name in schema.durable_names])
        reply.act(item(_wire.PERSIST, 0, _encoded(schema.durable, saved)))

    def emit(self, output: object) -> None:
        reply.act(item(_wire.EMIT, 0, _encoded(self._parley_schema.output, output)))

    def choose(self, bound: int) -> int:
        """A number below `bound`. The simulator samples it, and the explorer tries each."""
        if bound < 1:
            raise ValueError("choose() needs a positive bound")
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
        data = _encoded(codecs[0], body) + _wire.put(self.id) + b"\0"
        if reply.flags & _wire.SIGNS:
            data = reply.ask(item(_wire.SIGN, codecs[1].index, data))
        signed: Signed[T] = codecs[1].load(data)
        return signed
