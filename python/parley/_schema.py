"""Reads a protocol's classes: fields, parameters, handlers and properties."""

import enum
import inspect
from typing import Any, ClassVar, Final, NoReturn, get_origin, get_type_hints

from ._codec import LEAVES, Codec, Mismatch
from ._fields import Field, Layout
from ._types import Bindings, Types, alternatives_of, at_place, marks_of
from .node import Monitor, Node

# Each with the number of arguments after self.
_OF_MONITOR = {"always": 0, "sometimes": 0, "eventually": 0, "eventually_always": 0}
_OF_NODE = {"each_process": 0, "each_pair": 1, "each_step": 1, "all_processes": 1}


def _members(cls: type) -> list[tuple[str, Any]]:
    return [member for base in reversed(cls.__mro__) for member in vars(base).items()]


def _arguments(method: Any, *counts: int) -> list[str]:
    suspends = inspect.CO_GENERATOR | inspect.CO_COROUTINE | inspect.CO_ASYNC_GENERATOR
    if not inspect.isfunction(method) or inspect.unwrap(method).__code__.co_flags & suspends:
        raise Mismatch("expected an ordinary method, without async or yield")
    names = list(inspect.signature(method).parameters)[1:]
    if len(names) not in counts:
        raise Mismatch(f"expected {counts[0]} arguments after self, found {len(names)}")
    return names


def _last_hint(method: Any, count: int) -> Any:
    name, hints = _arguments(method, count)[-1], get_type_hints(method, include_extras=True)
    if name not in hints:
        raise Mismatch(f"annotate the argument {name} with its type")
    return hints[name]


def _no_timer(*arguments: object) -> NoReturn:
    raise Mismatch("a timer needs the handler on_timer")


def _spelled(value: object) -> object:
    """As in an experiment."""
    return value.name.lower() if isinstance(value, enum.Enum) else value


