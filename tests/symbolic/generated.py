"""Random specifications, each with the same meaning in TLA+ and in Quint. No term in them is undefined.

A rule is a text for each language. In it, `$int` is a random expression of that type, and `$int2` another one. `_x` and
`_y` are new names, and an expression such as `$bool_x` or `$int_m` may use the integer `_x` or the message `_m`.
"""

import random
import re

STEPS = 4
INVARIANTS = [f"Inv{number}" for number in range(8)]
QUINT_TYPES = {
    "int": "int",
    "bool": "bool",
    "str": "str",
    "set": "Set[int]",
    "seq": "List[int]",
    "fun": "int -> int",
    "part": "int -> int",
    "msg": "Message",
    "msgs": "Set[Message]",
    "log": "List[Message]",
    "sets": "Set[Set[int]]",
    "table": "int -> Set[int]",
    "option": "Option",
    "certs": "Set[(int, int -> Set[int], Set[Message])]",
}
LEAVES = r"""
int ; 0 ; 0
int ; 1 ; 1
int ; 2 ; 2
int ; 3 ; 3
bool ; TRUE ; true
bool ; FALSE ; false
str ; "a" ; "a"
str ; "b" ; "b"
set ; {} ; NoInts
set ; {1} ; Set(1)
set ; {0, 2} ; Set(0, 2)
seq ; <<>> ; NoItems
seq ; <<1, 0>> ; [1, 0]
fun ; [_x \in 0..2 |-> 0] ; 0.to(2).mapBy(_x => 0)
fun ; [_x \in 0..2 |-> _x] ; Map(0 -> 0, 2 -> 2, 1 -> 1)
part ; <<>> ; NoInts.mapBy(_x => 0)
part ; <<2>> ; Set((1, 2)).setToMap()
msg ; [kind |-> "a", n |-> 0] ; {kind: "a", n: 0}
msgs ; {} ; NoInts.map(_x => {kind: "a", n: 0})
msgs ; {[n |-> 1, kind |-> "b"]} ; Set({n: 1, kind: "b"})
log ; <<[kind |-> "b", n |-> 2]>> ; [{kind: "b", n: 2}]
sets ; {{}} ; Set(NoInts)
table ; [_x \in 0..2 |-> {}] ; 0.to(2).mapBy(_x => NoInts)
option ; [none |-> 0] ; None
certs ; {} ; NoInts.map(_x => (0, Map(0 -> NoInts), Set({kind: "a", n: 0})))
"""
RULES = r"""
int ; $int + 1 ; $int + 1
int ; $int - $int2 ; $int - $int2
int ; ($int + $int2) % 4 ; Mod($int + $int2, 4)
int ; ($int * $int2) % 5 ; Mod($int * $int2, 5)
int ; $int \div 2 ; ($int - Mod($int, 2)) / 2
int ; 2 ^ ($int % 3) ; 2 ^ Mod($int, 3)
int ; Cardinality($set) ; $set.size()
int ; Cardinality($msgs) ; $msgs.size()
int ; Cardinality($sets) ; $sets.size()
int ; Cardinality($certs) ; $certs.size()
int ; Len($seq) ; $seq.length()
int ; Len($log) ; $log.length()
int ; Sum($set) ; $set.fold(0, (_x, _y) => _x + _y)
int ; Alternate($seq) ; $seq.foldl([], (_x, _y) => [_y].concat(_x)).foldl(0, (_x, _y) => _y - _x)
int ; Triangle[$int % 4] ; range(0, Mod($int, 4) + 1).foldl(0, (_x, _y) => _x + _y)
int ; Twice(LAMBDA _x : $int_x, $int) ; Twice(_x => $int_x, $int)
int ; CHOOSE _x \in $set \cup {0} : \A _y \in $set \cup {0} : _y <= _x ; $set.fold(0, Larger)
int ; $fun[$int % 3] ; $fun.get(Mod($int, 3))
int ; $msg.n ; $msg.n
int ; IF $int \in DOMAIN $part THEN $part[$int] ELSE 0 ; if ($part.keys().contains($int)) $part.get($int) else 0
int ; IF $int + 1 \in DOMAIN $seq THEN $seq[$int + 1] ELSE 1 ; if ($int.in($seq.indices())) $seq[$int] else 1
int ; IF "some" \in DOMAIN $option THEN $option.some ELSE $int ; match $option { Some(_x) => _x | _ => $int }
int ; CASE $bool -> $int [] $bool2 -> $int2 [] OTHER -> 2 ; if ($bool) $int else if ($bool2) $int2 else 2
int ; LET _x == $int IN $int_x + _x ; { val _x = $int { $int_x + _x } }
bool ; $int < $int2 ; $int < $int2
bool ; $int >= $int2 ; $int >= $int2
bool ; ~$bool ; not($bool)
bool ; $bool /\ $bool2 ; $bool and $bool2
bool ; $bool \/ $bool2 ; $bool or $bool2
bool ; $bool => $bool2 ; $bool implies $bool2
bool ; $bool <=> $bool2 ; $bool iff $bool2
bool ; $int \in $set ; $int.in($set)
bool ; $int \in Nat \ {1} ; $int.in(Nat) and $int != 1
bool ; $msg \notin $msgs ; not($msgs.contains($msg))
bool ; $set \in $sets ; $set.in($sets)
bool ; $set \subseteq $set2 ; $set.subseteq($set2)
bool ; $certs \subseteq $certs2 ; $certs.subseteq($certs2)
bool ; $seq \in Seq($set) ; $seq.select(_x => _x.in($set)) == $seq
bool ; $part \in [$set -> 0..2] ; $part.keys() == $set and $set.forall(_x => $part.get(_x).in(0.to(2)))
bool ; $table \in [0..2 -> SUBSET $set] ; $table.in(0.to(2).setOfMaps($set.powerset()))
bool ; $msg \in [kind : STRING, n : $set] ; $msg.n.in($set)
bool ; \E _x \in $set : $bool_x ; $set.exists(_x => $bool_x)
bool ; \A _m \in $msgs : $bool_m ; $msgs.forall(_m => $bool_m)
bool ; \E _s \in SUBSET Small($set) : $bool_s ; Small($set).powerset().exists(_s => $bool_s)
bool ; \A _s \in $sets : $bool_s ; $sets.forall(_s => $bool_s)
bool ; \A <<_x, _y>> \in $set \X $set2 : _x <= _y ; tuples($set, $set2).forall(((_x, _y)) => _x <= _y)
str ; $msg.kind ; $msg.kind
set ; $set \cup {$int} ; $set.union(Set($int))
set ; $set \cap $set2 ; $set.intersect($set2)
set ; $set \ {$int} ; $set.exclude(Set($int))
set ; ($int % 2)..(($int2 % 3) + 1) ; Mod($int, 2).to(Mod($int2, 3) + 1)
set ; {_x \in $set : $bool_x} ; $set.filter(_x => $bool_x)
set ; {$int_m : _m \in $msgs} ; $msgs.map(_m => $int_m)
set ; UNION $sets ; $sets.flatten()
set ; UNION {_x[2][_x[1] % 3] : _x \in $certs} ; $certs.map(_x => _x._2.get(Mod(_x._1, 3))).flatten()
set ; DOMAIN $part ; $part.keys()
set ; $table[$int % 3] ; $table.get(Mod($int, 3))
seq ; Append($seq, $int) ; $seq.append($int)
seq ; Short($seq) \o $seq2 ; Short($seq).concat($seq2)
seq ; IF $seq = <<>> THEN <<$int>> ELSE Tail($seq) ; if ($seq == []) [$int] else $seq.tail()
seq ; SelectSeq($seq, LAMBDA _x : $bool_x) ; $seq.select(_x => $bool_x)
seq ; [$seq EXCEPT ![2] = $int] ; if ($seq.length() < 2) $seq else $seq.replaceAt(1, $int)
fun ; [$fun EXCEPT ![$int % 3] = @ + 1] ; $fun.setBy(Mod($int, 3), _x => _x + 1)
fun ; [$fun EXCEPT ![$int % 3] = $int2, ![0] = @ - 1] ; $fun.set(Mod($int, 3), $int2).setBy(0, _x => _x - 1)
fun ; [_x \in 0..2 |-> $int_x] ; 0.to(2).mapBy(_x => $int_x)
part ; Put($part, $int, $int2) ; $part.put($int, $int2)
part ; [_x \in $set |-> $int_x] ; $set.mapBy(_x => $int_x)
msg ; [kind |-> $str, n |-> $int] ; {kind: $str, n: $int}
msg ; [$msg EXCEPT !.n = $int] ; {...$msg, n: $int}
msg ; Head($log) ; $log.head()
msgs ; $msgs \cup {$msg} ; $msgs.union(Set($msg))
msgs ; $msgs \ {$msg} ; $msgs.exclude(Set($msg))
msgs ; {_m \in $msgs : $bool_m} ; $msgs.filter(_m => $bool_m)
msgs ; [kind : {$str}, n : $set] ; $set.map(_x => {kind: $str, n: _x})
log ; Append($log, $msg) ; $log.append($msg)
log ; Append(Tail($log), $msg) ; $log.tail().append($msg)
log ; [$log EXCEPT ![1].n = $int] ; $log.replaceAt(0, {...$log[0], n: $int})
sets ; $sets \cup {$set} ; $sets.union(Set($set))
sets ; $sets \ {$set} ; $sets.exclude(Set($set))
sets ; SUBSET Small($set) ; Small($set).powerset()
table ; [$table EXCEPT ![$int % 3] = @ \cup {$int2}] ; $table.setBy(Mod($int, 3), _x => _x.union(Set($int2)))
table ; [_x \in 0..2 |-> $set_x] ; 0.to(2).mapBy(_x => $set_x)
option ; [some |-> $int] ; Some($int)
certs ; $certs \cup {<<$int, $table, $msgs>>} ; $certs.union(Set(($int, $table, $msgs)))
certs ; {_x \in $certs : _x[2] # $table} ; $certs.filter(_x => _x._2 != $table)
action ; $bool /\ $action ; all { $bool, $action }
action ; $action \/ $action2 ; any { $action, $action2 }
action ; IF $bool THEN $action ELSE $action2 ; if ($bool) $action else $action2
action ; \E _x \in 0..2 : $action_x ; { nondet _x = 0.to(2).oneOf() all { $action_x } }
action ; \E _x \in $set : $action_x ; { nondet _x = $set.oneOf() all { $action_x } }
action ; \E _m \in $msgs : $action_m ; { nondet _m = $msgs.oneOf() all { $action_m } }
action ; \E _s \in $sets : $action_s ; { nondet _s = $sets.oneOf() all { $action_s } }
action ; \E _p \in [Small($set) -> 0..1] : $action_p ; { nondet _p = Bits($set).oneOf() all { $action_p } }
"""
BOUND_TYPES = {"x": "int", "m": "msg", "s": "set", "p": "part"}
TLA_PRELUDE = r"""EXTENDS Integers, Sequences, FiniteSets
RECURSIVE Sum(_), Alternate(_)
Sum(s) == IF s = {} THEN 0 ELSE LET e == CHOOSE e \in s : TRUE IN e + Sum(s \ {e})
Alternate(s) == IF s = <<>> THEN 0 ELSE Head(s) - Alternate(Tail(s))
Triangle[n \in Nat] == IF n = 0 THEN 0 ELSE n + Triangle[n - 1]
Twice(F(_), n) == F(F(n))
Small(s) == s \cap 0..2
Short(s) == IF Len(s) > 2 THEN SubSeq(s, 2, 3) ELSE s
Put(f, k, v) == [e \in DOMAIN f \cup {k} |-> IF e = k THEN v ELSE f[e]]
Become(v, e) == v' = e
"""
QUINT_PRELUDE = """module prelude {
type Message = {kind: str, n: int}
type Option = Some(int) | None
pure val NoInts: Set[int] = Set()
pure val NoItems: List[int] = []
pure def Mod(a: int, b: int): int = (a % b + b) % b
pure def Larger(a: int, b: int): int = if (a < b) b else a
pure def Twice(f: (int) => int, n: int): int = f(f(n))
pure def Small(s: Set[int]): Set[int] = s.intersect(0.to(2))
pure def Bits(s: Set[int]): Set[int -> int] = Small(s).setOfMaps(0.to(1))
pure def Short(s: List[int]): List[int] = if (s.length() > 2) s.slice(1, 3) else s
}
"""


