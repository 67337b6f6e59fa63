"""The messages that may arrive, and Node's effects on symbolic values."""

import copy
import itertools
from collections.abc import Hashable
from typing import Any, get_args, get_origin

from .._alternatives import alternatives_of
from .._methods import last_hint
from .._schema import Schema
from ..node import Node
from ..values import Signed, _signed
from .certificates import Received
from .ids import Forwarder, id_of, who_of
from .numbers import at_least_zero
from .plain import (
    MOST_VALUES,
    Formed,
    as_decoded,
    key_of,
    lasts_in,
    require_one_of_a_range,
    settled,
    statement_number,
    text_of,
    unlisted_in,
    use_key,
    values_of,
    walk,
    widen_to,
    with_holders,
)
from .step import current_place, refuse, refusing, shown, step
from .words import ABSENT, ALL_OTHERS, ANONYMOUS, SELF, SIGNERS, Name, words

SEND, SIGN, EMIT, SET_TIMER, CANCEL_TIMER = range(5)
_MOST_DRAWS = 8  # of one call, each of which is a path
_ARMED, _EMITTED = (None, "the armed timers"), (None, "the outputs so far")  # cells


def _certificates_for(body: object) -> list[Any]:
    quorums = range(len(words.quorums))
    subsets = [one for size in range(len(quorums) + 1) for one in itertools.combinations(quorums, size)]
    return [Received(body, frozenset(one)) for one in subsets]


class Alphabet:
    def __init__(self) -> None:
        self.messages: list[tuple[Any, bool]] = []  # each with whether it is the body of a signed one
        self._numbers: dict[tuple[Hashable, bool], int] = {}

    def list_messages(self, schema: Schema) -> list[Any]:
        """Returns their descriptions."""
        self.messages, self._numbers = [], {}
        handlers = [one for role in schema.roles for one in role.handlers.values() if one.__name__ != "<lambda>"]
        for handler in dict.fromkeys(handlers):
            step.place = shown(handler.__code__.co_filename), handler.__code__.co_firstlineno
            for hint in alternatives_of(last_hint(handler, 2), is_argument=True):
                is_signed = get_origin(hint) is Signed
                for value in values_of(get_args(hint)[0] if is_signed else hint, _certificates_for):
                    if self._numbers.setdefault((key_of(value), is_signed), len(self.messages)) == len(self.messages):
                        self.messages.append((value, is_signed))
            if len(self.messages) > MOST_VALUES:
                refuse(f"there are more than {MOST_VALUES} messages; narrow their fields with Literal")
        whole = [_signed(value, 0) if is_signed else value for value, is_signed in self.messages]
        return [
            [text_of(one, True), text_of(one), statement_number(one.body) if type(one) is Signed else None]
            for one in whole
        ]

    def number_of(self, value: object, is_signed: bool) -> int | None:
        if (number := self._numbers.get((key_of(value), is_signed))) is None:
            widen_to(value)
        return number

    def arrival(self, number: int) -> tuple[Any, Any]:
        """The arguments of receive()."""
        value, is_signed = self.messages[number]
        for part in walk(value):
            for quorum in part.quorums if isinstance(part, Formed) else ():
                statement = statement_number(part.body)
                description = {"kind": SIGNERS, "statement": statement}
                signers = words.variables.number(("signers", statement), SIGNERS, description.copy)
                lacking = {variable: -factor for variable, factor in words.quorums[quorum].items()}
                step.condition |= {at_least_zero(lacking | {signers: 1})}
        origin = id_of(step.origin)
        if self.is_mutable:
            value = copy.deepcopy(value)
        value = with_holders(value)
        return (Forwarder(origin), _signed(value, origin)) if is_signed else (origin, value)

    is_mutable = True


alphabet = Alphabet()


def _act(kind: int, item: int, to: int = SELF) -> None:
    step.change()
    if step.is_of_monitor:
        refuse("only a handler may have effects")
    step.place = step.place if step.effects else current_place()
    step.effects.append((kind, item, to))


def _send_to(to: int, message: Any) -> None:
    step.change()
    is_signed = type(message) is Signed
    if is_signed and who_of(message.signer) != SELF:
        return  # whatever is signed may arrive anywhere, and no progress is claimed from forwarding it
    if (number := alphabet.number_of(settled(message.body if is_signed else message), is_signed)) is not None:
        _act(SEND, number, to)


def _send(node: Node, to: object, message: object) -> None:
    if (receiver := who_of(to)) == ANONYMOUS:
        step.tell_apart([ANONYMOUS])
    _send_to(receiver, message)


