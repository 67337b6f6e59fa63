"""What the kits do for a library as it ships: each planted mistake is found, and its correction is quiet."""

import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
import unittest
from functools import partial
from pathlib import Path

from planted_kinds import PlantedKinds, place_in
from python_case import HERE, PARLEY, Case

os.environ |= {"GOPROXY": "off", "CARGO_NET_OFFLINE": "true", "CARGO_PROFILE_DEV_OPT_LEVEL": "0"}
os.environ.pop("CARGO_TARGET_DIR", None)
os.environ.pop("RUSTFLAGS", None)

SCRIPTED = """\
from parley import *
from parley.problems import *

class Replaced(LeaderElection):
    is_replaced = True

class Shipped(Node):
    monitor = {}
    kind: Parameter[str] = ""
    fixed: Parameter[bool] = False
    script: Parameter[tuple[tuple[int, ...], ...]] = ()
    deposits: Parameter[tuple[int, ...]] = (2, 2)
    def on_voted(self, sender, voted: Voted): pass
    def on_start(self):
        for who, kind, *rest in self.script:
            if who == self.id:
                payments = PaymentSigned(rest[0]), PaymentAccepted(rest[0]), ChannelSettled(tuple(rest))
                self.emit((None, Id(rest[0]), *payments)[kind])
"""
# The digits of a word are a process, the index of its output above, and the output's numbers.
SCRIPTS = (
    ("election", "LeaderElection", ("010 100 110 210", "010 111", "011 112", "010 000", "010 110")),
    ("replaced", "Replaced", ("010 000 011 111 211", "011 112 211")),
    ("channel", "PaymentChannel", ("021 131 2413", "131 2422", "2423", "2422 2422", "24220", "021")),
)
place_of = partial(place_in, "shipped")


class Shipped(PlantedKinds):
    protocol, n, program = "shipped", 3, "plain"

    @classmethod
    def setUpClass(cls):
        cls.programs = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        subprocess.run([PARLEY, "new", cls.main, "--quiet"], cwd=cls.programs, check=True)
        for source in HERE.glob(f"shipped/*{Path(cls.main).suffix}"):
            shutil.copy(source, cls.programs)
        cls.built = cls.build()

    def path_of(self, program):
        if not (self.programs / program).exists():
            (self.programs / program).symlink_to(self.built)
        return self.programs / program

    def simulated(self, kind, **options):
        return super().simulated(kind, fixed=True, **options)

    def test_select_takes_any_ready_case(self):
        self.finds("termination", "selects")

    def test_a_stall_is_known_by_its_blocked_threads(self):
        file, noun = self.stalls
        self.run_kind(1, "hands_over", n=1, verb="attack --budget 200 --keep-going")
        for text in ("the manager blocks", "the worker blocks", "the rare worker blocks"):
            self.assertIn(f"blocked from here on, a {noun} at {place_of(file, text)}", self.said)
        self.assertNotIn(f"blocked from here on, a {noun} at {place_of(file, 'idle from')}", self.said)
        causes = sorted(set(re.findall(r"termination: blocked at .*nothing else", self.said)))
        self.assertEqual(len(causes), 2, self.said)
        self.write("known", "\n".join(cause for cause in causes if "rare" not in cause))
        self.run_kind(1, "hands_over", "rare worker", n=1, verb="attack --budget 200 --known known")
        self.write("known", "\n".join(causes))
        self.run_kind(0, "hands_over", n=1, verb="attack --budget 200 --known known")
        self.run_kind(0, "hands_over", n=1, fixed=True)

    def test_shrinking_hides_no_stall_behind_a_known_one(self):
        options = {"n": 1, "properties": ["termination"]}
        self.run_kind(1, "stalls_apart", *self.places_apart, verb="attack --budget 12 --keep-going", **options)
        causes = sorted(set(re.findall(r"termination: blocked at .*nothing else", self.said)))
        self.assertEqual(len(causes), 3, self.said)
        for trace in self.folder.glob("out/*counterexample.trace.jsonl"):
            self.parley(1, f"replay {trace} --source {self.source} --quiet")
        self.write("known", "\n".join(causes[1:]))
        self.run_kind(1, "stalls_apart", causes[0], verb="attack --budget 12 --known known", **options)

    def test_a_vote_must_be_verified(self):
        self.finds("agreement", "unverified_vote", "posing_as", program="signed", n=4, t=1, properties=["agreement"])

    def test_elections_and_channels_have_the_verdicts_of_python(self):
        violated = set()
        for program, monitor, scripts in SCRIPTS:
            self.write("shipped.py", SCRIPTED.format(monitor))
            for script in scripts:
                lines = [list(map(int, word)) for word in script.split()]
                given = {"kind": "scripted", "fixed": program == "replaced", "script": lines}
                verb = "simulate --runs 1 --quiet"
                verdicts = self.run_kind((0, 1, 3), "", program=program, verb=verb, parameters=given)
                self.assertEqual(verdicts, self.parley((0, 1, 3), f"{verb} shipped.json --source shipped.py"), script)
                violated |= {name for name, verdict in verdicts.items() if verdict == "violated"}
        self.assertLessEqual({"one_leader", "agreement", "conservation", "no_honest_loss"}, violated)

    def test_an_election_with_durable_state_ignores_a_faulty_leader(self):
        given = {"kind": "scripted", "script": [[0, 1, 0], [1, 1, 1], [2, 1, 0]]}
        options = {"program": "durable_election", "verb": "simulate --runs 1", "t": 1, "parameters": given}
        self.run_kind(0, "", faults={"byzantine": [{"process": 1, "strategies": [{"type": "mute"}]}]}, **options)
        self.run_kind(1, "", **options)

    def test_elections_and_payments_are_timed(self):
        for program, script, count in (("election", "010 110 210", 1), ("channel", "021 131 021 131 2404", 2)):
            given = {"kind": "scripted", "script": [list(map(int, word)) for word in script.split()]}
            self.run_kind(0, "", program=program, verb="simulate --runs 1", parameters=given)
            self.assertEqual(self.result["metrics"]["operations"], count)

    def test_coverage_names_the_lines_that_never_ran(self):
        self.run_kind(0, "selects", "never reached: ", fixed=True)
        lines = self.result["unreached_lines"]
        unreached = {f"{file}:{line}" for file in lines for line in lines[file]}
        self.assertIn(place_of(*self.unreached), unreached)
        self.assertNotIn(place_of(*self.reached), unreached)


