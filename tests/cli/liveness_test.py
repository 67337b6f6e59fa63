"""Temporal properties of first-order models: liveness_test.py PROGRAM [unittest options].

PARLEY_RANDOM_MODELS sets the number of generated models.
"""

import collections
import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from enabled_steps import model_with_true_claim
from fair_cycles import RESTRICTIONS, Problem

sys.path.append(str(Path(__file__).resolve().parents[1]))
from sample_size import small_or_whole

PROGRAM = Path(sys.argv.pop(1)).resolve()
ROOT = Path(__file__).resolve().parents[2]
MODELS = ROOT / "models/first_order"
SHIPPED = [*sorted((ROOT / "examples/liveness").glob("*.pyv")),
           *(MODELS / f"{name}.pyv" for name in ("bracha", "multi_paxos", "tendermint"))]
SEEDS = range(int(os.environ.get("PARLEY_RANDOM_MODELS", small_or_whole("30", "60"))))
MARKING = """sort s
immutable relation lt(s, s)
mutable relation p(s)
init !p(X)
transition mark(x: s) modifies p !p(x) & (p'(X) <-> p(X) | X = x)
"""
ALL_MARKED = "liveness [l] { assume weak mark(X) show eventually forall X. p(X) rank each X. !p(X) helpful weak mark(X) }"


class LivenessTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)

    def parley(self, statuses, text, *words):
        result = self.folder / "result.json"
        done = subprocess.run([PROGRAM, *words, "--threads=1", "--json", result], cwd=self.folder, text=True,
                              check=False, capture_output=True)
        self.said = done.stdout + done.stderr
        self.assertIn(done.returncode, statuses, self.said)
        self.assertIn(text, self.said)
        return None if done.returncode == 2 else json.loads(result.read_text())

    def verify(self, statuses, text, model, *words):
        (self.folder / "m.pyv").write_text(model)
        return self.parley(statuses, text, "verify", "m.pyv", *words)


