"""The kits for Go and Rust, against Python and on planted mistakes. PARLEY_PROTOCOLS sets how many are generated."""

import collections
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from declared_cases import DeclaredCases
from python_case import HERE, PARLEY, ROOT, Case
from ruled_protocols import draw_experiment, draw_rules, python_of

sys.path.append(str(Path(__file__).resolve().parents[2]))
from sample_size import small_or_whole

os.environ |= {"PARLEY": PARLEY, "GOPROXY": "off", "CARGO_NET_OFFLINE": "true", "CARGO_PROFILE_DEV_OPT_LEVEL": "0"}
# Each folder is built about once, and the place of a panic needs no debug information. That halves the cost.
os.environ |= {"CARGO_INCREMENTAL": "0", "CARGO_PROFILE_DEV_DEBUG": "0"}
os.environ.pop("CARGO_TARGET_DIR", None)
ANOTHER_RESULT = "gave another result when it ran again"


class Kit(DeclaredCases):
    @classmethod
    def setUpClass(cls):
        cls.programs = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        subprocess.run([PARLEY, "new", f"ruled.{cls.extension}", "--quiet"], cwd=cls.programs, check=True)
        for source in HERE.glob(f"kits/*.{cls.extension}"):
            shutil.copy(source, cls.programs)
        subprocess.run(cls.build.split(), cwd=cls.programs, check=True)
        cls.declared_source = cls.programs / "declared"
        for name in ("ruled", "declared", "probe", "recursive", "limited", "early", "chain", "relay", "probe.v2"):
            os.link(cls.programs / cls.built, cls.programs / name)

    def probe(self, status, kind, *texts, verb="explore", program="probe", merges=False):
        parameters = {"parameters": {"kind": kind, "merges": merges}}
        self.write("probe.json", {"protocol": "probe", "n": 3, "t": 0, "explore": {"timer_firings": 1}} | parameters)
        return self.parley(status, f"{verb} probe.json --source {self.programs / program}", *texts)

    def simulated(self, kind):
        shutil.rmtree(self.folder / "out", ignore_errors=True)
        self.probe(0, kind, verb="simulate --runs 1")
        return next(self.folder.glob("out/*.jsonl")).read_text()

    def test_the_starter_passes_its_tests_until_its_quorum_is_too_small(self):
        self.run_words(0, [PARLEY, "new", f"echo.{self.extension}"])
        with_lines = os.environ | {"CARGO_PROFILE_DEV_DEBUG": "1"}
        # The starter's own profile optimizes, and some compilers have crashed on Parley's flags with it.
        as_shipped = {name: text for name, text in os.environ.items() if not name.startswith(("CARGO_PRO", "CARGO_IN"))}
        environment = small_or_whole(with_lines, as_shipped)
        self.parley(0, "attack . --budget 50", "n = 4, t = 1", "of the handlers'", env=environment)
        self.run_words(0, self.tests.split())
        self.edit(f"echo.{self.extension}", "2 + 1", "2")
        self.run_words((1, 101), self.tests.split())
        self.assertRegex(self.said, r"agreement +violated")

    def test_states_and_verdicts_are_those_of_python(self):
        seen = collections.Counter()
        for seed in range(int(os.environ.get("PARLEY_PROTOCOLS", small_or_whole("4", "8")))):
            draws = random.Random(seed)
            rules, experiment = draw_rules(draws), draw_experiment(draws)
            self.write("ruled.py", python_of(rules))
            expected = self.explore(experiment, "ruled.py")
            experiment["parameters"] = {"rules": [" ".join(map(str, rule.values())) for rule in rules]}
            with self.subTest(seed=seed):
                self.assertEqual(self.explore(experiment, self.programs / "ruled"), expected, experiment)
            seen.update(expected[0].values())
        self.assertGreater(min(seen["holds"], seen["violated"]), 0)

    def test_without_a_fingerprint_no_state_is_hidden(self):
        for verb in ("explore", "attack --budget 20 --threads 2"):
            self.assertEqual(self.probe(1, "counts", verb=verb)["agreement"], "violated")
            self.assertIn("Key steps", self.said)
            self.assertNotIn("fingerprint:", self.said)
            self.assertNotIn("trusts fingerprints", self.said)
        self.parley(1, f"replay out/attack-counterexample.trace.jsonl --source {self.programs}/probe")
        self.probe(0, "waits", verb="attack --budget 3")
        self.assertEqual(self.probe(1, "draws")["agreement"], "violated")

    def test_an_incomplete_fingerprint_is_refused(self):
        self.probe(0, "forwards", "trusts fingerprints", merges=True)
        for kind in ("counts", "waits"):  # the first would hold, and the second would seem to be a cycle
            for verb in ("explore", "attack --budget 3"):
                with self.subTest(kind=kind, verb=verb):
                    self.probe(2, kind, ANOTHER_RESULT, "the fingerprint leaves out", verb=verb, merges=True)

    def test_nondeterminism_is_refused(self):
        for kind in ("global", "registry", "random", "process"):
            with self.subTest(kind):
                self.probe(2, kind, ANOTHER_RESULT, "the step on Vote")

    def test_a_signature_can_be_forwarded_but_not_minted(self):
        self.probe(2, "mints", "that it has not received", "Vote{value: 9}")
        self.probe(0, "forwards", verb="up")
        self.assertGreater(self.result["metrics"]["signatures"], 0)
        self.assertEqual(self.result["metrics"]["bad_signatures"], 0)
        self.parley(0, f"replay out/up.trace.jsonl --source {self.programs}/probe")

    def test_offered_requests_arrive_and_are_done(self):
        self.write("relay.json", {"protocol": "relay", "n": 2, "t": 0, "load": {"rate": 50, "seconds": 0.2, "warm_up": 0}})
        self.parley(0, f"load relay.json --source {self.programs}/relay --value-bytes 3")
        metrics = self.result["metrics"]
        self.assertEqual((metrics["completed_percent"], metrics["outputs"]), (100, 2 * metrics["operations"]))
        self.assertIn("312e2e", (self.folder / "out/runs/0-0/up.trace.jsonl").read_text())  # the payload of request 1

    def test_a_failing_handler_is_a_finding(self):
        self.probe(1, "panics", "handlers_return", "planted", f"probe.{self.extension}:", "last words")
        self.probe(1, "panics_aside", "planted", f"probe.{self.extension}:")
        self.probe(1, "exits", "ended its process with status 7")

    def test_every_verb_sees_time_elapse(self):
        for verb in ("explore", "attack --budget 20", "simulate --runs 1"):
            self.assertEqual(self.probe(1, "elapsed", verb=verb)["agreement"], "violated")

    def test_a_view_has_no_clock(self):
        self.probe(2, "timed_view", "reads the clock")

    def test_a_limit_of_parley_is_no_finding(self):
        self.probe(2, "memory", "ran out of memory")
        self.probe(2, "sleeps", "no time passes", verb="simulate --runs 1")

    def test_a_socket_is_refused(self):
        self.probe(2, "socket", "does not control socket")

    def test_mistakes_name_their_place(self):
        self.probe(2, "forwards", "no such file", program="absent")
        self.probe(2, "forwards", "Tree contains itself", program="recursive")
        self.probe(2, "", "kind", "must be given", program="probe.v2")

    def test_the_kits_share_the_names_of_the_manual(self):
        table = (ROOT / "docs/kits-reference.md").read_text().split("## One vocabulary")[1].split("##")[0]
        names = {name for row in table.splitlines() if row.startswith("|") for name in re.findall(r"`(\w+)`", row)}
        self.assertGreater(len(names), 30)
        for files in ("go/src/parley/kit/*.go", "rust/src/*.rs", "cpp/*.hpp"):
            code = re.sub(r'//.*|"[^"\n]*"', "", "".join(file.read_text() for file in ROOT.glob("kits/" + files)))
            words = {word.replace("_", "").lower() for word in re.findall(r"\w+", code)}
            self.assertEqual({name for name in names if name.replace("_", "").lower() not in words}, set(), files)

    def test_values_arrive_whole(self):
        self.assertIn("Committed{height: 0, value: 0}", self.simulated("decodes"))
        self.probe(1, "counts")
        self.assertIn(
            r'small: -3, byte: 200, short: -300, least: -9223372036854775808, most: 18446744073709551615, text: \"é\", '
            "colour: Green, pair: [7, 8], shape: Vote{value: 9}, by_id: {p2: none}",
            next(self.folder.glob("out/*counterexample*.jsonl")).read_text(),
        )


