"""Finds what a test has patched in a protocol's modules. Parley loads the files anew, and would not see that."""

import dataclasses
import enum
import inspect
import json
import os
import subprocess
import sys
import types
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ._purity import add_users_folder, users_modules

_DEEPEST = 6
_fresh: dict[Path, dict[str, dict[str, str]]] = {}


def _outline(value: Any, depth: int = 0) -> str:
    """Equal in two processes that have imported the same source."""
    value = getattr(value, "__func__", value.fget if isinstance(value, property) else value)
    if value is None or isinstance(value, (int, float, str, bytes, range, enum.Enum)):
        return repr(value)
    if inspect.isfunction(value):
        code = value.__code__
        return f"{os.path.basename(code.co_filename)} {code.co_qualname} {_outline(value.__defaults__, depth + 1)}"
    if isinstance(getattr(value, "__origin__", value), type):
        return str(getattr(value, "__origin__", value).__qualname__)
    parts: Any = value.items() if isinstance(value, dict) else ()
    if isinstance(value, (tuple, list, set, frozenset)):
        parts = value
    elif dataclasses.is_dataclass(value):
        parts = [getattr(value, field.name, None) for field in dataclasses.fields(value)]
    elif type(value).__module__.split(".")[0] not in sys.stdlib_module_names or type(value) is types.SimpleNamespace:
        parts = getattr(value, "__dict__", {}).items() if not type(value).__module__.startswith("parley") else ()
    texts = [_outline(part, depth + 1) for part in parts] if depth < _DEEPEST else []
    return f"{type(value).__name__}({', '.join(sorted(texts) if isinstance(value, (set, frozenset)) else texts)})"


def _members(module: types.ModuleType) -> Iterator[tuple[str, object]]:
    for name, value in vars(module).items():
        is_test = name.startswith(("test_", "Test", "pytest")) or "defaultTestResult" in dir(value)
        if name.startswith(("__", "@")) or inspect.ismodule(value) or is_test:
            continue  # a runner keeps notes in tests, which may be in the protocol's file
        yield name, value
        for base in reversed(value.__mro__) if isinstance(value, type) else ():
            if base.__module__ == module.__name__ or base.__module__.startswith("parley."):
                own = vars(base).items()
                yield from ((f"{name}.{key}", one) for key, one in own if key[:2] != "__" or inspect.isfunction(one))


def _outlines(module: types.ModuleType) -> dict[str, str]:
    return {name: _outline(value) for name, value in _members(module)}


def _by_file() -> dict[str, types.ModuleType]:
    return {os.path.realpath(str(module.__file__)): module for module in users_modules()}


def _fresh_outlines(file: Path) -> dict[str, dict[str, str]]:
    start = "import sys; sys.path[0] = sys.argv.pop(1); import parley._patches; parley._patches.main()"
    words = [sys.executable, "-B", "-c", start, str(Path(__file__).parents[1]), str(file)]
    done = subprocess.run(words, capture_output=True, check=False)
    return {} if done.returncode else dict(json.loads(done.stdout.splitlines()[-1]))  # Parley reports the failure


def _differences(fresh: dict[str, dict[str, str]]) -> Iterator[tuple[str, str]]:
    for file, module in _by_file().items():
        now = _outlines(module) if file in fresh else {}
        now = {name: one for name, one in now.items() if name.split(".")[0] in fresh[file]}  # a script adds globals
        yield from ((file, name) for name in now | fresh.get(file, {}) if now.get(name) != fresh[file].get(name))


def patched_names(file: Path) -> list[str]:
    add_users_folder(str(file := file.resolve()))
    if file not in _fresh:
        _fresh[file] = _fresh_outlines(file)
    if not any(_differences(first := _fresh[file])):
        return []
    again = _fresh[file] = _fresh_outlines(file)  # some values differ with every import
    found = [(one, name) for one, name in _differences(again) if first.get(one, {}).get(name) == again[one].get(name)]
    return [f"{Path(one).stem}.{name}" for one, name in found]


def main() -> None:
    from ._serve import import_protocol

    import_protocol(sys.argv[1], False)
    print("\n" + json.dumps({file: _outlines(module) for file, module in _by_file().items()}))
