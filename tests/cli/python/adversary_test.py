"""The adversary follows what handlers compare, and learns no secret that way."""

import unittest

from declared_cases import DeclaredCases
from python_case import HERE, ROOT, Case

ORDER = """
    @message
    class Order:
        kind: str
        price: int
        fee: int
        total: int
        share: float"""
TRADER = """
    password: Parameter[str]
    key: Parameter[int]
    def on_start(self): self.emit(0); self.broadcast(Order("buy", 1, 2, 3, 0.5))
    def on_order(self, sender, m: Order):
        if %s: self.emit(1)"""


class Declared(DeclaredCases, Case):
    declared_source = HERE / "kits/declared.py"

    def test_real_nodes_toss_the_coin(self):
        self.declared(0, "coin", verb="up")


class Comparisons(Case):
    def trade(self, status, condition, runs):
        secrets = {"password": "swordfish", "key": 4_611_686_018_427_387}
        self.pings(
            status, top=ORDER, members=TRADER % condition, verb=f"attack --budget {runs}", t=1, parameters=secrets
        )

    def test_edits_that_must_agree(self):
        self.trade(1, "m.kind == 'refund' and 70_000 < m.price < 70_009 and m.fee + m.price == m.total", 20_000)

    def test_floats_and_lookups(self):
        self.trade(1, "0.731 < m.share < 0.732", 5000)
        self.trade(1, "{'refund': 1}.get(m.kind)", 5000)

    def test_secrets_stay_secret(self):
        self.trade(0, "m.kind == self.password or m.price == self.key or m.fee - self.key == 0", 500)


class Papers(Case):
    def test_scenarios_show_the_flaws(self):
        for name in ("jolteon", "lanes"):
            for file in (ROOT / "examples/python/papers" / name).glob("*.scenario"):
                self.parley(1, f"test '{file}' --source '{file.parent}'", "is violated")

    def test_flaws_are_found_and_corrections_hold(self):
        for name, flaw in [("lanes", "funds_per_lane"), ("jolteon", "gap_commit"), ("simplex", ""), ("minimmit", "")]:
            folder = ROOT / "examples/python/papers" / name
            line = f"attack '{folder}/experiment.json' --source '{folder}' --effort 600"
            self.parley(0, f"{line} --budget 12")
            if flaw:
                self.parley(1, f"{line} --set parameters/flaw={flaw}")


unittest.main()
