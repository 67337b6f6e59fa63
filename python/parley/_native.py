"""Puts the native code of python/native/ in the place of the pure code's hottest functions.

Replies are the same with and without it. A call that is repeated as a check uses only the pure codecs.
"""

import collections
import dataclasses
import functools
import importlib.machinery
import os
import sys
import types
from typing import Any, NamedTuple

from . import node, values
from ._cached import require_unchanged_results
from ._calls import Calls
from ._codec import LEAVES, Codec
from ._comparisons import comparisons
from ._containers import Collection, Dictionary
from ._fields import Layout, Stateful
from ._instrument import ran
from ._packed import Garbled
from ._records import Record, is_frozen
from ._store import ADDRESSES, SLOTS_OF_VALUES, store
from ._wire import Stop, reply
from .values import Certificate, Signed

# As Kind in python/native/codec.hpp.
_LEAF_KINDS = ("other", "bool", "int", "nat", "id", "bytes", "digest", "choice")
KINDS = (*_LEAF_KINDS, "optional", "union", "tuple", "named_tuple", "record", "list", "set", "dict")
_NAME = "parley_native"
_COLLECTIONS = {list: "list", tuple: "list", set: "set", frozenset: "set"}
_MEMBERS = {cls: dict(vars(cls)) for cls in (node.Node, Certificate)}  # before a protocol can patch them


class Shape(NamedTuple):
    """As Codec in python/native/codec.hpp."""

    kind: int
    cls: object
    parts: tuple[Codec, ...] = ()
    details: tuple[object, ...] = ()
    is_claimed: bool = False


def _kind_of_record(codec: Record) -> str:
    cls = codec._cls
    if cls in store.recursive or cls.__getattribute__ not in (object.__getattribute__, tuple.__getattribute__):
        return "other"
    if issubclass(cls, tuple):
        is_plain = not cls.__dictoffset__ and tuple(codec._parts) == getattr(cls, "_fields", None)
        return "named_tuple" if is_plain else "other"
    return "record" if codec._has_only_a_dict() else "other"


def shape_of(codec: Codec) -> Shape:
    if isinstance(codec, Record):
        kind, names = KINDS.index(_kind_of_record(codec)), tuple(map(sys.intern, codec._parts))
        cls = Signed if isinstance(codec.tag, tuple) else codec.tag
        return Shape(kind, cls, tuple(codec._parts.values()) if kind else (), names, not codec._is_frozen)
    if isinstance(codec, Collection) and codec.tag in _COLLECTIONS:
        return Shape(KINDS.index(_COLLECTIONS[codec.tag]), codec.tag, (codec._part,), (), codec._is_mutable)
    if isinstance(codec, Dictionary) and codec.tag in (dict, collections.defaultdict):
        factories = codec._first and (*codec._first, codec._mapped.tag)
        return Shape(KINDS.index("dict"), codec.tag, (codec._key, codec._mapped), factories, True)
    name = next((name for name, leaf in LEAVES.items() if leaf is codec and name in KINDS), codec.kind)
    return Shape(KINDS.index(name), codec.tag, tuple(codec.parts), tuple(codec.members))


def load() -> Any:
    """Call it before any schema is read. Raises ImportError with the reason."""
    if not (file := os.environ.get("PARLEY_PYTHON_NATIVE")) or file == "off":
        raise ImportError("PARLEY_PYTHON_NATIVE is off" if file else "this build has none")
    if sys.implementation.name != "cpython" or "t" in sys.abiflags or hasattr(sys, "getobjects"):
        raise ImportError("this interpreter lacks the stable ABI")
    loader = importlib.machinery.ExtensionFileLoader(_NAME, file)
    module = loader.create_module(importlib.machinery.ModuleSpec(_NAME, loader, origin=file))
    sys.modules.pop(_NAME, None)  # there it would count as one of the user's
    store.new_table = module.new_table
    store.frozen = store.table(ADDRESSES)
    vars(values)["_signers"] = store.table(ADDRESSES)
    for leaf in LEAVES.values():
        leaf.kept = store.table(SLOTS_OF_VALUES)
    return module


def _assigned_fields(cls: Any) -> tuple[str, ...]:
    """Empty unless it is a frozen dataclass whose own, generated __init__ does nothing but assign its arguments."""
    code = getattr(vars(cls).get("__init__"), "__code__", None)
    if not code or code.co_filename != "<string>" or not code.co_qualname.startswith("__create_fn__."):
        return ()
    if "__dataclass_params__" not in vars(cls) or not is_frozen(cls) or hasattr(cls, "__post_init__"):
        return ()
    fields, names = dataclasses.fields(cls), code.co_varnames[1 : code.co_argcount]
    return names if names == tuple([field.name for field in fields]) and not code.co_kwonlyargcount else ()


def _bind(native: Any, shared: types.SimpleNamespace) -> None:
    """It replaces some methods of the package. One that the protocol has patched must stay in force."""
    members = [(cls, *member) for cls in _MEMBERS for member in vars(cls).items()]
    patches = [(cls, name, one) for cls, name, one in members if _MEMBERS[cls].get(name, one) is not one]
    for cls, name, _ in patches:
        setattr(cls, name, _MEMBERS[cls][name])
    native.bind(shared)
    for cls, name, patch in patches:
        setattr(cls, name, patch)


def accelerate(native: Any, calls: Calls) -> None:
    shared = types.SimpleNamespace(
        store=store,
        reply=reply,
        schema=calls.schema,
        shape_of=shape_of,
        stop=Stop,
        garbled=Garbled,
        signed_class=Signed,
        stateful_class=Stateful,
        text_layouts=values._layouts,
        ran=ran,
        comparisons=comparisons,
        require_unchanged_results=require_unchanged_results,
        pure_layout=Layout,
        pure_encoded=node._encoded,
        pure_receive=_MEMBERS[node.Node]["receive"],
        pure_text=values._text,
        node_class=node.Node,
        certificate_class=Certificate,
        known_signers=values._signers,
    )
    _bind(native, shared)
    for cls in calls.schema.types.classes():
        if names := _assigned_fields(cls):
            native.replace_init(cls, names)
    vars(node)["_encoded"] = native.encoded
    vars(values)["_digested_text"] = native.digested_text
    vars(calls)["_run_shared"] = functools.partial(native.run_shared, calls)
    for layout in (*calls.schema.roles, calls.schema.monitor):
        vars(layout)["build"] = functools.partial(native.build, layout)
        vars(layout)["changes"] = functools.partial(native.changes, layout)
        for name, field in layout.fields.items():
            setattr(layout.cls, name, native.descriptor(field))
