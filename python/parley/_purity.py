"""Refuses a step that keeps state outside its fields, or takes input that no trace would record.

These checks catch mistakes; they are no sandbox. What they miss is left to the repetition of steps in a second process.
"""

import array
import collections
import contextvars
import copy
import functools
import gc
import io
import itertools
import os
import random
import sys
import threading
import time
import types
from collections.abc import Callable, Iterator
from typing import Any

from ._store import Mismatch, address_of, store
from ._wire import reply

_LIBRARY = (os.path.dirname(os.__file__) + os.sep, os.path.dirname(__file__) + os.sep)
_CLOCKS = ("time", "monotonic", "perf_counter", "process_time", "thread_time", "clock_gettime")
_OUTSIDE = frozenset(
    "open os.listdir os.scandir os.mkdir os.remove os.rename os.chdir os.putenv os.unsetenv "  # noqa: SIM905
    "os.system os.fork os.posix_spawn subprocess.Popen socket.__new__ sqlite3.connect builtins.input "
    "_thread.start_new_thread _thread.start_joinable_thread".split()
)
# Python and its library fill these in on first use.
_LAZY = ("__annotations__", "__annotations_cache__", "__slotnames__", "__warningregistry__", "_inverted_")
_LAZY += ("_parley_watching",)  # and the package sets this built-in between steps
_UNWATCHED = (
    "_value2member_map_",  # an enum.Flag adds each combination that is made
    "__annotate_func__",  # in a dataclass with slots it holds the discarded class's dict, which the collector empties
)


_folders: set[str] = set()


def add_users_folder(file: str) -> None:
    """The protocol may itself be installed."""
    _folders.add(os.path.dirname(os.path.abspath(file)))
    is_users.cache_clear()


@functools.cache
def is_users(file: str) -> bool:
    if os.path.dirname(file) in _folders:
        return True
    return os.path.isabs(file) and not file.startswith(_LIBRARY) and "-packages" + os.sep not in file


def users_modules() -> list[types.ModuleType]:
    return [module for module in list(sys.modules.values()) if is_users(getattr(module, "__file__", None) or "")]


def _refuse_call(what: str, advice: str) -> None:
    frame: types.FrameType | None = sys._getframe()
    while frame and not is_users(frame.f_code.co_filename):
        if frame.f_globals.get("__name__", "").startswith(("importlib", "_frozen_importlib", "logging", "linecache")):
            return
        frame = frame.f_back
    reply.refuse(f"a step calls {what}, which no trace would record; {advice}")


def _guard(owner: Any, name: str, advice: str, applies: Callable[..., bool] = lambda *_, **__: True) -> None:
    original = getattr(owner, name)

    def guarded(*arguments: Any, **named: Any) -> Any:
        if reply.is_open and applies(*arguments, **named):
            _refuse_call(f"{owner.__name__}.{name}", advice)
        return original(*arguments, **named)

    setattr(owner, name, guarded if isinstance(owner, type) else functools.partial(guarded))


def guard_inputs(read_files: set[str]) -> None:
    """Call it before the protocol is imported. `read_files` gets the files that are read outside steps."""
    for name in (*_CLOCKS, *[clock + "_ns" for clock in _CLOCKS], "sleep"):
        _guard(time, name, "use self.now() and timers")
    for name in (*[name for name in vars(random)["__all__"] if name.islower()], "_urandom"):
        _guard(random, name, "use self.choose()")
    _guard(random.Random, "seed", "use self.choose()", lambda self, a=None, version=2: a is None)
    _guard(threading.Thread, "start", "use messages and timers")
    _guard(os, "urandom", "use self.choose()")

    def audit(event: str, arguments: tuple[Any, ...]) -> None:
        if event in _OUTSIDE:
            if reply.is_open:
                _refuse_call(event, "use fields, messages and timers")
            elif event == "open" and isinstance(arguments[0], (str, os.PathLike)) and arguments[1] == "r":
                read_files.add(os.path.abspath(arguments[0]))

    sys.addaudithook(audit)


