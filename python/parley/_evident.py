"""The type of a first value that has no annotation. Each step checks it, so a wrong guess is only a refusal."""

import ast
import collections
import enum
import inspect
import types
from typing import Annotated, Any, get_origin

from ._source import hint_of, name_read_by


def type_of_value(value: object) -> Any:
    is_plain = type(value) in (bool, int, float, str, bytes) or isinstance(value, enum.Enum)
    return type(value) if is_plain else None


def _generic(cls: type, *arguments: Any) -> Any:
    return None if None in arguments else types.GenericAlias(cls, arguments)


class _Scope:
    def __init__(self, function: Any, fields: dict[str, Any]) -> None:
        self._fields, self._globals = fields, function.__globals__
        self._function = function
        self._looped: dict[str, Any] = {}

    def _common(self, values: list[Any]) -> Any:
        found = set(map(self.of, values))
        return found.pop() if len(found) == 1 else None

    def _element(self, values: ast.expr) -> Any:
        match values:
            case ast.Call(func=ast.Name(id="range")):
                return int
            case ast.Name(id=name) if isinstance(self._globals.get(name), enum.EnumType):
                return self._globals[name]
        return None

    def _of_container(self, value: ast.expr) -> Any:
        for loop in getattr(value, "generators", ()):
            names = [one.id for one in ast.walk(loop.target) if isinstance(one, ast.Name)]
            self._looped |= dict.fromkeys(names, self._element(loop.iter))
        match value:
            case ast.List() | ast.Set():
                return _generic(list if isinstance(value, ast.List) else set, self._common(value.elts))
            case ast.ListComp() | ast.SetComp():
                return _generic(list if isinstance(value, ast.ListComp) else set, self.of(value.elt))
            case ast.Tuple(elts=[_, *_]):
                return _generic(tuple, *map(self.of, value.elts))
            case ast.Dict():
                return _generic(dict, self._common(value.keys), self._common(value.values))
            case ast.DictComp():
                return _generic(dict, self.of(value.key), self.of(value.value))
            case ast.BinOp(left=ast.List(), op=ast.Mult()):
                return self.of(value.left)
        return None

    def _of_call(self, called: Any) -> Any:
        if inspect.isfunction(called):
            return hint_of(called, "return")
        is_container = called in (collections.defaultdict, collections.deque, collections.Counter)
        return called if isinstance(called, type) and not is_container else getattr(called, "__supertype__", None)

    def of(self, value: ast.expr | None) -> Any:
        match value:
            case ast.Constant(value=constant) | ast.UnaryOp(op=ast.USub(), operand=ast.Constant(value=constant)):
                return type_of_value(constant)
            case ast.Name(id=name) if name in self._looped:
                return self._looped[name]
            case ast.Name(id=name) if name in self._function.__code__.co_varnames + self._function.__code__.co_cellvars:
                return hint_of(self._function, name)
            case ast.Name(id=name) if name in self._globals:
                return type(self._globals[name])
            case ast.Attribute(value=ast.Name(id="self"), attr=name) if name in self._fields:
                hint = self._fields[name]
                return hint.__origin__ if get_origin(hint) is Annotated else hint
            case ast.Attribute(value=ast.Name(id=name), attr=member) if hasattr(self._globals.get(name), member):
                return type(getattr(self._globals[name], member))
            case ast.Call(func=ast.Name()):
                return self._of_call(self._globals.get(name_read_by(value.func)))
            case ast.Compare() | ast.UnaryOp(op=ast.Not()):
                return bool
            case ast.IfExp():
                return self._common([value.body, value.orelse])
            case ast.BinOp() if not isinstance(value.op, ast.Div) and self._common([value.left, value.right]) is int:
                return int
        return value and self._of_container(value)


def evident_type(value: ast.expr, function: Any, fields: dict[str, Any]) -> Any:
    """None if the source does not show it."""
    return _Scope(function, fields).of(value)
