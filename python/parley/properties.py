"""Decorators that make a method a property. Its name is the property's, and its docstring says what it means."""

from collections.abc import Callable
from typing import Any, TypeVar, overload

from ._store import store

F = TypeVar("F", bound=Callable[..., bool])


class _Kind:
    def __init__(self, kind: str) -> None:
        self.kind = kind

    @overload
    def __call__(self, method: F, /) -> F: ...

    @overload
    def __call__(
        self, *, tested_by: type | None = None, within: int | None = None, again_within: int | None = None
    ) -> Callable[[F], F]: ...

    def __call__(self, *methods: Any, **options: Any) -> Any:
        def mark(marked: Any) -> Any:
            if isinstance(marked, (int, str, type)):
                raise TypeError(f"@{self.kind} takes a method, or options by name")
            if hasattr(marked, "__parley__"):
                raise TypeError(f"a property has one kind, found @{self.kind} and @{marked.__parley__['kind']}")
            given = {name: value for name, value in options.items() if value is not None}
            marked.__parley__ = given | {"kind": self.kind}
            store.properties.append(marked)
            return marked

        return mark(*methods) if methods else mark


# Of a Monitor.
always = _Kind("always")
sometimes = _Kind("sometimes")
eventually = _Kind("eventually")
eventually_always = _Kind("eventually_always")

# Of a Node.
each_process = _Kind("each_process")
each_pair = _Kind("each_pair")
each_step = _Kind("each_step")
all_processes = _Kind("all_processes")
