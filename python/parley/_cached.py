"""Cached properties. Only a field outlives a step, so each step computes them anew and must not change them."""

import contextlib
import copyreg
import enum
import functools
import types
from typing import Any

from ._store import Mismatch, address_of, store
from ._wire import reply

_CONSTANT = (int, bytes, str, float, types.NoneType, enum.Enum, range, type, types.ModuleType)


def _held_by(cell: types.CellType) -> object:
    with contextlib.suppress(ValueError):  # it is empty
        return cell.cell_contents
    return None


def _is_cached(cls: type, name: object) -> bool:
    return isinstance(getattr(cls, str(name), None), functools.cached_property)


def _contents(value: Any, seen: dict[int, object]) -> object:
    """All that a step could change in it. Raises TypeError if that cannot be read."""
    if isinstance(value, _CONSTANT) or type(value) in store.recursive:
        return value
    if address_of(value) in seen:
        return None
    seen[address_of(value)] = value  # so that no other object gets its address
    if type(value) in (dict, types.MappingProxyType):
        return [[_contents(key, seen), _contents(one, seen)] for key, one in value.items()]
    if type(value) in (tuple, list, set, frozenset):
        is_flat = set(map(type, value)) - store.recursive <= {int, str, bytes}
        return list(value) if is_flat else [_contents(one, seen) for one in value]
    if type(value) is types.FunctionType:
        return _contents([value.__defaults__, *map(_held_by, value.__closure__ or ())], seen)
    if hasattr(type(value), "_parley_values"):  # the node itself
        return _contents(value._parley_values, seen)
    # As pickle takes it apart: arguments, state, and iterators over its elements and items.
    reduce = copyreg.dispatch_table.get(type(value))
    parts: Any = reduce(value) if reduce else value.__reduce_ex__(2)
    state = parts[2] if parts[2:] else None
    if type(state) is dict:  # reading its own cached property is no change
        state = {name: one for name, one in state.items() if not _is_cached(type(value), name)} or None
    return _contents([parts[1:2], state, *(list(one or ()) for one in parts[3:5])], seen)


def parts_of(value: object) -> dict[int, object]:
    """By address."""
    parts: dict[int, object] = {}
    _contents(value, parts)
    return parts


def recomputed(method: Any) -> property:
    def compute(self: object) -> object:
        if (key := (address_of(self), method)) not in store.computed:
            value = method(self)
            parts: dict[int, object] = {}
            try:
                store.computed[key] = self, value, _contents(value, parts)
            except TypeError:
                reply.refuse(f"the result of the cached property {method.__qualname__} may hide state; use @property")
            store.computed_parts |= parts
        return store.computed[key][1]

    return property(compute)


def require_unchanged_results() -> None:
    for (_, method), (_, value, before) in store.computed.items():
        if _contents(value, {}) != before:
            name = method.__qualname__
            raise Mismatch(f"a step changes the result of the cached property {name}; keep it in a field")