class Go(Shipped, Case):
    main, reached, unreached = "shipped.go", ("schedules.go", "return true"), ("schedules.go", "root *= 31")
    stalls = "stalls.go", "goroutine"
    places_apart = tuple(place_of("stalls.go", text) for text in ("<-never", "never <- true", "select {}"))

    @classmethod
    def build(cls):
        module = cls.programs / "raftlog"  # in an old Go, and with a name like a logger's
        module.mkdir()
        (module / "go.mod").write_text("module example.org/raftlog\ngo 1.13\n")
        shutil.copy(HERE / "shipped/raftlog/raftlog.go", module)
        with (cls.programs / "go.mod").open("a") as manifest:
            manifest.write("require example.org/raftlog v0.0.0\nreplace example.org/raftlog => ./raftlog\n")
        subprocess.run(["go", "run", "parley/kit/build", "-o", "built"], cwd=cls.programs, check=True)
        return cls.programs / "built"

    def test_maps_and_goroutines_take_any_order(self):
        self.finds("agreement", "map_order", "another order of a map")
        self.finds("agreement", "sync_map_order", "another order of a map")
        self.finds("agreement", "first_result", "another order of goroutines")
        self.finds("handlers_return", "lock_order", "a deadlock")
        self.run_kind(0, "map_order", "one order of each map", program="unscheduled")

    def test_a_goroutine_is_held_across_an_input(self):
        held = "held at " + place_of("schedules.go", "held here")
        self.finds("agreement", "check_then_vote", held, properties=["agreement"])
        self.run_kind(0, "check_then_vote", properties=["agreement"], attack={"timing": "timed"})

    def test_no_synchronisation_is_overlooked(self):
        subprocess.run(["go", "run", "parley/kit/build", "-tags=library", "-o=library"], cwd=self.programs, check=True)
        self.finds("agreement", "lost_update", program="library")
        self.run_kind(0, "lost_update", "example.org/raftlog", fixed=True, program="library")
        self.run_kind(1, "awaits_library", "at " + place_of("raftlog/raftlog.go", "<-done"), program="library", n=1)
        self.finds("agreement", "stores_result")
        self.finds("agreement", "deletes_twice")
        self.finds("agreement", "after_unlock")
        self.finds("agreement", "shadowed", properties=["agreement"])

    def test_all_must_reach_the_greatest_height(self):
        self.finds("termination", "overshoots", program="converging")

    def test_no_schedule_is_unfair(self):
        for kind in ("busy", "retries_select", "event_loop", "lazy_global"):
            with self.subTest(kind):
                self.run_kind(0, kind, fixed=True)
        self.run_kind(0, "event_loop")

    def test_a_power_cut_loses_what_was_not_synced(self):
        options = {"properties": ["agreement"], "attack": {"crashes": 2}, "t": 1}
        self.finds("agreement", "unsynced_data", "unsynced Write of vote.new", **options)
        self.finds("agreement", "unsynced_name", "unsynced Rename", **options)
        self.finds("agreement", "unsynced_page", "unsynced Write of vote", **options)
        self.finds("handlers_return", "torn", "a torn record", program="files", **options)

    def test_files_behave_as_the_kernels_and_stay_off_the_machine(self):
        self.simulated("as_the_kernel", program="kernel", n=1)
        self.run_kind(2, "overwrites", "shipped.json, which belongs to the machine")

    def test_a_call_gets_its_own_reply(self):
        faults = {"crashes": 3, "loss": True, "duplication": True}
        for program in ("plain", "durable"):
            self.run_kind(0, "echoes", fixed=True, program=program, attack=faults)
        self.run_kind(2, "calls_in_handler", "a handler waits for a call at calls.go:")

    def test_each_node_writes_new_values(self):
        self.run_kind(0, "idles", program="written", attack={"crashes": 3})

    def test_a_stall_names_its_messages_and_timers(self):
        texts = ('CallFailed{error: "refused"', "set at " + place_of("calls.go", "the loop's timer"))
        self.run_kind(1, "echoes", "The messages of", *texts, n=1, attack={"within": {"termination": 30000}})

    def test_a_suspected_stall_hides_no_other_finding(self):
        verdicts = self.run_kind(1, "polls", "attack-undecided: a stall of termination that is not confirmed", n=2, verb="attack --budget 12")
        self.assertEqual((verdicts["agreement"], verdicts["termination"]), ("violated", "unknown"))
        self.assertNotIn('"violation"', (self.folder / "out/attack-undecided.trace.jsonl").read_text())

    def test_only_a_confirmed_stall_convicts(self):
        options = {"n": 1, "verb": "attack --budget 3", "attack": {"odds": {"run": {"confirming_steps": 50_000}}}}
        self.run_kind(1, "polls", "1024 times in a row", "3 runs", "not played to their end: 2", **options)
        self.assertEqual(self.result["findings"][0]["count"], 1)
        self.assertEqual(self.run_kind(0, "polls", fixed=True, **options)["termination"], "holds")
        self.assertFalse(list(self.folder.glob("out/attack-undecided*")))

    def test_stalls_differ_in_the_messages_that_repeat(self):
        options = {"n": 1, "attack": {"odds": {"run": {"confirming_steps": 16_000}}}}
        self.run_kind(1, "two_loops", verb="attack --budget 12 --keep-going", **options)
        loops = sorted(re.findall(r"repeats (\w+)", finding["cause"]) for finding in self.result["findings"])
        self.assertEqual(loops, [["Ask"], ["Grant"]], self.said)

    def test_an_interrupt_ends_a_confirmation(self):
        endless = {"odds": {"run": {"confirming_steps": 64_000_000}}}  # four million steps
        given = {"protocol": "shipped", "n": 1, "t": 0, "parameters": {"kind": "polls"}, "attack": endless}
        self.write("polls.json", given)
        words = [PARLEY, "attack", "polls.json", "--source", self.path_of("plain"), "--budget", "1", "--threads", "1"]
        with subprocess.Popen(words, cwd=self.folder, stdout=subprocess.PIPE, text=True) as attack:
            self.addCleanup(attack.kill)
            while attack.poll() is None and not (self.folder / "out/attack-undecided.trace.jsonl").exists():
                time.sleep(0.02)
            time.sleep(0.5)
            attack.send_signal(signal.SIGINT)
            self.assertRegex(attack.communicate(timeout=300)[0], r"termination +unknown")
        self.assertEqual(attack.returncode, 3)
        self.parley((0, 1, 3), f"replay out/attack-undecided.trace.jsonl --source {self.path_of('plain')}")

    def test_only_durable_nodes_restart_by_default(self):
        for program, attack, restarts in (
            ("durable", {}, True),
            ("files", {}, True),
            ("plain", {}, False),
            ("durable", {"crashes": 0}, False),
        ):
            with self.subTest(program=program, attack=attack):
                self.run_kind(0, "echoes", fixed=True, program=program, attack=attack)
                self.assertEqual(self.result["metrics"]["restarts"] > 0, restarts)
                self.assertEqual("restarts, up to 2 per run" in self.said, restarts)

    def test_a_laggard_restarts_after_several_timeouts(self):
        only_drills = {"odds": {"run": {"fresh_run": 1}, "drills": {"laggard": 1}}}
        options = {"program": "durable", "properties": ["agreement"], "attack": only_drills}
        self.run_kind(1, "lags", "crashes and restarts", verb="attack --budget 60", **options)
        self.parley(1, f"test {next(self.folder.glob('out/*.scenario'))} --source {self.source}")
        self.run_kind(0, "lags", fixed=True, verb="attack --budget 12", **options)

    def test_timeouts_overtake_a_thread_that_is_about_to_decide(self):
        options = {"attack": {"odds": {"run": {"fresh_run": 1}, "drills": {"close_call": 1}}}}
        blocked = f"blocked from here on, a goroutine at {place_of('laggard.go', 'the round blocks')}"
        self.run_kind(1, "aborts_a_round", blocked, "a goroutine is held", verb="attack --budget 20", **options)
        self.parley(1, f"test {next(self.folder.glob('out/*.scenario'))} --source {self.source}")
        self.run_kind(0, "aborts_a_round", fixed=True, verb="attack --budget 20", **options)

    def test_the_lines_of_a_view_belong_to_no_step(self):
        self.run_kind(0, "views_alone", verb="attack --budget 2")
        line = int(place_of("laggard.go", "only the view runs").split(":")[1])
        self.assertIn(line, self.result["unreached_lines"]["laggard.go"])

    def test_a_ledger_recovers_and_catches_up(self):
        self.write("ledger.json", {"protocol": "ledger", "n": 4, "t": 1, "attack": {"pin": ["all"], "crashes": 2}})
        words = f"ledger.json --source {self.path_of('ledger')}"
        self.assertEqual(self.parley(0, f"simulate {words} --runs 1")["termination"], "holds")
        trace = next(self.folder.glob("out/*.jsonl")).read_text()
        self.assertIn("Proposal{block: Batch{height: 2, ", trace)
        self.parley(0, f"""attack {words} --budget 12 --set 'properties=["agreement", "commit"]'""")
        safely = """--set 'properties=["agreement"]'"""
        self.parley(1, f"attack ledger.json --source {self.path_of('ledger_twice')} {safely}", "height 1 is committed again")
        self.parley(2, f"attack ledger.json --source {self.path_of('ledger_raw')} {safely}", "not the encoding of a main.Batch")

    def test_a_busy_loop_is_slowed_without_a_false_alarm(self):
        options = {"n": 1, "verb": "attack --budget 2", "attack": {"within": {"termination": 600_000}}}
        self.run_kind(1, "asks_again", "a busy loop", **options)
        self.parley(1, f"test {next(self.folder.glob('out/*.scenario'))} --source {self.source}")
        self.run_kind(0, "asks_again", "or more in a busy loop", fixed=True, **options)
        self.run_kind(0, "transfers", **options | {"attack": {"within": {"termination": 1510}}})

    def test_a_certificate_must_be_verified(self):
        self.finds("agreement", "unverified_certificate", program="signed", n=4, t=1, properties=["agreement"])

    def test_an_interface_may_be_nil(self):
        for kind in ("nil_field", "nil_element"):
            self.finds("handlers_return", kind, "nil pointer", program="proved", t=1)

    def test_an_envelope_may_have_many_kinds(self):
        self.run_kind(0, "wide", program="wide", t=1, verb="attack --budget 10")

    def test_a_signature_may_be_saved_as_bytes(self):
        options = {"program": "logged", "properties": ["agreement", "commit"], "attack": {"crashes": 3}}
        self.assertEqual(self.run_kind(0, "logs_votes", fixed=True, **options)["commit"], "holds")
        self.run_kind(2, "logs_votes", "has not received or saved", "value: 1007", **options)

    def test_own_types_arrive_whole(self):
        trace = self.simulated("own_types", program="typed")
        self.assertIn("Entry{term: 3, amounts: [-7, 1180591620717411303424], written: Time{seconds: 17, ", trace)
        self.run_kind(0, "own_types", fixed=True, program="typed", t=1)
        self.run_kind(2, "own_types", "more than the 2 levels", program="typed")


