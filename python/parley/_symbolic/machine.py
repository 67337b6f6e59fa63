"""Runs the handlers of a node, or the methods of its monitor, from one control along all paths."""

import copy
import traceback
from collections.abc import Hashable
from typing import Any, NamedTuple, get_args, get_origin

from .._declared import fields_of, hints_of, is_record
from .._fields import Field, Layout, Stateful
from .._roles import Instance
from .._schema import Schema
from .._store import Mismatch
from .._types import marks_of
from .._wire import Stop, reply
from ..values import Signed
from .effects import EMIT, SEND, SIGN, alphabet, note_timer, require_one_emitted
from .fields import Shape, TallyField, note_empty_tallies, shape_of
from .further import hidden_after, require_one_for_each_place, with_entry
from .ids import id_of
from .integers import Unlisted
from .lookups import compare_hashed
from .numbers import N, T
from .plain import as_decoded, key_of, reordered, settled, walk, with_holders
from .rewrite import gathering_fields
from .splits import has_met_first, has_twin, order_after
from .step import NotFollowed, Redundant, Symbolic, place_in, refuse, shown, step
from .words import ABSENT, ANONYMOUS, SELF, Numbering, words

START, TIMER, MESSAGE, MONITOR_START, OUTPUT, PROPERTY = range(6)
RETURNS, LEAVES_BOUNDS, THROWS, NOT_FOLLOWED = range(4)

_MOST_PATHS = 8000  # for one input
_MOST_STALE_PATHS = 40  # after a lesson, further paths serve only to learn more before the search begins anew
_HIDDEN = " under further integers"  # after the name of a field, for the entries that it does not show


class Control(NamedTuple):
    fields: dict[str, int]  # of the monitor, as numbers in Part.contents. A node has them in its own record
    epochs: dict[Any, int]
    keys: frozenset[Any]  # that the start has put into dicts of tallies


# Of a process that has left within_bounds. As in `explore`, its last step counts.
_OUTSIDE = Control({}, {}, frozenset())


def _read(value: object) -> Any:
    return with_holders(copy.deepcopy(value))


def _has_sorted(hint: Any, within: tuple[Any, ...] = ()) -> bool:
    cls = get_origin(hint) or hint
    parts = [*get_args(hint), *(fields_of(cls).values() if is_record(cls) and cls not in within else ())]
    return "sorted" in marks_of(hint) or any(_has_sorted(part, (*within, cls)) for part in parts)


class PlainField(Field):
    """Reads its contents only when the code asks for them, so that a path depends on few fields."""

    def __init__(self, field: Field, part: "Part") -> None:
        vars(self).update(vars(field))
        self._part, self._is_sorted = part, _has_sorted(part.hints[self.name])

    def __get__(self, owner: Stateful | None, cls: type) -> Any:
        if owner is not None:
            contents = self._part.contents.things[self._part.entry_of(self.name)]
            if self.name in owner._parley_values:
                return owner._parley_values[self.name]
            entry = step.fork([None, *self._part.hidden_in(self.name)])
            if type(contents) is tuple or entry:
                data: Any = self.default if contents is None else contents
                value = data[0] if type(data) is tuple else self.codec.load_plain(data)
                value = with_entry(value, entry) if entry else value
                owner._parley_values[self.name] = _read(reordered(value) if self._is_sorted else value)
                return owner._parley_values[self.name]
            owner._parley_data[self.index] = self.default if contents is None else contents
        return super().__get__(owner, cls)


