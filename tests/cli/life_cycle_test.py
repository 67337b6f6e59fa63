"""A real run follows its whole plan, and is judged alike by `up` and `replay`: life_cycle_test.py PROGRAM."""

import json
import unittest

from input.input_case import Case

CUT = {"partitions": [{"from_tick": 100, "until_tick": 600, "groups": [[2], [0, 1]]}]}
BULLY = {"protocol": "bully", "n": 3, "t": 1}
RAFT = {"protocol": "raft", "n": 3, "t": 1, "deploy": {"tick_ms": 2, "seconds": 60}}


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

    def test_the_successor_of_a_killed_leader_is_no_second_leader(self):
        kills = [{"on_output": "LeaderLearned{leader: 2, leads: true}", "after_ms": 500}]
        result = self.judge(0, BULLY | {"deploy": {"tick_ms": 30, "seconds": 60, "kills": kills}})
        self.assertNotIn("latency_ms_p50", result["metrics"])  # the outputs repeat, and name no operation

    def test_two_kills_make_two_crashes(self):
        kills = [{"on_output": "LeaderElected", "after_ms": 100, "restart_after_ms": 100}] * 2
        self.result(0, RAFT | {"deploy": RAFT["deploy"] | {"kills": kills}})
        self.assertEqual((self.folder / "out/up.trace.jsonl").read_text().count('"restart"'), 2)

    def test_churn_lasts_as_long_as_the_load(self):
        load = {"rate": 10, "sessions": 4, "warm_up": 0.2, "seconds": 3}
        churn = {"processes": [2], "lifetime": 250, "downtime": 100}
        result = self.result((0, 3), RAFT | {"load": load, "churn": churn, "deploy": {"tick_ms": 2, "seconds": 1}}, "load")
        self.assertGreater(max(fault["planned"] for fault in result["points"][0]["runs"][0]["faults"]), 2)


unittest.main(verbosity=2)
