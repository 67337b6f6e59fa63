"""Reads a protocol's classes: fields, parameters, handlers and properties."""

import difflib
import enum
import inspect
import types
from typing import Any, Literal, NoReturn, get_args, get_origin

from ._alternatives import alternatives_of
from ._codec import LEAVES, Codec
from ._declared import hints_of, is_constant, is_record
from ._fields import Field, Layout
from ._methods import (
    arguments_of,
    could_take_a_message,
    ignores_first_argument,
    is_helper,
    last_hint,
    messages_of,
)
from ._packed import freeze
from ._roles import Instance, Role
from ._source import names_read
from ._store import Mismatch, address_of, store
from ._types import Bindings, Types, marks_of
from .node import SHADOWED, Monitor, Node
from .values import Id, Nat

# Each with the number of arguments after self.
_OF_MONITOR = {"always": 0, "sometimes": 0, "eventually": 0, "eventually_always": 0}
_OF_NODE = {"each_process": 0, "each_pair": 1, "each_step": 1, "all_processes": 1}
NODE_HOOKS = {"fallible": 0, "within_bounds": 0, "alphabet": 1, "seal_altered": 1}
MONITOR_HOOKS = {"measures": 0, "operation_of": 1}

_READ_FROM: dict[type, tuple[str, ...]] = {
    Node: (*NODE_HOOKS, "monitor", "resilience", "tolerates_byzantine", "ranges", "validate", "receive", "on_start"),
    Monitor: (*MONITOR_HOOKS, "uniform", "sees_restarted", "observe"),
}
_RECEIVE = Node.receive  # before a protocol can patch it
_UNREAD = ("second_face", "lose_folder", "live_with_quorum", "features", "unpromised", "trusted", "ids")


def roles_in(module: types.ModuleType) -> list[Any]:
    nodes = dict.fromkeys(one for one in vars(module).values() if isinstance(one, type) and issubclass(one, Node))
    last = [one for one in nodes if one.__module__ == module.__name__ or one._parley_ids is not None]
    last = [
        one
        for one in last
        if not any(other is not one and issubclass(other, one) and _replaces(other, one) for other in last)
    ]
    if not last or [one._parley_ids for one in last].count(None) > 1:
        raise Mismatch(
            "expected one class that derives from parley.Node and has no subclass, found "
            + (", ".join(sorted(one.__name__ for one in last)) or "none")
            + ("; name the processes of each further role, as in `class Chain(Node, ids=[2])`" if last else "")
        )
    return last


def _replaces(derived: Any, base: Any) -> bool:
    return base._parley_ids is None or derived._parley_ids is base._parley_ids


def _members(cls: type) -> list[tuple[str, Any]]:
    return [member for base in reversed(cls.__mro__) for member in vars(base).items()]


def _no_timer(*arguments: object) -> NoReturn:
    raise Mismatch("a timer needs the handler on_timer")


def _spelled(value: object) -> object:
    """As in an experiment."""
    return value.name.lower() if isinstance(value, enum.Enum) else value


