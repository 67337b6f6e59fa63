"""The fields of a class: its annotations, and what its __init__ assigns."""

import ast
import collections
import dataclasses
import functools
import inspect
import types
from typing import Annotated, Any, ClassVar, Final, get_args, get_origin, get_type_hints

from ._purity import is_users
from ._source import name_read_by, tree_of
from ._store import Mismatch


def is_constant(hint: Any) -> bool:
    return (get_origin(hint) or hint) in (ClassVar, Final)


def _evident_type(value: ast.expr, function: Any, known: dict[str, Any]) -> Any:
    match value:
        case ast.Constant(value=constant) | ast.UnaryOp(op=ast.USub(), operand=ast.Constant(value=constant)):
            return None if constant is None else type(constant)
        case ast.Name(id=name) if name in function.__code__.co_varnames:
            return get_type_hints(function, include_extras=True).get(name)
        case ast.Name(id=name) if name in function.__globals__:
            return type(function.__globals__[name])
        case ast.Attribute(value=ast.Name(id="self"), attr=name) if name in known:
            return known[name].__origin__ if get_origin(known[name]) is Annotated else known[name]
        case ast.Call(func=ast.Name(id=name)) if isinstance(function.__globals__.get(name), type):
            return function.__globals__[name]
        case ast.Attribute(value=ast.Name(id=name), attr=member) if hasattr(function.__globals__.get(name), member):
            return type(getattr(function.__globals__[name], member))
        case ast.Compare() | ast.UnaryOp(op=ast.Not()):
            return bool
        case ast.BinOp(left=left, op=operator, right=right) if not isinstance(operator, ast.Div):
            return int if all(_evident_type(one, function, known) is int for one in (left, right)) else None
    return None


def _assignments(function: Any) -> list[tuple[str, ast.expr | None, ast.expr | None]]:
    """The name, annotation and value of each attribute that it assigns."""
    code = function.__code__
    found: list[tuple[ast.expr, ast.expr | None, ast.expr | None]] = []
    for one in ast.walk(tree_of(code.co_filename)):
        if not isinstance(one, ast.FunctionDef) or [*one.decorator_list, one][0].lineno != code.co_firstlineno:
            continue
        for node in ast.walk(one):
            match node:
                case ast.AnnAssign():
                    found.append((node.target, node.annotation, node.value))
                case ast.Assign(targets=[ast.Tuple(elts=targets)], value=ast.Tuple(elts=values)):
                    found += [(target, None, value) for target, value in zip(targets, values)]
                case ast.Assign():
                    found += [(target, None, node.value) for target in node.targets]
    return [
        (target.attr, annotation, value)
        for target, annotation, value in found
        if isinstance(target, ast.Attribute) and ast.unparse(target.value) == code.co_varnames[0]
    ]


def _dicts_made_by(value: Any) -> list[str]:
    """The class of a dict, and those of the dicts within it. `value` is the dict or its source."""
    match value:
        case ast.Call():
            return [name_read_by(value.func), *_dicts_made_by(value.args[0] if value.args else None)]
        case ast.Lambda():
            return _dicts_made_by(value.body)
        case ast.expr():
            return [name_read_by(value)]
        case collections.defaultdict(default_factory=factory) if factory:
            return ["defaultdict", *_dicts_made_by(factory())]
    return [type(value).__name__]


def _narrowed(hint: Any, made: list[str]) -> Any:
    """`votes: dict[int, set[Id]] = defaultdict(set)` must stay a defaultdict."""
    if not made or made[0] not in ("defaultdict", "Counter", "OrderedDict"):
        return hint
    if get_origin(hint) is Annotated:
        return hint.copy_with((_narrowed(hint.__origin__, made),))
    if get_origin(hint) not in (dict, collections.defaultdict) or len(arguments := get_args(hint)) != 2:
        return hint
    return getattr(collections, made[0])[arguments[0], _narrowed(arguments[1], made[1:])]


def hints_of(cls: type) -> dict[str, Any]:
    """The hint is None where the source does not show a type."""
    hints = get_type_hints(cls, include_extras=True)
    hints = {
        name: _narrowed(hint, _dicts_made_by(inspect.getattr_static(cls, name, None))) for name, hint in hints.items()
    }
    for base in reversed(cls.__mro__):
        function = vars(base).get("__init__")
        if not inspect.isfunction(function) or not is_users(
            (function := inspect.unwrap(function)).__code__.co_filename
        ):
            continue
        for name, annotation, value in _assignments(function):
            if name.startswith("__") and not name.endswith("__"):
                name = f"_{base.__name__.lstrip('_')}{name}"
            if isinstance(getattr(cls, name, None), property):
                continue
            if annotation and name_read_by(annotation) != "Final" and hints.get(name) is None:
                if isinstance(annotation, ast.Subscript) and name_read_by(annotation.value) == "Final":
                    annotation = annotation.slice
                holder: Any = types.SimpleNamespace(__annotations__={name: ast.unparse(annotation)})
                hints |= get_type_hints(holder, function.__globals__, include_extras=True)
            elif value and hints.get(name) is None:
                hints[name] = _evident_type(value, function, hints)
            hints[name] = _narrowed(hints[name], _dicts_made_by(value))
    return hints


def is_record(cls: Any) -> bool:
    if not isinstance(cls, type) or hasattr(cls, "_parley_values"):
        return False
    if dataclasses.is_dataclass(cls) or (issubclass(cls, tuple) and hasattr(cls, "_fields")):
        return True
    # A base from a library may hold state that no annotation shows.
    bases = [base for base in cls.__mro__[:-1] if base.__name__ not in ("Generic", "ABC")]
    return bool(bases) and all(is_users(getattr(inspect.getmodule(base), "__file__", "")) for base in bases)


@functools.cache
def fields_of(cls: Any) -> dict[str, Any]:
    if not is_record(cls):
        return {}
    if dataclasses.is_dataclass(cls):
        hints = get_type_hints(cls, include_extras=True)
        for field in dataclasses.fields(cls):
            if field.default_factory is not dataclasses.MISSING:
                hints[field.name] = _narrowed(hints[field.name], _dicts_made_by(field.default_factory()))
        return {field.name: hints[field.name] for field in dataclasses.fields(cls)}
    if issubclass(cls, tuple) and not get_type_hints(cls) and vars(cls).get("_fields"):
        raise Mismatch(f"{cls.__name__} has no types; derive it from typing.NamedTuple")
    return {name: hint for name, hint in hints_of(cls).items() if not is_constant(hint)}