class Shipped(LivenessTest):
    def test_all_are_proved_and_cvc5_agrees(self):
        self.parley([0], "assumes finite place, fair_clear, fair_borrow", "verify", *SHIPPED, "--certificate=proofs")
        self.assertNotRegex(self.said, "warning|may discard")
        self.assertTrue((self.folder / "proofs/ticket-no_starvation-rank-stutter.smt2").exists())
        if not shutil.which("cvc5"):
            self.skipTest("cvc5 is not installed")
        for file in sorted((self.folder / "proofs").iterdir())[::small_or_whole(21, 1)]:
            self.assertEqual(subprocess.check_output(["cvc5", "--rlimit=5000000", file], text=True), "unsat\n", file)

    def test_each_fairness_assumption_is_needed(self):
        for file in SHIPPED:
            model = file.read_text()
            for line in list(re.finditer(r"assume \[fair_.*", model))[:small_or_whole(1, None)]:
                before = model[:line.start()]
                name = (re.findall(r"liveness \[(\w+)", before) or re.findall(r"liveness \[(\w+)", model))[-1]
                with self.subTest(f"{file.name}: {line[0]}"):
                    self.verify([1], "then for ever", before + model[line.end():], "--spec", name)

    def test_a_tendermint_that_cannot_unlock_is_safe_but_stalls(self):
        model = (MODELS / "tendermint.pyv").read_text().replace("B != b -> !earlier(valid, L)", "B != b -> false")
        result = self.verify([1], "", model, "--spec=agreement", "--spec=good_round_decides")
        self.assertEqual([verdict["verdict"] for verdict in result["verdicts"]], ["holds", "violated"])

    def test_a_tendermint_that_answers_nil_must_unlock(self):
        def answering_nil(lock):
            model = re.sub(r"(un)?sat trace {.*?\n}\n", "", (MODELS / "tendermint.pyv").read_text(), flags=re.DOTALL)
            return re.sub(r".*# key rule.*\n  & (.*)", rf"""& if (exists L, B. precommitted(n, L, B) & B != b & {lock})
                then (prevoted'(N, R, B) <-> prevoted(N, R, B)) & (prevoted_nil'(N, R) <-> prevoted_nil(N, R) | N = n & R = r)
                else \1 & (prevoted_nil'(N, R) <-> prevoted_nil(N, R))""",
                          model.replace("left, prevoted\n", "left, prevoted, prevoted_nil\n"))
        self.verify([0], "", answering_nil("earlier(valid, L)"))
        self.verify([3], "fails on prevote", answering_nil("true"), "--depth=0")
        self.verify([0], "no_nil may force a step of prevote", answering_nil("true").replace(
            "  show", "  assume [no_nil] always !prevoted_nil(N, r) show"))

    def test_no_assumption_hides_a_planted_bug(self):
        for name, right, wrong in (
            ("tendermint", "N = n & earlier(R, r)", "N = n & (earlier(R, r) | R = r & exists L, B. polka(L, B) & L != r)"),
            ("multi_paxos", "N = n & earlier(B, b)", "N = n & (earlier(B, b) | exists A. promised(n, A) & A != b)"),
            ("bracha", "  support(g) &", "  support(g) & echoed(n, v) &"),
            ("timestamped_queue", "!before(S, s))", "S = s)"),
            ("cascading_queue", "(second(S) -> !before(S, s))", "(second(S) -> S = s)"),
            ("alternating_bit", "& !busy & queued(i)", "& !busy & !sender_bit & queued(i)"),
            ("alternating_bit", "& ack(p) &", "& ack(p) & ack_bit(p) &"),
        ):
            with self.subTest(wrong):
                [model] = [file.read_text() for file in SHIPPED if file.stem == name]
                self.verify([1], "then for ever", model.replace(right, wrong),
                            "--spec", re.findall(r"liveness \[(\w+)", model)[-1])

    def test_tendermint_signs_once_in_a_step(self):
        model = (MODELS / "tendermint.pyv").read_text().split("# Progress")[0]
        self.verify([1], "", model.replace(" & !prevoted(n, r, B)", "", 1), "--spec=nil_or_block")

    def test_bracha_conforms_unless_a_threshold_is_lower(self):
        words = ["attack", ROOT / "examples/bracha.json", "--conform", "--model", MODELS / "bracha.pyv", "--budget=500"]
        self.assertGreater(self.parley([0], "", *words)["metrics"]["taken_amplify"], 0)
        for setting, guard in (("echo_quorum=2", "echo_quorum"), ("ready_support=1", "support"),
                               ("delivery_quorum=2", "delivery_quorum")):
            self.parley([1], f"needs {guard}(g)", *words, "--set=parameters/" + setting)


