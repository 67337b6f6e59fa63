"""The process that `parley verify FILE.py` starts. Its other end is checker/derive/remote.cpp."""

import functools
import importlib.machinery
import io
import json
import os
import sys
from typing import Any

from .. import problems
from .._declared import hints_of
from .._purity import Globals, guard_inputs, is_users
from .._schema import Schema, roles_in
from .._serve import _PACKET_BYTES, new_module
from .._store import Mismatch
from .._wire import Stop
from .calls import install_hooks
from .cells import PRESENT, cell_of
from .effects import alphabet, install_effects
from .integers import Unlisted
from .machine import Machine, ids_in
from .plain import is_id, walk
from .rewrite import compiled
from .step import NotFollowed, refuse, shown, step
from .words import ANONYMOUS, SELF, words


class Channel:
    def __init__(self) -> None:
        self._socket = os.dup(0)
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)

    def receive(self) -> bytes:
        if not (data := os.read(self._socket, _PACKET_BYTES)):
            os._exit(0)
        while len(data) - 4 < int.from_bytes(data[:4], "little"):
            data += os.read(self._socket, _PACKET_BYTES) or os._exit(0)
        return data[4:]

    def send(self, answer: dict[str, Any]) -> None:
        frame = json.dumps(answer | {"news": words.news()}).encode()
        data = len(frame).to_bytes(4, "little") + frame
        for at in range(0, len(data), _PACKET_BYTES):
            os.write(self._socket, data[at : at + _PACKET_BYTES])

    def ask(self, conditions: object) -> Any:
        self.send({"feasible": conditions})
        return json.loads(self.receive())


def _load(file: str) -> Schema:
    install_hooks()
    loader: Any = importlib.machinery.SourceFileLoader
    plain = loader.get_code
    loader.get_code = lambda self, name: compiled(self.path) if is_users(self.path) else plain(self, name)
    exec(compiled(problems.__file__), vars(problems))  # noqa: S102 - monitors run on symbolic values too
    module = new_module(file)
    exec(compiled(file), vars(module))  # noqa: S102
    schema = Schema(roles_in(module))
    for layout in (*schema.roles, schema.monitor):
        for name in dir(layout.cls):
            if isinstance(member := getattr(layout.cls, name, None), functools.cached_property):
                setattr(layout.cls, name, property(member.func))
    schema.install()
    install_effects(schema)
    return schema


class Prover:
    def __init__(self, file: str, config: bytes) -> None:
        guard_inputs(set())
        self._schema = schema = _load(file)
        self._instance = schema.instance_of(config)
        self._machine = Machine(schema, self._instance)
        self._described = schema.describe()
        self._globals = Globals()
        words.is_byzantine = self._described["tolerates_byzantine"]
        # A protocol without a resilience still has a few processes.
        words.most_names = max(self._described["resilience"] + 1, 3)

    def _name_processes(self) -> list[int]:
        """Returns the trusted ones."""
        schema, constants = self._schema, self._instance.constants
        if schema.special or constants.get("clients"):
            refuse("stake, topologies and clients are not followed; prove a version with n equal servers")
        if all(role.cls._parley_ids is not None for role in schema.roles):
            refuse("every role names its ids, so n is fixed; use explore")
        trusted = []
        for role in schema.roles:
            ids = [] if role.cls._parley_ids is None else ids_in(role.cls._parley_ids)
            trusted += ids if role.cls._parley_is_trusted else []
            ids += [constants[name] for name, hint in hints_of(role.cls).items() if name in constants and is_id(hint)]
            for process in ids:
                words.learn(words.names, process)
        return trusted

    def _begin(self, values: list[int]) -> dict[str, Any]:
        schema, trusted = self._schema, self._name_processes()
        words.given = list(dict.fromkeys(values)) or [0, 1]
        for keys in words.keys.values():  # they are learned again, as plain integers
            keys[:] = [key for key in keys if not any(type(one) is Unlisted and one.is_exact() for one in walk(key))]
        words.begin()
        self._machine.begin()
        self._globals = Globals()  # with the tallies in their classes
        return {
            "messages": alphabet.list_messages(schema),
            "names": sorted(words.names),
            "trusted": trusted,
            "resilience": self._described["resilience"],
            "byzantine": self._described["tolerates_byzantine"],
            "uniform": self._described["uniform"],
            "values": sorted(words.in_messages),
            "properties": [[one["name"], one["kind"] == "always", _obstacle(one)] for one in schema.properties],
            "left_out": [one["name"] for one in schema.properties if one["kind"] == "sometimes"],
            "correct": [[cell_of(("monitor correct", 0)), PRESENT]],
        }

    def answer(self, request: dict[str, Any]) -> dict[str, Any]:
        if "begin" in request:
            return self._begin(request["begin"])
        paths, footprints = [], []
        for index, given in enumerate(request["inputs"]):
            found = self._machine.paths(request["name"], request["control"], dict(request["own"]), given)
            paths += [path | {"input": index} for path in found]
            footprints.append([list(step.own_reads), *[sorted(step.unlike.get(who, ())) for who in (SELF, ANONYMOUS)]])
            self._globals.require_unchanged()
        return {"paths": paths, "footprints": footprints}


def _obstacle(entry: dict[str, Any]) -> str:
    if entry["kind"] == "sometimes":
        return "it is about some run"
    return "a bound on time is not proved; leave out `within`" if {"within", "again_within"} & set(entry) else ""


def _text_of(error: BaseException, file: str) -> str:
    if not isinstance(error, NotFollowed):
        return f"{shown(file)}: {error}"
    return f"{':'.join(map(str, step.place or [shown(file)]))}: {step.problem}"


def main() -> None:
    channel, file, prover = Channel(), sys.argv[1], None
    sys.stdout = io.StringIO()
    words.ask = channel.ask
    config = channel.receive()
    try:
        while request := json.loads(channel.receive()):
            step.problem, step.place = "", None
            try:
                prover = prover or Prover(file, config)
                channel.send(prover.answer(request))
            except (NotFollowed, Mismatch, Stop) as error:
                channel.send({"error": _text_of(error, file)})
    except ConnectionError:  # Parley has ended
        pass
    os._exit(0)
