"""export, test --mapping and conform --tla: specs_test.py PROGRAM QUINT [unittest options].

The tests of conform --tla run with Parley's evaluator, and again with TLC if PARLEY_TLC has its class path.
Those against Lamport's modules also need PARLEY_TLA_EXAMPLES, the folder `specifications` of tlaplus/Examples, and the
one against raft.tla needs that file in PARLEY_TLA_RAFT.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = Path(sys.argv.pop(1)).resolve()
QUINT = Path(sys.argv.pop(1)).resolve()
ROOT = Path(__file__).resolve().parents[2]
EXAMPLES = ROOT / "examples"
COMMIT = EXAMPLES / "two_phase_commit.json"
NODE = EXAMPLES / "quint/commit_node.py"
NONE = {"tag": "None", "value": []}


def replaced(text, *pairs):
    for old, new in pairs:
        assert text.count(old) == 1, old
        text = text.replace(old, new)
    return text


def variant(tag, *payload):
    return {"tag": tag, "value": payload[0] if payload else {"#tup": []}}


def lines_of(file):
    return [json.loads(line) for line in file.read_text().splitlines()]


class ProgramTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.out = self.folder / "out"

    def write(self, name, text):
        file = self.folder / name
        file.parent.mkdir(exist_ok=True)
        file.write_text(text)
        return file

    def parley(self, status, text, *words, **environment):
        """Returns the JSON result."""
        result = self.folder / "result.json"
        result.unlink(missing_ok=True)
        done = subprocess.run([PROGRAM, *map(str, words), "--json", result], cwd=self.folder, text=True, check=False,
                              capture_output=True, env=os.environ | environment)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.assertIn(text, done.stdout + done.stderr)
        return json.loads(result.read_text()) if result.exists() else None

    def simulated(self):
        self.parley(0, "", "simulate", COMMIT, "--runs", 20, "--set", "parameters/refusal_odds=0")
        return self.out / "simulate.trace.jsonl"


class Export(ProgramTest):
    def test_events_agree_with_the_trace(self):
        trace = self.simulated()
        self.parley(0, "simulate.events.jsonl", "export", trace)
        header, *events = lines_of(self.out / "simulate.events.jsonl")
        steps = lines_of(trace)[1:]
        self.assertEqual((header["kind"], header["version"], header["n"]), ("run", 1, 4))
        self.assertEqual([(e["step"], e["process"]) for e in events], [(i, s["process"]) for i, s in enumerate(steps)])
        first = events[0]
        self.assertEqual(first["sent"], [{"to": [1, 2, 3], "message": {"tag": "VoteRequest", "value": {}}}])
        self.assertEqual(first["outputs"], [{"tag": "VoteCast", "value": {"yes": True}}])
        self.assertEqual([record["tag"] for record in first["records"]], ["Begun", "Voted"])
        known = {"begun": True, "vote": {"tag": "Some", "value": True}, "decision": NONE}
        self.assertEqual((first["state"], first["durable"]), ({"known": known, "yes": [0]}, known))
        self.assertIn("crash", [event["kind"] for event in events])
        for event, step in zip(events, steps):
            self.assertEqual("state" in event, event["kind"] != "crash")
            if event["kind"] == "deliver":
                self.assertTrue(step["text"].startswith(event["message"]["tag"]))

    def test_itf_has_the_state_of_each_process_that_is_up(self):
        trace = self.simulated()
        self.parley(0, "", "export", trace, "--format", "itf")
        itf = json.loads((self.out / "simulate.itf.json").read_text())
        self.assertEqual(len(itf["states"]), len(lines_of(trace)))
        self.assertEqual(itf["states"][1]["states"]["#map"][0][1]["yes"], {"#set": [{"#bigint": "0"}]})
        crashed = next(state for state in itf["states"] if state["event"]["kind"] == "crash")
        self.assertEqual([key["#bigint"] for key, _ in crashed["states"]["#map"]], ["1", "2", "3"])
        self.assertEqual(len(crashed["durable"]["#map"]), 4)

    def test_a_run_of_the_explorer(self):
        self.parley(1, "", "explore", EXAMPLES / "bracha.json", "--set", "parameters/delivery_quorum=1")
        self.parley(0, "", "export", self.out / "explore-agreement-counterexample.trace.jsonl")
        events = lines_of(self.out / "explore-agreement-counterexample.events.jsonl")
        self.assertIn("inject", [event["kind"] for event in events])

    def test_a_trace_of_other_code_is_refused(self):
        trace = self.simulated()
        trace.write_text(replaced(trace.read_text(), ('"refusal_odds":0', '"refusal_odds":1')))
        self.parley(2, "diverges at step 0", "export", trace)
        self.assertFalse((self.out / "simulate.events.jsonl").exists())


class QuintTraces(ProgramTest):
    MAPPING = EXAMPLES / "quint/commit.mapping"
    NODE_MAPPING = EXAMPLES / "quint/commit_node.mapping"
    COUNT = 60

    @classmethod
    def setUpClass(cls):
        assert QUINT.exists(), f"{QUINT} is missing; ./test installs it"
        cls.traces = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.traces)
        subprocess.run([QUINT, "run", EXAMPLES / "quint/commit.qnt", "--backend=typescript", "--mbt", "--seed=1",
                        f"--max-samples={cls.COUNT}", f"--n-traces={cls.COUNT}", "--invariant=agreement",
                        "--verbosity=0", "--out-itf", cls.traces / "{seq}.itf.json"], check=True)

    def expect_followed(self, *words):
        metrics = self.parley(0, f"follows {self.COUNT} of {self.COUNT}", "test", self.traces, *words)["metrics"]
        for action in ("receive", "timeout", "crash", "restart"):
            self.assertGreater(metrics["taken_" + action], 0)

    def expect_departure(self, text, mapping, broken, correct):
        result = self.parley(1, text, "test", self.traces, "--mapping", mapping, *broken)
        self.assertEqual(result["verdicts"][0]["property"], "conformance")
        self.assertIn("The first difference", (self.out / "test-departure.html").read_text())
        self.parley(1, "", "test", self.out / "test-departure.scenario", *broken)
        self.parley(0, "every step was made", "test", self.out / "test-departure.scenario", *correct)

    def test_the_protocol_follows(self):
        self.expect_followed("--mapping", self.MAPPING)

    def test_the_python_node_follows(self):
        self.expect_followed("--mapping", self.NODE_MAPPING, "--bin", NODE)

    def test_departures_of_a_source_folder(self):
        """One copy has all three, chosen by a parameter, since compiling takes longer than everything else."""
        source = self.folder / "two_phase_commit"
        shutil.copytree(ROOT / "protocols/consensus/two_phase_commit", source)
        code = source / "two_phase_commit.cpp"
        code.write_text(replaced(
            code.read_text(),
            ("context.persist(Voted{yes});", "if (config.timeout_ticks != 1) context.persist(Voted{yes});"),
            ("vote.value_or(false)", "vote.value_or(config.timeout_ticks == 2)"),
            ("state.yes.insert(from);", "state.yes.insert(config.timeout_ticks == 3 ? context.self() : from);")))
        self.expect_followed("--mapping", self.MAPPING, "--source", source)
        # Without the protocol's own invariants, which would notice the first bug before the model does.
        mapping = self.write("m.mapping", "expect agreement\n" + self.MAPPING.read_text())
        for bug, text in ((1, "vote: none"), (2, "Vote({yes: false})"), (3, "State{yes: {p0}}")):
            broken = ["--source", source, "--set", f"parameters/timeout_ticks={bug}"]
            self.expect_departure(text, mapping, broken, ["--source", source, "--set=parameters/timeout_ticks=9"])

    def test_a_coordinator_that_sends_too_much(self):
        announce = 'self.broadcast({"type": "decision", "commit": commit})'
        count = "self.agreed.add(vote.src)"
        for change, text in ((("== len(self.node_ids)", ">= 2"), "decision: true"),
                             ((count, f"{count}; {announce.replace(': commit', ': True')}"), "has sent decision"),
                             ((announce, f"{announce}; {announce.replace(': commit', ': not commit')}"), "has sent")):
            node = self.write("node.py", replaced(NODE.read_text(), change))
            node.chmod(0o755)
            self.expect_departure(text, self.NODE_MAPPING, ["--bin", node], ["--bin", NODE])

    def test_departures_of_the_python_node(self):
        for change, text in ((('self.persist("vote", yes)', "pass"), "vote: null"),
                             (("bool(self.vote)}", "self.vote is not False}"), "vote({yes: false})"),
                             (("self.agreed.add(vote.src)", "self.agreed.add(self.id)"), "{agreed: [0]}")):
            node = self.write("node.py", replaced(NODE.read_text(), change))
            node.chmod(0o755)
            self.expect_departure(text, self.NODE_MAPPING, ["--bin", node], ["--bin", NODE])
        self.parley(2, "add --bin", "export", self.out / "test-departure.trace.jsonl")
        self.parley(0, "", "export", self.out / "test-departure.trace.jsonl", "--bin", node)
        first = lines_of(self.out / "test-departure.events.jsonl")[1]
        self.assertEqual(first["state"], {"vote": True, "decision": NONE, "agreed": [0]})
        self.assertEqual((first["sent"][0]["message"]["tag"], first["durable"]), ("vote_request", {"vote": True}))


class Mappings(ProgramTest):
    HEAD = "set protocol=two_phase_commit\nset n=3\nset t=1\nset parameters/refusal_odds=0\naction $last\n"
    ASK = "on ask\n  deliver p0 -> p$node VoteRequest\n"
    COMPARE = "compare\n  if $last is ask: expect state p$node {known: {vote: $vote}}\n"

    def check(self, status, text, mapping, **variables):
        """Runs two states, in the form that Apalache writes: without picks."""
        start = {"last": "init", "m::node": {"#bigint": "1"}, "vote": True}
        trace = self.write("t.itf.json", json.dumps({"states": [start, start | {"last": "ask"} | variables]}))
        return self.parley(status, text, "test", trace, "--mapping", self.write("m.mapping", mapping))

    def test_a_variable_names_the_action(self):
        self.check(0, "follows 1 of 1", self.HEAD + self.ASK + self.COMPARE)
        self.check(1, "p1 has State{known: Durable{vote: true}}", self.HEAD + self.ASK + self.COMPARE, vote=False)
        self.check(0, "", self.HEAD + 'value "y e s" = true\n' + self.ASK + self.COMPARE, vote="y e s")

    def test_a_message_is_compared_with_its_tag_and_payload(self):
        for status, text, pattern, value in (
            (0, "", "$v", variant("Vote", {"yes": True})), (1, "", "$v", variant("Vote", {"yes": False})),
            (2, "none of its fields", "$v", variant("Vote")), (0, "", "$v{}", variant("Vote")), (0, "", "$v", "Vote"),
            (2, "without a tag", "$v", {"yes": True}), (0, "", "Vote$v", {"yes": True}),
            (1, "", "Vote $v", {"yes": False}), (2, "expected one of", "$v", {"#set": []}),
        ):
            for line in ("message p1 -> p0 %s", "effects p1 [_, _, {send: %s, to: p0}]"):
                with self.subTest(line % pattern, value=value):
                    self.check(status, text, self.HEAD + self.ASK + "expect " + line % pattern, v=value)

    def test_a_state_is_compared_by_type(self):
        for status, pattern, value in ((0, "{known: {decision: $v}}", variant("None")),
                                       (2, "{known: {decision: $v}}", variant("Some", variant("None"))),
                                       (2, "{known: $v}", {"#set": []}), (2, "{known: $v}", "Durable"),
                                       (0, "{known: $v}", "Any"), (0, "$v", {"yes": {"#set": []}})):
            with self.subTest(pattern, value=value):
                mapping = self.HEAD + "value Any = Durable{}\n" + self.ASK + "expect state p1 " + pattern
                self.check(status, "", mapping, v=value)

    def test_conditions_and_keys_are_typed(self):
        none, some = variant("None"), variant("Some", variant("None"))
        true = ("$none is none", "$some is Some(none)", "$held is Held", "$held is $held", "$some in $map",
                "$map[$some] is 2", "$map[none] is 1", "$empty in [{}]", "$held in {Held{value: 2}}", "n$node is n1")
        false = ("$some is none", "$none is $some", "p$some is none", "$none in {$some}", "$held is $empty")
        lines = "".join(f"if {no}: expect state p0 {{yes: {{}}}}\n" for no in (*false, *("not " + c for c in true)))
        self.check(0, "", self.HEAD + self.ASK + lines + self.COMPARE, none=none, some=some, held=variant("Held", 2),
                   empty={"#set": []}, map={"#map": [[none, 1], [some, 2]]})

    def test_an_impossible_step_is_a_departure(self):
        self.check(1, "no such message from p0 to p1", self.HEAD + self.ASK + "  deliver p0 -> p1\n" + self.COMPARE)

    def test_a_violated_property_is_reported_as_such(self):
        steps = "on ask\n  fire p1\n  deliver p0 -> p2\n  deliver p2 -> p0\n"
        result = self.check(1, "in state 1", self.HEAD + "set parameters/votes_needed=2\n" + steps)
        self.assertNotEqual(result["verdicts"][0]["property"], "conformance")

    def test_a_mapping_that_compares_nothing_does_not_pass(self):
        for line in ("", "expect state p0 {yes: {p0}}", "expect state p$node _", "expect state p$node {}",
                     "expect state p$node {known: {vote: _}}", "if $last is init: expect state p$node {yes: {}}"):
            with self.subTest(line):
                self.check(3, "nothing was compared", self.HEAD + self.ASK + "compare\n" + line)

    def test_a_mapping_that_skips_every_action_does_not_pass(self):
        for line in ("", "heal", "if $vote is false: fire p1"):
            self.check(3, "no action made it take a step",
                       self.HEAD + "on ask\n" + line + "\ncompare\n  expect state p0 {known: {vote: $vote}}")

    def test_no_traces_do_not_pass(self):
        mapping = self.write("m.mapping", self.HEAD + self.ASK + self.COMPARE)
        self.parley(2, ".itf.json", "test", self.folder, "--mapping", mapping)
        for status, text, states in ((2, "at least one state", []), (3, "no action", [{"last": "init"}])):
            self.write("t.itf.json", json.dumps({"states": states}))
            self.parley(status, text, "test", self.folder, "--mapping", mapping)

    def test_what_is_not_compared_is_told(self):
        never = self.HEAD + self.ASK + "  expect state p$node {yes: {}}\non idle\ncompare\n"
        never += "  if $vote is false: expect no output *\n"
        for text in ("the variables vote\n", "no trace takes the action idle", "m.mapping:11: this line never"):
            self.check(3, text, never)

    def test_a_map_matches_only_with_all_its_keys(self):
        node = self.write("node.py", replaced(NODE.read_text(), ('"agreed": agreed', '"agreed": {"a": 1, "b": 2}')))
        node.chmod(0o755)
        head = (EXAMPLES / "quint/commit_node.mapping").read_text().split("value")[0]
        mapping = self.write("m.mapping", head + "action $last\non go\n  fire p1\n  expect state p0 {agreed: $map}")
        for status, entries in ((0, [["b", 2], ["a", 1]]), (1, [["a", 1]]), (1, [])):
            states = [{"last": "init"}, {"last": "go", "map": {"#map": entries}}]
            trace = self.write("t.itf.json", json.dumps({"states": states}))
            self.parley(status, "", "test", trace, "--mapping", mapping, "--bin", node)

    def test_only_expected_and_allowed_messages_may_be_sent(self):
        head = self.HEAD + "on init\n  allow p0 -> * VoteRequest\n" + self.ASK
        tail = self.COMPARE + "  expect no other * -> *\n"
        self.check(1, "p1 has sent Vote{yes: true} to p0", head + "  deliver p1 -> p0\n" + tail)
        self.check(0, "", head + "  expect message p1 -> p0 Vote\n" + tail)

    def test_each_initial_state_sets_its_own_parameters(self):
        for value in (4, 5):
            self.write(f"traces/{value}.itf.json", json.dumps({"states": [{"mbt::actionTaken": "go", "v": value}] * 2}))
        mapping = self.write("m.mapping", "set protocol=bracha\nset n=4\nset t=1\non init\n  set parameters/value=$v\n"
                                          "on go\n  deliver p0 -> p1 Initial\n  expect state p1 {echoed: $v}\n")
        self.parley(0, "2 of 2", "test", "traces", "--mapping", mapping)

    def test_bad_input_names_its_place(self):
        for text, mapping, variables in (
            ("t.itf.json: /states/1: expected a line `on other`", self.ASK, {"last": "other"}),
            ("t.itf.json: /states/1/vote/#set", self.ASK, {"vote": {"#set": 1}}),
            ("line 7: expected a pick or one of the variables", "on ask\n  crash p$nod\n", {}),
            ("line 7: expected a process up to p2, found p7", self.ASK, {"m::node": 7}),
            ("line 7: expected the number of a process", self.ASK, {"m::node": "1\ncrash p2"}),
            ("line 9: in known: in vote: expected true or false", self.ASK + self.COMPARE, {"vote": "_"}),
            ("line 7: expected a colon", "on ask\n  for n in $vote\n", {}),
            ("line 7: expected this line before the first section", "on ask\n  set n=4\n", {}),
            ("line 7: links do not duplicate", "on ask\n  receive p0 -> p1\n", {}),
            ("line 6: expected a line `on ACTION`", "crash p0\n" + self.ASK, {}),
            ("line 6: expected a safety property", "expect termination\n" + self.ASK, {}),
        ):
            with self.subTest(text):
                self.check(2, text, self.HEAD + mapping, **variables)
        self.parley(2, "expected --mapping", "test", self.folder / "t.itf.json")


class TypedValues(ProgramTest):
    CELL = """#!/usr/bin/env python3
