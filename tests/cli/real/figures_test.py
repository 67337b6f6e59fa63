"""The verdicts and figures of real runs say what happened: figures_test.py PROGRAM."""

import json
import signal
import subprocess
import sys
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parents[2] / "bench")]
from input.input_case import Case
from store_cluster import wait_until

LOAD = {"rate": 40, "sessions": 8, "warm_up": 0.2, "seconds": 1.5}
PBFT = {"protocol": "pbft", "n": 4, "t": 1, "deploy": {"tick_ms": 2, "seconds": 60}}
BRACHA = {"protocol": "bracha", "n": 4, "t": 1}


def byzantine(*strategies, **who):
    return {"faults": {"byzantine": [who | {"strategies": strategies}]}}


def attack(name):
    return {"type": "protocol", "attack": name}


def children_of(process):
    return Path(f"/proc/{process}/task/{process}/children").read_text().split()


class RealCase(Case):
    def result(self, status, words, experiment=None):
        if experiment:
            (self.folder / "e.json").write_text(json.dumps(experiment))
        self.shell(status, f"parley {words} {'e.json' if experiment else ''} --json r.json")
        result = json.loads((self.folder / "r.json").read_text())
        self.verdicts = {one["property"]: one["verdict"] for one in result["verdicts"]}
        return result

    def start_node(self, source, number, out):
        """Of the cluster that `up` has left. Returns at its first output."""
        words = f"parley node --cluster out/up/cluster.json {source} --id {number} --out {out} --seconds 60"
        node = subprocess.Popen(words.split(), cwd=self.folder, stdout=subprocess.PIPE, text=True)
        self.addCleanup(node.communicate)
        self.addCleanup(node.kill)
        next(line for line in node.stdout if line.startswith("output"))
        return node