class Go(Kit, Case):
    extension, build, built, tests = ("go", "go run parley/kit/build -o built", "built", "go test -vet=off .")

    def test_goroutines_select_and_maps_are_deterministic(self):
        self.probe(0, "orders", "one schedule of goroutines")
        self.assertEqual(self.probe(0, "maps")["commit"], "holds")

    def test_time_and_entropy_are_parleys(self):
        self.assertIn("value: 61014}", self.simulated("time"))
        self.assertEqual(self.probe(1, "entropy", verb="simulate --runs 1")["agreement"], "violated")
        self.probe(1, "rand", "random_seeds", verb="explore --set parameters/random_seeds=2 --threads 1")
        self.probe(2, "rand", "RandomSeeds")
        self.assertIn("value: 41}", self.simulated("stale"))  # go.mod asks for the timers of Go 1.19

    def test_equal_seeds_agree_unless_they_are_the_time(self):
        version = subprocess.check_output(["go", "env", "GOVERSION"], text=True)
        if int(version.split(".")[1]) < 24:  # from then on, Go itself ignores rand.Seed
            self.probe(0, "seeded", verb="simulate --runs 1")
        self.write("probe.json", {"protocol": "probe", "n": 2, "t": 0, "parameters": {"kind": "seeded_by_clock"}})
        self.assertEqual(self.parley(1, f"simulate probe.json --source {self.programs}/probe")["agreement"], "violated")

    def test_a_failure_counts_even_if_it_is_recovered(self):
        self.probe(1, "recovers", "planted at probe.go:", "which was recovered")

    def test_time_passes_for_a_goroutine_that_polls(self):
        self.assertEqual(self.probe(0, "yields", verb="simulate --runs 1")["termination"], "holds")

    def test_a_timer_of_no_node_is_refused_unless_declared_idle(self):
        self.probe(2, "forwards", "probe.go:", '"main.serveProbe" to Protocol.IdleTimers', program="early")
        self.probe(0, "forwards", "the timers of main.serveProbe", program="limited", merges=True)

    def test_a_deadlock_is_told_from_a_long_wait(self):
        for kind in ("relocks", "crosses", "abandons"):
            with self.subTest(kind):
                self.probe(2, kind, "waits at probe.go:", "kit.OwnedLocks")
                self.probe(1, kind, "a deadlock: a goroutine waits at probe.go:", program="limited")
        self.probe(0, "contends", verb="simulate --runs 5")

    def test_a_handler_that_a_timer_would_free_is_no_finding(self):
        for kind in ("queues", "awaits"):
            self.probe(2, kind, "waits at probe.go:", "no time passes")
        self.probe(1, "ticks", "deadlock")

    def test_a_panic_in_a_goroutine_is_known_by_its_place(self):
        self.probe(1, "panics_aside", verb="attack --budget 1")
        self.assertRegex(self.result["findings"][0]["cause"], r'at \w+ `go func\(\) { panic\("planted"\) }\(\)`')

    def test_a_method_of_the_wrong_type_is_refused(self):
        self.probe(2, "misnamed", "Close of main.misnamed must be a func()")

    def test_block_sync_reaches_all_and_withstands_the_adversary(self):
        self.write("chain.json", {"protocol": "chain", "n": 4, "t": 1, "parameters": {"heights": 3}})
        words = f"chain.json --source {self.programs}/chain"
        self.assertEqual(self.parley(0, f"simulate {words} --runs 1")["termination"], "holds")
        self.assertIn("Block{height: 3, values: [30]}", next(self.folder.glob("out/*.jsonl")).read_text())
        self.parley(0, f"""attack {words} --budget 200 --set 'properties=["agreement", "commit"]'""")

    def test_goroutines_that_fail(self):
        self.probe(1, "blocks", "deadlock")
        self.probe(2, "pipe", "waits for a pipe")
        self.probe(2, "unsafe", "unsafe pointer", merges=True)
        self.probe(2, "undeclared", "found main.Ping")