class Verdicts(LivenessTest):
    def test_what_is_false_only_in_infinite_universes_is_not_proved(self):
        for proof in (ALL_MARKED, ALL_MARKED.replace("each X.", "each X within false."),
                      "liveness { assume eventually always p(X) show eventually forall X. p(X) }"):
            self.verify([0], "", MARKING + "finite s " + proof)
            self.verify([3], "not proved", MARKING + proof, "--depth=0")
        flood = """sort s mutable relation p(s) mutable relation done init !p(X) & !done
            transition flood modifies p, done !done & done' & p'(X)
            transition take(x: s) modifies p p(x) & (p'(X) <-> p(X) & X != x)
            liveness { show eventually always !taken take rank !done, each X. p(X) helpful taken take }"""
        self.verify([3], "infinitely many elements on flood", flood, "--depth=0")

    def test_an_order_must_be_well_founded(self):
        model = """sort s immutable relation lt(s, s) mutable constant c: s
            transition down(x: s) modifies c lt(x, c) & c' = x
            liveness { show eventually always !taken down rank position(c, lt) helpful taken down } """
        self.verify([0], "", model + "wellfounded lt")
        self.verify([3], "may be reflexive", model + "finite s", "--depth=0")
        self.verify([2], "declared 'wellfounded'", model)

    def test_an_integer_falls_only_to_zero(self):
        model = """mutable constant n: int transition down modifies n n > 0 & n' = n - 1
            liveness { show eventually always !taken down rank n helpful taken down }"""
        self.verify([0], "", model)
        self.verify([3], "may not fall", model.replace("n > 0 & ", ""))

    def test_a_moving_target_is_no_instance_of_an_assumption(self):
        self.verify([1], "", """sort s mutable constant c: s mutable constant d: s
            transition move(x: s, y: s) modifies c, d c' = x & d' = y
            liveness { assume always eventually (d = X) show eventually (d = c) helpful d = c }""")

    def test_a_witness_names_an_element(self):
        self.verify([0], "", MARKING + """liveness { assume weak mark(X) show forall X. eventually p(X)
            witness w: s. always !p(w) invariant always !p(w) helpful weak mark(w) }""")

    def test_assumptions_that_no_run_meets_prove_nothing(self):
        for claim in ("assume false show false", "assume always eventually taken mark show false",
                      "show always eventually taken mark -> false",
                      "show true -> always eventually taken mark -> false",
                      "show forall X. always eventually taken mark & !p(X) -> false",
                      "show (false -> false) & (let no = false in no -> false)",
                      "assume always !p(X) show always ((exists X. p(X)) -> eventually false) invariant !triggered"):
            self.verify([3], "no run was found that meets",
                        MARKING + f"finite s liveness {{ {claim} rank each X. !p(X) helpful taken mark }}")

    def test_a_fair_run_needs_no_loop(self):
        model = """mutable constant wait: int immutable constant delay: int mutable relation done init wait = 1 & !done
            transition retry modifies wait (wait < delay | done) & wait' = wait + 1
            transition decide modifies done wait >= delay & done'
            transition forget modifies wait wait' = 1
            liveness { assume weak retry & weak decide & eventually always !taken forget
                show %s -> eventually done rank delay - wait helpful weak retry helpful weak decide }"""
        for premise in ("true", "eventually (wait = 3)", "strong retry"):
            self.verify([0], "", model % premise)
            self.assertNotIn("may discard", self.said)
        for premise in ("always (wait < 100)", "always !taken decide", "!weak retry", "eventually (wait = 0)"):
            self.verify([3], "all obligations are valid, but", model % premise)

    def test_an_assumption_that_discards_stuck_runs_gets_a_warning(self):
        model = """sort s mutable relation owns(s) init !owns(X)
            transition acquire(x: s) modifies owns (owns(Y) -> Y = x) & (owns'(X) <-> X = x)
            liveness(x: s) { assume [turns] always eventually taken acquire(X)
                show eventually owns(x) helpful taken acquire(x) }"""
        self.verify([0], "turns may hide a run that gets stuck", model)
        self.verify([0], "small states", model + " transition release modifies owns !owns'(X)")
        self.assertNotIn("warning", self.said)

    def test_a_fair_run_may_need_many_elements(self):
        for keyword in ("axiom", "assume"):
            five = f" {keyword} exists A: s, B, C, D, E. distinct(A, B, C, D, E)"
            self.verify([0], "", MARKING + "finite s " + ALL_MARKED + five)

    def test_let_does_not_follow_a_moving_value(self):
        model = """sort s mutable constant c: s immutable constant d: s transition move(x: s) modifies c c' = x
            liveness { show %s invariant !triggered }"""
        self.verify([2], "an immutable value", model % "let first = c in always (c = first)")
        self.verify([1], "", model % "forall X. X = c -> always (c = X)")
        self.verify([0], "", model % "let first = d in always (let now = c in now = c & first = d)")

    def test_a_derived_relation_hides_no_deadlock(self):
        model = """mutable relation stuck mutable relation done init !stuck & !done
            transition jam modifies stuck !done & stuck' transition finish modifies done !done & done'
            liveness { assume weak finish show eventually done helpful weak finish } derived relation ok: """
        self.verify([3], "may forbid a step", model + "ok & !(stuck & done)")
        self.verify([0], "", model + "ok <-> !(stuck & done)")

    def test_an_unproved_invariant_is_no_lemma(self):
        self.verify([1], "", MARKING + "invariant p(X) liveness [l] { show eventually p(X) }", "--spec=l")

    def test_a_failed_obligation_is_drawn(self):
        self.verify([3], "the rank may rise on mark", MARKING + "finite s " + ALL_MARKED.replace("X. !p", "X. p"))
        self.assertIn("Step 1: mark", (self.folder / "out/m-l.svg").read_text())

    def test_a_lasso_replays_unless_it_is_unfair_or_open(self):
        self.verify([1], "then for ever", MARKING + "liveness [l] { show always !p(X) }")
        file = self.folder / "out/m-l.pyv-run.json"
        self.parley([1], "then for ever", "replay", file)
        run = json.loads(file.read_text())
        for change in ({"loop": 0}, {"loop": 9}, {"model": run["model"] + " assume always eventually taken mark"}):
            file.write_text(json.dumps(run | change))
            self.parley([2], "expected a run of the model", "replay", file)

    def test_plain_models_may_use_the_words(self):
        self.verify([0], "", "sort finite mutable relation always(finite) mutable relation liveness mutable relation "
                             "taken init always(X) & taken & liveness safety [assume] always(X) & taken & liveness")

    def test_bad_input_names_its_place(self):
        for text, rest in (("'show FORMULA'", "liveness { }"), ("a declared transition", "assume weak other"),
                           ("1 argument(s)", "assume taken mark(X, Y)"), ("a declared sort", "finite t"),
                           ("'each' binds", "liveness { show true rank p(X) }"),
                           ("an immutable relation", "wellfounded p"), ("one state", "assume always p'(X)"),
                           ("the integer N", "assume eventually (N > 0)"),
                           ("a declared name", "liveness { witness w: s. true show p(w) }"),
                           ("enabling condition", "transition t modifies p p'(X) | p'(Y) assume weak t")):
            with self.subTest(rest):
                self.verify([2], text, MARKING + rest)
                self.verify([2], "m.pyv: line 6, column", MARKING + rest)


