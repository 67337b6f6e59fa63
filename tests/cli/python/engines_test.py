"""The engines check one another on the mutants of mutated.py, in Python and in C++. PARLEY_TEST_WHOLE=1 takes all 300.

No search is exhaustive and holds where another has a violation within its scope. No verb acquits a stall that a plain
long run confirms, and none convicts a protocol that is correct.
"""

import collections
import dataclasses
import json
import os
import random
import sys
import unittest
from typing import Any

from python_case import HERE, ROOT, Case

sys.path.insert(0, str(ROOT / "python"))
from mutated_run import Run

COUNT = 300 if os.environ.get("PARLEY_TEST_WHOLE") == "1" else 14

# A guard with - never passes, and one with + always does.
EDITS = {
    "vote": "+no_rival +one_vote -persist -own_value +distinct -whole_quorum +undecided",
    "commit": "-ask -timeout +timeout -refuse +refuse -veto +distinct -whole_quorum +undecided -announce -keep_word",
    "reign": "-same_value -reset +ready -ready -beat -repeat -repair -suspect +suspect -announce +undecided",
}
# The same faults for attack and for explore. No run of the commit has as many messages as may be lost.
FAULTS: dict[str, tuple[dict[str, Any], dict[str, Any]]] = {
    "none": ({}, {}),
    "byzantine": ({"faulty": 1}, {"faulty": 1}),
    "restart": ({"crashes": 1}, {"crashes": 1, "restarts": 1}),
    "loss": ({"loss": True}, {"losses": 16}),
    "duplication": ({"duplication": True}, {"duplications": 1}),
}
KINDS = (
    ("vote", 4, "agreement", ("byzantine", "byzantine", "duplication", "restart")),
    ("reign", 3, "termination", ("none", "loss")),
    ("commit", 3, "agreement", ("none", "restart", "duplication", "loss")),
    ("commit", 3, "termination", ("none", "none", "restart", "loss")),
    ("reign", 2, "agreement", ("none", "restart")),
    ("vote", 3, "agreement", ("none", "restart", "restart", "duplication")),
    ("reign", 2, "termination", ("none", "loss")),
)
SEARCHES = ("--symmetry", "--reduction", "--partial-order", "--engine dfs", "--engine deepening", "--engine bounded")


@dataclasses.dataclass(frozen=True)
class Mutant:
    design: str
    n: int
    property: str
    fault: str
    edits: frozenset[str]
    refuser: int = 9
    repair_ticks: int = 2003
    reads_clock: bool = False

    def parameters(self) -> dict[str, Any]:
        never, always = (sorted(edit[1:] for edit in self.edits if edit[0] == sign) for sign in "-+")
        names = ("design", "refuser", "repair_ticks", "reads_clock")
        return {"size": self.n, "never": never, "always": always} | {name: getattr(self, name) for name in names}

    def experiment(self) -> dict[str, Any]:
        attack, explore = FAULTS[self.fault]
        return {
            "protocol": "mutated",
            "n": self.n,
            "t": int(self.fault == "byzantine"),
            "parameters": self.parameters(),
            "properties": [self.property],
            "attack": {"faulty": 0, "pin": ["all"], "max_steps": 40} | attack,
            "explore": {"faulty": 0, "crashes": 0, "timer_firings": 2, "max_states": 20_000} | explore,
        }

    def stalls(self, lost: int | None = None) -> bool:
        return self.property == "termination" and Run(self.n, self.parameters(), lost).stalls(5 * self.repair_ticks)


def draw_mutants() -> list[Mutant]:
    mutants: list[Mutant] = []
    draws = random.Random(1)
    while len(mutants) < COUNT:
        design, n, name, faults = KINDS[len(mutants) % len(KINDS)]
        edits = draws.sample(EDITS[design].split(), draws.randint(1, 3))
        setting: dict[str, Any] = {"refuser": draws.choice((2, 9))} if design == "commit" else {}
        if (design, name) == ("reign", "termination"):
            # Either remedy hides most other edits.
            edits = edits[:1] + draws.sample(["-repair", "-repeat"], draws.randint(1, 2))
            setting = {"repair_ticks": draws.choice((2003, 20_011, 120_011)), "reads_clock": draws.random() < 0.4}
        if (mutant := Mutant(design, n, name, draws.choice(faults), frozenset(edits), **setting)) not in mutants:
            mutants.append(mutant)
    return mutants


