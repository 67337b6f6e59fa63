"""Compiles the user's functions so that nothing can look at a symbolic value without calls.py knowing.

Whatever is not rewritten is safe by default: a tally refuses to be iterated, and an id to be hashed.
"""

import ast
import copy
import types
from typing import Any

from .._source import name_read_by
from .counters import little_used_counters
from .step import rewritten

_CONSUMERS = {"len", "list", "tuple", "sum", "set", "frozenset", "any", "all", "min", "max", "Counter"}
_UNCOUNTING = {"any", "all", "min", "max", "set", "frozenset"}  # equal elements make no difference to these
_CONTAINERS = {"set", "frozenset", "dict", "list", "defaultdict", "Counter", "Certificate"}
_OF_SETS = (ast.BitOr, ast.BitAnd, ast.BitXor, ast.Sub)

gathering_fields: set[str] = set()  # that are assigned the result of plus()


def _hook(name: str, *arguments: ast.expr) -> ast.Call:
    return ast.Call(ast.Name(f"_parley_{name}", ast.Load()), list(arguments), [])


def _refusal(why: str) -> ast.Call:
    return _hook("refuse", ast.Constant(why))


def _of_source(body: ast.expr) -> ast.Lambda:
    return ast.Lambda(ast.arguments([], [ast.arg("_parley_source")], None, [], [], None, []), body)


def _is_fresh(node: ast.expr) -> bool:
    """Whether nothing else can refer to its value, or to a container in it."""
    match node:
        case ast.Dict():
            return None not in node.keys and all(map(_is_fresh, node.values))
        case ast.DictComp():
            return _is_fresh(node.value)
        case ast.Call():
            name = name_read_by(node.func)
            return name in _CONTAINERS and not node.keywords and len(node.args) <= (name == "defaultdict")
    return isinstance(node, (ast.Constant, ast.Set, ast.List))


def _additions(body: list[ast.stmt]) -> list[tuple[ast.expr, Any, str]] | None:
    """If the body only adds to local variables: each target, with the node and attribute that hold the amount."""
    found: list[tuple[ast.expr, Any, str]] = []
    for node in body:
        match node:
            case ast.If() if (parts := _additions(node.body + node.orelse)) is not None:
                found += parts
            case ast.AugAssign(op=ast.Add(), target=ast.Name() | ast.Subscript(value=ast.Name())):
                found.append((node.target, node, "value"))
            case ast.Assign(
                targets=[ast.Subscript(value=ast.Name(id=name), slice=key) as target],
                value=ast.BinOp(op=ast.Add()) as total,
            ) if ast.unparse(total.left) == f"{name}.get({ast.unparse(key)}, 0)":
                found.append((target, total, "right"))
            case ast.Continue() | ast.Pass():
                pass
            case _:
                return None
    return found


def _is_summation(loop: ast.For, function: ast.AST) -> bool:
    """Then neither the order nor the earlier turns matter, and equal elements can be added at once."""
    additions = _additions(loop.body)
    parts = list(ast.walk(loop.target))
    if additions is None or loop.orelse or any(isinstance(one, ast.NamedExpr) for one in ast.walk(loop)):
        return False
    totals = {name_read_by(one.value) if isinstance(one, ast.Subscript) else vars(one)["id"] for one, _, _ in additions}
    allowed = [one.value for one, _, _ in additions if isinstance(one, ast.Subscript)]
    allowed += [holder.left.func.value for _, holder, name in additions if name == "right"]
    allowed += [one for one, _, _ in additions]
    for node in ast.walk(function):
        if isinstance(node, (ast.Assign, ast.AnnAssign)) and node.value and _is_fresh(node.value):
            targets = node.targets if isinstance(node, ast.Assign) else [node.target]
            allowed += targets if len(targets) == 1 else []
        if isinstance(node, ast.arg) and node.arg in totals:
            return False
    uses = [one for one in ast.walk(function) if isinstance(one, ast.Name) and one.id in totals and one not in allowed]
    is_shared = any(one.lineno <= (loop.end_lineno or 0) for one in uses)
    return not is_shared and not any(isinstance(one, (ast.Attribute, ast.Subscript)) for one in parts)


