"""What the text of the user's modules says."""

import ast
import functools
from collections.abc import Collection, Iterator
from typing import Any

from ._purity import users_modules


@functools.cache
def tree_of(file: str) -> ast.Module:
    with open(file, "rb") as source:
        return ast.parse(source.read(), file)


@functools.cache
def _nodes_of(file: str) -> list[ast.AST]:
    return list(ast.walk(tree_of(file))) if file.endswith(".py") else []


def _nodes() -> Iterator[tuple[ast.AST, dict[str, Any]]]:
    return ((node, vars(module)) for module in users_modules() for node in _nodes_of(str(module.__file__)))


def name_read_by(node: Any) -> str:
    is_read = isinstance(node, (ast.Name, ast.Attribute)) and isinstance(node.ctx, ast.Load)
    return str(node.id if isinstance(node, ast.Name) else node.attr) if is_read else ""


def names_read() -> set[str]:
    return {name_read_by(node) for node, _ in _nodes()}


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
