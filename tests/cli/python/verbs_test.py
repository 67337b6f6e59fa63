"""The starter through every verb, each type through the engines, and the package under pytest."""

import json
import os
import shutil
import sys
import unittest
from importlib.util import find_spec

from python_case import PARLEY, ROOT, Case

TYPES = """
    class Colour(enum.Enum):
        RED = "r"
        DARK_BLUE = "b"
    @dataclasses.dataclass
    class All:
        numbers: list[int]
        text: tuple[str, bytes, Digest, bool, Colour]
        either: tuple[Ping | Signed[Ping] | str | None, ...]
        nested: Sorted[collections.defaultdict[int, set[frozenset[str]]]]
        counts: collections.Counter[tuple[Id, Nat]]
        queue: collections.deque[Certificate[Ping]]
    def example(vote):
        return All([-2**63, -1, 128, 2**63 - 1], ("\\u00e9" * 99, b"\\0", digest(vote), True, Colour.DARK_BLUE),
                   (vote, Ping(-1), "", None),
                   collections.defaultdict(set, {300: {frozenset("ab")}, -1: set(), 129: set()}),
                   collections.Counter([(1, 2**64 - 1)]), collections.deque([Certificate().plus(vote)]))"""
CARRIER = """
    colours: Parameter[tuple[Colour, ...]] = (Colour.RED,)
    kept: Durable[All | None]
    since: int
    def on_start(self):
        assert self.colours == (Colour.DARK_BLUE,)
        self.broadcast(example(self.sign(Ping(self.choose(2)))))
    def on_all(self, sender, got: All):
        self.kept, self.since = got, self.now()
        self.persist()
        self.set_timer(3, "later")
    def on_timer(self, name: str):
        assert self.kept == example(self.kept.either[0]) and list(self.kept.nested) == [-1, 129, 300]
        assert name == "later" and self.now() > self.since
        self.emit(0)"""
DRAWN = """
from hypothesis import given, settings, strategies
from echo import Broadcast

@settings(max_examples=3, deadline=None)
@given(value=strategies.integers(-9, 9))
def test_any_value(value):
    assert testing.attack(Broadcast, n=4, t=1, runs=30, parameters={"value": value})
"""


class Starter(Case):
    def setUp(self):
        super().setUp()
        self.run_words(0, [PARLEY, "new", "echo.py"])

    def test_it_passes_its_tour_without_a_compiler(self):
        self.assertLessEqual(len((self.folder / "echo.py").read_text().splitlines()), 40)
        self.parley(
            0, "tour experiment.json --source .", env=os.environ | {"PARLEY_CXX": "false", "PARLEY_EFFORT": "0.5"}
        )
        self.parley(0, "test . --source .")
        self.run_words(2, [PARLEY, "new", "echo.py"])
        self.run_words(2, [PARLEY, "new", "other/raft.py"])

    def test_a_finding_is_explained_and_debugged(self):
        self.edit("echo.py", "// 2 + 1", "// 2; print('quorum', quorum)")
        self.parley(1, "attack experiment.json --source echo.py", "echo.py:", "quorum 2", "delivered")
        trace = "out/attack-counterexample.trace.jsonl"
        self.assertNotIn("replay", self.parley(1, f"replay {trace} --source . --out again"))
        last = int(self.result["metrics"]["steps"]) - 1
        self.parley(
            3, f"replay {trace} --source . --break {last}", "(Pdb) (False, 4)", input="p self.delivered, self.n\nc\n"
        )

    def test_resume_sees_an_imported_file(self):
        self.write("helper.py", "SIZE = 1")
        self.edit("echo.py", "from parley import", "import helper\nfrom parley import")
        line = "attack experiment.json --source . --budget 50 --resume"
        self.parley(0, line)
        self.parley(0, line)
        self.assertFalse((self.folder / "__pycache__").exists())
        self.write("helper.py", "SIZE = 2")
        self.parley(2, line, "is not the same")

    @unittest.skipUnless(
        all(map(find_spec, ("pytest", "hypothesis", "pip", "wheel"))), "needs pytest, Hypothesis and pip"
    )
    def test_the_wheel_runs_under_pytest(self):
        shutil.copytree(ROOT / "python", self.folder / "package")
        pip = [sys.executable, "-m", "pip", "--no-cache-dir"]
        self.run_words(0, [*pip, "wheel", "--no-index", "--no-build-isolation", "./package"])
        self.run_words(0, [*pip, "install", "--no-index", "--target", "site", *self.folder.glob("*.whl")])
        self.assertTrue((self.folder / "site/parley/py.typed").exists())
        self.edit("test_echo.py", "\nSOURCE", DRAWN + "\nSOURCE")
        self.run_words(
            0,
            [sys.executable, "-m", "pytest", "test_echo.py"],
            env=os.environ | {"PARLEY": PARLEY, "PYTHONPATH": "site", "TMPDIR": str(self.folder)},
        )
        self.assertIn("4 passed", self.said)


