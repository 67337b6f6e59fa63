"""What a finding shows of the code: what it printed or logged, and tracebacks."""

import io
import os
import sys
import traceback
from typing import Any

from ._purity import is_users
from ._wire import EXPLAINS, SIGNS, reply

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

    def write(self, text: str) -> int:
        if reply.flags & EXPLAINS and len(self._printed) < _MOST_PRINTED:
            self._printed += text
        return len(text)

    def take(self) -> list[str]:
        lines, self._printed = self._printed.splitlines(), ""
        return lines

    def capture_logging(self) -> None:
        """A finding shows records of every level. Only a real node logs as the module has configured it."""
        if "logging" not in sys.modules:
            return
        logger = sys.modules["logging"].Logger
        is_enabled, call_handlers = logger.isEnabledFor, logger.callHandlers

        def is_wanted(one: Any, level: int) -> bool:
            return bool(reply.flags & EXPLAINS or (reply.flags & SIGNS and is_enabled(one, level)))

        def handle(one: Any, record: Any) -> None:
            if reply.flags & EXPLAINS:
                self.write(f"{record.levelname}: {record.getMessage()}\n")
            else:
                call_handlers(one, record)

        logger.isEnabledFor, logger.callHandlers = is_wanted, handle