class Generated(LivenessTest):
    def test_verdicts_agree_with_a_search_for_fair_cycles(self):
        seen = collections.Counter()
        for seed in SEEDS:
            problem = Problem(random.Random(seed))
            is_false = problem.is_false([1, 2, 3])
            model = problem.text(proofs=12)
            verdicts = [one["verdict"] for one in self.verify([0, 3], "", model, "--depth=0")["verdicts"]]
            if "holds" in verdicts:
                self.assertFalse(is_false, model)
                self.assertTrue(any(map(problem.has_fair_run, [1, 2, 3, 4])), model)
            model = problem.text(proofs=1)
            [found] = self.verify([1] if is_false else [0, 1, 3], "", model, f"--depth={12 if is_false else 3}")["verdicts"]
            if found["verdict"] == "violated":
                size = json.loads((self.folder / found["evidence"]).read_text())["universe"][2]
                self.assertTrue(problem.is_false([size]), model)
            seen["proved" if "holds" in verdicts else found["verdict"].replace("holds", "proved")] += 1
        print(dict(seen))
        self.assertGreater(min(seen["proved"], seen["violated"]), 3)

    def test_enabled_means_that_a_next_state_exists(self):
        seen = collections.Counter()
        for seed in SEEDS:
            model, share = model_with_true_claim(random.Random(seed))
            with self.subTest(model):
                if self.verify([0, 2], "", model):
                    seen["in some states" if 0 < share < 1 else "in all or none"] += 1
                else:
                    self.assertIn("enabling condition", self.said)
        print(dict(seen))
        self.assertGreater(seen.total(), 0.7 * len(SEEDS))
        self.assertGreater(seen["in some states"], 5)

    def test_warnings_agree_with_a_search_for_dead_ends(self):
        seen = collections.Counter()
        for seed in SEEDS:
            problem, restriction = Problem(random.Random(seed)), RESTRICTIONS[seed % len(RESTRICTIONS)]
            model = f"{problem.text(proofs=0)} assume {restriction[0]} liveness {{ show true }}"
            goes_on = [one for size in (1, 2, 3) for one in problem.continuations(size, restriction)]
            if not any(goes_on):
                continue
            with self.subTest(model):
                self.verify([0], "", model)
                warned = "stuck" if "gets stuck" in self.said else "conflict" if "may force" in self.said else "no"
                self.assertNotEqual(warned, "stuck" if all(goes_on) else "no")
                seen[all(goes_on), warned] += 1
        print(dict(seen))
        self.assertGreater(min(seen[True, "no"], seen[False, "stuck"]), 3)


if __name__ == "__main__":
    unittest.main()