class Schema:
    def __init__(self, cls: Any) -> None:
        declared: Any = getattr(cls, "monitor", None)
        monitor: Any = get_origin(declared) or declared
        if Monitor not in getattr(monitor, "__mro__", ()):
            raise Mismatch(f"{cls.__name__}.monitor: expected a class that derives from parley.Monitor")
        self.types = Types()
        self.parameters: dict[str, tuple[Codec, bytes]] = {name: (LEAVES["nat"], b"\0") for name in ("n", "t")}
        self.durable_names: list[str] = []
        self.handlers: dict[object, Any] = {}
        bound = self.types.bindings_of(declared, {})
        self.node = self._layout(cls, Node, {})
        self.monitor = self._layout(monitor, Monitor, bound)
        for layout in (self.node, self.monitor):
            hints = get_type_hints(layout.cls, include_extras=True)
            for name in self.parameters:
                if hasattr(layout.cls, name) and "parameter" not in marks_of(hints.get(name)):
                    raise Mismatch(f"{layout.cls.__name__}.{name}: a parameter has that name; use Parameter or rename")
        self.has_clients = "clients" in self.parameters
        if not self.has_clients and type(getattr(cls, "clients", None)) is int:
            raise Mismatch(f"{cls.__name__}.clients: annotate it with Parameter[int], or rename it")
        self.instance = self.types.record("Config", {name: one[0] for name, one in self.parameters.items()})
        saved = {name: self.node.fields[name].codec for name in self.durable_names}
        self.durable = self.types.optional(self.types.record("Durable", saved))
        self.message = self._messages(cls)
        with at_place(f"{cls.__name__}.on_timer"):
            self.timer, self.on_timer = self._timer(getattr(cls, "on_timer", None))
        with at_place(f"{monitor.__name__}.observe"):
            self._output_hint = _last_hint(getattr(monitor, "observe", None), 2)
            self.output = self.types.of(self._output_hint, bound)
        self.properties = self._properties(monitor, _OF_MONITOR)
        self.invariants = self._properties(cls, _OF_NODE)
        cls._parley_schema = self

    def _layout(self, cls: Any, base: type, bound: Bindings) -> Layout:
        fields: list[Field] = []
        with at_place(cls.__name__):
            hints = get_type_hints(cls, include_extras=True)
            for one in set(cls.__mro__) - set(base.__mro__):
                for name in ("__slots__", "__getattribute__", "__setattr__", "__new__", "__dataclass_fields__"):
                    if vars(one).get(name) and one.__module__ != "typing":
                        raise Mismatch(f"expected an ordinary class, without {name}")
        for name in sorted(hints, key=lambda name: name not in base.__annotations__):
            hint, marks = hints[name], marks_of(hints[name])
            if name.startswith("_parley") or (get_origin(hint) or hint) in (ClassVar, Final):
                continue
            with at_place(f"{cls.__name__}.{name}"):
                if hasattr(base, name):
                    raise Mismatch(f"parley.{base.__name__} uses that name")
                codec = self.types.of(hint, bound, is_field=True)
                if "parameter" in marks and name in self.parameters:
                    if base is Monitor and hasattr(cls, name) and not hasattr(self.node.cls, name):
                        codec = self.parameters[name][0]
                        self.parameters[name] = codec, codec.encode(getattr(cls, name))
                    continue
                default = codec.encode(getattr(cls, name)) if hasattr(cls, name) else codec.empty
                if default is None:
                    raise Mismatch("a Signed has no empty value; allow None")
                if "parameter" not in marks:
                    fields.append(Field(name, len(fields), codec, default))
                elif codec.copy:
                    raise Mismatch("a parameter must be immutable; use a tuple")
                else:
                    self.parameters[name] = codec, default
                if "durable" in marks:
                    if base is Monitor or "parameter" in marks:
                        raise Mismatch("only the state of a node can be Durable")
                    self.durable_names.append(name)
        return Layout(cls, fields)

    def _messages(self, cls: Any) -> Codec:
        parts = []
        for name, method in dict(_members(cls)).items():
            if not name.startswith("on_") or name == "on_timer" or isinstance(method, Field):
                continue
            with at_place(f"{cls.__name__}.{name}"):
                if name == "on_start":
                    _arguments(method, 0)
                    continue
                for hint in alternatives_of(_last_hint(method, 2)):
                    parts.append(codec := self.types.of(hint, {}))
                    if self.types.listed[codec.index]["kind"] not in ("struct", "signed"):
                        raise Mismatch("a message must be a dataclass, or a Signed one")
                    if self.handlers.setdefault(codec.tag, method) is not method:
                        raise Mismatch(f"{self.handlers[codec.tag].__name__} handles that type already")
        if not parts:
            raise Mismatch(f"{cls.__name__}: expected a handler, such as on_vote(self, sender, vote: Vote)")
        return self.types.union(parts, "a message with a handler")

    def _timer(self, method: Any) -> tuple[Codec, Any]:
        if method is None:
            return Codec(None, _no_timer, _no_timer, None), None
        if _arguments(method, 1, 0):
            return self.types.of(_last_hint(method, 1), {}), method
        return self.types.record("Timer", {}), lambda node, timer: method(node)

    def _properties(self, cls: Any, kinds: dict[str, int]) -> list[dict[str, Any]]:
        found = {}
        for name, member in _members(cls):
            method = getattr(member, "__func__", getattr(member, "fget", member))
            if not hasattr(method, "__parley__"):
                continue
            with at_place(f"{cls.__name__}.{name}"):
                entry = found[name] = method.__parley__ | {"name": name}
                if entry["kind"] not in kinds:
                    raise Mismatch(f"expected one of @{', @'.join(kinds)} in this class, found @{entry['kind']}")
                _arguments(getattr(cls, name), kinds[entry["kind"]])
                text = " ".join((getattr(cls, name).__doc__ or name).split()).removesuffix(".")
                entry["formula"] = text[:1].lower() + text[1:]
                if "tested_by" in entry:
                    outputs = alternatives_of(self._output_hint)
                    if len(outputs) < 2 or entry["tested_by"] not in outputs:
                        raise Mismatch("tested_by must be one of several types of output")
                    entry["tested_by"] = outputs.index(entry["tested_by"])
        return list(found.values())

    def describe(self) -> dict[str, Any]:
        def record(name: str, layout: Layout) -> int:
            return self.types.record(name, {name: field.codec for name, field in layout.fields.items()}).index

        cls = self.node.cls
        return {
            "types": self.types.listed,
            "config": self.instance.index,
            "defaults": list(b"".join(default for _, default in self.parameters.values())),
            "state": record("State", self.node),
            "monitor": record("Monitor", self.monitor),
            "message": self.message.index,
            "output": self.output.index,
            **({"timer": self.timer.index} if self.on_timer else {}),
            **({"durable": self.durable.index} if self.durable_names else {}),
            "properties": self.properties,
            "invariants": self.invariants,
            "ranges": {name: list(map(_spelled, values)) for name, values in cls.ranges.items()},
            "resilience": cls.resilience,
            "tolerates_byzantine": cls.tolerates_byzantine,
            "uniform": self.monitor.cls.uniform,
        }
