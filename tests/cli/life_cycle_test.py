"""A real run follows its whole plan, and is judged alike by `up` and `replay`: life_cycle_test.py PROGRAM."""

import json
import unittest

from input.input_case import Case

CUT = {"partitions": [{"from_tick": 100, "until_tick": 600, "groups": [[2], [0, 1]]}]}
BULLY = {"protocol": "bully", "n": 3, "t": 1}
RAFT = {"protocol": "raft", "n": 3, "t": 1, "deploy": {"tick_ms": 2, "seconds": 60}}
SHAPED = {
    "n": 4,
    "t": 1,
    "network": {"scheduler": "events", "latency": 2},
    "deploy": {"tick_ms": 5, "seconds": 60, "shape": True},
}


class RealRuns(Case):
    maxDiff = None

    def result(self, status, experiment, verb="up"):
        (self.folder / "e.json").write_text(json.dumps(experiment))
        return json.loads(self.shell(status, f"parley {verb} e.json --json -"))

    def judge(self, status, experiment):
        results = [self.result(status, experiment)]
        for traces in ("out/up.trace.jsonl", "out/up/node-*.trace.jsonl"):
            results.append(json.loads(self.shell(status, f"parley replay {traces} --out replayed --json -")))
        verdicts = [{one["property"]: one["verdict"] for one in result["verdicts"]} for result in results]
        self.assertEqual(verdicts, verdicts[:1] * 3)
        self.assertEqual(verdicts[0]["one_leader"], "violated" if status else "holds")
        return results[0]

    def test_two_leaders_count_whether_or_not_one_crashes_later(self):
        for crashes in ([], [{"process": 2, "at_tick": 700}]):
            deploy = {"tick_ms": 5, "seconds": 5, "shape": True}
            self.judge(1, BULLY | {"network": CUT, "faults": {"crashes": crashes}, "deploy": deploy})
        self.shell(1, "parley replay out/before-crash.trace.jsonl --out replayed", "p2 outputs")

    def test_two_leaders_count_under_churn(self):
        churn = {"processes": [2], "lifetime": 550}
        self.judge(1, BULLY | {"network": CUT, "churn": churn, "deploy": {"tick_ms": 5, "seconds": 5, "shape": True}})

    def test_a_run_goes_on_after_a_link_is_removed(self):
        network = {"link_changes": [{"at_tick": 100, "remove": [[2, 0], [2, 1]]}]}
        self.judge(1, BULLY | {"network": network, "deploy": {"tick_ms": 5, "seconds": 4, "shape": True}})

    def test_a_late_joiner_has_its_links(self):
        self.judge(0, BULLY | {"joins": [{"process": 2, "at_tick": 60}], "deploy": {"tick_ms": 30, "seconds": 60}})

    def test_a_run_lasts_through_a_full_disk(self):
        full = {"process": 1, "from_tick": 200, "until_tick": 220, "by": "full_disk"}
        self.assertNotIn("missed_faults", self.result(0, SHAPED | {"protocol": "bracha", "faults": {"pauses": [full]}}))

    def test_the_disk_of_a_joiner_fills_at_its_tick(self):
        full = {"process": 2, "from_tick": 1000, "until_tick": 1900, "by": "full_disk"}
        self.result(0, RAFT | {"joins": [{"process": 2, "at_tick": 1000}], "faults": {"pauses": [full]}})
        self.assertIn("disk_full", (self.folder / "out/up/node-2.err").read_text())

    def test_the_simulator_sees_them_too(self):
        for crashes in ([], [{"process": 2, "at_tick": 700}]):
            self.result(1, BULLY | {"network": CUT, "faults": {"crashes": crashes}}, "simulate")
            self.shell(1, "parley replay out/simulate-violation.trace.jsonl", "one_leader")
        self.result(0, BULLY | {"network": CUT, "faults": {"crashes": [{"process": 2, "at_tick": 105}]}}, "simulate")

    def test_operations_take_their_message_delays(self):
        payments = {"routers": 1, "payers": 1, "payments": 3, "block_ticks": 100, "lifetime": 6}
        for protocol, parameters, operations, delays in (
            ("bracha", {}, 4, 3),
            ("bully", {"answer_ticks": 500}, 1, 2),
            ("htlc_network", payments, 3, 6),
        ):
            with self.subTest(protocol):
                experiment = SHAPED | {"protocol": protocol, "parameters": parameters}
                real, simulated = (self.result(0, experiment, verb)["metrics"] for verb in ("up", "simulate"))
                self.assertEqual((real["operations"], simulated["operations"]), (operations, operations))
                self.assertEqual((simulated["latency_p50"], real["simulated_latency_ms_p50"]), (2 * delays, 10 * delays))
                self.assertGreaterEqual(real["latency_ms_p50"], 10 * delays)

    def test_a_crash_loses_no_counts(self):
        kills = [{"on_output": "BroadcastDelivered", "after_ms": 1000}]
        real = self.result(0, SHAPED | {"protocol": "bracha", "deploy": SHAPED["deploy"] | {"kills": kills}})["metrics"]
        self.assertEqual([real[name] for name in ("kills", "operations", "sent", "simulated_sent")], [1, 4, 27, 27])

    def test_without_an_operation_there_is_no_latency(self):
        result = self.result((0, 3), {"protocol": "heartbeat", "n": 3, "t": 1, "deploy": {"seconds": 1}})
        self.assertNotIn("latency_ms_p50", result["metrics"])

    def test_the_successor_of_a_killed_leader_is_no_second_leader(self):
        kills = [{"on_output": "LeaderLearned{leader: 2, leads: true}", "after_ms": 500}]
        result = self.judge(0, BULLY | {"deploy": {"tick_ms": 30, "seconds": 60, "kills": kills}})
        self.assertEqual(result["metrics"]["operations"], 2)
        self.assertGreater(result["metrics"]["latency_ms_p99"], 1000)  # the followers' timeout

    def test_two_kills_make_two_crashes(self):
        kills = [{"on_output": "LeaderElected", "after_ms": 100, "restart_after_ms": 100}] * 2
        self.result(0, RAFT | {"deploy": RAFT["deploy"] | {"kills": kills}})
        self.assertEqual((self.folder / "out/up.trace.jsonl").read_text().count('"restart"'), 2)

    def test_a_fault_that_finds_its_process_down_is_named(self):
        kills = [{"on_output": "LeaderLearned{leader: 2, leads: true}", "after_ms": 2000}]
        faults = {"crashes": [{"process": 2, "at_tick": 50}], "pauses": [{"process": 2, "from_tick": 60, "until_tick": 61}]}
        result = self.result((0, 3), BULLY | {"faults": faults, "deploy": {"tick_ms": 30, "seconds": 60, "kills": kills}})
        self.assertEqual(len(result["missed_faults"]), 2, result["missed_faults"])
        for kind, sentence in zip(("pause", "kill"), result["missed_faults"]):
            self.assertRegex(sentence, f"the {kind} of process 2 at .* its process was down")

    def test_a_planned_crash_does_not_count_for_a_kill_that_never_came(self):
        deploy = {"tick_ms": 2, "seconds": 2, "kills": [{"on_output": "LeaderElected", "after_ms": 600_000}]}
        crashes = [{"process": 2, "at_tick": 10, "restart_at_tick": 20}]
        experiment = RAFT | {"faults": {"crashes": crashes}, "deploy": deploy}
        self.assertRegex(self.result(3, experiment)["missed_faults"][0], "the kill of process .* the run ended earlier")
        load = {"rate": 10, "sessions": 4, "warm_up": 0.2, "seconds": 1}
        self.assertRegex(json.dumps(self.result((0, 3), experiment | {"load": load}, "load")), "the kill of .* ended earlier")

    def test_churn_lasts_as_long_as_the_load(self):
        load = {"rate": 10, "sessions": 4, "warm_up": 0.2, "seconds": 3}
        churn = {"processes": [2], "lifetime": 250, "downtime": 100}
        result = self.result((0, 3), RAFT | {"load": load, "churn": churn, "deploy": {"tick_ms": 2, "seconds": 1}}, "load")
        self.assertGreater(max(fault["planned"] for fault in result["points"][0]["runs"][0]["faults"]), 2)


unittest.main(verbosity=2)
