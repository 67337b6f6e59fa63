"""What the text of the user's modules says."""

import ast
import functools
import inspect
import types
from collections.abc import Collection, Iterator
from typing import Any, get_type_hints

from ._purity import users_modules

SEE_LOCALS = frozenset(["locals", "vars", "eval", "exec"])  # of their caller


@functools.cache
def tree_of(file: str) -> ast.Module:
    with open(file, "rb") as source:
        return ast.parse(source.read(), file)


@functools.cache
def nodes_of(file: str) -> list[ast.AST]:
    return list(ast.walk(tree_of(file))) if file.endswith(".py") else []


def _nodes() -> Iterator[tuple[ast.AST, dict[str, Any]]]:
    return ((node, vars(module)) for module in users_modules() for node in nodes_of(str(module.__file__)))


def name_read_by(node: Any) -> str:
    is_read = isinstance(node, (ast.Name, ast.Attribute)) and isinstance(node.ctx, ast.Load)
    return str(node.id if isinstance(node, ast.Name) else node.attr) if is_read else ""


def names_read() -> set[str]:
    return {name_read_by(node) for node, _ in _nodes()}


@functools.cache
def _mentions(file: str) -> set[tuple[str, bool]]:
    """The names that it reads, imports, passes as keywords or quotes, each with whether it is called there."""
    callees = {node.func for node in nodes_of(file) if isinstance(node, ast.Call)}
    found = set()
    for node in nodes_of(file):
        match node:
            case ast.alias(name=name) | ast.ImportFrom(module=str(name)) | ast.keyword(arg=str(name)):
                found.add((name, False))
            case ast.Constant(value=str(name)):
                found.add((name, False))
            case ast.Name() | ast.Attribute():
                found.add((name_read_by(node), node in callees))
    return found


def _is_mentioned(anyhow: Collection[str], uncalled: Collection[str]) -> bool:
    wanted = {(name, False) for name in (*anyhow, *uncalled)} | {(name, True) for name in anyhow}
    return any(wanted & _mentions(str(module.__file__)) for module in users_modules())


def may_see_any_variable() -> bool:
    """Whether the source looks into frames, or may call locals() or its like by another name."""
    return _is_mentioned(("f_locals", "getargvalues", "capture_locals"), SEE_LOCALS)


def may_inspect_methods() -> bool:
    """Whether it may ask a method for its parameters or annotations."""
    return _is_mentioned(("inspect", "__code__", "__defaults__"), ("__init__",))


@functools.cache
def _values_of(file: str) -> set[str]:
    hints: list[Any] = []
    for node in nodes_of(file):
        match node:
            case ast.ClassDef():
                hints += node.bases
            case ast.Call(func=ast.Name(id="isinstance" | "issubclass")):
                hints += node.args[1:]
            case ast.MatchClass():
                hints.append(node.cls)
            case ast.Subscript():
                hints += node.slice.elts if isinstance(node.slice, ast.Tuple) else [node.slice]
            case ast.BinOp(op=ast.BitOr()):
                hints += [node.left, node.right]
        hints += [getattr(node, "annotation", None), getattr(node, "returns", None)]
    hints += [element for one in hints if isinstance(one, ast.Tuple) for element in one.elts]
    return set(map(name_read_by, set(nodes_of(file)).difference(hints)))


def is_only_a_type(name: str) -> bool:
    """Whether the source names the class only where that makes no instance of it."""
    return all(name not in _values_of(str(module.__file__)) for module in users_modules())


@functools.cache
def _assigned_in(file: str) -> list[tuple[str, str]]:
    """Each attribute of `self` with a class whose text assigns it."""
    stored = [one for one in nodes_of(file) if isinstance(one, ast.Attribute) and isinstance(one.ctx, ast.Store)]
    return [
        (one.attr, cls.name)
        for cls in nodes_of(file)
        if isinstance(cls, ast.ClassDef)
        for one in stored
        if cls.lineno <= one.lineno <= (cls.end_lineno or 0) and name_read_by(one.value) == "self"
    ]


def attributes_assigned(cls: type) -> set[str]:
    names = [base.__name__ for base in cls.__mro__]
    return {one for module in users_modules() for one, owner in _assigned_in(str(module.__file__)) if owner in names}


def hint_of(function: Any, name: str) -> Any:
    """None if it has none. Only this one is evaluated, since the others may need what TYPE_CHECKING imports."""
    if name not in function.__annotations__:
        return None
    holder: Any = types.SimpleNamespace(__annotations__={name: function.__annotations__[name]})
    return get_type_hints(holder, inspect.unwrap(function).__globals__, include_extras=True)[name]


def bounds_a_deque() -> bool:
    calls = [node for node, _ in _nodes() if isinstance(node, ast.Call)]
    return any(
        "maxlen" in [one.arg for one in call.keywords] or (name_read_by(call.func) == "deque" and call.args[1:])
        for call in calls
    )


def constants() -> set[object]:
    """Literals, and the numbers that globals hold."""
    numbers = {one for module in users_modules() for one in vars(module).values() if type(one) is int}
    return numbers | {node.value for node, _ in _nodes() if isinstance(node, ast.Constant)}


def _texts_in(node: ast.AST | None, names: dict[str, Any]) -> list[object]:
    match node:
        case ast.Constant():
            return [node.value]
        case ast.Tuple() | ast.List() | ast.Set():
            return [text for element in node.elts for text in _texts_in(element, names)]
        case ast.Name():
            values = [names.get(node.id)]
        case ast.Attribute():
            values = [vars(one).get(node.attr) for one in names.values() if isinstance(one, type)]
        case _:
            return []
    return [text for one in values for text in (one if isinstance(one, (tuple, list, set, frozenset, dict)) else [one])]


def words(parameters: Collection[str]) -> list[str]:
    """The strings with which the code compares something other than a parameter, or by which it looks something up."""
    found: list[object] = []
    for node, names in _nodes():
        tested: list[Any] = []
        match node:
            case ast.Compare():
                tested = [node.left, *node.comparators]
                if {"__name__", *[f"self.{name}" for name in parameters]}.intersection(map(ast.unparse, tested)):
                    continue
            case ast.MatchValue():
                tested = [node.value]
            case ast.Dict():
                tested = [key for key in node.keys if getattr(key, "value", None) not in parameters]
            case ast.Call(func=ast.Attribute(attr="startswith" | "endswith" | "get")):
                tested = node.args[:1]
            case ast.Subscript(slice=ast.Constant(), value=ast.Attribute()):
                tested = [node.slice]
        found += [text for one in tested for text in _texts_in(one, names)]
    return sorted({text for text in found if type(text) is str and text and text.isprintable()})