class Verdicts(RealCase):
    def test_load_compares_the_replicas(self):
        # Whether two replicas apply different entries depends on timing. A slow primary makes it likely.
        liar = PBFT | byzantine(attack("equivocating_primary"), {"type": "delay", "ticks": 10}, process=0)
        for quorum, verdict, tries in (({"quorum": 2}, "violated", 6), ({}, "holds", 1)):
            for seed in range(1, tries + 1):
                self.result((0, 1, 3), f"load --seed {seed}", liar | {"parameters": quorum, "load": LOAD})
                if self.verdicts["state_machine_safety"] == "violated":
                    break
            self.assertEqual(self.verdicts["state_machine_safety"], verdict)
            self.assertEqual("unsafe override quorum=2" in self.said, bool(quorum))

    def test_a_given_length_is_kept(self):
        ring = HERE / "token_ring.py"  # its bug comes after 300 ticks
        self.result(1, f"up {ring} --time-limit 120")
        self.result(1, f"up {ring} --set deploy/seconds=120")
        self.result(1, f"simulate {ring} --set max_ticks=1000")
        self.result(0, f"simulate {ring} --set max_ticks=100")
        self.result(0, f"simulate {ring} --set max_ticks=1000 --set until=fulfilled")
        self.assertIn("as soon as the properties were fulfilled", self.said)

    def test_a_process_that_idles_is_judged_until_its_crash(self):
        for status, crash, delay in ((1, 200, 20), (0, 60, 220)):
            claims = {"protocol": "claims", "n": 3, "t": 1, "parameters": {"delay": delay}, "deploy": {"tick_ms": 10}}
            claims["faults"] = {"crashes": [{"process": 0, "at_tick": crash}]}
            self.result(status, f"up --source {HERE}/claims.py --time-limit 3", claims)
            self.assertEqual(self.verdicts["one_answers"], "violated" if status else "holds")

    def test_a_durable_process_is_correct_until_it_crashes_for_good(self):
        load = {"rate": 20, "warm_up": 0, "seconds": 2, "processes": [2]}
        crashes = [{"process": 0, "at_tick": 20, "restart_at_tick": 30}, {"process": 0, "at_tick": 120}]
        plan = {"protocol": "take_over", "n": 3, "t": 1, "deploy": {"tick_ms": 10}, "faults": {"crashes": crashes}}
        for verb in ("simulate --set max_ticks=300", "load --set load/simulated=true", "up --time-limit 2"):
            for status, delay in ((1, 50), (0, 180)):
                with self.subTest(verb=verb, delay=delay):
                    experiment = plan | {"parameters": {"delay": delay}, "load": load}
                    self.result(status, f"{verb} --source {HERE}/take_over.py", experiment)

    def test_a_killed_process_is_down_although_churn_was_to_take_it_later(self):
        deploy = {"tick_ms": 10, "kills": [{"on_output": "Leads", "after_ms": 50}]}
        plan = {"protocol": "take_over", "n": 3, "t": 1, "parameters": {"delay": 150}, "deploy": deploy}
        plan["churn"] = {"processes": [0], "lifetime": 10**6}
        self.result(0, f"up --time-limit 2 --source {HERE}/take_over.py", plan)
        self.assertEqual((self.verdicts["one_leader"], self.verdicts["one_has_a_term"]), ("holds", "holds"))

    def test_a_crash_has_its_time_in_the_node_s_own_trace(self):
        deploy = {"tick_ms": 10, "kills": [{"on_output": "Leads", "after_ms": 50}]}
        plan = {"protocol": "take_over", "n": 3, "t": 1, "parameters": {"delay": 70}, "deploy": deploy}
        source = f"--source {HERE}/take_over.py"
        self.result(0, f"up --time-limit 2.5 {source}", plan | {"joins": [{"from": 0, "to": 2, "at_tick": 100}]})
        traces = " ".join(f"out/up/node-{number}.trace.jsonl" for number in range(3))
        self.result(0, f"replay {traces} {source} --out replayed")

    def test_a_kill_is_final_if_the_run_ends_before_its_restart(self):
        deploy = {"tick_ms": 10, "kills": [{"on_output": "Holds", "after_ms": 50, "restart_after_ms": 60_000}]}
        plan = {"protocol": "borrower", "n": 3, "t": 1, "parameters": {"hold": 50}, "deploy": deploy}
        self.result(3, f"up --time-limit 1.5 --source {HERE}/borrower.py", plan)
        self.assertEqual(self.verdicts["one_holds"], "holds")
        self.assertIn("a process is faulty once it restarts", self.said)

    def test_an_output_counts_only_if_its_step_has_reached_the_disk(self):
        plan = {"protocol": "take_over", "n": 3, "t": 1, "parameters": {"delay": 50}, "deploy": {"tick_ms": 10}}
        for cause in ("sync_error", "torn_write"):
            plan["faults"] = {"crashes": [{"process": 1, "at_tick": 20, "by": cause}]}
            self.result(0, f"up --time-limit 1 --source {HERE}/take_over.py", plan)
            self.assertEqual(self.verdicts["one_has_a_term"], "holds")

    def test_an_output_counts_from_when_it_leaves_the_node(self):
        plan = {"protocol": "take_turns", "n": 3, "t": 1, "deploy": {"tick_ms": 10}}
        full = {"process": 1, "from_tick": 15, "by": "full_disk"}
        failed = {"process": 1, "at_tick": 15, "restart_at_tick": 45, "by": "sync_error"}
        source = f"--source {HERE}/take_turns.py"
        for status, faults in (
            (0, {"pauses": [full | {"until_tick": 35}]}),
            (1, {"pauses": [full | {"until_tick": 110}]}),
            (1, {"crashes": [failed]}),  # it never says that it has given the lock back
            (0, {"crashes": [failed | {"at_tick": 2}]}),  # its log has the lock, but it has never said so
        ):
            with self.subTest(faults=faults):
                self.result(status, f"up --time-limit 1.5 {source}", plan | {"faults": faults})
                for traces in ("out/up.trace.jsonl", "out/up/node-*.trace.jsonl"):
                    self.result(status, f"replay {traces} {source} --out replayed")

    def test_a_crash_that_never_comes_raises_no_alarm(self):
        plan = {"protocol": "take_turns", "n": 3, "t": 1, "deploy": {"tick_ms": 10}}
        plan["faults"] = {"crashes": [{"process": 1, "at_tick": 50, "by": "sync_error"}]}
        self.result(0, f"up --time-limit 1.2 --source {HERE}/take_turns.py", plan)
        self.assertIn("did not happen", self.said)

    def test_a_run_that_ends_with_a_full_disk_is_undecided(self):
        plan = {"protocol": "take_over", "n": 3, "t": 1, "parameters": {"delay": 10**6}, "deploy": {"tick_ms": 10}}
        plan["faults"] = {"pauses": [{"process": 0, "from_tick": 0, "until_tick": 10**6, "by": "full_disk"}]}
        self.result(3, f"up --time-limit 0.5 --source {HERE}/take_over.py", plan)
        self.assertIn("the disk of process 0 was still full", self.said)

    def test_a_process_that_never_crashes_owes_its_answer(self):
        plan = {"protocol": "borrower", "n": 3, "t": 1, "parameters": {"hold": 10**6}, "deploy": {"tick_ms": 10}}
        plan["churn"] = {"processes": [0], "lifetime": 10**6}
        self.result(3, f"up --time-limit 0.5 --source {HERE}/borrower.py", plan)
        self.assertEqual(self.verdicts["all_return"], "unknown")

    def test_nothing_is_judged_after_the_end_of_a_full_trace(self):
        plan = {"protocol": "borrower", "n": 3, "t": 1, "deploy": {"tick_ms": 10, "trace_mib": 1}}
        plan["parameters"] = {"steps": 20_000, "hold": 150}
        self.result(3, f"up --time-limit 3.5 --source {HERE}/borrower.py", plan)
        self.assertEqual((self.verdicts["one_holds"], self.verdicts["trace"]), ("holds", "unknown"))

    def test_a_disk_that_never_fails_hides_nothing(self):
        plan = {"protocol": "take_over", "n": 3, "t": 1, "parameters": {"delay": 100}, "deploy": {"tick_ms": 10}}
        plan["faults"] = {"crashes": [{"process": 0, "at_tick": 50, "by": "sync_error"}]}
        self.result(1, f"up --time-limit 2 --source {HERE}/take_over.py", plan)
        self.assertEqual(self.verdicts["one_leader"], "violated")
        self.assertIn("the crash of process 0 planned for tick 50 did not happen", self.said)

    def test_churn_that_leaves_no_time_to_start_is_named(self):
        claims = {"protocol": "claims", "n": 3, "t": 1, "parameters": {"awaits_requests": True}, "deploy": {"tick_ms": 10}}
        churn = {"processes": [2], "lifetime": 1, "downtime": 5, "from_tick": 50}
        self.result((0, 3), f"up --source {HERE}/claims.py --time-limit 1.5", claims | {"churn": churn})
        self.assertIn("may kill a process again before its first step", self.said)

    def test_churn_that_has_not_come_hides_nothing(self):
        claims = {"protocol": "claims", "n": 3, "t": 1, "parameters": {"delay": 20}, "deploy": {"tick_ms": 10}}
        source = f"--source {HERE}/claims.py"
        self.result(1, f"up {source} --time-limit 1", claims | {"churn": {"processes": [0], "lifetime": 10**6}})
        self.result(1, f"replay out/up.trace.jsonl {source} --out replayed")

    def test_a_named_property_that_needs_a_trace_does_not_pass_without(self):
        raft = {"protocol": "raft", "n": 3, "t": 1, "properties": ["election_safety"], "deploy": {"tick_ms": 2}}
        for status, words in ((3, ""), (0, "--traces")):
            self.result(status, f"load {words}", raft | {"load": LOAD | {"seconds": 0.3}})
            self.assertEqual(self.verdicts["election_safety"], "unknown" if status else "holds")

    def test_a_run_that_is_cut_short_is_no_pass(self):
        self.result(3, "up --time-limit 600 --timeout 2", BRACHA)
        self.assertIn("of 600 seconds", self.said)

    def test_an_invariant_is_checked_at_every_step_or_does_not_hold(self):
        def replay(status, **parameters):
            header = {"parley_trace": 1, "engine": "node", "protocol": "blink", "seed": 1, "faulty": []}
            header["experiment"] = {"protocol": "blink", "n": 1, "t": 0, "parameters": parameters}
            steps = [{"kind": "start", "process": 0, "sent": 1, "tick": 0}]
            steps += [steps[0] | {"kind": "deliver", "from": 0, "sequence": at, "tick": at} for at in range(80)]
            (self.folder / "t.trace.jsonl").write_text("".join(json.dumps(line) + "\n" for line in [header, *steps]))
            return self.result(status, f"replay t.trace.jsonl --source {HERE}/blink.py --quiet")

        # A node's trace has the state of few steps, and this one of none.
        replay(0, size=1)
        self.assertEqual(self.verdicts["is_right"], "holds")
        replay(1, size=1, wrong_at=70)
        self.assertEqual(self.verdicts["is_right"], "violated")
        self.assertIn("too large to check", replay(0, size=2**20, wrong_at=79)["not_checked"]["is_right"])
        self.assertNotIn("is_right", self.verdicts)

    def test_a_node_that_a_user_has_stopped_is_down(self):
        plan = {"protocol": "take_over", "n": 3, "t": 1, "parameters": {"delay": 10}, "deploy": {"tick_ms": 1}}
        source = f"--source {HERE}/take_over.py"
        self.result(1, f"up --time-limit 1 {source}", plan)

        for status, verdict, end in ((0, "holds", signal.SIGTERM), (3, "unknown", signal.SIGKILL), (1, "violated", None)):
            nodes = [self.start_node(source, 0, verdict)]
            if end:
                nodes[0].send_signal(end)
                nodes[0].wait()
            nodes.append(self.start_node(source, 1, verdict))
            for node in nodes:
                node.terminate()
                node.wait()
            self.result(status, f"replay {verdict}/node-*.trace.jsonl {source} --out again")
            self.assertEqual((self.verdicts["one_leader"], self.verdicts["one_has_a_term"]), (verdict, verdict))

    def test_a_restart_hides_nothing_that_came_before_the_stop(self):
        text = (HERE / "take_over.py").read_text().replace("Durable[int]", "int").replace("self.persist()", "pass")
        (self.folder / "take_over.py").write_text(text)
        source = "--source take_over.py"
        self.result(1, f"up --time-limit 1 {source}", {"protocol": "take_over", "n": 3, "t": 1})
        for status, verdict, end in ((1, "violated", signal.SIGTERM), (3, "unknown", signal.SIGKILL)):
            first, second = (self.start_node(source, number, verdict) for number in (0, 1))
            first.send_signal(end)
            first.wait()
            for node in (self.start_node(source, 0, verdict), second):
                node.terminate()
                node.wait()
            self.result(status, f"replay {verdict}/node-*.trace.jsonl {source} --out again")
            self.assertEqual(self.verdicts["one_leader"], verdict)

    def test_a_failing_handler_is_a_violation(self):
        text = (HERE / "counter_log.py").read_text()
        (self.folder / "log.py").write_text(text.replace("(append.index, append.index)", "(1 // (3 - append.index), 0)"))
        self.result(1, "up log.py --set deploy/seconds=60")
        self.assertEqual(self.verdicts["handlers_return"], "violated")
        for traces in ("out/up.trace.jsonl", "out/up/node-*.trace.jsonl"):
            self.shell(1, f"parley replay {traces} --source log.py --out again", "ZeroDivisionError")
            self.assertNotIn("diverges", self.said)

    def test_a_failing_handler_is_a_violation_without_a_launcher_and_at_any_size(self):
        text = (HERE / "take_turns.py").read_text().replace("self.set_timer(20)", "self.set_timer(1 // 0)")
        (self.folder / "take_turns.py").write_text(text)
        plan = {"protocol": "take_turns", "n": 3, "t": 1, "deploy": {"tick_ms": 1}}
        self.result(1, "up --source take_turns.py", plan)
        for _ in range(2):  # a restart leaves the failure in the trace
            line = "parley node --cluster out/up/cluster.json --source take_turns.py --id 1 --out own --seconds 60"
            self.shell(1, line, "the handler threw ZeroDivisionError")
            self.result(1, "replay own/node-1.trace.jsonl --source take_turns.py --out again")
            self.assertEqual(self.verdicts["handlers_return"], "violated")
        self.result(1, "simulate --source take_turns.py", plan | {"n": 100})
        self.assertEqual(self.verdicts["handlers_return"], "violated")


