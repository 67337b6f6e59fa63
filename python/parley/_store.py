"""The values that this process shares with Parley (docs/hosted.md), and what is remembered about them."""

from collections.abc import Callable
from typing import Any

# Tells living objects apart as id() does, but without a call of the audit hook, which takes four times as long.
address_of = object.__hash__
ADDRESSES, SLOTS_OF_VALUES, SLOTS_OF_ENTRIES = range(3)  # the keys of a table


class Mismatch(BaseException):
    """A value or a declaration that Parley cannot represent. No `except Exception` of a handler hides it."""


class Store:
    # The native code reaches these without a look-up.
    __slots__ = ("computed", "computed_parts", "conversions", "defined", "global_objects", "is_on", "parameter_parts")
    __slots__ += ("__dict__",)

    def __init__(self) -> None:
        self.is_on = False  # else encodings are plain
        self.definitions: list[bytes] = []  # by slot
        self.defined: list[bytes] = []  # the items with which this call has added some
        self._caches: list[dict[Any, Any]] = []
        self.new_table: Callable[[int], Any] = lambda keys: {}
        self.frozen = self.table(ADDRESSES)  # It keeps them alive, so that other caches can go by address too
        self.conversions = 0  # counts the encoded values that will not decode exactly as they are, such as True for 1
        self.recursive: set[type] = set()
        self.claims: list[object] = []  # the mutable objects that were encoded
        self.global_objects: set[int] = set()
        self.properties: list[Any] = []  # all that were decorated
        # This call's cached properties, by the owner's address and the method: the owner, the result and its contents.
        self.computed: dict[tuple[int, Any], tuple[object, object, object]] = {}
        # By address:
        self.computed_parts: dict[int, object] = {}  # what those results hold
        self.parameter_parts: dict[int, object] = {}
        self.copied_defaults: dict[int, object] = {}  # the mutable defaults of fields

    def cache(self) -> dict[Any, Any]:
        self._caches.append({})
        return self._caches[-1]

    def table(self, keys: int) -> dict[Any, Any]:
        """A cache whose keys are slots or addresses."""
        self._caches.append(self.new_table(keys))
        return self._caches[-1]

    def is_outside_fields(self, address: int) -> bool:
        return address in self.global_objects or address in self.parameter_parts or address in self.computed_parts

    def forget(self) -> None:
        self.definitions.clear()
        for cache in filter(None, self._caches):
            cache.clear()


store = Store()