class Part:
    """A role or the monitor."""

    def __init__(self, layout: Layout, prefix: str, bound: dict[Any, Any]) -> None:
        self.layout, self._prefix, self._bound = layout, prefix, bound
        self.hints = hints_of(layout.cls)
        self.tallies: dict[str, Shape] = {}
        # Of the other fields: None for the default, an encoding, or a tuple of one value that is partly symbolic.
        self.contents = Numbering()
        self.contents.number(None)  # ABSENT
        self.control = _OUTSIDE  # before the step

    def cell_of(self, field: str) -> int:
        return words.cells.number((None, field), (None, field))

    def entry_of(self, field: str) -> int:
        if self._prefix:
            return self.control.fields.get(field, ABSENT)
        return step.first_entry(SELF, self.cell_of(field), ())

    def contents_of(self, fields: dict[str, int]) -> list[Any]:
        return [self.contents.things[entry] for name, entry in fields.items() if name in self.layout.fields]

    def hidden_in(self, field: str) -> Any:
        return field in words.hiding and self.contents.things[self.entry_of(field + _HIDDEN)] or ()

    def hidden_after(self, field: str, value: object) -> dict[str, int]:
        before = self.contents.things[self.entry_of(field)]
        entries = hidden_after(self.hidden_in(field), before[0] if type(before) is tuple else None, value)
        if entries:
            words.learn(words.hiding, field)
        entry = self.contents.number(frozenset(entries), list(entries.values())) if entries else ABSENT
        return {field + _HIDDEN: entry} if field in words.hiding else {}

    def forget_fields(self) -> dict[str, int]:
        plain = [name for name, field in self.layout.fields.items() if field.index and name not in self.tallies]
        plain += [name + _HIDDEN for name in words.hiding]
        return {name: ABSENT for name in plain if self.entry_of(name) != ABSENT}

    def install_fields(self) -> None:
        for name, field in self.layout.fields.items():
            counts = not self._prefix and name in words.counts
            if name != "id" and (shape := shape_of(self.hints[name], counts, name in gathering_fields, self._bound)):
                self.tallies[name] = shape
                setattr(self.layout.cls, name, TallyField(self._prefix + name, shape))
            elif field.index:
                setattr(self.layout.cls, name, PlainField(field, self))

    def fill_defaults(self) -> None:
        for name, shape in self.tallies.items():
            field = self.layout.fields[name]
            if field.default not in (None, field.codec.empty):
                shape.assign((self._prefix + name,), field.codec.load_plain(field.default or b""), True)


