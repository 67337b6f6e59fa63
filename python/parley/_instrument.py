"""Compiles the user's modules so that they report the statements that run and, on request, what they compare."""

import ast
import builtins
import copy
import importlib.machinery
import os
import types
from collections.abc import Collection
from typing import Any

from ._comparisons import EQUALITY, MEMBERSHIP, ORDER, comparisons
from ._purity import is_users
from ._records import is_frozen
from ._source import name_read_by
from ._store import address_of, store
from ._wire import reply

ran = bytearray()  # by site

_RELATIONS = {ast.Eq: EQUALITY, ast.NotEq: EQUALITY, ast.In: MEMBERSHIP, ast.NotIn: MEMBERSHIP}


class _Function:
    def __init__(self, file: str, node: ast.FunctionDef) -> None:
        self.file, self.name, self.first, self.last = file, node.name, node.lineno, node.end_lineno
        self.names = set(map(name_read_by, ast.walk(node)))
        self.sites: list[tuple[int, int]] = []  # each with its line


_functions: list[_Function] = []


def _name(name: str) -> ast.Name:
    return ast.Name(name, ast.Load())


class _Rewriter(ast.NodeTransformer):
    def __init__(self, file: str) -> None:
        self._file = file
        self._function: _Function | None = None

    def _mark(self, node: ast.stmt) -> ast.stmt:
        assert self._function
        self._function.sites.append((len(ran), node.lineno))
        target = ast.Subscript(_name("_parley_ran"), ast.Constant(len(ran)), ast.Store())
        ran.append(0)
        return ast.copy_location(ast.Assign([target], ast.Constant(1)), node)

    def visit(self, node: ast.AST) -> Any:
        is_text = isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)
        if not self._function or not isinstance(node, ast.stmt) or is_text:
            return super().visit(node)
        marked = [self._mark(node), super().visit(node)]
        if isinstance(node, ast.If) and not node.orelse:
            node.orelse = [self._mark(node)]
        return marked

    def visit_FunctionDef(self, node: ast.FunctionDef) -> ast.AST:
        if (outer := self._function) is None:
            self._function = _Function(self._file, node)
            _functions.append(self._function)
        self.generic_visit(node)
        self._function = outer
        return node

    def visit_Compare(self, node: ast.Compare) -> ast.AST:
        """`a < b` becomes `note(a) < note(b) if watching else a < b`, which evaluates the same things in one order."""
        if not self._function or any(isinstance(one, (ast.Is, ast.IsNot)) for one in node.ops):
            return node
        site = comparisons.add_sites(len(node.ops) + 1)
        relations = [None, *[_RELATIONS.get(type(one), ORDER) for one in node.ops]]
        noted: list[ast.expr] = [
            ast.Call(_name("_parley_note"), [ast.Constant(site + at), ast.Constant(relations[at]), self.visit(one)], [])
            for at, one in enumerate(copy.deepcopy([node.left, *node.comparators]))
        ]
        watched = ast.Compare(noted[0], node.ops, noted[1:])
        return ast.copy_location(ast.IfExp(_name("_parley_watching"), watched, node), node)


def _is_identical(left: object, right: object) -> bool:
    if left is right or (cls := type(left)) is not type(right):
        return left is right
    if cls in (int, float, str, bytes, frozenset) or cls in store.recursive or is_frozen(cls):
        return left == right
    if address_of(left) in store.copied_defaults or address_of(right) in store.copied_defaults:
        reply.refuse(f"each process gets a copy of a field's default, so `is` cannot find it; freeze {cls.__name__}")
    return False


class _Identities(ast.NodeTransformer):
    """A copy may replace an immutable value between two steps, so `head is GENESIS` must compare by value."""

    def visit_Compare(self, node: ast.Compare) -> ast.AST:
        self.generic_visit(node)
        match node.ops, node.comparators:
            case [ast.Is() | ast.IsNot() as test], [right] if not isinstance(right, ast.Constant):
                call = ast.Call(_name("_parley_is"), [node.left, right], [])
                return ast.copy_location(call if isinstance(test, ast.Is) else ast.UnaryOp(ast.Not(), call), node)
        return node


def compiled(file: str) -> types.CodeType:
    with open(file, "rb") as source:
        tree = _Rewriter(file).visit(_Identities().visit(ast.parse(source.read(), file)))
    code: types.CodeType = compile(ast.fix_missing_locations(tree), file, "exec", dont_inherit=True)
    return code


def instrument_imports() -> None:
    vars(builtins).update(_parley_ran=ran, _parley_note=comparisons.note, _parley_watching=comparisons.watching)
    vars(builtins).update(_parley_is=_is_identical)
    loader: Any = importlib.machinery.SourceFileLoader
    plain = loader.get_code
    loader.get_code = lambda self, name: compiled(self.path) if is_users(self.path) else plain(self, name)


def _reached(roots: Collection[str]) -> set[str]:
    names: set[str] = set()
    more = set(roots)
    while more:
        names |= more
        more = {name for one in _functions if one.name in more for name in one.names} - names
    return names


def describe_functions(folder: str, others: Collection[str]) -> list[dict[str, Any]]:
    """Leaves out those that only `others` call, such as a monitor's."""
    handlers = [one.name for one in _functions if one.name.startswith("on_") or one.name == "receive"]
    apart = _reached(others) - _reached(handlers)
    return [
        {
            "file": os.path.relpath(one.file, folder),
            "name": one.name,
            "lines": [one.first, one.last],
            "sites": one.sites,
        }
        for one in _functions
        if one.name not in apart
    ]
