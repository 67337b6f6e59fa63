"""Which class each process runs, and what else follows from the parameters."""

import copy
import functools
from collections.abc import Sequence
from typing import Any

from ._cached import parts_of
from ._codec import LEAVES
from ._fields import Field, Layout
from ._store import Mismatch, store
from ._wire import READ, item, put, reply


class Role(Layout):
    """A class of nodes."""

    def __init__(self, cls: Any, fields: list[Field], number: int, durable_names: list[str]) -> None:
        super().__init__(cls, fields)
        self.number = number
        self.durable_names = durable_names
        self.handlers: dict[object, Any] = {}
        self.on_timer: Any = None
        self.hooks: set[str] = set()  # its invariants and optional methods


class Instance:
    def __init__(self, roles: list[Role], constants: dict[str, Any], choices: dict[str, tuple[Any, ...]]) -> None:
        self.roles, self.constants, self._choices = roles, constants, choices
        self.only = roles[0] if len(roles) == 1 else None
        self.mutable: dict[str, Any] = {}
        self._processes = range(constants["n"] + constants.get("clients", 0))

    def watch(self, name: str) -> None:
        self.mutable[name] = copy.deepcopy(self.constants[name])
        store.parameter_parts |= parts_of(self.constants[name])

    def require_unchanged(self) -> None:
        for name, value in self.mutable.items():
            if self.constants[name] != value:
                raise Mismatch(f"a step changes the parameter {name}; copy it into a field")

    def blank(self, role: Role, process: int = 0) -> Any:
        return role.build(self.constants, role.defaults(put(process)), None)

    def _ids(self, what: str, ids: Any) -> set[int]:
        try:
            found = {ids} if isinstance(ids, int) else set(ids)
        except TypeError:
            found = {-1}
        if not all(isinstance(one, int) and 0 <= one < 1 << 32 for one in found):
            raise Mismatch(f"{what}: expected ids of processes, found {ids!r:.80}")
        return set(map(int, found))

    @functools.cached_property
    def _named(self) -> dict[Role, set[int]]:
        named = {}
        for role in self.roles:
            if (ids := role.cls._parley_ids) == "clients":
                ids = self._processes[self.constants["n"] :]
            if ids is not None:
                named[role] = self._ids(role.cls.__name__, ids(self.blank(role)) if callable(ids) else ids)
        return named

    def _roles_of(self, process: int) -> list[Role]:
        named = [role for role, ids in self._named.items() if process in ids]
        return named or [role for role in self.roles if role not in self._named]

    def role_of(self, process: int) -> Role:
        return self.only or self._roles_of(process)[0]

    def role_in(self, fields: Sequence[Any], first: int) -> Role:
        reply.items.append(item(READ, first))
        return self.role_of(LEAVES["id"].load(fields[first]))

    def fallible(self) -> list[int]:
        lists = []
        for role in self.roles:
            if "fallible" in role.hooks:
                ids = self.blank(role).fallible
                lists.append(self._ids(f"{role.cls.__name__}.fallible", ids() if callable(ids) else ids))
        if any(one != lists[0] for one in lists):
            raise Mismatch("two classes disagree about `fallible`")
        return sorted(
            one
            for one in (lists[0] if lists else range(self.constants["n"]))
            if one not in self._processes or not self.role_of(one).cls._parley_is_trusted
        )

    def what_is_wrong(self) -> tuple[str, object] | None:
        for name, choices in self._choices.items():
            if self.constants[name] not in choices:
                return name, f"must be one of {', '.join(map(str, choices))}"
        for role in self.roles:
            if (wrong := self.blank(role).validate()) is not None:
                if type(wrong) is not tuple or len(wrong) != 2 or wrong[0] not in self.constants:
                    raise Mismatch(f"validate must return None, or a parameter and what it must be, not {wrong!r}")
                return wrong[0], wrong[1]
        for role, ids in self._named.items():
            if ids and max(ids) not in self._processes:
                return "n", f"must include p{max(ids)}, which is a {role.cls.__name__}"
        for process in self._processes if self._named else ():
            if len(roles := self._roles_of(process)) != 1:
                found = " and ".join(role.cls.__name__ for role in roles) or "none"
                return "n", f"must give each process one class, but p{process} has {found}"
        return None
