"""Random small specifications with fairness and a temporal property, in the forms that TLC accepts."""

import random

CONFIG = "SPECIFICATION Spec PROPERTY Live CHECK_DEADLOCK FALSE"
PROPERTIES = [
    "<>{p}",
    "[]<>{p}",
    "<>[]{p}",
    "{p} ~> {q}",
    "[]({p} => <>[]{q})",
    "([]<>{p}) => ([]<>{q})",
    "(<>[]{p}) \\/ (<>{q})",
    "<>({p} /\\ <>{q})",
    "[]<><<A1>>_vars",
    "<>[][~A2]_vars",
    "WF_vars(A0)",
    "SF_x(A1)",
    "\\A i \\in 0..2 : (x = i) ~> (x # i \\/ {q})",
    "\\E i \\in 0..2 : <>[](y # i)",
]


def module(seed: int) -> str:
    draw = random.Random(seed)

    def predicate() -> str:
        return f"({draw.choice(['x', 'y', 'x + y'])} {draw.choice(['=', '#', '#', '>='])} {draw.randrange(3)})"

    def update(name: str) -> str:
        return draw.choice(
            [
                f"= {name}",
                f"= ({name} + 1) % 3",
                f"= {draw.randrange(3)}",
                "\\in {x, y}",
            ]
        )

    lines = [
        f"---- MODULE Temporal{seed} ----",
        "EXTENDS Naturals",
        "VARIABLES x, y",
        "vars == <<x, y>>",
    ]
    lines += [
        f"A{at} == {predicate()} /\\ x' {update('x')} /\\ y' {update('y')}"
        for at in range(4)
    ]
    lines += [
        "Next == A0 \\/ A1 \\/ A2 \\/ A3",
        "Spec == x = 0 /\\ y \\in 0..1 /\\ [][Next]_vars",
    ]
    for action in draw.sample(["A0", "A1", "A2", "A3", "Next"], draw.randrange(1, 5)):
        lines[-1] += (
            f" /\\ {draw.choice('WS')}F_{draw.choice(['vars', 'vars', 'y'])}({action})"
        )
    lines.append(
        "Live == " + draw.choice(PROPERTIES).format(p=predicate(), q=predicate())
    )
    return "\n".join([*lines, "====\n"])