class Figures(RealCase):
    def test_a_single_load_of_a_store_is_reported_as_one_run(self):
        raft = {"protocol": "raft", "n": 3, "t": 1, "deploy": {"tick_ms": 1}}
        result = self.result(0, "load --rate 50 --sessions 2 --warm-up 0 --seconds 0.5 --history h.jsonl", raft)
        self.assertEqual((result["seconds"], result["metrics"]["sessions"], "points" in result), (0.5, 2, False))
        self.assertEqual(len((self.folder / "h.jsonl").read_text().splitlines()), result["metrics"]["operations"])
        self.assertEqual(self.verdicts, dict.fromkeys(["state_machine_safety", "answers", "linearizability"], "holds"))
        self.assertIn("Distribution of latency", (self.folder / "out/load-run.html").read_text())

    def test_commits_are_the_throughput_of_a_log(self):
        log = HERE / "counter_log.py"
        real = self.result(0, f"up {log} --set deploy/seconds=60")
        self.assertEqual(real["metrics"]["operations"], 20)
        self.assertGreater(real["metrics"]["operations_per_second"], 0)
        self.assertLess(self.said.count("\n"), 20, self.said)
        self.assertIn("Throughput over time", (self.folder / "out/up-run.html").read_text())
        simulated = self.result(0, f"simulate {log}")["metrics"]
        self.assertEqual((simulated["operations"], "latency" in simulated), (20, False))

    def test_a_node_ends_at_a_failed_sync_and_not_at_its_restart(self):
        crash = {"process": 1, "at_second": 0.2, "restart_at_second": 2, "by": "sync_error"}
        raft = {"protocol": "raft", "n": 3, "t": 1, "faults": {"crashes": [crash]}}
        result = self.result((0, 3), "load --rate 50 --warm-up 0 --seconds 2.5", raft | {"deploy": {"tick_ms": 1}})
        self.assertEqual([fault["kind"] for fault in result["faults"]], ["disk crash", "restart"])

    def test_a_stall_and_an_open_request_count(self):
        raft = {"protocol": "raft", "n": 3, "t": 1, "parameters": {"operations": 10**6}}
        stopped = {"faults": {"crashes": [{"count": 2, "at_second": 1.5}]}, "deploy": {"tick_ms": 1}}
        metrics = self.result(3, "up --time-limit 3", raft | stopped)["metrics"]
        self.assertLessEqual(metrics["operations_per_second"], metrics["operations"] / 3)
        self.assertLess(metrics["completed_percent"], 100)
        self.assertIn("1 of ", self.said)
        self.assertNotIn("no planned fault", self.said)
        self.assertIn("crash of 2", (self.folder / "out/up-run.html").read_text())

    def test_an_outage_that_nobody_planned_is_named(self):
        (self.folder / "e.json").write_text('{"protocol": "raft", "n": 1, "t": 0, "deploy": {"tick_ms": 1}}')
        words = ["parley", "load", "e.json", "--rate=50", "--sessions=2", "--warm-up=0", "--seconds=600"]
        with subprocess.Popen(words, cwd=self.folder, stdout=subprocess.PIPE, text=True) as load:
            self.addCleanup(load.kill)
            tally = self.folder / "out/.parley-work/cluster/node-0.tally"

            def await_entries():
                size = tally.stat().st_size if tally.exists() else 1024
                wait_until(lambda: tally.exists() and tally.stat().st_size > size + 200, "entries")

            await_entries()
            (agent,) = children_of(load.pid)
            server = children_of(agent)[0]  # the generator is started after it
            self.shell(0, f"kill -STOP {server}; sleep 2; kill -CONT {server}")
            await_entries()
            load.send_signal(signal.SIGINT)
            self.assertIn("no planned fault explains that outage", load.communicate(timeout=120)[0])


