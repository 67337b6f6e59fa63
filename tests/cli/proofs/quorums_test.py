"""A quorum as one step, in `verify` and in `explore`: quorums_test.py PROGRAM [unittest options]."""

import sys
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS), str(TESTS / "cli/python")]
from python_case import ROOT, Case
from sample_size import only_whole, small_or_whole
from tiny import FLAWED, tiny
from variants import VARIANTS

HERE = Path(__file__).resolve().parent
VIEWS = ROOT / "examples/python/views"
STARTER = ROOT / "examples/python/starter/starter.py"
ONE_VIEW_CHANGE = "--set explore/faulty=1 --set explore/timer_firings={} --set 'properties=[\"agreement\"]'"
PATIENT = "--timeout 800"  # the default limits are of wall time, and the machine may be loaded

# Each is a protocol, and the text that a flaw replaces with other text. The expectations are model-labelled.
FLAWS = [
    ("simplex", "if vote.view == self.view and not self.is_over:", "if vote.view == self.view:"),
    ("simplex", "if all(view in self.skipped for view in range(first, self.view)):", "if first <= self.view:"),
    ("pbft", "ViewChange(view, self.prepared)", "ViewChange(view, Certificate())"),
    ("pbft", "view <= last) >= self.quorum()", "view <= last) > self.t"),
    ("tendermint", "self.locked = self.locked if vote.value is None else vote", "pass"),
    ("tendermint", " or not valid.has(self.quorum(), of=self.n)", ""),
]
# The condensed automaton leaves these variants open. They are small, so by default they get invariants and a verdict.
LEFT_OPEN = ("bracha_equal", "two_step", "two_step_5t1", "two_step_half", "crusader", "crusader_relay_2")
PROTOCOLS = small_or_whole(["pbft"], ["simplex", "pbft", "tendermint"])


class Quorums(Case):
    def test_agreement_over_two_views_is_proved(self):
        for name in PROTOCOLS:
            with self.subTest(name):
                self.parley(0, f"verify {VIEWS / name}.py --spec agreement {PATIENT}", "t >= 1")
                self.assertEqual(self.result["strength"], "proved")

    @only_whole
    def test_planted_flaws_are_refuted_by_runs_of_the_code(self):
        for name, old, new in FLAWS:
            self.write("flawed.py", (VIEWS / f"{name}.py").read_text())
            self.edit("flawed.py", old, new)
            lines = {"verify": "--spec agreement", "explore": ONE_VIEW_CHANGE.format(3)}
            for verb in lines:
                with self.subTest(f"{verb} {name}: {new}"):
                    self.assertEqual(self.parley(1, f"{verb} flawed.py {lines[verb]} {PATIENT}")["agreement"], "violated")
                    self.parley(1, f"test out/{verb}-agreement-counterexample.scenario --source flawed.py --strict")

    @only_whole
    def test_explore_finishes_a_view_change(self):
        for file in [VIEWS / f"{name}.py" for name in PROTOCOLS] + [HERE / "protocols/locked.py"]:
            with self.subTest(file.stem):
                self.parley(0, f"explore {file} {ONE_VIEW_CHANGE.format(3)} {PATIENT}", "Byzantine {0}", "forgets who is in a tally")

    def test_explore_keeps_to_the_budget_of_timers(self):
        self.write("locked.py", (HERE / "protocols/locked.py").read_text())
        self.edit("locked.py", "self.lock is None or self.lock.bit == bit", "True")
        self.parley(0, f"explore locked.py --engine quorums {ONE_VIEW_CHANGE.format(0)}", "kept timers from firing")
        self.parley(1, f"explore locked.py {ONE_VIEW_CHANGE.format(1)}", "by a run of the code")
        self.parley(1, "replay out/explore-agreement-counterexample.trace.jsonl --source locked.py")

    def test_what_the_automaton_lacks_is_refused(self):
        self.parley(2, f"explore {STARTER} --engine quorums --set explore/losses=1", "does not support explore/losses")
        self.parley(3, f"explore {STARTER} --engine quorums --set t=0", "covers only t >= 1")

    def test_the_condensed_automaton_proves_only_what_is_right(self):
        for name, base, flaw, *edits in small_or_whole([one for one in VARIANTS if one[0] == "bracha"], VARIANTS):
            with self.subTest(name):
                self.write("variant.py", (STARTER if base == "starter" else HERE / f"protocols/{base}.py").read_text())
                for old, new in zip(edits[::2], edits[1::2]):
                    self.edit("variant.py", old, new)
                verdicts = self.parley((0, 1, 3), "verify variant.py --engine quorums")
                self.assertNotIn("automaton lacks", self.said)
                notes = {one["property"]: one.get("note", "") for one in self.result["verdicts"]}
                safety = {key: verdict for key, verdict in verdicts.items() if "only safety" not in notes[key]}
                if base == "bosco":  # only an invariant shows that it emits once
                    self.assertIn("too many orders", notes["agreement"])
                elif name in LEFT_OPEN and flaw:
                    self.assertEqual(safety[flaw], "unknown")
                elif name in LEFT_OPEN:
                    self.assertEqual(set(safety.values()) - {"holds"}, {"unknown"})
                elif flaw:
                    self.assertEqual(safety.get(flaw, "violated"), "violated")
                else:
                    self.assertEqual(set(safety.values()), {"holds"})

    @only_whole
    def test_no_tiny_flaw_gets_past_it(self):
        for name, wanted, members, handler in FLAWED:
            with self.subTest(name):
                self.write("tiny.py", tiny(members, handler))
                self.assertNotEqual(self.parley((1, 3), f"verify tiny.py --engine quorums --spec {wanted}")[wanted], "holds")
                if name not in ("value_as_an_index", "length_of_a_generator"):  # only the runs after a proof show these
                    self.assertNotIn("automaton lacks", self.said)


if __name__ == "__main__":
    unittest.main(verbosity=2)
