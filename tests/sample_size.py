"""A large sample runs small, unless the environment has PARLEY_TEST_WHOLE=1 (docs/building.md)."""

import os
import unittest
from typing import TypeVar

T = TypeVar("T")


def small_or_whole(small: T, whole: T) -> T:
    return whole if os.environ.get("PARLEY_TEST_WHOLE") == "1" else small


# Marks a case that takes minutes. All such cases give one reason, which tests/expected_skips.txt lists for each test.
only_whole = unittest.skipIf(small_or_whole(True, False), "not in the sample")
