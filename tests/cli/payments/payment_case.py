"""How these tests run lightning_network. The first argument of a test is the program."""

import json
import sys
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[3]
sys.path += [str(ROOT / folder) for folder in ("tests", "tests/cli/python", "bench/mutants")]

from python_case import Case

Row = list[list[int]]
TERMS = {
    "base_fee": 10,
    "fee_ppm": 0,
    "expiry_delta": 5,
    "min_htlc": 1,
    "max_htlc": 10**15,
    "slots": 483,
    "max_in_flight": 10**15,
}

# The protocol's own attack alone. It is in about two fifths of a default campaign's runs.
CHEATS = """--set 'attack/strategies=["protocol"]'"""


def channel(a: int, b: int, balance: int = 10_000, **terms: int) -> Row:
    return [[a, balance, *(TERMS | terms).values()], [b, 10_000, *TERMS.values()]]


def payment(payer: int | str, payee: int | str, amount: int, tick: int = 0) -> dict[str, int | str]:
    return {"from": payer, "to": payee, "amount": amount, "tick": tick}


class PaymentCase(Case):
    def experiment(self, top: dict[str, Any] | None = None, **parameters: Any) -> None:
        document = {"protocol": "lightning_network", "t": 0, "network": {"scheduler": "events"}}
        self.write("e.json", document | {"parameters": parameters} | (top or {}))

    def simulate(self, top: dict[str, Any] | None = None, **parameters: Any) -> dict[str, float]:
        """The metrics of runs in which all holds, though perhaps nothing is paid."""
        self.experiment(top, **parameters)
        verdicts = self.parley((0, 3), "simulate e.json")
        del verdicts["payment"]
        self.assertEqual(set(verdicts.values()), {"holds"}, self.said)
        return dict(self.result["metrics"])

    def trace(self) -> list[Any]:
        return [json.loads(line) for line in (self.folder / "out/simulate.trace.jsonl").read_text().splitlines()]

    def sent(self, kind: str) -> list[str]:
        texts = [send["text"] for step in self.trace() for send in step.get("sends", ())]
        return [text for text in texts if text.startswith(kind)]
