"""The process that Parley starts for `--source FILE.py`. It speaks the interface of docs/hosted.md."""

import functools
import gc
import hashlib
import json
import os
import signal
import sys
import types
from collections.abc import Callable
from typing import Any

from . import _instrument, _native, _source, _wire
from ._calls import Calls
from ._comparisons import comparisons
from ._explain import Recorder, place_of, summary_of, traceback_of
from ._instrument import ran
from ._purity import Globals, add_users_folder, guard_inputs, is_users, users_modules
from ._schema import MONITOR_HOOKS, NODE_HOOKS, Schema, roles_in
from ._store import Mismatch, store
from ._wire import Stop, head, item, put, reply, text_item

_TICK_SECONDS = 0.25
_HANG_TICKS = 8
_PACKET_BYTES = 16384  # of all but the last of a frame, as in modules/hosted/child.cpp
_DEEPEST_CHAIN = 50_000  # frames, for the ancestors of a block


def _name_of(file: str) -> str:
    return os.path.basename(file).removesuffix(".py")


def new_module(file: str) -> types.ModuleType:
    add_users_folder(file)
    name = _name_of(file)
    module = types.ModuleType(name + "_" if name in sys.modules or name in sys.stdlib_module_names else name)
    module.__file__ = file
    sys.modules[module.__name__] = module
    sys.path[0] = os.path.dirname(file)
    return module


def import_protocol(file: str, is_instrumented: bool) -> types.ModuleType:
    module = new_module(file)
    if is_instrumented:
        _instrument.instrument_imports()
    code = _instrument.compiled(file) if is_instrumented else compile(_source.tree_of(file), file, "exec")
    exec(code, vars(module))  # noqa: S102 - a cached .pyc may miss a quick edit
    return module


def _load(file: str, is_instrumented: bool) -> Schema:
    sys.set_int_max_str_digits(0)
    schema = Schema(roles_in(import_protocol(file, is_instrumented)))
    schema.install()
    if store.recursive:
        sys.setrecursionlimit(_DEEPEST_CHAIN)
    return schema


def _describe_code(file: str, schema: Schema) -> dict[str, Any]:
    checks = [entry["name"] for entry in schema.properties + schema.invariants]
    others = [*checks, *NODE_HOOKS, *MONITOR_HOOKS, "observe", "validate", "__init__"]
    return {
        "name": _name_of(file),
        "shares_values": True,
        "compares": True,
        "words": _source.words(schema.parameters),
        "functions": _instrument.describe_functions(os.path.dirname(file), others),
    }


def _describe_files(program: str, read_files: set[str]) -> dict[str, Any]:
    kit = os.path.dirname(__file__)
    own = {file for file in read_files if is_users(file) and not file.endswith(".pyc")}
    own = {file for file in own if os.path.isfile(file) and os.path.getsize(file) > 0}  # none of /proc
    own |= {str(module.__file__) for module in users_modules()}
    imported = {getattr(module, "__file__", None) or "" for module in list(sys.modules.values())}
    installed = {file for file in imported if "-packages" + os.sep in file}
    digests = []
    for file in filter(os.path.isfile, own | installed | {os.path.join(kit, name) for name in os.listdir(kit)}):
        with open(file, "rb") as source:
            digests.append(hashlib.sha256(source.read()).digest())
    return {
        "code": hashlib.sha256(b"".join(sorted(digests))).hexdigest(),
        "files": sorted(os.path.relpath(file, os.path.dirname(program)) for file in own),
    }


def _frame_of(items: list[bytes]) -> bytes:
    return put(len(items)) + b"".join(items)