class Globals:
    """A shallow copy of each mutable object that the user's modules reach. One comparison of lists checks them all."""

    def __init__(self, native: Any = None) -> None:
        """The native code, if there is any, spares most of these comparisons."""
        self._watch_namespaces = native.watch_namespaces if native else lambda spaces: None
        self._are_namespaces_untouched = native.are_namespaces_untouched if native else lambda: False
        self._modules = {module.__name__ for module in users_modules()}
        self._record()

    def _record(self) -> None:
        self._names: list[str] = []
        self._objects: list[Any] = []
        self._copies: list[Any] = []
        self._probes: list[tuple[str, Callable[[], object], object]] = []
        self._seen: dict[int, object] = {}
        self._unlisted: set[int] = set()  # the addresses of namespaces whose values the collector may not list
        self._module_count = len(sys.modules)
        for module in users_modules():
            if module.__name__ not in self._modules:
                raise Mismatch(f"a step imports {module.__name__}; import it at the top of the file")
            self._attributes(module.__name__, vars(module))
        store.global_objects = set(self._seen)
        # Most are namespaces, and listing their values is several times quicker than comparing them as dicts.
        watched = zip(self._names, self._objects)
        is_listed = [name.endswith(".") and address_of(one) not in self._unlisted for name, one in watched]
        spaces = list(itertools.compress(self._objects, is_listed))
        spaces = [one if type(one) is dict else gc.get_referents(one)[0] for one in spaces]
        self._spaces, self._blanks = tuple([one for one in spaces if one]), [one for one in spaces if not one]
        self._contents = gc.get_referents(*self._spaces)
        self._watch_namespaces(spaces)
        self._others = [one for one, listed in zip(self._objects, is_listed) if not listed]
        self._other_copies = [saved for saved, listed in zip(self._copies, is_listed) if not listed]

    def _watch(self, name: str, value: object, saved: object) -> None:
        self._names.append(name)
        self._objects.append(value)
        self._copies.append(saved)

    def _probe(self, name: str, read: Callable[[], object]) -> None:
        self._probes.append((name, read, read()))

    def _attributes(self, name: str, attributes: Any) -> None:
        self._watch(name + ".", attributes, dict(attributes))
        for key, value in list(attributes.items()):
            if key not in _UNWATCHED and (not (key.startswith("__") and key.endswith("__")) or callable(value)):
                self._visit(f"{name}.{key}", value)

    def _visit(self, name: str, value: Any) -> None:
        if type(value) in (int, str, bytes, bool, float, type(None)) or address_of(value) in self._seen:
            return
        self._seen[address_of(value)] = value
        if isinstance(value, types.ModuleType):
            if value.__name__ not in self._modules:
                self._watch(value.__name__ + ".", vars(value), dict(vars(value)))
        elif isinstance(value, type):
            for base in value.__mro__:
                if base.__module__ in self._modules or base.__module__ in ("parley.node", "parley.problems"):
                    self._attributes(base.__name__, vars(base)) if base is value else self._visit(name, base)
        elif isinstance(value, types.FunctionType):
            self._function(name, value)
        elif isinstance(value, (Iterator, random.Random, contextvars.ContextVar)):
            if not isinstance(value, io.TextIOWrapper) and not getattr(value, "closed", False):
                raise Mismatch(f"{name}: a global {type(value).__name__} has state that Parley cannot see; use a field")
        elif not type(value).__module__.startswith(("parley._", "typing", "logging")):
            self._object(name, value)

    def _function(self, name: str, function: types.FunctionType) -> None:
        if not is_users(function.__code__.co_filename):
            return self._visit(name, getattr(function, "__wrapped__", None))
        self._attributes(name, vars(function))
        self._visit(f"a default argument of {name}", (function.__defaults__, function.__kwdefaults__))
        for variable, cell in zip(function.__code__.co_freevars, function.__closure__ or ()):
            contents = [] if cell == types.CellType() else [cell.cell_contents]
            self._watch(f"{variable} in the closure of {name}", cell, types.CellType(*contents))
            self._visit(f"{variable} in the closure of {name}", tuple(contents))

    def _object(self, name: str, value: Any) -> None:
        if isinstance(value, (dict, list, set, collections.deque, bytearray, array.array)):
            self._watch(name, value, copy.copy(value))
        if isinstance(value, (dict, list, set, collections.deque, tuple, frozenset)):
            for element in [*value, *value.values()] if isinstance(value, dict) else value:
                self._visit(name, element)
        if hasattr(type(value), "cache_info"):
            self._probe(f"the cache of {name}", value.cache_info)
        self._visit(name, type(value))
        for part in ("__self__", "__func__", "fget", "fset", "func", "args", "keywords"):
            if hasattr(type(value), part):
                self._visit(name, getattr(value, part, None))
        for base in type(value).__mro__:
            for slot, member in vars(base).items() if base.__module__ in self._modules else ():
                if isinstance(member, types.MemberDescriptorType):
                    self._probe(f"{name}.{slot}", functools.partial(getattr, value, slot, None))
                    self._visit(f"{name}.{slot}", getattr(value, slot, None))
        if type(getattr(value, "__dict__", None)) is dict:
            if sys.version_info >= (3, 13):  # its values may lie in the object itself
                self._unlisted.add(address_of(vars(value)))
            self._attributes(name, vars(value))

    def _changes(self) -> Iterator[str]:
        yield from (name for name, read, saved in self._probes if read() != saved)
        for name, value, saved in zip(self._names, self._objects, self._copies):
            if not name.endswith("."):
                yield from [name] if value != saved else []
                continue
            for key in sorted({*value, *saved}.difference(_LAZY)):
                now = value.get(key, self)
                if now is not saved.get(key, self) and not isinstance(now, types.ModuleType):
                    yield name + key

    def require_unchanged(self) -> None:
        are_untouched = self._are_namespaces_untouched()
        is_same = (
            (are_untouched or (gc.get_referents(*self._spaces) == self._contents and not any(self._blanks)))
            and self._others == self._other_copies
            and len(sys.modules) == self._module_count
        )
        if is_same and not (self._probes and any(read() != saved for _, read, saved in self._probes)):
            if not are_untouched:
                self._watch_namespaces([*self._spaces, *self._blanks])
            return
        for name in self._changes():
            raise Mismatch(f"a step changes {name}, which is hidden state; keep state in annotated fields")
        self._record()