class Machine:
    def __init__(self, schema: Schema, instance: Instance) -> None:
        self._schema, self._instance = schema, instance
        self._constants = instance.constants | {"n": N, "t": T}
        self._parts = {role: Part(role, "", {}) for role in schema.roles}
        declared = schema.roles[0].cls.monitor
        bound = dict(zip(getattr(get_origin(declared), "__parameters__", ()), get_args(declared)))
        self._monitor = Part(schema.monitor, "monitor ", bound)
        # The engine demands that a uniform monitor fails alike in all its states.
        self._may_rename = not schema.describe()["uniform"]
        self._controls = Numbering()

    def begin(self) -> None:
        self._controls = Numbering()
        self._controls.number(None, Control({}, {}, frozenset()))
        for part in (*self._parts.values(), self._monitor):
            part.install_fields()

    def _part_of(self, name: int) -> Part:
        roles = self._schema.roles
        named = [role for role in roles if (ids := role.cls._parley_ids) is not None and name in ids_in(ids)]
        return self._parts[(named or [role for role in roles if role.cls._parley_ids is None])[0]]

    def paths(self, name: int, control: int, own: dict[int, int], given: list[int]) -> list[dict[str, Any]]:
        kind, item, origin = given
        part = self._monitor if kind >= MONITOR_START else self._part_of(name)
        # By their contents, as many orders of a loop give the same path.
        found: dict[Hashable, dict[str, Any]] = {}
        runs = tries = 0
        scripts: list[list[int]] = [[]]
        step.own_reads, step.unlike = {}, {}
        step.tell_apart([SELF] if kind == START else [])  # the role may differ
        while scripts and not (words.is_stale and tries > _MOST_STALE_PATHS):
            step.begin(scripts.pop(), name, own, origin)
            tries += 1
            if path := self._follow(part, self._controls.things[control], kind, item):
                runs += 1
                found.setdefault((step.condition, repr(path | {"condition": 0})), path)
                step.tell_apart([SELF, ANONYMOUS] if path["ending"] in (THROWS, NOT_FOLLOWED) else [])
            scripts += step.other_scripts
            if runs > _MOST_PATHS:
                refuse(f"a handler has more than {_MOST_PATHS} paths; test only the tallies that the message changes")
        return list(found.values())

    def _follow(self, part: Part, before: Control, kind: int, item: int) -> dict[str, Any] | None:
        if before is _OUTSIDE:
            return _describe_path(LEAVES_BOUNDS, 0, "", {})
        ending, control, problem, part.control = RETURNS, 0, "", before
        fields: dict[str, int] = {}
        step.is_first, step.is_of_monitor = kind in (START, MONITOR_START), kind >= MONITOR_START
        step.may_split = kind not in (MONITOR_START, OUTPUT)
        if step.is_of_monitor and words.has_unlisted:
            step.knows_first = has_met_first(before.fields, list(walk(part.contents_of(before.fields))))
        step.epochs, step.keys = dict(before.epochs), set(before.keys)
        reply.items, reply.settled, reply.refusal, reply.is_open = [], None, "", True
        try:
            built = part.layout.build(self._constants, {0: b""}, None)
            built._parley_values.update({"id": id_of(SELF)} if kind < MONITOR_START else {})
            if kind == PROPERTY and has_twin(before.fields, self._is_safety(item)):
                return None
            if self._run(part, built, kind, item) is True and kind == PROPERTY and not step.problem:
                compare_hashed()
                return None
            if kind < MONITOR_START and "within_bounds" in self._hooks(part) and not built.within_bounds():
                step.effects = [effect for effect in step.effects if effect[0] in (SEND, SIGN, EMIT)]
                ending = RETURNS if step.effects else LEAVES_BOUNDS
                control = self._controls.number("outside", _OUTSIDE)
                fields = part.forget_fields() if step.effects else {}
            else:
                fields = self._fields_after(part, built, kind)
                is_unchanged = step.repeats_last and all(part.entry_of(name) == fields[name] for name in fields)
                if is_unchanged and not words.orders_unlisted:
                    require_one_emitted()
                    raise Redundant
                if kind == OUTPUT and self._may_rename:
                    fields |= order_after(before.fields, list(walk(words.outputs.things[item])))
                if kind == OUTPUT and words.has_unlisted:
                    require_one_for_each_place(part.contents_of(before.fields | fields))
                control = self._control_after(part, before.fields | fields if kind >= MONITOR_START else {})
            compare_hashed()
            if ending == RETURNS:
                self._instance.require_unchanged()
        except NotFollowed:
            pass
        except Redundant:
            if not step.problem:
                return None
        except BaseException as error:  # noqa: BLE001 - sys.exit() in a handler is a finding too
            frames = list(traceback.walk_tb(error.__traceback__))
            step.place = step.place if step.problem else place_in(frames[::-1]) or step.place
            is_refusal = isinstance(error, (Mismatch, Stop))
            ending = NOT_FOLLOWED if is_refusal else THROWS
            problem = str(error) if is_refusal else f"this may raise {type(error).__name__}; rule that out with `if`"
        finally:
            reply.is_open = False
        if step.problem:
            ending, problem = NOT_FOLLOWED, step.problem
        if ending == THROWS and sum(step.further.values()) == 1 and not (words.orders_unlisted or step.is_of_monitor):
            return None  # if it is real, it also throws with the first integer in the place of the further one
        cells = {part.cell_of(name): entry for name, entry in fields.items() if kind < MONITOR_START}
        return _describe_path(ending, control, problem, cells)

    def _is_safety(self, item: int) -> bool:
        return bool(self._schema.properties[item]["kind"] == "always")

    @staticmethod
    def _hooks(part: Part) -> set[str]:
        return set(getattr(part.layout, "hooks", ()))

    def _run(self, part: Part, built: Any, kind: int, item: int) -> object:
        def enter(method: Any) -> Any:
            if code := getattr(method, "__code__", None):
                step.place = shown(code.co_filename), code.co_firstlineno
            return method

        if kind in (START, MONITOR_START):
            enter(built.on_start if kind == START else built.observe)
            part.fill_defaults()
            built.__init__()
            return built.on_start() if kind == START else None
        if kind == TIMER:
            enter(getattr(built, "on_timer", None))
            note_timer(item, False)
            return built._parley_role.on_timer(built, _read(words.timers.things[item]))
        if kind == MESSAGE:
            value, is_signed = alphabet.messages[item]
            enter(built._parley_role.handlers.get((Signed, type(value)) if is_signed else type(value)))
            return built.receive(*alphabet.arrival(item))
        if kind == OUTPUT:
            return enter(built.observe)(id_of(SELF), _read(words.outputs.things[item]))
        return enter(getattr(built, self._schema.properties[item]["name"]))()

    def _fields_after(self, part: Part, built: Any, kind: int) -> dict[str, int]:
        """Those that the step has read or assigned."""
        if type(built) is not part.layout.cls:
            refuse("the class of the node is changed; keep a role in a field")
        fields: dict[str, int] = {}
        for name, value in built._parley_values.items():
            field = part.layout.fields.get(name)
            if field is None or field.index == 0:
                if value is not (id_of(SELF) if name == "id" else self._constants.get(name, self)):
                    refuse(f"{name} is assigned, which is no field of the state; annotate it in the class")
                continue
            old = part.contents.things[part.entry_of(name)] or field.default
            fields |= part.hidden_after(name, value) if words.has_unlisted else {}
            symbolic = {type(one) for one in walk(value) if isinstance(one, (Symbolic, Signed))}
            if symbolic == {Unlisted}:
                fields[name] = part.contents.number((key_of(value := as_decoded(field.codec, value)),), (value,))
            elif symbolic:
                if "nat" in marks_of(part.hints[name]) and value < 0:
                    raise OverflowError
                key = key_of(value := settled(value), True)
                if "sorted" in marks_of(part.hints[name]):
                    refuse(f"{name} is Sorted and holds certificates or thresholds; leave Sorted out")
                fields[name] = part.contents.number((key,), (value,))
            else:
                new = field.codec.plain(value)
                was = field.codec.load_plain(old) if kind == MESSAGE and type(old) is bytes and old != new else None
                if was is not None and _counts_messages(was, value):
                    words.learn(words.counts, name)
                fields[name] = ABSENT if new == field.default else part.contents.number(new, new)
        return fields

    def _control_after(self, part: Part, fields: dict[str, int]) -> int:
        if not step.is_first:
            note_empty_tallies()
        fields = {name: entry for name, entry in fields.items() if entry != ABSENT}
        after = Control(fields, step.epochs, frozenset(step.created) if step.is_first else part.control.keys)
        key: Hashable = (part, frozenset(fields.items()), frozenset(step.epochs.items()), after.keys)
        return self._controls.number(key, after)


