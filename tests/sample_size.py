"""A large sample runs small, unless the environment has PARLEY_TEST_WHOLE=1 (docs/building.md)."""

import os
from typing import TypeVar

T = TypeVar("T")


def small_or_whole(small: T, whole: T) -> T:
    return whole if os.environ.get("PARLEY_TEST_WHOLE") == "1" else small