class Rust(Kit, Case):
    extension, build, built, tests = ("rs", "cargo build --quiet", "target/debug/ruled", "cargo test")

    def test_the_order_of_a_hash_table_is_refused_or_drawn(self):
        self.probe(2, "orders", "set Node::HASH_ORDERS")
        self.assertEqual(self.probe(1, "orders", program="limited")["agreement"], "violated")
        self.probe(0, "stack", "orders of hash tables per node: 2", program="limited")

    def test_entropy_is_refused_or_drawn(self):
        self.probe(2, "entropy", "calls getrandom", "set Node::HASH_ORDERS")
        self.probe(2, "entropy_aside", "another thread calls getrandom", program="limited")
        self.assertEqual(self.probe(1, "entropy", program="limited")["agreement"], "violated")

    def test_other_threads_finish_before_a_timeout(self):
        self.probe(0, "asks_thread", verb="simulate --runs 1")
        self.probe(2, "waits_in_vain", "waits for a timeout")

    def test_a_library_cannot_hide_panics(self):
        self.probe(2, "own_hook", "panic hook")

    def test_only_an_idle_thread_may_outlive_a_step(self):
        self.probe(2, "late", "a thread outlives a step")
        self.probe(2, "detached", "only on its own thread")
        self.probe(0, "pool")

    def test_real_time_is_refused(self):
        self.probe(2, "timed_thread", "reads the clock")
        self.probe(2, "naps", "a handler sleeps")
        self.probe(2, "elapsed", "before parley::serve", program="early")
        self.probe(0, "stack", program="early")

    def test_a_quorum_has_distinct_servers_and_one_statement(self):
        self.probe(0, "quorum")

    def test_another_thread_has_no_effects(self):
        self.probe(2, "thread", "only on its own thread")

    def test_a_hang_is_a_finding(self):
        self.probe(1, "spins", "did not return", verb="simulate --runs 1")


unittest.main()