class Rust(Shipped, Case):
    main, reached, unreached = "shipped.rs", ("shipped.rs", "fn view("), ("shipped.rs", "fn entry(")
    stalls = "shipped.rs", "task"
    places_apart = "left/mod.rs:2", "registry/mod.rs:2", place_of("shipped.rs", "the third stall")

    @classmethod
    def build(cls):
        registry = Path("/usr/share/cargo/registry")
        if not all(any(registry.glob(f"{crate}-1.*")) for crate in ("tokio", "serde")):
            raise unittest.SkipTest("needs librust-tokio-dev and librust-serde-dev")
        for module, name in (("left", "receive"), ("registry", "receive_too")):
            (cls.programs / module).mkdir()
            head = f"pub async fn {name}(mut inbox: tokio::sync::mpsc::Receiver<u64>) -> Option<u64>"
            (cls.programs / module / "mod.rs").write_text(head + " {\n    inbox.recv().await\n}\n")
        (cls.programs / ".cargo").mkdir()
        source = f'[source]\ncrates-io.replace-with = "system"\nsystem.directory = "{registry}"\n'
        # The user's own flags must arrive, and must not hide those that coverage and tokio's seed need.
        flags = '[target."cfg(unix)"]\nrustflags = ["--cfg=users_own"]\n'
        (cls.programs / ".cargo/config.toml").write_text(source + flags)
        with (cls.programs / cls.main).open("a") as main:
            main.write('#[cfg(not(users_own))]\ncompile_error!("the rustflags are lost");\n')
        with (cls.programs / "Cargo.toml").open("a") as manifest:
            manifest.write('[profile.dev.package."*"]\ndebug = false\n')
            manifest.write('[dependencies.parley-serde]\npath = "parley/serde"\n')
            manifest.write('[dependencies.serde]\nversion = "1"\n')
            manifest.write('[dependencies.tokio]\nversion = "1"\nfeatures = ["rt", "time", "sync", "macros"]\n')
        (cls.programs / "experiment.json").write_text(json.dumps({"protocol": "shipped", "n": 1, "t": 0}))
        subprocess.run([PARLEY, "simulate", cls.main, "--runs", "1", "--quiet"], cwd=cls.programs, check=True)
        return next(cls.programs.glob("target/*/debug/shipped"))

    def test_a_signature_in_bytes_is_verified(self):
        self.run_kind(0, "verifies", verb="simulate --runs 1")

    def test_all_must_reach_the_greatest_height(self):
        for status, last in ((1, 1), (0, 2)):
            script = [[0, 5, 2], [1, 5, 2], [2, 5, last]]
            self.run_kind(status, "", program="converging", parameters={"kind": "scripted", "script": script})

    def test_a_task_may_wait_for_a_thread(self):
        for kind in ("offloads", "own_offloads"):
            self.run_kind(0, kind, verb="attack --budget 5")

    def test_a_variant_that_would_arrive_as_another_is_refused(self):
        self.run_kind(2, "skips_variant", "Bound skips a variant before Unbounded")

    def test_the_timers_of_tokio_are_the_nodes(self):
        for kind in ("sleeps", "own_runtime"):
            self.assertIn("value: 61014}", self.simulated(kind))
        self.run_kind(0, "sleeps", properties=["termination"])

    def test_own_types_arrive_whole(self):
        trace = self.simulated("own_types")
        self.assertIn("Excluded{value: -1180591620717411303424}], Ok{start: 1, end: 200}, -1.5]", trace)


unittest.main()
