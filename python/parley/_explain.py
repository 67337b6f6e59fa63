"""What a finding shows of the code: lines that ran, what they printed, and tracebacks."""

import io
import itertools
import os
import traceback
from types import FrameType
from typing import Any

from ._purity import is_users
from ._wire import EXPLAINS, reply

_MOST_FRAMES = 12
_MOST_PRINTED = 20_000  # characters


def _frames(error: BaseException) -> list[traceback.FrameSummary]:
    return [frame for frame in traceback.extract_tb(error.__traceback__) if is_users(frame.filename)][-_MOST_FRAMES:]


def _place(frame: traceback.FrameSummary) -> str:
    return f"{os.path.basename(frame.filename)}:{frame.lineno} in {frame.name}"


def place_of(error: BaseException) -> str:
    return "".join(f" at {_place(frame)}" for frame in _frames(error)[-1:])


def summary_of(error: BaseException) -> str:
    return f"{type(error).__name__}: {error!s:.300}".removesuffix(": ") + place_of(error)


def traceback_of(error: BaseException) -> list[str]:
    return [f"traceback: {_place(frame)}: {frame.line}" for frame in _frames(error)]


class Recorder(io.TextIOBase):
    """Stands in for standard output. A search runs each step many times, so only an explanation listens."""

    def __init__(self) -> None:
        self._printed = ""
        self._lines: dict[tuple[str, str], set[int]] = {}

    def write(self, text: str) -> int:
        if reply.flags & EXPLAINS and len(self._printed) < _MOST_PRINTED:
            self._printed += text
        return len(text)

    def trace(self, frame: FrameType, event: str, argument: object) -> Any:
        code = frame.f_code
        if not is_users(code.co_filename) or code.co_name.startswith("<"):
            return None
        if event == "line":
            self._lines.setdefault((code.co_name, os.path.basename(code.co_filename)), set()).add(frame.f_lineno)
        return self.trace

    def take(self) -> list[str]:
        shown = []
        for (function, file), lines in self._lines.items():
            groups = itertools.groupby(enumerate(sorted(lines)), lambda pair: pair[1] - pair[0])
            runs = [[line for _, line in group] for _, group in groups]
            spans = ", ".join(f"{run[0]}-{run[-1]}" if run[1:] else str(run[0]) for run in runs)
            shown.append(f"{function} runs {file}:{spans}")
        shown += self._printed.splitlines()
        self._printed, self._lines = "", {}
        return shown