class Schema:
    """Changes no class before install()."""

    def __init__(self, classes: list[Any]) -> None:
        self._classes = classes
        self._names_read = names_read()
        self.types = Types()
        self._at = self.types.problems.at
        self.parameters: dict[str, tuple[Codec, bytes]] = {name: (LEAVES["nat"], b"\0") for name in ("n", "t")}
        self._given: set[str] = set()  # the parameters to which a node gives a default
        self._choices: dict[str, tuple[Any, ...]] = {}
        self.special: dict[str, str] = {}  # the parameters that hold the stake and the topology
        self.state: dict[str, Codec] = {}
        self._monitor_state: dict[str, Codec] = {}
        self.roles: list[Role] = []
        for cls in classes:
            fields, durable = self._fields(cls, Node, {}, self.state)
            self.roles.append(role := Role(cls, fields, len(self.roles), durable))
            role.hooks = self._hooks(role, Node, NODE_HOOKS)
        with self._at(""):
            self._read_monitor()
        with self._at(""):
            self.message = self._messages()
        with self._at("on_timer"):
            self.timer = self._timer()
        self.invariants = self._invariants()
        self._require_checked()
        self.has_clients = "clients" in self.parameters
        for cls in classes:
            self._check_parameters(cls)
        self.types.finish()
        self.instance = self.types.record("Config", {name: one[0] for name, one in self.parameters.items()})
        self.durable = self._durable()
        self.domain = self.types.of(tuple[tuple[Nat, ...], tuple[Id, ...], tuple[tuple[Nat, bytes], ...]], {})

    def install(self) -> None:
        self.monitor.install()
        for role in self.roles:
            role.install()
            role.cls._parley_schema, role.cls._parley_role = self, role
        for cls in store.recursive:
            freeze(cls)
        self.types.uncache_properties()

    def instance_of(self, config: bytes) -> Instance:
        instance = Instance(self.roles, dict(zip(self.parameters, self.instance.load_plain(config))), self._choices)
        for name, (codec, _) in self.parameters.items():
            if codec.copy:
                instance.watch(name)
        return instance

    def _common(self, name: str) -> Any:
        default = getattr(Node, name, None)
        given = [getattr(cls, name) for cls in self._classes if getattr(cls, name, None) != default]
        if any(one != given[0] for one in given):
            raise Mismatch(f"two classes disagree about `{name}`")
        return given[0] if given else default

    def _read_monitor(self) -> None:
        declared = self._common("monitor")
        monitor: Any = get_origin(declared) or declared
        if Monitor not in getattr(monitor, "__mro__", ()):
            raise Mismatch(f"{self._classes[0].__name__}.monitor: expected a class that derives from parley.Monitor")
        bound = self.types.bindings_of(declared, {})
        self.monitor = Layout(monitor, self._fields(monitor, Monitor, bound, self._monitor_state)[0])
        self._monitor_hooks = self._hooks(self.monitor, Monitor, MONITOR_HOOKS)
        self._check_parameters(monitor)
        outputs: tuple[Any, ...] = ()
        with self._at(f"{monitor.__name__}.observe"):
            outputs = alternatives_of(hint := last_hint(getattr(monitor, "observe", None), 2))
            self.output = self.types.of(hint, bound)
        self.properties = self._properties(monitor, _OF_MONITOR, outputs)

    def _check_parameters(self, cls: Any) -> None:
        with self._at(cls.__name__):
            hints = hints_of(cls)
            for name in self.parameters:
                if (hasattr(cls, name) or name in hints) and "parameter" not in marks_of(hints.get(name)):
                    self.types.problems.add(
                        f"{cls.__name__}.{name}: a parameter has that name; use Parameter or rename"
                    )
            if "clients" in self.parameters or not issubclass(cls, Node):
                return
            is_field = "clients" in hints and not is_constant(hints["clients"])
            if (type(getattr(cls, "clients", None)) is int and not is_field) or cls._parley_ids == "clients":
                self.types.problems.add(f"{cls.__name__}.clients: annotate it with Parameter[int], or rename it")

    def _fields(self, cls: Any, base: type, bound: Bindings, state: dict[str, Codec]) -> tuple[list[Field], list[str]]:
        fields, durable, hints = [], [], {}
        with self._at(cls.__name__):
            hints = hints_of(cls)
            for one in set(cls.__mro__) - set(base.__mro__):
                for name in ("__slots__", "__getattribute__", "__setattr__", "__new__", "__dataclass_fields__"):
                    if vars(one).get(name) and one.__module__ != "typing":
                        raise Mismatch(f"expected an ordinary class, without {name}")
        for name in sorted(hints, key=lambda name: name not in base.__annotations__):
            hint, marks = hints[name], marks_of(hints[name])
            if name.startswith("_parley") or is_constant(hint):
                continue
            with self._at(f"{cls.__name__}.{name}"):
                if hasattr(base, name) and name not in SHADOWED:
                    raise Mismatch(f"parley.{base.__name__} uses that name")
                if "durable" in marks and (base is Monitor or "parameter" in marks):
                    raise Mismatch("only the state of a node can be Durable")
                given = [getattr(cls, name)] if getattr(cls, name, self) is not getattr(base, name, self) else []
                if "parameter" in marks:
                    self._parameter(name, hint, bound, given, base is Node)
                    continue
                codec = self.types.of_state(hint, bound)
                default = codec.encode(*given) if given else codec.empty
                store.copied_defaults |= {address_of(one): one for one in given if codec.copy and is_record(type(one))}
                shown = name if state.get(name, codec).index == codec.index else f"{cls.__name__}_{name}"
                state[shown] = codec
                fields.append(Field(name, list(state).index(shown), codec, default))
                durable += [name] if "durable" in marks else []
        return fields, durable

    def _parameter(self, name: str, hint: Any, bound: Bindings, given: list[Any], is_of_node: bool) -> None:
        for mark in {"stake", "topology"}.intersection(marks_of(hint)):
            if self.special.setdefault(mark, name) != name:
                raise Mismatch(f"{self.special[mark]} is the {mark} already")
        if get_origin(hint.__origin__) is Literal:  # an experiment gives the value itself
            choices = self._choices[name] = get_args(hint.__origin__)
            hint, given = type(choices[0]), given or [choices[0]]
        codec = self.types.of(hint, bound, is_field=True)
        codec, default = self.parameters.setdefault(name, (codec, codec.empty or b""))
        if not given or name in ("n", "t"):
            return
        if name not in self._given:
            self.parameters[name] = codec, codec.encode(*given)
            self._given.add(name)
        elif is_of_node and codec.encode(*given) != default:
            raise Mismatch("another class gives this parameter another default")

    def _hooks(self, layout: Layout, base: type, counts: dict[str, int]) -> set[str]:
        """Also refuses a member that looks as if it were meant for Parley, and that nothing reads."""
        found = set()
        known = [*_READ_FROM[Node], *_READ_FROM[Monitor], *_UNREAD]
        for name, member in dict(_members(layout.cls)).items():
            is_data = name in layout.fields or name in self.parameters
            if hasattr(base, name) or hasattr(member, "__parley__") or name.startswith(("_", "on_")):
                continue
            with self._at(f"{layout.cls.__name__}.{name}"):
                is_static = isinstance(member, staticmethod)
                is_hook = name in counts and callable(member)
                arguments = len(inspect.signature(member).parameters) - (not is_static) if is_hook else None
                if (
                    name == "fallible"
                    and arguments is None
                    and name not in layout.fields
                    or name in counts
                    and arguments == counts[name]
                    and (is_static or name != "operation_of")
                ):
                    found.add(name)
                elif name in self._names_read or (name in _READ_FROM[base] and name not in counts):
                    pass
                elif name in counts:
                    sort = "static method" if name == "operation_of" else "method"
                    raise Mismatch(f"expected a {sort} that takes {counts[name]} arguments")
                elif not is_data and (near := difflib.get_close_matches(name, known, 1, 0.87)):
                    advice = (
                        f"did you mean {near[0]}?" if near[0] != name else "see the manual for what a class declares"
                    )
                    raise Mismatch(f"neither Parley nor your code reads this; {advice}")
        return found

    def _messages(self) -> Codec:
        parts: dict[object, Codec] = {}
        tags: dict[object, object] = {}
        helpers = []
        for role in self.roles:
            methods = {name: method for name, method in _members(role.cls) if name.startswith("on_")}
            for name, method in methods.items():
                if name == "on_timer" or name in role.fields:
                    continue
                if name != "on_start" and name in self._names_read and is_helper(name, methods, self._names_read):
                    helpers.append((role, name, method))
                    continue
                with self._at(f"{role.cls.__name__}.{name}"):
                    if name == "on_start":
                        arguments_of(method, 0)
                        continue
                    for hint in alternatives_of(last_hint(method, 2), is_argument=True):
                        codec = self.types.of(hint, {})
                        if self.types.listed[codec.index]["kind"] not in ("struct", "signed") or codec.tag is dict:
                            raise Mismatch("a message must be a dataclass, a NamedTuple or a plain class, or be Signed")
                        if role.handlers.setdefault(codec.tag, method) is not method:
                            raise Mismatch(f"{role.handlers[codec.tag].__name__} handles that type already")
                        parts[codec.tag], tags[hint] = codec, codec.tag
        if not parts:
            text = f"{self._classes[0].__name__}: expected a handler, such as on_vote(self, sender, vote: Vote)"
            raise Mismatch("" if self.types.problems.found else text)
        for role, name, method in helpers:  # had it been meant as a handler, its messages would vanish
            namesakes = [one for other in self.roles for key, one in _members(other.cls) if key == name]
            known = [tags[hint] for one in namesakes for hint in messages_of(one) if hint in tags]
            with self._at(f"{role.cls.__name__}.{name}"):
                if any(tag not in role.handlers for tag in known) and could_take_a_message(method):
                    raise Mismatch("if this is a handler, annotate the sender with Id and the message; else rename it")
        for role in self.roles:  # a broadcast reaches every role
            role.handlers = dict.fromkeys(parts, lambda node, sender, message: None) | role.handlers
        return self.types.union(list(parts.values()), "a message with a handler")

    def _timer(self) -> Codec:
        hints = []
        for role in self.roles:
            with self._at(f"{role.cls.__name__}.on_timer"):
                if (method := getattr(role.cls, "on_timer", None)) is None:
                    role.on_timer = _no_timer
                elif arguments_of(method, 1, 0):
                    self.types.of(hint := last_hint(method, 1), {})
                    role.on_timer = method
                    hints.append(hint)
                else:
                    role.on_timer = lambda node, timer, method=method: method(node)
                    hints.append(None)
        if len(set(hints)) > 1:
            hints = [one for hint in hints for one in alternatives_of(hint)]
        parts = [self.types.of(one, {}) if one else self.types.record("Timer", {}) for one in dict.fromkeys(hints)]
        if not parts:
            return Codec(None, _no_timer, _no_timer, None)
        return self.types.union(parts, "a timer with a handler") if parts[1:] else parts[0]

    def _durable(self) -> Codec:
        def optional(name: str, parts: dict[str, Codec]) -> Codec:
            return self.types.optional(self.types.record(name, parts))

        saved = {
            role.cls.__name__: optional("Durable", {name: role.fields[name].codec for name in role.durable_names})
            for role in self.roles
        }
        return optional("Roles", saved) if len(saved) > 1 else saved.popitem()[1]

    def _invariants(self) -> list[dict[str, Any]]:
        found: dict[str, dict[str, Any]] = {}
        for role in self.roles:
            for entry in self._properties(role.cls, _OF_NODE, ()):
                role.hooks.add(name := entry["name"])
                if found.setdefault(name, entry)["kind"] != entry["kind"]:
                    self.types.problems.add(f"{role.cls.__name__}.{name}: another class gives it another kind")
        return list(found.values())

    def _require_checked(self) -> None:
        """Refuses a property that would never be evaluated."""
        classes = [*self._classes, *([self.monitor.cls] if hasattr(self, "monitor") else [])]
        used = {(base.__module__, base.__qualname__) for cls in classes + self.types.classes() for base in cls.__mro__}
        checked = {entry["name"] for entry in self.invariants + getattr(self, "properties", [])}
        for method in store.properties:
            owner, _, name = getattr(method, "__qualname__", "").rpartition(".")
            if (method.__module__, owner) in used and name.isidentifier() and name not in checked:
                self.types.problems.add(
                    f"{owner}.{name}: a property must be a method of a node or monitor, with its decorator outermost"
                )
        for name in [entry["name"] for entry in self.invariants if entry["kind"] == "each_pair"]:
            match [role.cls._parley_ids for role in self.roles if name in role.hooks]:
                case [int() | [_]]:
                    self.types.problems.add(f"{name}: only one process has this @each_pair; put it in a common base")

    def _properties(self, cls: Any, kinds: dict[str, int], outputs: tuple[Any, ...]) -> list[dict[str, Any]]:
        found = {}
        for name, member in _members(cls):
            method = getattr(member, "__func__", getattr(member, "fget", member))
            if not hasattr(method, "__parley__"):
                continue
            with self._at(f"{cls.__name__}.{name}"):
                entry = found[name] = method.__parley__ | {"name": name}
                if entry["kind"] not in kinds:
                    raise Mismatch(f"expected one of @{', @'.join(kinds)} in this class, found @{entry['kind']}")
                arguments_of(getattr(cls, name), kinds[entry["kind"]])
                text = " ".join((getattr(cls, name).__doc__ or name).split()).removesuffix(".")
                entry["formula"] = text[:1].lower() + text[1:]
                if "tested_by" in entry:
                    if len(outputs) < 2 or entry["tested_by"] not in outputs:
                        raise Mismatch("tested_by must be one of several types of output")
                    entry["tested_by"] = outputs.index(entry["tested_by"])
        return list(found.values())

    def _ignores_sender(self, tag: object) -> bool:
        return all(role.cls.receive is _RECEIVE and ignores_first_argument(role.handlers[tag]) for role in self.roles)

    def describe(self) -> dict[str, Any]:
        calls = {name for role in self.roles for name in role.hooks if name in NODE_HOOKS} | self._monitor_hooks
        calls -= {entry["name"] for entry in self.invariants}
        calls |= {"fallible" for cls in self._classes if cls._parley_is_trusted}
        # Parley knows the operation of a standard problem by its name.
        problem = next((cls.__name__ for cls in self.monitor.cls.__mro__ if cls.__module__ == "parley.problems"), "")
        return {
            "types": self.types.listed,
            "config": self.instance.index,
            "defaults": list(b"".join(default for _, default in self.parameters.values())),
            "state": self.types.record("State", self.state).index,
            "monitor": self.types.record(problem or "Monitor", self._monitor_state).index,
            "message": self.message.index,
            "output": self.output.index,
            **({"timer": self.timer.index} if self.timer.index >= 0 else {}),
            **({"durable": self.durable.index} if any(role.durable_names for role in self.roles) else {}),
            "properties": self.properties,
            "invariants": self.invariants,
            "ranges": {name: list(map(_spelled, values)) for name, values in self._common("ranges").items()},
            "resilience": self._common("resilience"),
            "tolerates_byzantine": self._common("tolerates_byzantine"),
            "uniform": self.monitor.cls.uniform or self.monitor.cls.sees_restarted,
            "sees_restarted": self.monitor.cls.sees_restarted,
            "ignores_who": ignores_first_argument(self.monitor.cls.observe),
            "ignores_sender": [at for at, part in enumerate(self.message.parts) if self._ignores_sender(part.tag)],
            "calls": sorted(calls),
            **self.special,
            **self.types.describe_packed(),
        }