def ids_in(ids: Any) -> list[int]:
    if callable(ids) or isinstance(ids, str):
        refuse("the ids of a role depend on the instance; give constants, as in `class Leader(Node, ids=0)`")
    return [ids] if isinstance(ids, int) else list(ids)


def _counts_messages(old: Any, new: Any) -> bool:
    """Whether a silent step has raised a number by one, beyond what a round or a phase would be. A guess is safe."""
    olds, news = (list(one.values()) if isinstance(one, dict) else [one] for one in (old, new))
    if step.effects or any(type(one) is not int for one in olds + news):
        return False
    return bool(sum(news) == sum(olds) + 1 and max(news, default=0) > max(*words.given, *words.in_messages, 1))


def _describe_path(ending: int, control: int, problem: str, fields: dict[int, int]) -> dict[str, Any]:
    def written(who: int) -> dict[int, int]:
        return {cell: entry for (one, cell), entry in step.writes.items() if one == who and ending == RETURNS}

    after = step.before.get(step.origin, {}) | (written(step.origin) if step.origin != SELF else {})
    return {
        "condition": list(step.condition),
        "before": [[who, list(record.items())] for who, record in step.before.items()],
        "after": list(after.items()),
        "own": [one for one in (step.own | written(SELF) | fields).items() if one[1] != ABSENT],
        "control": control,
        "effects": step.effects if ending == RETURNS else [],
        "draws": step.draws,
        "route": step.route,
        "ending": ending,
        "problem": problem,
        "place": step.place or ("", 0),
    }
