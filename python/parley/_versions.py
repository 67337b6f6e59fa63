"""CPython 3.11 counts the changes of each dict (PEP 509). The count is much quicker to read than the dict."""

import sys
from collections.abc import Sequence


def versions_of(dicts: Sequence[object]) -> list[memoryview]:
    """Views of their counts, for as long as they live. Other interpreters get none, since a change may not count."""
    if sys.implementation.name != "cpython" or sys.version_info[:2] != (3, 11):
        return []
    try:
        import ctypes
    except ImportError:
        return []
    offset = object.__basicsize__ + ctypes.sizeof(ctypes.c_ssize_t)  # after ma_used
    return [memoryview(ctypes.c_uint64.from_address(id(one) + offset)) for one in dicts]