class Features(Case):
    def test_each_type_survives_simulation_and_a_real_cluster(self):
        for verb in ("simulate --runs 3", "up"):
            self.pings(0, top=TYPES, members=CARRIER, verb=verb, parameters={"colours": ["dark_blue"]})

    def test_the_adversary_alters_each_type(self):
        members = CARRIER.replace("assert", "#")
        self.pings(0, top=TYPES, members=members, verb="attack --budget 100", t=1)

    def test_real_nodes_sign(self):
        self.pings(
            0,
            verb="up",
            members="""
            def on_start(self): self.broadcast(self.sign(Ping(0)))
            def on_vote(self, sender, vote: Signed[Ping]):
                self.votes += 1
                if self.votes == 2: self.emit(vote.body.value)  # the run ends once all have an output
            votes: int""",
        )
        self.assertEqual([self.result["metrics"][name] for name in ("signatures", "bad_signatures")], [6, 0])

    def test_campaigns_draw_parameters(self):
        members = "scale: Parameter[int] = 0\nranges = {'scale': %s}"
        for status, values in enumerate(([0], [0, 1])):
            self.pings(
                status, handler="self.emit(self.scale * sender)", members=members % values, verb="attack --budget 300"
            )

    def test_an_exception_in_a_monitor_is_bad_input(self):
        top = """
            class Broken(Agreement):
                def observe(self, process, output: int): raise KeyError("in the monitor")"""
        for verb in ("explore", "attack --budget 5"):
            self.pings(2, "in the monitor", top=top, verb=verb, members="monitor = Broken")

    def test_a_bound_on_progress(self):
        top = """
            class Soon(Agreement):
                @eventually(within=%d)
                def termination(self): return super().termination()"""
        for status, bound in enumerate((100_000, 100)):
            self.pings(
                status,
                top=top % bound,
                handler="self.set_timer(5000)",
                verb="attack --budget 50",
                members="monitor = Soon\ndef on_timer(self): self.emit(0)",
            )

    def test_a_stall_that_uses_up_the_time_is_no_pass(self):
        members = """
            polls: int = 0
            def on_timer(self):
                self.polls += 1 + (sum(range(150_000)) < 0)
                self.set_timer(1)"""
        handler = "self.set_timer(1) if self.choose(40) == 7 else self.emit(0)"
        small = {"n": 2, "attack": {"max_steps": 10}}
        self.pings(3, "still waiting", handler=handler, members=members, verb="attack --effort 1", **small)

    def test_standard_problems(self):
        for monitor, handler, name, verdict in [
            ("AtomicCommit", "self.emit(Voted(True))", "agreement", "unknown"),
            ("AtomicCommit", "self.emit(Decided(False))", "agreement", "holds"),
            ("AtomicCommit", "self.emit(Decided(True))", "commit_validity", "violated"),
            ("AtomicCommit", "self.emit(Voted(sender == 0))", "stability", "violated"),
            ("ReliableBroadcast", "if (self.id, sender) == (1, 0): self.emit(0)", "totality", "violated"),
            ("ReliableBroadcast", "self.emit(0)", "integrity", "violated"),
            ("Consensus[str]", "self.emit('a')", "validity", "violated"),
        ]:
            with self.subTest(handler):
                found = self.pings((0, 1, 3), handler=handler, members="monitor = " + monitor, properties=[name])
                self.assertEqual(found, {name: verdict})

    def test_symmetry_does_not_merge_processes(self):
        self.pings(0)
        states = self.result["metrics"]["states"]
        self.pings(0, verb="explore --symmetry")
        self.assertEqual(self.result["metrics"]["states"], states)

    def test_another_program_speaks_the_interface(self):
        schema = {
            "interface": 3,
            "name": "bare",
            "code": "1",
            "config": 1,
            "defaults": [0, 0],
            "state": 2,
            "monitor": 2,
            "types": [
                {"kind": "nat"},
                {"kind": "struct", "name": "Config", "parts": [0, 0], "names": ["n", "t"]},
                {"kind": "struct", "name": "Empty", "parts": [], "names": []},
                {"kind": "union", "parts": [2]},
            ],
            "message": 3,
            "output": 0,
            "properties": [{"name": "never", "kind": "always", "formula": "false"}],
            "invariants": [],
            "ranges": {},
            "resilience": 0,
            "tolerates_byzantine": True,
            "uniform": False,
        }
        self.write("bare.json", {"protocol": "bare", "n": 1, "t": 0})
        for status, text, change, start in [
            (1, "never", {}, [1, 10, 0, 0, 1, 5]),
            (2, "a value of the declared type", {}, [1, 10, 0, 0, 0]),
            (2, "schema/output", {"output": 4}, []),
            (2, "found 2; replace the program's copy of the kit", {"interface": 2}, []),
            (2, "found 4; upgrade Parley", {"interface": 4}, []),
        ]:
            self.write(
                "bare",
                f"""#!{sys.executable}
import os
def send(frame): os.write(0, len(frame).to_bytes(4, "little") + bytes(frame))
send({json.dumps(schema | change).encode()})
while request := os.read(0, 999): send({start} if request[4] == 2 else [1, 12, request[4] == 5, 0, 0])
""",
            )
            (self.folder / "bare").chmod(0o755)
            self.parley(status, "explore bare.json --source bare", text)


unittest.main()
