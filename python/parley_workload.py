"""Your own operations and checks for `parley attack --servers` (docs/server-checks.md).

A workload is a file with these names, of which only the first is required:

    generate(turn)        returns the next operation as (name, arguments), or None
    READS                 the names of the operations that change nothing
    final(history)        the operations that must succeed after the faults
    check_NAME(history)   raises Violation, or fails an assertion
    @eventually           before check_NAME(history, replies): it must come to pass on each node's replies to final()
    Model                 a class with the client's methods, against which the history must be linearizable
    part(operation)       names the independent object that the operation concerns
"""

from __future__ import annotations

import json
import math
import os
import pickle
import random
import sys
import traceback
from collections.abc import Callable, Hashable, Iterable
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from types import ModuleType
from typing import Any, TypeVar

Request = tuple[str, dict[str, Any]]

_TAKEN_NAMES = ("linearizability", "progress", "recovery", "runs_complete", "runs_repeat", "servers_stay_up")
_MOST_SHOWN = 20
_ROUND_SECONDS = 1
_UNFINISHED = {"verdict": "unknown", "text": "not every node kept answering the final operations"}
_Check = TypeVar("_Check", bound=Callable[..., None])
_EVENTUAL: list[object] = []


@dataclass(eq=False)
class Operation:
    """Its outcome is "ok", "fail" if it never takes effect, or "info" if it may at any time. Times are seconds."""

    number: int
    client: int
    node: int
    name: str
    arguments: dict[str, Any]
    invoked: float
    is_final: bool = False
    returned: float = math.inf
    outcome: str = "info"
    result: Any = None
    error: str | None = None

    @property
    def ok(self) -> bool:
        return self.outcome == "ok"

    def precedes(self, other: Operation) -> bool:
        return self.returned < other.invoked


@dataclass(frozen=True)
class Fault:
    """`others` are the far side of a cut. While the fault lasts, `ended` lies in the future."""

    kind: str
    nodes: list[int]
    others: list[int]
    began: float
    ended: float

    def overlaps(self, operation: Operation) -> bool:
        return operation.invoked <= self.ended and self.began <= operation.returned


class History(list[Operation]):
    """The operations in the order of invocation, and the faults that have struck."""

    def __init__(self, operations: Iterable[Operation] = (), faults: Iterable[Fault] = ()) -> None:
        super().__init__(operations)
        self.faults = list(faults)

    def copy(self) -> History:
        return History(self, self.faults)


@dataclass(frozen=True)
class Turn:
    """A caller is ready. `number` will be that of its operation, so it serves as a unique value."""

    number: int
    client: int
    node: int
    time: float
    history: History


class Violation(Exception):
    """The history breaks a check, as these operations show."""

    def __init__(self, text: str, *operations: Operation) -> None:
        super().__init__(text)
        self.numbers = [operation.number for operation in operations]


class Untested(Exception):
    """Nothing in this run bears on a check."""


def eventually(check: _Check) -> _Check:
    """After the faults, every node gets the final operations in rounds, until the check passes on a round's replies."""
    if not check.__name__.startswith("check_"):
        raise NameError(f"expected check_NAME after @eventually, found {check.__name__}")
    _EVENTUAL.append(check)
    return check


class _Round:
    """Each final request at each node, until all have succeeded."""

    def __init__(self, nodes: Iterable[int], requests: int, begins: float) -> None:
        self.begins = begins
        self.owed = {node: list(range(requests)) for node in nodes}
        self.replies: dict[tuple[int, int], Operation] = {}

    def next_at(self, node: int, time: float) -> int | None:
        if time < self.begins or not (owed := self.owed.get(node)):
            return None
        owed.append(owed.pop(0))
        return owed[-1]

    def is_completed_by(self, reply: Operation, request: int) -> bool:
        if reply.invoked < self.begins or request not in self.owed.get(reply.node, ()):
            return False
        self.owed[reply.node].remove(request)
        self.replies[reply.node, request] = reply
        return not any(self.owed.values())


def _place_of(error: BaseException, file: str) -> str:
    lines = [frame.lineno for frame in traceback.extract_tb(error.__traceback__) if frame.filename == file]
    return f"{file}:{lines[-1]}" if lines else file


def _as_sent(value: Any) -> Any:
    return json.loads(json.dumps(value))


def _attributes_of(owner: type) -> dict[str, Any]:
    """The data of a class, which pickle leaves out of its instances."""
    found = {}
    for name, value in list(vars(owner).items()):
        if not name.startswith("__") and not callable(value) and not hasattr(value, "__get__"):
            with suppress(TypeError):  # such as the tables of an abstract class
                if isinstance(value, (list, dict, set)) or pickle.dumps(value):
                    found[name] = value
    return found