def _broadcast(node: Node, message: object) -> None:
    _send_to(ALL_OTHERS, message)


def _send_all(node: Node, message: object) -> None:
    node.broadcast(message)
    subject, step.subject = step.subject, SELF
    node.receive(node.id, copy.deepcopy(settled(message)) if alphabet.is_mutable else settled(message))
    step.subject = subject


def _as_given(codec: Any, value: object) -> Any:
    key_of(value := settled(value))
    return value if any(isinstance(part, Formed) for part in walk(value)) else as_decoded(codec, value)


def _timer_number(node: Node, timer: object) -> int:
    use_key(("the timers",), timer := _as_given(node._parley_schema.timer, timer))
    for part in unlisted_in(timer):  # arming it with another integer leaves this one armed
        part.require_neighbours(2)
    return words.timers.number(key_of(timer), copy.deepcopy(timer), lambda: "" if timer == () else text_of(timer))


def _noted(name: Name) -> frozenset[int]:
    cell = words.cells.number(name, name)
    return words.entries.things[step.writes.get((SELF, cell), step.first_entry(SELF, cell, ()))] or frozenset()


def _note(name: Name, items: frozenset[int]) -> None:
    step.writes[SELF, words.cells.number(name, name)] = words.entries.number((name, items), items) if items else ABSENT


def note_timer(number: int, is_armed: bool) -> None:
    """The process's own record holds the armed timers with unlisted integers, as their firings can be counted."""
    if not unlisted_in(words.timers.things[number]):
        return
    armed = _noted(_ARMED) | {number} if is_armed else _noted(_ARMED) - {number}
    require_one_of_a_range(
        [words.timers.things[one] for one in armed],
        "timers are armed for several integers that a Byzantine process may choose; cancel the earlier one, or "
        "annotate their field with Literal",
    )
    _note(_ARMED, armed)


def _set_timer(node: Node, ticks: Any, timer: object = ()) -> None:
    least, most = ticks if isinstance(ticks, tuple) else (ticks, ticks)
    if not 0 <= least <= most:
        raise ValueError
    _act(SET_TIMER, number := _timer_number(node, timer))
    note_timer(number, True)


def _cancel_timer(node: Node, timer: object = ()) -> None:
    _act(CANCEL_TIMER, number := _timer_number(node, timer))
    note_timer(number, False)


def _emit(node: Node, output: object) -> None:
    output = _as_given(node._parley_schema.output, output)
    _act(EMIT, number := words.outputs.number(key_of(output), output, lambda: text_of(output)))
    if unlisted_in(output):
        step.repeats_last |= number in _noted(_EMITTED) and bool(lasts_in(output)) and any(step.further.values())
        _note(_EMITTED, _noted(_EMITTED) | {number})


def require_one_emitted() -> None:
    """Call it instead of following a step that emits for a further integer as it has for the last one.

    If a process can emit for two, it can do so for the first and the last one. Unless it has, there is no such step.
    """
    require_one_of_a_range(
        [words.outputs.things[one] for one in _noted(_EMITTED)],
        "a process emits once for each of several integers that a Byzantine process may choose; keep a flag, or "
        "annotate their field with Literal",
    )


def _choose(node: Node, bound: int) -> int:
    step.change()
    if type(bound) is not int or not 1 <= bound <= _MOST_DRAWS:
        refuse(f"choose() is followed only up to a constant of at most {_MOST_DRAWS}")
    step.draws.append(step.fork(range(bound)))
    return step.draws[-1]


def _sign(node: Node, body: object) -> Any:
    _act(SIGN, statement_number(body := settled(body)))
    return _signed(body, node.id)


def install_effects(schema: Schema) -> None:
    alphabet.is_mutable = schema.message.copy is not None
    effects = {
        "send": _send,
        "broadcast": _broadcast,
        "send_all": _send_all,
        "set_timer": _set_timer,
        "cancel_timer": _cancel_timer,
        "emit": _emit,
        "choose": _choose,
        "sign": _sign,
        "persist": lambda node: None,
        "now": refusing("clocks are not followed; use a timer, which the proof lets fire at any time"),
        "vrf_output": refusing("the VRF is not followed; for safety, draw its output with choose()"),
        "own_secret": refusing("a protocol's own cryptography is not followed; use sign()"),
        "toss_coin": refusing("the common coin is not followed; for safety, draw it with choose(2)"),
    }
    for name, effect in effects.items():
        setattr(Node, name, effect)