class Strategies(RealCase):
    def test_simulated_and_real_runs_count_what_a_strategy_did(self):
        # Process 3 sends an Echo and a Ready to each of three others.
        for strategy, counted in [
            ({"type": "mute"}, {"dropped": 6}),
            ({"type": "drop_to_some", "to": [1], "messages": ["Ready"]}, {"dropped": 1}),
            ({"type": "delay", "ticks": 2, "messages": ["Ready"]}, {"delayed": 3}),
            ({"type": "equivocate", "second_face_to": [1, 2]}, {"altered": 4}),
        ]:
            for verb in ("simulate", "up") if strategy["type"] == "drop_to_some" else ("simulate",):
                (row,) = self.result(0, verb, BRACHA | byzantine(strategy, process=3))["strategies"]
                acts = {name: count for name, count in row.items() if count and name not in ("process", "strategy")}
                self.assertEqual(acts, counted, (verb, strategy))

    def test_a_strategy_that_never_acts_is_off(self):
        for verb in ("simulate", "up"):
            result = self.result(0, verb, PBFT | byzantine(attack("equivocating_primary"), process=3))
            self.assertEqual(result["missed_faults"], ["the strategy equivocating_primary of process 3 never acted"])
            self.assertIn("faults off: Byzantine servers", self.said)

    def test_a_count_fits_every_size(self):
        for n, t in ((4, 1), (7, 2)):
            for among, first in (("first", 0), ("last", n - t)):
                mute = byzantine({"type": "mute", "messages": ["Ready"]}, count="t", among=among)
                rows = self.result(0, "simulate", BRACHA | {"n": n, "t": t} | mute)["strategies"]
                self.assertEqual([row["process"] for row in rows], list(range(first, first + t)))
        (self.folder / "e.json").write_text(json.dumps(BRACHA | byzantine(count=5)))
        self.shell(2, "parley simulate e.json", "/faults/byzantine/0/count: expected at most 4")

    def test_a_strategy_waits_for_its_time(self):
        for strategy in ({"type": "mute"}, {"type": "equivocate"}):
            honest = self.result(0, "simulate", BRACHA)["metrics"]["sent"]
            late = self.result(0, "simulate", BRACHA | byzantine(strategy, process=3, from_tick=50))
            self.assertEqual(late["metrics"]["sent"], honest)
            self.assertIn("never acted", late["missed_faults"][0])
        # With a tick a message, the Echo leaves at tick 1 and the Ready at tick 2, before that tick's timers.
        half = self.result(0, "simulate", BRACHA | byzantine({"type": "mute"}, process=3, from_second=0.005))
        self.assertEqual(half["strategies"][0]["dropped"], 3)

    def test_an_outage_is_not_taken_for_a_full_link(self):
        paused = {"faults": {"pauses": [{"count": 2, "from_second": 2, "until_second": 4}]}}
        links = {"network": {"scheduler": "events", "latency": 5}, "deploy": {"tick_ms": 1, "shape": True}}
        load = {"load": {"sessions": 2, "warm_up": 0, "seconds": 3.5}}
        result = self.result((0, 3), "load", {"protocol": "raft", "n": 3, "t": 1} | paused | links | load)
        if result["metrics"]["longest_stall_ms"] > 1500:  # on a busy machine, the load may begin only after the pause
            self.assertEqual(result["points"][0]["runs"][0]["bottleneck"]["kind"], "outage")

    def test_a_load_without_any_answer_is_an_outage(self):
        plan = {"protocol": "one_by_one", "n": 1, "t": 0, "parameters": {"service": 2}, "deploy": {"tick_ms": 10}}
        plan["faults"] = {"pauses": [{"process": 0, "from_tick": 0, "until_tick": 70}]}
        plan["load"] = {"rate": 100, "processes": [0], "warm_up": 0, "seconds": 0.5}
        result = self.result((0, 3), f"load --source {HERE}/one_by_one.py", plan)
        self.assertEqual(result["metrics"]["operations_per_second"], 0)
        self.assertEqual(result["points"][0]["runs"][0]["bottleneck"]["kind"], "outage")

    def test_an_attack_before_the_measurement_is_named(self):
        self.result((0, 3), "load", PBFT | byzantine(attack("silent_primary"), process=0) | {"load": LOAD})
        self.assertIn("before the measurement", self.said)


if __name__ == "__main__":
    unittest.main()