class _Session:
    """One run. Parley calls the public methods."""

    def __init__(self, file: str) -> None:
        self.file = file
        self.names = vars(sys.modules.setdefault("__workload__", ModuleType("__workload__")))
        self.history = History()
        self.sent: list[str] = []  # the arguments and results as JSON, safe from changes by the user's code
        self.results: dict[int, str] = {}
        self.finals: dict[int, Request] = {}  # that have yet to succeed, the one to try next first
        self.attempts: dict[int, int] = {}  # the final request of an operation
        self.parts: dict[Hashable, int] = {}
        self.states: list[bytes] = []
        self.state_numbers: dict[bytes, int] = {}
        self.model_classes: tuple[type, ...] = ()
        self.class_attributes: list[tuple[type, str]] = []  # which are part of the model's state
        self.globals_before_search: dict[str, str] = {}
        self.checks: list[str] = []
        self.eventual: dict[str, dict[str, Any]] = {}  # the verdicts of such checks in the last whole round
        self.round: _Round | None = None
        self.final_requests: list[Request] = []
        self.overdue = math.inf  # a node may lag in a round that begins earlier

    def load(self, seed: int, bounds_outages: bool) -> bool:
        random.seed(seed)
        sys.path.insert(1, str(Path(self.file).parent))
        self.names["__file__"] = self.file
        exec(compile(Path(self.file).read_bytes(), self.file, "exec", dont_inherit=True), self.names)  # noqa: S102
        if "generate" not in self.names:
            raise NameError("expected a function generate(turn)")
        self.checks = [name for name in self.names if name.partition("_")[0] == "check" and self._is_check(name)]
        for name in self.checks:
            if name.removeprefix("check_") in ("check", *_TAKEN_NAMES, *["bounded_outage"] * bounds_outages):
                raise NameError(f"expected check_NAME with a name of your own, found {name}")
            if self.names[name] in _EVENTUAL:
                self.eventual[name] = {"verdict": "untested", "text": "final() returned no operation"}
        if self.eventual and "final" not in self.names:
            raise NameError("expected a function final(history), whose replies an @eventually check gets")
        if isinstance(self.names.setdefault("READS", ()), str):
            raise TypeError("expected READS to be a set of names")
        if "Model" in self.names:
            model = self.names["Model"]()
            self.model_classes = type(model).__mro__
            self.class_attributes = [(owner, name) for owner in self.model_classes for name in _attributes_of(owner)]
            self._number_of(model)
        return "Model" in self.names

    def ask(self, client: int, node: int, time: float, reads_finally: bool) -> dict[str, Any] | None:
        number = len(self.history) + 1
        if reads_finally and self.round:
            if (index := self.round.next_at(node, time)) is None:
                return None
            self.attempts[number] = index
            request = self.final_requests[index]
        elif reads_finally and self.finals:
            index = self.attempts[number] = next(iter(self.finals))
            request = self.finals[index] = self.finals.pop(index)
        elif (request := self.names["generate"](Turn(number, client, node, time, self.history))) is None:
            return None
        match request:
            case (str(name), dict(arguments)) if name.isidentifier() and name != "init":
                self.sent.append(json.dumps(arguments, separators=(",", ":"), allow_nan=False))
            case _:
                raise TypeError(f"expected a method's name other than init and a dict of arguments, found {request!r}")
        operation = Operation(number, client, node, name, json.loads(self.sent[-1]), time, number in self.attempts)
        self.history.append(operation)
        part = self.parts.setdefault(self.names["part"](operation), len(self.parts)) if "part" in self.names else 0
        reads = name in self.names["READS"]
        return {"name": name, "arguments": self.sent[-1], "part": part, "reads": reads, "is_final": operation.is_final}

    def receive(self, number: int, outcome: str, result: str, time: float) -> dict[str, Any]:
        operation = self.history[number - 1]
        operation.outcome = outcome
        if outcome != "info":
            operation.returned = time
        if operation.ok:
            self.results[number] = result
            operation.result = json.loads(result)
            self.finals.pop(self.attempts.get(number, -1), None)
            if self.round and self.round.is_completed_by(operation, self.attempts.get(number, -1)):
                self._end_round(self.round, time)
        else:
            operation.error = json.loads(result)
        return self._owed()

    def note_fault(self, kind: str, nodes: list[int], others: list[int], began: float, ended: float | None) -> None:
        self.history.faults.append(Fault(kind, nodes, others, began, math.inf if ended is None else ended))

    def finish_fault(self, ended: float) -> None:
        faults = self.history.faults
        faults[:] = [replace(one, ended=ended) if one.ended == math.inf else one for one in faults]

    def end_faults(self, nodes: int, overdue: float) -> dict[str, Any]:
        if "final" in self.names:
            self.final_requests = list(self.names["final"](self.history.copy()))
            self.finals = dict(enumerate(self.final_requests))
        if self.eventual and self.finals:
            self.overdue = overdue
            self.round = _Round(range(nodes), len(self.finals), 0)
            self.eventual = dict.fromkeys(self.eventual, _UNFINISHED)
        return self._owed()

    def leave_out(self, node: int) -> None:
        if self.round:
            self.round.owed.pop(node, None)

    def check(self) -> list[dict[str, Any]]:
        verdicts = {name: self.eventual.get(name) or self._verdict_of(name) for name in self.checks}
        found = [{"name": name.removeprefix("check_"), "operations": [], **one} for name, one in verdicts.items()]
        self.globals_before_search = self._globals() if self.model_classes else {}
        return found

    def step(self, state: int, number: int) -> int:
        """The model's state after the operation, or -1 if it would have had another result."""
        model, values = pickle.loads(self.states[state])
        for (owner, name), value in zip(self.class_attributes, values, strict=True):
            setattr(owner, name, value)
        result = getattr(model, self.history[number - 1].name)(**json.loads(self.sent[number - 1]))
        fits = number not in self.results or _as_sent(result) == json.loads(self.results[number])
        return self._number_of(model) if fits else -1

    def end_search(self) -> None:
        """The search cannot take back a change outside the model, so its verdict would mean nothing."""
        for name, text in self._globals().items():
            if text != self.globals_before_search.get(name):
                raise TypeError(f"expected Model to keep its state in its attributes, but it changed {name}")

    def _owed(self) -> dict[str, Any]:
        return {"finals": len(self.finals), "checks": self.round is not None}

    def _end_round(self, ended: _Round, time: float) -> None:
        replies = [ended.replies[key] for key in sorted(ended.replies)]
        self.eventual = {name: self._verdict_of(name, list(replies)) for name in self.eventual}
        failing = [name for name, found in self.eventual.items() if found["verdict"] == "violated"]
        self.round = _Round(ended.owed, len(self.final_requests), time + _ROUND_SECONDS) if failing else None
        if ended.begins < self.overdue:
            self.eventual |= dict.fromkeys(failing, _UNFINISHED)

    def _globals(self) -> dict[str, str]:
        return {
            name: repr(_attributes_of(value) if isinstance(value, type) else value)
            for name, value in self.names.items()
            if not name.startswith("__") and all(value is not owner for owner in self.model_classes)
        }

    def _is_check(self, name: str) -> bool:
        value = self.names[name]
        home = sys.modules.get(getattr(value, "__module__", ""))
        if home is None or getattr(home, getattr(value, "__name__", ""), None) is not value:  # it was not imported
            return callable(value)
        if home.__name__.partition(".")[0] in sys.stdlib_module_names:
            return False
        if Path(home.__file__ or "").parent != Path(self.file).parent:
            raise NameError(f"expected {name} to be defined in this folder; import it under another name")
        return True

    def _verdict_of(self, name: str, *more: list[Operation]) -> dict[str, Any]:
        try:
            returned = self.names[name](self.history.copy(), *more)
        except Violation as found:
            return {"verdict": "violated", "text": str(found), "operations": found.numbers[:_MOST_SHOWN]}
        except AssertionError as found:
            return {"verdict": "violated", "text": str(found) or "an assertion fails at " + _place_of(found, self.file)}
        except Untested as reason:
            return {"verdict": "untested", "text": str(reason)}
        if returned is not None:
            raise TypeError(f"expected {name} to raise Violation or return None, but it returned {returned!r}")
        return {"verdict": "holds", "text": ""}

    def _number_of(self, model: object) -> int:
        """Equal states may get two numbers, which only costs time."""
        state = pickle.dumps((model, [getattr(owner, name) for owner, name in self.class_attributes]))
        if self.state_numbers.setdefault(state, len(self.states)) == len(self.states):
            self.states.append(state)
        return self.state_numbers[state]


def serve() -> None:
    """Parley runs this with a socket as standard input. print() goes to standard error."""
    session = _Session(sys.argv[2])
    os.dup2(2, 1)
    sys.stdout = sys.stderr
    with os.fdopen(os.dup(0), "w") as answers:
        for line in sys.stdin.buffer:
            method, *arguments = json.loads(line)
            try:
                answer = {"result": getattr(session, method)(*arguments)}
            except Exception as error:  # noqa: BLE001
                answer = {"error": f"{_place_of(error, session.file)}: {type(error).__name__}: {error}"}
            print(json.dumps(answer), file=answers, flush=True)