class Engines(Case):
    def verdict(self, line: str, experiment: dict[str, Any], source: str) -> str:
        """Gives "exhaustive" for a property that holds with that strength."""
        self.write("mutant.json", experiment)
        self.parley((0, 1, 3), f"{line} mutant.json --source '{HERE / source}' --quiet")
        (one,) = self.result["verdicts"]
        return "exhaustive" if (one["verdict"], one.get("strength")) == ("holds", "exhaustive") else str(one["verdict"])

    def cover_finding(self, experiment: dict[str, Any]) -> None:
        """Raises the budgets of explore until the latest finding of attack is within them."""
        header, *steps = map(
            json.loads, (self.folder / self.result["findings"][0]["files"][0]).read_text().splitlines()
        )
        self.assertEqual(header["experiment"]["n"], experiment["n"])
        firings = collections.Counter(step["process"] for step in steps if step.get("kind") == "timer")
        arrivals = [
            (step["from"], step["sequence"], step["process"]) for step in steps if step.get("kind") == "deliver"
        ]
        self.assertTrue(firings or arrivals or header["faulty"], steps)
        budgets = experiment["explore"]
        budgets["timer_firings"] = max([budgets["timer_firings"], *firings.values()])
        if "duplications" in budgets:
            budgets["duplications"] = max(1, len(arrivals) - len(set(arrivals)))

    def verdicts(self, mutant: Mutant, number: int) -> dict[str, str]:
        source, twin = ("mutated.py", "mutated") if number % 2 else ("mutated", "mutated.py")
        experiment = mutant.experiment()
        found = {"attack": self.verdict("attack --budget 60", experiment, source)}
        # Termination holds only if no run has used up its timers, so that budget is no part of its scope.
        if found["attack"] == "violated" and mutant.property == "agreement":
            self.cover_finding(experiment)
        found["simulate"] = self.verdict("simulate", experiment | {"max_ticks": 3000}, source)
        found["explore"] = self.verdict("explore --walks 0", experiment, source)
        if not mutant.reads_clock:  # which allows only the bounded search
            search = SEARCHES[number // 2 % len(SEARCHES)]
            found[search] = self.verdict(f"explore --walks 0 {search}", experiment, twin)
        return found

    def test_mutants(self) -> None:
        seen: collections.Counter[str] = collections.Counter()
        for number, mutant in enumerate(draw_mutants()):
            with self.subTest(number=number, experiment=json.dumps(mutant.experiment())):
                found = self.verdicts(mutant, number)
                seen.update(f"{verb} {found[verb]}" for verb in ("attack", "explore", "simulate"))
                if "violated" in found.values():
                    self.assertNotIn("exhaustive", found.values(), found)
                    # A bounded pass is wrong too, since the budgets cover the finding.
                    self.assertNotIn("holds", [found[verb] for verb in found.keys() - {"attack", "simulate"}], found)
                if mutant.stalls():
                    seen[f"stall {found['attack']}"] += 1
                    self.assertLessEqual(set(found.values()), {"violated", "unknown"}, found)
                elif mutant.fault == "loss" and any(mutant.stalls(lost) for lost in range(6)):
                    seen[f"stall {found['attack']}"] += 1
                    del found["simulate"]  # which loses nothing
                    self.assertLessEqual(set(found.values()), {"violated", "unknown"}, found)
        print(COUNT, "mutants:", dict(sorted(seen.items())))
        for outcome in ("explore exhaustive", "explore violated", "attack holds", "attack violated", "stall violated"):
            self.assertGreaterEqual(seen[outcome], COUNT // 10, outcome)

    def test_correct_protocols_pass(self) -> None:
        slow = Mutant("reign", 3, "termination", "loss", frozenset({"-repeat"}), repair_ticks=20_011)
        originals = [Mutant(design, n, name, faults[0], frozenset()) for design, n, name, faults in KINDS[:4]]
        for mutant in [slow, *originals]:
            with self.subTest(mutant=mutant):
                self.assertFalse(mutant.stalls())
                self.assertEqual(self.verdict("attack --budget 60", mutant.experiment(), "mutated"), "holds")
                self.assertNotEqual(self.verdict("explore", mutant.experiment(), "mutated"), "violated")


unittest.main()
