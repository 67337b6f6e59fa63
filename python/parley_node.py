"""Deterministic nodes for `parley attack --bin`.

Subclass Node, and call run() with the class. A message of type T goes to the method on_T, and the timer named T
to on_T_timer. Parley creates a new object at every start and restart, so keep all state in that object, take the time
from `now`, and draw from `random`. Everything a handler does takes effect together when it returns.
"""

from __future__ import annotations

import json
import os
import random
import sys
from typing import Any, NamedTuple

Body = dict[str, Any]

# Maelstrom's error codes. After all but CRASH, the operation must never take effect.
TEMPORARILY_UNAVAILABLE = 11
CRASH = 13
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22

_decode = json.JSONDecoder().raw_decode
_encoder = json.JSONEncoder(separators=(",", ":"), check_circular=False, allow_nan=False)
_chunks: Any = _encoder.iterencode
# JSONEncoder builds this object for every value, which takes longer than encoding a message.
if _make := getattr(json.encoder, "c_make_encoder", None):
    _quote = vars(json.encoder)["encode_basestring_ascii"]
    _chunks = _make(None, _encoder.default, _quote, None, ":", ",", False, False, False)


def _encode(value: Any) -> str:
    return "".join(_chunks(value, 0))


class Message(NamedTuple):
    src: str
    body: Body


class Node:
    """Override start() rather than __init__()."""

    def __init__(self, start: Body) -> None:
        self.id: str = start["node_id"]
        self.node_ids: list[str] = start["node_ids"]
        self.peers = [node for node in self.node_ids if node != self.id]
        self.random = random.Random(start["seed"])
        self.storage: Body = start["storage"]
        """What had been persisted when this node started."""
        self.now = 0
        """Milliseconds on this node's own clock, which advances when its timers fire."""
        self._lines: list[str] = []
        self._writes: dict[str, str] = {}
        self._done: Body = {}

    def start(self) -> None:
        """The first step, also after a crash."""

    def describe(self) -> Any:
        """A small summary of the state. Traces show it, and campaigns build on runs that reach new ones."""
        return None

    def send(self, dest: str, body: Body) -> None:
        self._lines.append(f'{{"src":"{self.id}","dest":"{dest}","body":{_encode(body)}}}\n')

    def reply(self, request: Message, **fields: Any) -> None:
        """Answers with the request's type plus `_ok`, unless `fields` has another type."""
        body = request.body
        self.send(request.src, {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id"), **fields})

    def set_timer(self, name: str, least_ms: int, most_ms: int | None = None) -> None:
        """Replaces a timer of the same name. Parley chooses the delay within the range."""
        self._done.setdefault("timers", {})[name] = least_ms if most_ms is None else [least_ms, most_ms]

    def cancel_timer(self, name: str) -> None:
        self._done.setdefault("timers", {})[name] = None

    def persist(self, key: str, value: Any) -> None:
        """Makes a value durable before this step's messages leave. None deletes the key."""
        self._writes[key] = _encode(value)

    def claim(self, key: str, value: Any) -> None:
        """Asserts that no node ever claims another value for this key, such as another leader for a term."""
        earlier = self._done.setdefault("claims", {}).setdefault(key, value)
        if earlier != value:
            raise AssertionError(f"one step claims both {earlier!r} and {value!r} for {key}")

    def _step(self, src: str, body: Body) -> str:
        kind = body["type"]
        if src != "parley":
            getattr(self, f"on_{kind}")(Message(src, body))
        elif kind == "timer":
            getattr(self, f"on_{body['name']}_timer")()
        else:
            self.start()
        done = _encode({"type": "done", "state": self.describe(), **self._done})
        if self._writes:
            writes = ",".join([f"{_encode(key)}:{text}" for key, text in self._writes.items()])
            done = f'{done[:-1]},"writes":{{{writes}}}}}'
        output = "".join(self._lines) + f'{{"src":"{self.id}","dest":"parley","body":{done}}}\n'
        self._lines, self._writes, self._done = [], {}, {}
        return output


def run(node_class: type[Node]) -> None:
    """Serves standard input. print() goes to standard error from here on."""
    output, sys.stdout = sys.stdout.buffer, sys.stderr
    rest = b""
    while received := os.read(0, 16384):
        *lines, rest = (rest + received).split(b"\n")
        for line in lines:
            message = _decode(line.decode())[0]
            src, body = message["src"], message["body"]
            if src == "c0" and body["type"] == "init":
                answer = {"type": "init_ok", "in_reply_to": body["msg_id"], "parley": 1}
                output.write(_encode({"src": message["dest"], "dest": src, "body": answer}).encode() + b"\n")
                continue
            if src == "parley" and body["type"] == "start":
                node = node_class(body)
            node.now = message["now"]
            output.write(node._step(src, body).encode())
        output.flush()