def _turns(source: ast.expr, site: int | None = None) -> ast.Call:
    """What a loop runs over, given its rewritten source."""
    match source:
        case ast.Call(
            func=ast.Name(id="_parley_call"), args=[ast.Name(id="list" | "tuple" | "sorted"), whole], keywords=[]
        ) if not isinstance(whole, ast.Starred):
            return _hook("copied_turns", *source.args, ast.Constant(site))
    return _hook("turns", source, ast.Constant(site))


def _names(node: ast.AST, use: type[ast.expr_context]) -> set[str]:
    return {one.id for one in ast.walk(node) if isinstance(one, ast.Name) and isinstance(one.ctx, use)}


def _inherited(body: list[ast.stmt], assigned: set[str]) -> set[str]:
    """The variables that the body may read before it has assigned them."""
    found: set[str] = set()
    for node in body:
        if isinstance(node, ast.If):
            found |= _names(node.test, ast.Load) - assigned
            found |= _inherited(node.body, assigned) | _inherited(node.orelse, assigned)
        else:
            found |= _names(node, ast.Load) - assigned
        if isinstance(node, (ast.Assign, ast.AnnAssign)):
            assigned = assigned | _names(node, ast.Store)
    return found


class _Rewriter(ast.NodeTransformer):
    def __init__(self) -> None:
        self._functions: list[ast.AST] = []  # as they were written
        self._summations: set[tuple[int, int]] = set()
        self._counters: list[ast.AST] = []
        self._is_summing = False
        self._carried: set[str] = set()  # the variables through which a turn of a loop may affect later ones
        self._uncounted: list[ast.AST] = []  # the comprehensions of which only the different results matter

    def visit(self, node: ast.AST) -> Any:
        if isinstance(node, (ast.FunctionDef, ast.Lambda)):
            if not self._functions:
                loops = [one for one in ast.walk(node) if isinstance(one, ast.For)]
                self._summations = {(one.lineno, one.col_offset) for one in loops if _is_summation(one, node)}
                self._counters = little_used_counters(node)
            self._functions.append(node)
            self.generic_visit(node)
            return self._functions.pop()
        if not self._functions:
            return self.generic_visit(node)
        first = self._precaution(node) if isinstance(node, ast.stmt) else None
        made = ast.copy_location(super().visit(node), node)
        return [ast.copy_location(ast.Expr(first), node), made] if first else made

    def _precaution(self, node: ast.stmt) -> ast.Call | None:
        if isinstance(node, (ast.Try, ast.TryStar, ast.With)):
            return _refusal("`try` and `with` are not followed; test with `if` or `in` instead")
        targets = [*getattr(node, "targets", ()), *filter(None, [getattr(node, "target", None)])]
        stores = any(isinstance(part, (ast.Attribute, ast.Subscript)) for one in targets for part in ast.walk(one))
        changes = stores or isinstance(node, (ast.AugAssign, ast.Nonlocal, ast.Global))
        if changes and not self._is_summing:
            return _hook("change")
        return _hook("act") if any(_names(one, ast.Store) & self._carried for one in targets) else None

    def visit_Call(self, node: ast.Call) -> ast.AST:
        name = name_read_by(node.func)
        if name == "super" and not node.args:
            return node
        is_default = name == "setdefault" and len(node.args) == 2 and _is_fresh(node.args[1])
        self._uncounted += node.args if name in _UNCOUNTING and len(node.args) == 1 else []
        self.generic_visit(node)
        if is_default:
            node.args[1] = _hook("fresh", node.args[1])
        if name in _CONSUMERS and node.args and isinstance(first := node.args[0], ast.GeneratorExp):
            node.args[0] = self._over_each(first, first)
        if node in self._counters and not isinstance(node.args[0], ast.Starred):
            return _hook("counted", node.func, *node.args)
        return ast.Call(ast.Name("_parley_call", ast.Load()), [node.func, *node.args], node.keywords)

    def _over_each(self, node: ast.ListComp | ast.GeneratorExp, place: ast.AST) -> ast.expr:
        if any(isinstance(one, ast.NamedExpr) for one in ast.walk(node)):
            return node
        source, node.generators[0].iter = node.generators[0].iter, ast.Name("_parley_source", ast.Load())
        return ast.copy_location(_hook("each", _of_source(ast.copy_location(node, place)), source), place)

    def _visit_comprehension(self, node: ast.ListComp | ast.GeneratorExp | ast.SetComp | ast.DictComp) -> ast.expr:
        self.generic_visit(node)
        for generator in node.generators:
            generator.iter = _turns(generator.iter, id(node))
        if isinstance(node, (ast.ListComp, ast.GeneratorExp)) and node not in self._uncounted:
            node.elt = _hook("act", node.elt, ast.Constant(id(node)))
        return node

    visit_GeneratorExp = _visit_comprehension

    def visit_ListComp(self, node: ast.ListComp) -> ast.AST:
        self._visit_comprehension(node)
        return self._over_each(node, node)

    def visit_SetComp(self, node: ast.SetComp) -> ast.AST:
        self._visit_comprehension(node)
        return _hook("set", self._over_each(ast.ListComp(node.elt, node.generators), node))

    def visit_Set(self, node: ast.Set) -> ast.AST:
        self.generic_visit(node)
        return _hook("set", ast.List(node.elts, ast.Load()))

    def visit_Dict(self, node: ast.Dict) -> ast.AST:
        self.generic_visit(node)
        site = ast.Constant(id(node))
        node.values = [value if key else _hook("keys", value, site) for key, value in zip(node.keys, node.values)]
        node.keys = [key and _hook("key", key, site) for key in node.keys]
        return _hook("searched", node)

    def visit_DictComp(self, node: ast.DictComp) -> ast.AST:
        self._visit_comprehension(node)
        node.key = _hook("key", node.key, ast.Constant(id(node)))
        return _hook("searched", node)

    def visit_Starred(self, node: ast.Starred | ast.YieldFrom) -> ast.AST:
        self.generic_visit(node)
        if not isinstance(getattr(node, "ctx", None), ast.Store):
            node.value = _hook("listed", node.value)
        return node

    visit_YieldFrom = visit_Starred

    def visit_Yield(self, node: ast.Yield | ast.NamedExpr) -> ast.AST:
        self.generic_visit(node)
        node.value = _hook("act", *filter(None, [node.value]))
        return node

    visit_NamedExpr = visit_Yield

    def visit_Delete(self, node: ast.Delete) -> ast.AST:
        self.generic_visit(node)
        for target in node.targets:
            if isinstance(target, ast.Subscript) and isinstance(indexed := target.value, ast.Call):
                indexed.args[0] = _hook("shrunk", indexed.args[0])
        return node

    def visit_Subscript(self, node: ast.Subscript) -> ast.AST:
        self.generic_visit(node)
        node.value = _hook("indexed", node.value, ast.Constant(isinstance(node.ctx, ast.Load)))
        return node

    def visit_BinOp(self, node: ast.BinOp) -> ast.AST:
        self.generic_visit(node)
        if isinstance(node.op, _OF_SETS):
            left = _hook("shrunk", node.left) if isinstance(node.op, ast.Sub) else node.left
            node.left, node.right = _hook("operand", left), _hook("operand", node.right)
        return node

    def visit_AugAssign(self, node: ast.AugAssign) -> ast.AST:
        target = copy.copy(node.target)
        self.generic_visit(node)
        if isinstance(node.op, _OF_SETS):
            target.ctx = ast.Load()
            is_plain = all(isinstance(one, (ast.Name, ast.Attribute, ast.expr_context)) for one in ast.walk(target))
            whole = _hook("shrunk", target) if isinstance(node.op, ast.Sub) else target
            node.value = _hook("searched", node.value, *[whole] * is_plain)
            if not isinstance(node.op, ast.BitOr):
                node.value = _hook("apart", node.value)
            elif is_plain:
                node.value = _hook("merged", node.value, target)
        elif isinstance(node.op, ast.Add):
            node.value = _hook("extension", node.value)
        return node

    def visit_JoinedStr(self, node: ast.JoinedStr) -> ast.AST:
        parts = [one for one in node.values if isinstance(one, ast.FormattedValue)]
        values = [self.visit(one.value) for one in parts]
        for at, part in enumerate(parts):
            part.value = ast.Subscript(ast.Name("_parley_source", ast.Load()), ast.Constant(at), ast.Load())
        return _hook("text", _of_source(node), *values)

    def visit_Assign(self, node: ast.Assign | ast.AnnAssign) -> ast.AST:
        targets = node.targets if isinstance(node, ast.Assign) else [node.target]
        if node.value and any(name_read_by(one) == "plus" for one in ast.walk(node.value)):
            gathering_fields.update(one.attr for at in targets for one in ast.walk(at) if isinstance(one, ast.Attribute))
        is_fresh = node.value and len(targets) == 1 and not isinstance(targets[0], ast.Name) and _is_fresh(node.value)
        self.generic_visit(node)
        if is_fresh and node.value:
            node.value = _hook("fresh", node.value)
        if node.value and any(isinstance(one, (ast.Tuple, ast.List)) for one in targets):
            node.value = _hook("listed", node.value)
        return node

    visit_AnnAssign = visit_Assign

    def visit_Attribute(self, node: ast.Attribute) -> ast.AST:
        self.generic_visit(node)
        if node.attr.startswith("__") and node.attr.endswith("__") and node.attr not in ("__init__", "__name__"):
            node.value = _refusal(f"{node.attr} is not followed; use the operator or isinstance()")
        return node

    def visit_Match(self, node: ast.Match) -> ast.AST:
        has_int = any(isinstance(one, ast.MatchClass) and name_read_by(one.cls) == "int" for one in ast.walk(node))
        node.subject = _hook("subject", self.visit(node.subject), ast.Constant(has_int))
        for case in node.cases:
            pattern, case.pattern = case.pattern, ast.MatchAs()
            self.generic_visit(case)
            case.pattern = pattern
        return node

    def visit_Compare(self, node: ast.Compare) -> ast.AST:
        self.generic_visit(node)
        operands = [node.left, *node.comparators]
        if any(isinstance(one, (ast.Is, ast.IsNot)) for one in node.ops):
            if len(operands) > 2:
                return _refusal("`is` in a chain of comparisons is not followed; join them with `and`")
            same = _hook("is", *operands)
            return same if isinstance(node.ops[0], ast.Is) else ast.UnaryOp(ast.Not(), same)
        if not any(isinstance(one, (ast.In, ast.NotIn)) for one in node.ops):
            return ast.Compare(_hook("operand", node.left), node.ops, [_hook("operand", one) for one in operands[1:]])
        last = _hook("container" if isinstance(node.ops[-1], (ast.In, ast.NotIn)) else "searched", operands.pop())
        operands = [_hook("searched", one) for one in operands]
        return ast.Compare(operands[0], node.ops, [*operands[1:], last])

    def _visit_loop(self, node: ast.For) -> ast.For:
        outer, self._carried = self._carried, self._carried | _inherited(node.body, _names(node.target, ast.Store))
        self.generic_visit(node)
        self._carried = outer
        return node

    def visit_For(self, node: ast.For) -> ast.AST:
        if (node.lineno, node.col_offset) not in self._summations:
            node.iter = _turns(self._visit_loop(node).iter)
            return node
        summing = copy.deepcopy(node)
        additions = _additions(summing.body) or []
        for _, holder, name in additions:
            setattr(holder, name, ast.BinOp(getattr(holder, name), ast.Mult(), ast.Name("_parley_times", ast.Load())))
        self._is_summing = True
        self.generic_visit(summing)
        self._is_summing = False
        self._visit_loop(node)
        test = _hook("is_bag", ast.NamedExpr(ast.Name("_parley_looped", ast.Store()), node.iter))
        node.iter = _turns(looped := ast.Name("_parley_looped", ast.Load()))
        is_keyed = any(isinstance(one, ast.Subscript) for one, _, _ in additions)
        summing.iter = _hook("rows", looped, ast.Constant(is_keyed))
        names = [ast.Name(one.id, ast.Store()) for one in ast.walk(node.target) if isinstance(one, ast.Name)]
        summing.target = ast.Tuple([summing.target, ast.Name("_parley_times", ast.Store())], ast.Store())
        return ast.If(test, [summing, ast.Assign(list(names), _hook("last_element"))], [node])


def compiled(file: str) -> types.CodeType:
    rewritten.add(file)
    with open(file, "rb") as source:
        tree = _Rewriter().visit(ast.parse(source.read(), file))
    code: types.CodeType = compile(ast.fix_missing_locations(tree), file, "exec", dont_inherit=True)
    return code