def rules_of(table, kind):
    return [
        line.split(" ; ")[1:]
        for line in table.splitlines()
        if line.startswith(kind + " ;")
    ]


class Writer:
    """The same seed makes the same draws in both languages."""

    def __init__(self, seed, is_quint):
        self.random = random.Random(seed)
        self.is_quint = is_quint
        self.names = 0
        kinds = ["int", *self.random.sample(list(QUINT_TYPES), 3)]
        if "certs" in kinds:
            kinds[1:] = ["certs", "table", "msgs"]
        self.variables = [(f"v{at}", kind) for at, kind in enumerate(kinds)]

    def fill(self, rule, depth, scope):
        self.names += 1
        suffix = str(self.names)
        hole = r"\$([a-z]+)2?(?:_([a-z]))?"
        parts = {}
        for match in re.finditer(hole, rule[0]):
            bound = [(match[2] + suffix, BOUND_TYPES[match[2]])] * 3 if match[2] else []
            parts[match[0]] = parts.get(match[0]) or self.expression(
                match[1], depth, scope + bound
            )
        text = re.sub(r"\b_([a-z])\b", r"\g<1>" + suffix, rule[self.is_quint])
        return "(" + re.sub(hole, lambda match: parts[match[0]], text) + ")"

    def expression(self, kind, depth, scope):
        draw = self.random
        if kind == "action":
            return (
                self.fill(draw.choice(rules_of(RULES, kind)), depth - 1, scope)
                if depth > 1
                else self.updates(scope)
            )
        names = [name for name, its in scope if its == kind]
        if names and draw.random() < (0.8 if depth <= 0 else 0.4):
            return draw.choice(names)
        if depth <= 0:
            return self.fill(draw.choice(rules_of(LEAVES, kind)), 0, scope)
        return self.compound(kind, depth, scope)

    def compound(self, kind, depth, scope):
        rules = rules_of(RULES, kind)
        rules += [
            rule
            for rule in rules
            for _, its in scope
            if its != "int" and re.search(rf"\${its}\b", rule[0])
        ] * 2
        rules.append(
            (
                f"IF $bool THEN ${kind} ELSE ${kind}2",
                f"if ($bool) ${kind} else ${kind}2",
            )
        )
        if kind == "bool":
            rules += [
                (f"${its} = ${its}2", f"${its} == ${its}2") for _, its in self.variables
            ] * 2
        return self.fill(self.random.choice(rules), depth - 1, scope)

    def conjunction(self, parts):
        return (
            "all { " + ", ".join(parts) + " }"
            if self.is_quint
            else "(" + " /\\ ".join(parts) + ")"
        )

    def updates(self, scope):
        parts = []
        for name, kind in self.variables:
            value = (
                self.compound(kind, 2, scope) if self.random.random() < 0.5 else name
            )
            forms = [
                f"{name}' = {value}",
                f"Become({name}, {value})",
                f"{name}' \\in {{{value}}}",
            ]
            form = self.random.choice(
                forms + [f"UNCHANGED <<{name}>>"] * 3 * (value == name)
            )
            parts.append(forms[0] if self.is_quint else form)
        return self.conjunction(parts)

    def invariant(self):
        number = self.random.randrange(1, 6)
        rules = [
            (f"$int # {number}", f"$int != {number}"),
            (f"v0 < {number} \\/ $bool", f"v0 < {number} or $bool"),
        ]
        rules.append(
            (f"v0 # {number} \\/ $int = $int2", f"v0 != {number} or $int == $int2")
        )
        return self.fill(self.random.choice(rules), 2, self.variables)

    def module(self, name):
        scope, prime = self.variables, "'" * self.is_quint
        first = [
            f"{one}{prime} = {self.expression(kind, 1, []) if one != 'v0' else 0}"
            for one, kind in scope
        ]
        actions = {
            f"Act{at}": self.expression("action", 3 - at, scope) for at in range(2)
        }
        count = ["v0' = v0 + 1"] + [f"{one}' = {one}" for one, _ in scope[1:]]
        actions["Count"] = self.conjunction([self.compound("bool", 2, scope), *count])
        invariants = {one: self.invariant() for one in INVARIANTS}
        if self.is_quint:
            actions |= {
                "init": self.conjunction(first),
                "step": "any { Act0, Act1, Count }",
            }
            lines = [f"var {one}: {QUINT_TYPES[kind]}" for one, kind in scope]
            lines += [f"action {one} = {text}" for one, text in actions.items()]
            lines += [f"val {one} = {text}" for one, text in invariants.items()]
            return "\n".join([f"module {name} {{", "import prelude.*", *lines, "}\n"])
        actions |= {"Init": self.conjunction(first), "Next": "Act0 \\/ Act1 \\/ Count"}
        lines = [f"{one} == {text}" for one, text in (actions | invariants).items()]
        return "\n".join(
            [
                f"---- MODULE {name} ----",
                TLA_PRELUDE + "VARIABLES v0, v1, v2, v3",
                *lines,
                "====\n",
            ]
        )


def module(seed, is_quint=False):
    return Writer(seed, is_quint).module(f"Random{seed}")
