"""Numbers, blobs and items of the interface (docs/hosted.md), and the reply under construction."""

import re
import struct
from typing import NoReturn

INTERFACE = 3
VALIDATE, INITIAL, START, MESSAGE, TIMER, MONITOR, OBSERVE, INVARIANT = range(8)
FALLIBLE, BOUNDS, ALPHABET, OPERATION, MEASURES, SEAL = range(9, 15)
SIGNS, RECHECKS, EXPLAINS, SHARES, FORGETS, COMPARES = 1, 2, 4, 16, 32, 64
(READ, CHOOSE, CLOCK, SIGN, WRITE, SEND, BROADCAST, SET_TIMER, CANCEL_TIMER, PERSIST, EMIT) = range(11)
HASH, RESULT, LOG, THROW, HANG, REFUSE = range(11, 17)
TOSS, DEFINE, EDIT, RAN, COMPARED = range(19, 24)
ASKS_VRF, ASKS_SECRET = 1, 2  # numbers of a TOSS
QUESTIONS = (READ, CHOOSE, CLOCK, SIGN, TOSS)

SMALL = [bytes([number]) for number in range(128)]
_pack_small = struct.Struct("4B").pack
_pack_two, _pack_three = struct.Struct("2B").pack, struct.Struct("3B").pack
_LAST_GROUP = re.compile(rb"[\x00-\x7f]")


def put(number: int) -> bytes:
    if number < 1 << 14:
        if number >= 128:
            return _pack_two(number & 127 | 128, number >> 7)
        if number < 0:
            raise OverflowError("a negative number does not fit its type")
        return SMALL[number]
    if number < 1 << 21:
        return _pack_three(number & 127 | 128, number >> 7 & 127 | 128, number >> 14)
    if (half := number.bit_length() // 14 * 7) > 256:  # group by group, the time would be quadratic
        return put(number & (1 << half) - 1 | 1 << half)[:-1] + put(number >> half)
    groups = bytearray()
    while number >= 128:
        groups.append(number & 127 | 128)
        number >>= 7
    groups.append(number)
    return bytes(groups)


def get(data: bytes, at: int) -> tuple[int, int]:
    if (group := data[at]) < 128:
        return group, at + 1
    if (second := data[at + 1]) < 128:
        return group - 128 | second << 7, at + 2
    if (third := data[at + 2]) < 128:
        return group - 128 | second - 128 << 7 | third << 14, at + 3
    end = next(_LAST_GROUP.finditer(data, at)).end()
    return _of_groups(data[at:end]), end


def _of_groups(groups: bytes) -> int:
    if (half := len(groups) // 2) > 32:
        return _of_groups(groups[:half]) | _of_groups(groups[half:]) << 7 * half
    number = 0
    for group in reversed(groups):
        number = number << 7 | group & 127
    return number


def get_blob(data: bytes, at: int) -> tuple[bytes, int]:
    size, at = (data[at], at + 1) if data[at] < 128 else get(data, at)
    return data[at : at + size], at + size


def get_blobs(data: bytes, at: int) -> tuple[list[bytes], int]:
    count, at = (data[at], at + 1) if data[at] < 128 else get(data, at)
    blobs = []
    while count:
        count -= 1
        if (size := data[at]) < 128:
            at += 1
        else:
            size, at = get(data, at)
        blobs.append(data[at : (at := at + size)])
    return blobs, at


def item(kind: int, number: int = 0, data: bytes = b"", other: int = 0) -> bytes:
    if 0 <= number | other | len(data) < 128:
        return _pack_small(kind, number, other, len(data)) + data
    return b"".join((SMALL[kind], put(number), put(other), put(len(data)), data))


def head(kind: int, number: int = 0) -> bytes:
    """Of an item, up to its blob."""
    return item(kind, number)[:-1]


def text_item(kind: int, text: str) -> bytes:
    return item(kind, 0, text.encode(errors="backslashreplace"))


class Stop(BaseException):
    """Unwinds a call whose reply is settled. A handler that catches it changes nothing."""


class Reply:
    # The native code reaches these without a look-up.
    __slots__ = ("answers", "flags", "is_open", "items", "may_act", "refusal", "settled", "ticks")

    def __init__(self) -> None:
        self.items: list[bytes] = []
        self.settled: list[bytes] | None = None
        self.refusal = ""
        self.answers: list[bytes] = []
        self.flags = 0
        self.is_open = False
        self.may_act = False
        self.ticks = 0  # of CPU time, since the call began

    def stop(self) -> NoReturn:
        if self.settled is None:
            self.settled = self.items.copy()
        raise Stop(self.refusal)

    def refuse(self, why: str) -> NoReturn:
        if self.settled is None:
            self.refusal = why
        self.stop()

    def act(self, effect: bytes) -> None:
        if not self.may_act:
            self.refuse(
                "only a handler may have effects, sign, draw or read the clock"
                + ("" if self.is_open else "; for a unit test, use parley.testing.Harness")
            )
        self.items.append(effect)

    def ask(self, question: bytes) -> bytes:
        """Without an answer the call ends, and Parley repeats it with one."""
        self.act(question)
        if not self.answers:
            self.stop()
        return self.answers.pop(0)


reply = Reply()
