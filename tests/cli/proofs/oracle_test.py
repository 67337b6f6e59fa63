"""Proofs of generated protocols against explore, attack and random runs: oracle_test.py PROGRAM [unittest options].

PARLEY_GENERATED_PROTOCOLS gives the seeds of the broadcasts, as in 0:500. PARLEY_GENERATED_VIEWS gives those with views.
"""

import collections
import os
import random
import sys
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS), str(TESTS / "cli/python"), str(TESTS.parent / "python")]
from generated import generated, generated_with_views
from python_case import Case
from real_runs import Automaton, check_run
from sample_size import small_or_whole

SEEDS = range(*map(int, os.environ.get("PARLEY_GENERATED_PROTOCOLS", small_or_whole("0:1", "0:500")).split(":")))
VIEW_SEEDS = range(*map(int, os.environ.get("PARLEY_GENERATED_VIEWS", small_or_whole("0:0", "0:50")).split(":")))


class Oracle(Case):
    def search_for_violation(self, file, proved, resilience):
        def search(verb, t, options):
            self.write("e.json", {"protocol": file.stem, "n": resilience * t + 1, "t": t, "properties": proved})
            verdicts = self.parley((0, 1, 3), f"{verb} e.json --source {file.name} {options}")
            self.assertNotIn("violated", verdicts.values(), self.said)

        fault = "crashes" if "tolerates_byzantine = False" in file.read_text() else "faulty"
        search("explore", 1, f"--engine bfs --partial-order --max-states 3000 --set explore/{fault}=1")
        search("attack", 1, "--budget 60")
        search("attack", 2, "--budget 15")

    def verdicts_of_both_automata(self, file, seen, options=""):
        """A violation is a run of the code, so it refutes what the other automaton has proved. The last has invariants."""
        found = []
        for engine in ("quorums", "auto"):
            verdicts = self.parley((0, 1, 3), f"verify {file.name} --engine {engine} {options}")
            self.assertNotIn("automaton lacks", self.said)
            notes = {one["property"]: one.get("note", "") for one in self.result["verdicts"]}
            found.append({name: verdict for name, verdict in verdicts.items() if "only safety" not in notes[name]})
            seen.update(f"{engine}: property {one}" for one in found[-1].values())
            if len(SEEDS) > 10 and (open_ := {notes[name] for name, one in found[-1].items() if one == "unknown"}):
                print(file.stem, engine, open_)
        seen[self.result["verdict"]] += 1
        both = {name: {verdicts.get(name) for verdicts in found} for name in found[0] | found[1]}
        self.assertFalse([name for name, verdicts in both.items() if {"holds", "violated"} <= verdicts], both)
        return [name for name, verdicts in both.items() if "holds" in verdicts]

    @unittest.skipUnless(VIEW_SEEDS, "not in the sample")
    def test_nothing_with_views_is_proved_that_another_engine_refutes(self):
        seen = collections.Counter()
        for seed in VIEW_SEEDS:
            file = self.folder / f"v{seed}.py"
            with self.subTest(seed=seed):
                file.write_text(generated_with_views(seed))
                is_proved = self.verdicts_of_both_automata(file, seen, "--spec agreement")
                self.write("e.json", {"protocol": file.stem, "n": 4, "t": 1, "properties": ["agreement"]})
                budgets = "--set explore/faulty=1 --set explore/timer_firings=1"
                explored = self.parley((0, 1, 3), f"explore e.json --source {file.name} --engine quorums {budgets}")
                seen[f"explore: {explored['agreement']}"] += 1
                self.assertFalse(is_proved and explored["agreement"] == "violated")
                if explored["agreement"] == "holds":
                    # A campaign also tries other sizes, of which only a proof speaks.
                    size = "" if is_proved else """--set 'attack/pin=["n","t"]'"""
                    self.parley((0, 3), f"attack e.json --source {file.name} --budget 100 {size}")
        print(dict(seen))
        self.assertTrue(seen["holds"] and seen["violated"], seen)

    def test_nothing_is_proved_that_another_engine_refutes(self):
        seen = collections.Counter()
        for seed in SEEDS:
            file, text = self.folder / f"g{seed}.py", generated(seed)
            with self.subTest(seed=seed):
                file.write_text(text)
                if proved := self.verdicts_of_both_automata(file, seen):
                    self.search_for_violation(file, proved, 2 if "resilience = 2" in text else 3)
                model = (self.folder / f"out/verify-{file.stem}.ta").read_text()
                if "handlers_return" not in model:
                    for n, t in ((4, 1), (5, 1), (7, 2)):
                        seen["moves"] += check_run(file, Automaton(model), n, t, random.Random(seed))
        print(dict(seen))
        self.assertTrue(seen["auto: property holds"] and seen["auto: property violated"] and seen["moves"], seen)


if __name__ == "__main__":
    unittest.main(verbosity=2)