class Server:
    def __init__(self, file: str) -> None:
        read_files: set[str] = set()
        self._recorder: Any = Recorder()
        sys.stdout = self._recorder
        try:
            self.native, fallback = _native.load(), ""
        except ImportError as why:
            self.native, fallback = None, f"Python ran without Parley's native code ({why})"
        guard_inputs(read_files)
        schema = _load(file, True)
        self.greeting = schema.describe() | _describe_code(file, schema) | _describe_files(file, read_files)
        self._recorder.capture_logging()
        comparisons.constants = _source.constants()
        self._none_ran = bytearray(len(ran))
        self._ran_head = head(_wire.RAN) + put(len(ran))
        self.calls = Calls(schema)
        if self.native:
            _native.accelerate(self.native, self.calls)
        self.greeting["limits"] = "; ".join(filter(None, [self.greeting.get("limits"), fallback]))
        self.globals = Globals(self.native)
        self._patience = _HANG_TICKS
        gc.freeze()
        gc.set_threshold(300_000)  # about as many objects fill the caches, which hold no cycles
        signal.signal(signal.SIGVTALRM, self._tick)
        signal.setitimer(signal.ITIMER_VIRTUAL, _TICK_SECONDS, _TICK_SECONDS)

    def _tick(self, number: int, frame: object) -> None:
        reply.ticks += 1
        if reply.is_open and reply.ticks > self._patience:
            # Shrinking meets the same hang many times. A fresh process confirms the finding with full patience.
            self._patience = 1
            reply.items = [one for one in reply.items if one[0] in _wire.QUESTIONS] + [item(_wire.HANG)]
            reply.stop()

    def _run(self, request: bytes) -> BaseException | None:
        try:
            reply.ticks = 0
            reply.items, reply.settled, reply.refusal, reply.is_open = [], None, "", True
            self.calls.run(request)
            reply.is_open = False
        except BaseException as error:  # noqa: BLE001 - sys.exit() in a handler is a finding too
            reply.is_open = False
            return error
        return None

    def _explain(self, request: bytes) -> list[bytes]:
        error = self._run(request)
        return [text_item(_wire.LOG, line) for line in self._recorder.take() + (traceback_of(error) if error else [])]

    def answer(self, request: bytes) -> bytes:
        if request[1] & _wire.EXPLAINS:
            return _frame_of(self._explain(request))
        if request[1] & _wire.COMPARES or comparisons.watching:
            comparisons.watch(bool(request[1] & _wire.COMPARES))
        ran[:] = self._none_ran
        store.defined = []
        return self.frame_after(self._run(request))

    def frame_after(self, error: BaseException | None) -> bytes:
        return _frame_of(self._items_after(error))

    def _items_after(self, error: BaseException | None) -> list[bytes]:
        if reply.refusal or (isinstance(error, Mismatch) and reply.settled is None):
            place = place_of(error) if error else ""
            return [text_item(_wire.REFUSE, (reply.refusal or str(error)) + (place and "," + place))]
        try:
            self.globals.require_unchanged()
        except Mismatch as change:
            return [text_item(_wire.REFUSE, str(change))]
        if reply.settled is not None:
            return store.defined + reply.settled
        items = store.defined + reply.items
        if reply.may_act:
            items.append(self._ran_head + ran)
        return [*items, text_item(_wire.THROW, summary_of(error))] if error else items


def _answerer(server: Server) -> Callable[[bytes], bytes]:
    if not server.native:
        return server.answer
    return functools.partial(server.native.answer, server)


def _serve(file: str) -> None:
    socket = os.dup(0)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)

    def send(frame: bytes) -> None:
        data, sent = len(frame).to_bytes(4, "little") + frame, 0
        while sent < len(data):
            sent += os.write(socket, data[sent : sent + _PACKET_BYTES])

    try:
        server = Server(file)
        greeting = json.dumps({"interface": _wire.INTERFACE} | server.greeting)
    except BaseException as error:  # noqa: BLE001
        text = str(error) + place_of(error) if isinstance(error, (Mismatch, Stop)) else summary_of(error)
        return send(json.dumps({"interface": _wire.INTERFACE, "error": text}).encode())
    send(greeting.encode())
    answer = _answerer(server)
    if native := server.native:
        native.open_mailboxes(socket)
    while packet := os.read(socket, _PACKET_BYTES):  # a request begins a packet
        request = packet[4:]
        if missing := int.from_bytes(packet[:4], "little") - len(request):
            request += b"".join([os.read(socket, _PACKET_BYTES) for _ in range(0, missing, _PACKET_BYTES)])
        frame: bytes | None = answer(request)
        while (unsent := native.relay(answer, frame) if native else frame) is not None:
            send(unsent)
            frame = None


def _debug(file: str, request_file: str) -> None:
    import pdb  # noqa: T100

    calls = Calls(_load(file, False))
    with open(request_file, "rb") as source:
        request = source.read()

    class Debugger(pdb.Pdb):
        def stop_here(self, frame: types.FrameType) -> bool:
            return is_users(frame.f_code.co_filename) and super().stop_here(frame)

    try:
        Debugger().runcall(calls.run, request)
    except Exception as error:  # noqa: BLE001
        print(summary_of(error))
        pdb.post_mortem(error.__traceback__)


def main() -> None:
    if sys.argv[2:3] == ["--debug"]:
        _debug(sys.argv[1], sys.argv[3])
        sys.exit(3)  # Parley's status for no verdict
    try:
        _serve(sys.argv[1])
    except ConnectionError:  # Parley has ended
        pass
    os._exit(0)