import json, sys
from parley_node import Node, run
class Cell(Node):
    def start(self): self.value = json.loads(sys.argv[1])
    def describe(self): return {"value": self.value}
    def on_write(self, request):
        self.value = request.body.get("value", self.value)
        self.send(request.src, {"type": "told", "value": self.value})
        self.send(request.src, {"type": "done", "msg_id": 1})
run(Cell)
"""

    def check(self, status, model, code, start="", expect="state p0 {value: $v}"):
        self.write("cell.py", self.CELL).chmod(0o755)
        states = [{"mbt::actionTaken": "go", "v": model}, {"mbt::actionTaken": "go"}]
        trace = self.write("t.itf.json", json.dumps({"params": ["v"], "states": states}))
        mapping = self.write("m.mapping", "set protocol=foreign\nset n=1\nset t=0\nbyzantine p1\n"
                             'set parameters={"workload": "lin-kv", "deterministic": true}\n'
                             + start + "\non go\n  send p1 -> p0 write\n  expect " + expect)
        self.parley(status, "", "test", trace, "--mapping", mapping, "--bin=./cell.py", "--arg", " " + json.dumps(code))

    def test_values_of_different_types_differ(self):
        for model, code in ((7, "7"), ("7", 7), (True, "true"), ("true", True), ("null", None), ("\r", "r"),
                            (variant("Held"), variant("Held", 2)), ("Held", variant("Held", 2)),
                            ({"#set": []}, variant("Held", 2)), ({"by": 2}, variant("Held", {"by": 2})),
                            (variant("Some", variant("None")), None), (variant("None"), variant("Some", None)),
                            ({"tag": "Held", "value": 2}, {"tag": "Held", "value": 3})):
            with self.subTest(model):
                self.check(1, model, code)

    def test_effects_are_typed(self):
        for status, model, effects in ((0, variant("told", variant("Held", 2)), "{send: $v}, _"),
                                       (1, variant("told", variant("Held")), "{send: $v}, _"),
                                       (1, variant("told"), "{send: $v}, _"), (1, {"#set": []}, "{send: $v}, _"),
                                       (1, {"msg_id": 1}, "_, {send: $v}"), (0, variant("done"), "_, {send: $v}")):
            with self.subTest(model):
                self.check(status, model, variant("Held", 2), expect=f"effects p0 [{effects}]")

    def test_equal_values_match_and_reach_the_node(self):
        held, text = {"tag": "Held", "value": {"by": [2]}}, "Z\u00fcrich \U0001f600\r"
        for model, code in (({"#bigint": "-7"}, -7), ("7", "7"), (text, text), (held, held),
                            ({"#map": [[1, True]]}, {"1": True}), ({"#set": [1, 2]}, {"#set": [2, {"#bigint": "1"}]}),
                            ({"tag": "None", "value": {"#tup": []}}, None),
                            ({"#map": [[{"#tup": [1, 2]}, 3]]}, {"#map": [[[1, 2], 3]]}),
                            ({"tag": "Held", "value": {"#map": [[1, 2]]}}, {"tag": "Held", "value": {"1": 2}}),
                            (variant("Some", variant("None")), variant("Some", None)), ({"#set": []}, []),
                            (variant("Held", {"value": 2}), variant("Held", {"value": 2})),
                            ({"tag": "Idle", "value": "U_OF_UNIT"}, "Idle"),
                            ({"tag": "Idle", "value": {"tag": "UNIT"}}, "Idle")):
            with self.subTest(model):
                self.check(0, model, code)
                self.check(0, model, 0, "on init\n  send p1 -> p0 write{value: $v}")


class TlaTest(ProgramTest):
    SPEC = EXAMPLES / "tla/Commit.tla"
    MAPPING = EXAMPLES / "tla/CommitTrace.tla"

    def conform(self, status, text, *words, mapping=MAPPING, **environment):
        return self.parley(status, text, "conform", *words, "--tla", self.SPEC, "--mapping", mapping, **environment)


class WithoutTlc(TlaTest):
    def test_the_skeleton_is_undecided_and_never_overwritten(self):
        self.parley(3, "complete the trace module", "conform", COMMIT, "--tla", self.SPEC, "--runs", 3)
        self.assertIn("TraceVars == <<vote, decision>>", (self.out / "CommitTrace.tla").read_text())
        self.assertIn("CONSTANT Node <- TraceNode", (self.out / "CommitTrace.cfg").read_text())
        self.assertEqual([event["kind"] for event in lines_of(self.out / "tlc/events.jsonl")].count("run"), 3)
        self.write("out/CommitTrace.tla", "mine")
        self.parley(3, "", "conform", COMMIT, "--tla", self.SPEC)
        self.assertEqual((self.out / "CommitTrace.tla").read_text(), "mine")

    def test_tlc_gets_no_number_that_it_would_cut_off(self):
        self.parley(3, "", "conform", COMMIT, "--tla", self.SPEC, "--runs=1", f"--set=parameters/timeout_ticks={2**31}",
                    "--tlc", self.folder)
        self.assertEqual(lines_of(self.out / "tlc/events.jsonl")[0]["parameters"]["timeout_ticks"], 2_000_001_000)

    def test_a_missing_tlc_is_an_error(self):
        self.conform(2, "none.jar", COMMIT, "--tlc", "none.jar")

    def test_a_tlc_that_reports_nothing_proves_nothing(self):
        self.write("bin/java", "#!/bin/sh\necho 'No error has been found.'\n").chmod(0o755)
        path = f"{self.folder / 'bin'}:{os.environ['PATH']}"
        self.conform(3, "TLC failed", COMMIT, "--runs=1", "--tlc", self.folder, PATH=path)

    def test_an_old_tlc_is_named(self):
        self.write("bin/java", "#!/bin/sh\necho 'TLC2 Version 2.19'\necho 'Error: unrecognized option'\n").chmod(0o755)
        path = f"{self.folder / 'bin'}:{os.environ['PATH']}"
        self.conform(2, "2.19 is too old", COMMIT, "--runs=1", "--tlc", self.folder, PATH=path)

    def test_a_tick_is_a_time(self):
        self.parley(3, "", "conform", COMMIT, "--tla", self.SPEC, "--runs=10", "--set=attack/timing=timed",
                    "--set=parameters/timeout_ticks=5000")
        self.assertGreater(min(e["tick"] for e in lines_of(self.out / "tlc/events.jsonl") if e["kind"] == "timer"), 1000)

    def test_a_configuration_may_not_prune_the_search(self):
        self.write("CommitTrace.cfg", "\\* no INIT\nCONSTANT Node <- TraceNode\nCONSTRAINT Small\n")
        self.conform(2, "CommitTrace.cfg: line 3: expected no CONSTRAINT", COMMIT, "--runs=1", "--tlc", self.folder,
                     mapping=shutil.copy(self.MAPPING, self.folder))

    def test_no_runs_do_not_pass(self):
        self.conform(2, "--runs", COMMIT, "--runs=0")

    def test_verify_points_here(self):
        self.parley(2, "conform --tla", "verify", self.SPEC)


class OwnEvaluator(TlaTest):
    def changed(self, *pairs):
        shutil.copy(self.MAPPING.with_suffix(".cfg"), self.folder)
        return self.write(self.MAPPING.name, replaced(self.MAPPING.read_text(), *pairs))

    def rejected_event(self, result):
        self.parley(0, "", "export", self.out / "conform-rejected.trace.jsonl")
        last = lines_of(self.out / "conform-rejected.events.jsonl")[-1]
        self.assertEqual(last["step"], result["metrics"]["first_rejected_step"])
        return last

    def test_faulty_runs_conform(self):
        metrics = self.conform(0, "50 of 50 runs conform", COMMIT, "--runs", 50)["metrics"]
        self.assertGreater(min(metrics["crashes"], metrics["actions"]), 0)

    def test_a_bug_is_rejected_at_its_step(self):
        result = self.conform(1, "is not enabled", COMMIT, "--runs", 50, "--set", "parameters/votes_needed=2")
        self.assertIn({"tag": "Decided", "value": {"commit": True}}, self.rejected_event(result)["records"])
        self.assertIn("The rejected step", (self.out / "conform-rejected.html").read_text())

    def test_a_run_that_is_stuck_at_its_last_step_does_not_pass(self):
        trace = self.simulated()
        last = len(lines_of(trace)) - 2
        mapping = self.changed(("TraceMatches(event) ==\n", f"TraceMatches(event) == event.step # {last} /\\\n"))
        self.conform(1, f"at step {last} (line {last + 2})", trace, mapping=mapping)

    def test_other_failures_are_unknown(self):
        trace = self.simulated()
        blind = ("TraceMatches(event) ==", "TraceMatches(event) == TRUE\nIgnored(event) ==")
        for text, change in (("nonexistent", ("event.records[i]]]", "event.nonexistent[i]]]")),
                             ("no state satisfies TraceInit", ("TraceInit == Init", "TraceInit == Init /\\ FALSE")),
                             ("changes a variable", ("TraceTake(action) ==",
                                                     "TraceTake(action) == UNCHANGED TraceVars\nUnused(action) ==")),
                             ("maps no event", ("[i \\in DOMAIN event.records |->", "[i \\in {} |->"))):
            with self.subTest(text):
                self.conform(3, text, trace, mapping=self.changed(change, blind))
        self.conform(3, "nothing was compared", trace, mapping=self.changed(blind))

    def test_the_skeleton_runs_but_does_not_pass(self):
        self.parley(3, "", "conform", COMMIT, "--tla", self.SPEC, "--runs=1")
        self.conform(3, "maps no event", COMMIT, "--runs=1", mapping=self.out / "CommitTrace.tla")

    def test_a_mapping_to_another_specification_does_not_pass(self):
        shutil.copy(self.SPEC, self.folder)
        other = self.write("Other.tla", "---- MODULE Other ----\n====\n")
        self.parley(3, "did not read", "conform", COMMIT, "--runs=1", "--tla", other, "--mapping", self.changed())

    def counted(self, status, text, *words, config="", take="Next", matches="parley = e.step + 1"):
        """Against a linked module that counts steps, tosses a coin in each, and has awkward names."""
        self.write("elsewhere/Count.tla", r"""---- MODULE Count ----
            EXTENDS Naturals
            VARIABLES parley, action
            Init == parley = 0 /\ action = {}
            Toss(heads) == parley' = parley + 1 /\ action' = IF heads THEN action \cup {parley} ELSE action
            Next == \E heads \in BOOLEAN : Toss(heads)
            Spec == Init /\ [][Next]_<<parley, action>> /\ WF_parley(Next)
            Small == parley < 3
            Tails == action = {}
            Unlucky == [][action' = {}]_action
            Never == ~<>(parley = 3)
            Slow == [][parley' < 3]_parley
            Guarded == Init => []Small
            Stable == [](parley = 1 => []Small)
            Frozen == \A k \in {2, 99} : [](parley = k => [][FALSE]_parley)
            Either == [](0 \notin action) \/ []Small
            Ordered == [](0 \in action => [](1 \notin action)) /\ (parley = 1 ~> FALSE)
            Hidden == \EE k : [](k = parley)
            ====""")
        (self.folder / "Count.tla").unlink(missing_ok=True)
        (self.folder / "Count.tla").symlink_to("elsewhere/Count.tla")
        self.write("M.cfg", config)
        self.write("M.tla", "---- MODULE M ----\nEXTENDS Count, ParleyEvents\nTraceVars == <<parley, action>>\n"
                   f"TraceInit == Init\nTraceActions(e) == <<1>>\nTraceTake(a) == {take}\n"
                   f"TraceMatches(e) == {matches}\n====\n")
        return self.parley(status, text, "conform", *words, "--tla=Count.tla", "--mapping=M.tla")

    def test_one_behaviour_of_a_fair_specification_suffices(self):
        self.counted(0, "", EXAMPLES / "bracha.json", "--runs=1", config="PROPERTY Spec")
        self.counted(0, "", COMMIT, "--runs=1", config="INVARIANT Tails")

    def test_a_broken_invariant_or_property_has_its_step(self):
        for text, config, take in (("the invariant Small", "INVARIANTS Small", "Next"),
                                   ("the property Never", "PROPERTY Never", "Toss(TRUE)"),
                                   ("the property Slow", "PROPERTY Slow", "Toss(TRUE)")):
            result = self.counted(1, "breaks " + text, COMMIT, "--runs=2", config=config, take=take)
            self.assertEqual(self.rejected_event(result)["step"], 2)

    def test_nested_temporal_safety_is_checked(self):
        for name in ("Guarded", "Stable", "Frozen", "Either"):
            result = self.counted(1, "breaks the property " + name, COMMIT, "--runs=1", config="PROPERTY " + name,
                                  take="Toss(TRUE)")
            self.assertEqual(self.rejected_event(result)["step"], 2)
        self.counted(1, "property Ordered", COMMIT, "--runs=1", config="PROPERTY Ordered", take="Toss(TRUE)")
        self.counted(0, "", COMMIT, "--runs=1", config="PROPERTY Either Ordered")
        self.counted(3, "cannot check", COMMIT, "--runs=1", config="PROPERTY Hidden")

    def test_warnings_about_the_specification_are_told(self):
        self.counted(0, "the specification has no Spare", COMMIT, "--runs=1", config="CONSTANT Spare = 1")

    def test_a_property_with_several_behaviours(self):
        self.counted(1, "breaks the property Slow", COMMIT, "--runs=1", config="PROPERTY Slow")
        self.counted(0, "", COMMIT, "--runs=1", config="PROPERTY Unlucky")

    def test_variables_may_have_the_names_of_operators(self):
        for name, text in (
            ("Base", "EXTENDS Naturals\nVARIABLES Head, Print, ParleyAt"),
            ("Lists", "LOCAL INSTANCE Sequences\nFirst(list) == Head(list)"),
            ("Abstract", "EXTENDS Naturals\nVARIABLE Head\nGrows == [][Head' > Head]_Head"),
            ("S", r"""EXTENDS Base, Lists
                Init == Head = 0 /\ Print = [Head |-> 1] /\ ParleyAt = 0
                Next == Head >= 0 /\ \/ Head' = Head + First(<<Print["Head"]>>) /\ UNCHANGED <<Print, ParleyAt>>
                                     \/ FALSE
                INSTANCE Abstract
                Spec == Grows /\ WF_Head(Next)
                Typed == Print \in [Head : 0 .. Head + Print.Head]"""),
            ("M", ("EXTENDS S, ParleyEvents, Sequences\nTraceVars == <<Head, Print, ParleyAt>>\nTraceInit == Init\n"
                   "TraceActions(e) == <<1>>\nTraceTake(a) == Next\nTraceMatches(e) == Head = e.step + 1")),
        ):
            self.write(f"{name}.tla", f"---- MODULE {name} ----\n{text}\n====\n")
        self.write("M.cfg", "PROPERTY Spec INVARIANT Typed")
        self.parley(0, "1 of 1 runs conform", "conform", COMMIT, "--runs=1", "--tla=S.tla", "--mapping=M.tla")
        self.counted(1, "at step 2", COMMIT, "--runs=1", matches="parley < 3")  # no copy of the earlier M is left

    def test_each_run_has_its_own_faulty_processes(self):
        self.counted(0, "", EXAMPLES / "bracha.json", "--runs=12", take="Toss(FALSE)",
                     matches='e.kind = "inject" => TraceRun.faulty = <<e.from>>')

    def test_a_wide_integer_compares_but_causes_no_rejection(self):
        words = [EXAMPLES / "bracha.json", "--runs=1", f"--set=parameters/value={2**62}"]
        self.counted(0, "1 of 1 runs conform", *words, matches="TraceRun.parameters.value = 2^62")
        self.counted(1, "at step 0", *words, matches="TraceRun.parameters.value % 1024 = 1")

    def test_an_unsafe_run_fails_although_it_conforms(self):
        self.counted(1, "60 of 60 runs conform", COMMIT, "--runs=60", "--set=parameters/votes_needed=2")
        self.counted(1, "1 of 1 runs conform", shutil.copy(self.out / "conform-counterexample.trace.jsonl", self.folder))

    @unittest.skipUnless(os.environ.get("PARLEY_TLA_EXAMPLES"), "set PARLEY_TLA_EXAMPLES for bcastByz")
    def test_the_published_broadcast(self):
        spec = Path(os.environ["PARLEY_TLA_EXAMPLES"]).resolve() / "bcastByz/bcastByz.tla"
        words = ["conform", EXAMPLES / "bracha.json", "--tla", spec, "--mapping", EXAMPLES / "tla/bcastByzTrace.tla"]
        self.parley(0, "100 of 100 runs conform", *words)
        self.parley(1, '"accept"', *words, "--set=parameters/delivery_quorum=2")

    @unittest.skipUnless(os.environ.get("PARLEY_TLA_RAFT"), "set PARLEY_TLA_RAFT for raft.tla")
    def test_the_published_raft(self):
        words = ["conform", EXAMPLES / "tla/python_raft.json", "--tla", Path(os.environ["PARLEY_TLA_RAFT"]).resolve(),
                 "--mapping", EXAMPLES / "tla/raftTrace.tla", "--runs=10", "--bin"]
        raft = EXAMPLES / "python/raft.py"
        self.parley(0, "10 of 10 runs conform", *words, raft)
        self.write("node.py", replaced(raft.read_text(), ('self.persist("vote", vote)', "pass"))).chmod(0o755)
        self.parley(1, "are rejected", *words, "./node.py")

    @unittest.skipUnless(os.environ.get("PARLEY_TLA_EXAMPLES"), "set PARLEY_TLA_EXAMPLES for Lamport's modules")
    def test_lamports_modules(self):
        folder = Path(os.environ["PARLEY_TLA_EXAMPLES"]).resolve()
        for name, spec, bug, action in (("two_phase_commit", "transaction_commit/TwoPhase", "votes_needed=3", "commit"),
                                        ("paxos", "Paxos/Paxos", "promise_quorum=1", "2a")):
            mapping = EXAMPLES / "tla" / re.sub(r".*/(.*)", r"\1Trace.tla", spec)
            words = ["conform", EXAMPLES / f"{name}.json", "--tla", folder / f"{spec}.tla", "--mapping", mapping]
            self.parley(0, "30 of 30 runs conform", *words, "--runs=30")
            self.parley(1, f'name |-> "{action}"', *words, "--runs=30", "--set", "parameters/" + bug)


@unittest.skipUnless(os.environ.get("PARLEY_TLC"), "TLC is absent: set PARLEY_TLC to its tla2tools.jar")
class WithTlc(OwnEvaluator):
    # These concern only Parley's own evaluator.
    test_nested_temporal_safety_is_checked = test_warnings_about_the_specification_are_told = None

    def parley(self, status, text, *words, **environment):
        chosen = ["--tlc", os.environ["PARLEY_TLC"]] if words[0] == "conform" else []
        return super().parley(status, text, *words, *chosen, **environment)

    def test_a_property_with_several_behaviours(self):
        self.counted(3, "one of several behaviours", COMMIT, "--runs=1", config="PROPERTY Slow")

    def test_a_wide_integer_compares_but_causes_no_rejection(self):
        words = [EXAMPLES / "bracha.json", "--runs=1", f"--set=parameters/value={2**32}"]
        self.counted(0, "stand-ins", *words, matches="TraceRun.parameters.value > 5")
        self.counted(3, "perhaps over a stand-in", *words, matches="TraceRun.parameters.value % 1024 = 0")
        self.counted(3, "large numbers", *words, matches="TraceRun.parameters.value <= 2147483647")
        self.counted(1, "at step 2", *words, matches="e.step < 2")


if __name__ == "__main__":
    unittest.main()
