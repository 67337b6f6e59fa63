"""What the methods of a node or monitor take."""

import dis
import inspect
from collections.abc import Container
from typing import Any

from ._alternatives import alternatives_of
from ._declared import is_record
from ._source import SEE_LOCALS, hint_of, may_see_any_variable
from ._store import Mismatch
from .values import Id


def arguments_of(method: Any, *counts: int) -> list[str]:
    suspends = inspect.CO_GENERATOR | inspect.CO_COROUTINE | inspect.CO_ASYNC_GENERATOR
    if not inspect.isfunction(method) or inspect.unwrap(method).__code__.co_flags & suspends:
        raise Mismatch("expected an ordinary method, without async or yield")
    names = list(inspect.signature(method).parameters)[1:]
    if len(names) not in counts:
        raise Mismatch(f"expected {counts[0]} arguments after self, found {len(names)}")
    return names


def last_hint(method: Any, count: int) -> Any:
    if (hint := hint_of(method, name := arguments_of(method, count)[-1])) is None:
        raise Mismatch(f"annotate the argument {name} with its type")
    return hint


def messages_of(method: Any) -> tuple[Any, ...]:
    """Empty unless it has the form of a handler."""
    try:
        hints = alternatives_of(last_hint(method, 2), is_argument=True)
    except (Mismatch, NameError):
        return ()
    return hints if all(is_record(getattr(hint, "__origin__", hint)) for hint in hints) else ()


def _first_argument(method: Any) -> tuple[str, Any]:
    name = arguments_of(method, 2)[0]
    try:
        return name, hint_of(method, name)
    except NameError:
        return name, None


def _takes_no_sender(method: Any, handlers: list[Any]) -> bool:
    """Its first argument is annotated, and has neither the name nor the type of any handler's sender."""
    name, hint = _first_argument(method)
    senders = [_first_argument(one) for one in handlers]
    return bool(senders) and hint not in (None, Id) and all(name != one and hint != sort for one, sort in senders)


def _takes_a_sender(method: Any) -> bool:
    name, hint = _first_argument(method)
    return name == "sender" or hint in (None, Id)


def could_take_a_message(method: Any) -> bool:
    try:
        inspect.signature(method).bind("self", "sender", "message")
    except TypeError:
        return False
    return True


def _serves_a_handler(name: str, methods: dict[str, Any]) -> bool:
    return any(
        other != name
        and all(hint in messages_of(method) for hint in messages_of(methods[name]))
        and name in inspect.unwrap(method).__code__.co_names
        for other, method in methods.items()
    )


def is_helper(name: str, methods: dict[str, Any], called: Container[str]) -> bool:
    """Of a method on_NAME that the code calls: it cannot be a handler, or a handler of all its messages calls it."""
    handlers = [
        method
        for other, method in methods.items()
        if messages_of(method)
        and (other not in called or (_takes_a_sender(method) and not _serves_a_handler(other, methods)))
    ]
    return not messages_of(own := methods[name]) or _takes_no_sender(own, handlers) or _serves_a_handler(name, methods)


def ignores_first_argument(method: Any) -> bool:
    code = method.__code__
    if code.co_argcount < 2 or SEE_LOCALS.intersection(code.co_names) or may_see_any_variable():
        return False
    used = [one.argval for one in dis.get_instructions(code)]
    return not any(code.co_varnames[1] in (one if type(one) is tuple else [one]) for one in used)
