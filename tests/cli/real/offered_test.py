"""`load` on protocols that are no stores: offered_test.py PROGRAM.

Closed forms are compared with the simulator. Of real runs, only counts and lower bounds are asserted.
"""

import json
import unittest

from figures_test import HERE, RealCase, byzantine

EXAMPLES = HERE.parents[2] / "examples"
DELAY_MS = 40
LINKS = {"network": {"scheduler": "events", "latency": 4}, "deploy": {"tick_ms": 10, "shape": True}}
RELAY = {"protocol": "relay", "n": 2, "t": 0, "load": {"rate": 40, "warm_up": 0, "seconds": 0.5, "value_bytes": 7}}
BROADCAST = {"protocol": "hashed_bracha", "n": 4, "t": 1}
PAYMENTS = {"protocol": "htlc_network", "n": 4, "t": 1}
STAR = {"routers": 1, "deposit": 1000, "liquidity": 1000, "block_ticks": 1000, "lifetime": 40}


def simulated(rate, seconds, **others):
    return LINKS | {"load": {"rate": rate, "warm_up": 0, "seconds": seconds, "simulated": True, **others}}


class Simulated(RealCase):
    def test_a_broadcast_takes_three_delays_with_and_without_faults(self):
        for faults in ({}, byzantine({"type": "mute"}, count="t")):
            result = self.result(0, "load", BROADCAST | simulated(100, 10) | faults)
            self.assertAlmostEqual(result["metrics"]["latency_ms_p99"], 3 * DELAY_MS, delta=1)
            self.assertAlmostEqual(result["metrics"]["operations_per_second"], 100, delta=10)
            self.assertEqual(result["metrics"]["completed_percent"], 100)
            self.assertNotIn("never acted", self.said)

    def test_a_request_waits_for_its_payer(self):
        # One payer is an M/D/1 queue that needs six delays for a payment. Its mean wait is load / (2 - 2 load) of that.
        star = PAYMENTS | {"parameters": STAR}
        light = self.result(0, "load --set deploy/seconds=500", star | simulated(0.2, 300, processes=[1]))["metrics"]
        self.assertAlmostEqual(light["latency_ms_p50"], 6 * DELAY_MS, delta=3)
        busy = self.result(3, "load --set deploy/seconds=500", star | simulated(9, 20, processes=[1]))["metrics"]
        self.assertEqual(busy["overloaded"], 1)
        self.assertGreater(busy["latency_ms_p50"], 5000)
        self.assertLess(busy["operations_per_second"], 1000 / (6 * DELAY_MS))

    def queue(self, words, service):
        """One server that takes `service` milliseconds for each request."""
        queue = {"protocol": "one_by_one", "n": 1, "t": 0, "parameters": {"service": service}}
        queue |= {"deploy": {"tick_ms": 1}, "load": {"simulated": True, "value_bytes": 1}}
        return self.result((0, 3), f"load --source {HERE}/one_by_one.py {words}", queue)

    def test_neither_a_long_warm_up_nor_a_low_rate_hides_overload(self):
        for words, service in (("--rate 30 --warm-up 10 --seconds 3", 100), ("--rate 8 --warm-up 1 --seconds 3", 400)):
            for ticks, overloaded in ((service, 1), (service // 5, 0)):
                self.assertEqual(self.queue(words, ticks)["metrics"]["overloaded"], overloaded, (words, ticks))

    def test_a_long_link_that_fills_during_the_warm_up_is_no_overload(self):
        far = BROADCAST | simulated(60, 1, warm_up=1, runs=30) | {"network": {"scheduler": "events", "latency": 30}}
        self.assertEqual(self.result(0, "load", far)["metrics"]["overloaded"], 0)

    def test_short_runs_do_not_raise_the_rate_that_is_served(self):
        (found,) = self.queue("--saturate --rate 1 --warm-up 0 --seconds 3", 400)["saturation"]
        self.assertTrue(1 <= found["served"] <= 2.5 < found["overloaded"], found)

    def claims(self, status, words="", processes=(0,), crash=None, others=None, **parameters):
        claims = {"protocol": "claims", "n": 3, "t": 1, "parameters": parameters}
        claims |= simulated(40, 2, processes=processes)
        claims["faults"] = {"crashes": [{"process": 0, "at_tick": crash}] if crash else []}
        return self.result(status, f"load --source {HERE}/claims.py {words}", claims | (others or {}))

    def test_a_process_that_crashes_later_is_heard_and_judged_until_then(self):
        metrics = self.claims((0, 3), crash=5000)["metrics"]
        self.assertEqual(metrics["completed_percent"], 100)
        self.claims(1, processes=(0, 1), crash=150)
        self.assertEqual(self.verdicts["one_answers"], "violated")
        self.claims(3, processes=(0, 1), crash=50, delay=60)  # it crashes before its first answer
        self.assertEqual(self.verdicts["one_answers"], "holds")

    def test_a_process_that_crashes_later_tests_a_safety_property(self):
        self.claims((0, 3), crash=100, awaits_requests=True)
        self.assertEqual(self.verdicts["one_answers"], "holds")

    def test_the_run_contains_each_crash_within_its_time(self):
        self.slots(0, [(0, 300, 60000)], overstays=-1)
        self.assertIn("faults on: the planned crashes", self.said)
        source = self.folder / "claims.py"
        source.write_text((HERE / "claims.py").read_text().replace("len(self.answering) > 0", "self.correct.isdisjoint([2])"))
        claims = {"protocol": "claims", "n": 3, "t": 1, "parameters": {"awaits_requests": True}, "churn": {"processes": [2], "lifetime": 300}}
        self.result(0, f"load --source {source}", claims | simulated(40, 1, processes=[0]))
        self.assertNotIn("took no process", self.said)

    def test_churn_and_kills_neither_hide_nor_cause_a_violation(self):
        for lifetime in (100, 10**6):
            self.claims(1, processes=(0, 1), others={"churn": {"processes": [0], "lifetime": lifetime}})
        kills = {"tick_ms": 10, "kills": [{"on_output": "OfferedRequest", "after_ms": 1000, "restart_after_ms": 200}]}
        self.claims(1, processes=(0, 1), others={"deploy": kills})
        kills["kills"][0]["on_output"] = "PayloadDelivered"
        self.result((0, 3), "load", BROADCAST | simulated(40, 2) | {"deploy": kills})
        self.assertEqual({self.verdicts[name] for name in ("integrity", "totality", "validity")}, {"holds"})

    def test_a_uniform_monitor_keeps_a_process_until_it_restarts(self):
        kill = {"on_output": "Decided", "after_ms": 600}
        for faults, stops in (
            ({"deploy": {"tick_ms": 10, "kills": [kill]}}, True),
            ({"churn": {"processes": [0], "lifetime": 60}}, True),
            ({"deploy": {"tick_ms": 10, "kills": [kill | {"restart_after_ms": 0}]}}, False),
            ({"deploy": {"tick_ms": 10, "kills": [kill | {"restart_after_ms": 900}]}}, True),
            ({"churn": {"processes": [0], "lifetime": 60, "downtime": 90}}, True),
            *(({"faults": {"crashes": [{"process": 0, "at_tick": 60, "restart_at_tick": tick}]}}, tick > 100) for tick in (99, 102)),
        ):
            for differ in (False, True):
                uniform = {"protocol": "uniform", "n": 3, "t": 1, "parameters": {"differ": differ}}
                uniform |= simulated(40, 2, processes=[1, 2]) | faults
                self.result(1 if differ and stops else 0, f"load --source {HERE}/uniform.py", uniform)

    def test_an_invariant_sees_a_process_until_it_forgets(self):
        for faults in (
            {"churn": {"processes": [0], "lifetime": 80}},
            {"faults": {"crashes": [{"process": 0, "at_tick": 80, "restart_at_tick": 90}]}},
            {"deploy": {"tick_ms": 10, "kills": [{"on_output": "Started", "after_ms": 800, "restart_after_ms": 100}]}},
        ):
            for step in (1, 2):
                numbered = {"protocol": "numbered", "n": 2, "t": 1, "parameters": {"step": step}, "properties": ["no_gaps"]}
                self.result(step - 1, f"load --source {HERE}/numbered.py", numbered | simulated(20, 2, processes=[1]) | faults)

    def test_a_planned_restart_during_the_load_undoes_a_kill(self):
        source = self.folder / "numbered.py"
        source.write_text((HERE / "numbered.py").read_text().replace("import Id,", "import Durable, Id,").replace("last: int", "last: Durable[int]"))
        for tick, status in ((60, 1), (6000, 0)):
            numbered = {"protocol": "numbered", "n": 2, "t": 1, "properties": ["starts_once"]} | simulated(20, 2, processes=[1])
            numbered["deploy"] = {"tick_ms": 10, "kills": [{"on_output": "Started", "after_ms": 200}]}
            numbered["faults"] = {"crashes": [{"process": 0, "at_tick": tick, "restart_at_tick": tick + 30}]}
            self.result(status, f"load --source {source}", numbered)

    def slots(self, status, crashes, kills=(), **parameters):
        slots = {"protocol": "slots", "n": 3, "t": 2, "parameters": parameters, "properties": ["exclusion", "sane"]}
        slots |= simulated(20, 1.8, processes=[2]) | {"deploy": {"tick_ms": 10, "kills": list(kills)}}
        slots["faults"] = {"crashes": [dict(zip(("process", "at_tick", "restart_at_tick"), crash)) for crash in crashes]}
        self.result(status, f"load --source {HERE}/slots.py", slots)

    def test_a_crash_comes_before_the_steps_of_its_tick(self):
        for tick in (99, 100, 101):
            self.slots(int(tick > 100), [(0, tick)], overstays=50)
            self.slots(1, [(0, 50, 100), (1, tick, 150)], overstays=-1, breaks_at=70)
            self.assertEqual(self.verdicts["sane"], "violated")

    def test_a_kill_comes_after_a_restart_of_its_tick(self):
        for tick in (99, 100, 101):
            uniform = {"protocol": "uniform", "n": 4, "t": 2, "parameters": {"differ": True}} | simulated(40, 2, processes=[2])
            uniform["deploy"] = {"tick_ms": 10, "kills": [{"on_output": "Decided", "after_ms": 1000, "restart_after_ms": 0}]}
            uniform["faults"] = {"crashes": [{"process": 3, "at_tick": 50, "restart_at_tick": tick}]}
            self.result(1, f"load --source {HERE}/uniform.py", uniform)

    def test_a_kill_revives_no_process_that_is_down(self):
        kill = {"on_output": "OfferedRequest", "after_ms": 1000, "restart_after_ms": 100}
        self.slots((0, 3), [(2, 50)], [kill], overstays=-1, throws_from=1)
        self.assertIn("its process was down", self.said)

    def test_a_crash_takes_back_no_message_that_came_before_an_output_or_a_write(self):
        rounds = {"protocol": "coordinator", "n": 4, "t": 1, "processing": {"send": 2}}
        rounds["faults"] = {"crashes": [{"process": 0, "at_tick": 11}]}
        self.result(0, f"simulate --source {HERE}/coordinator.py", rounds)
        send, decide = "self.broadcast(Estimate(self.estimate))", "self.emit(self.estimate)"
        text = (HERE / "coordinator.py").read_text()
        (self.folder / "coordinator.py").write_text(text.replace(decide, "").replace(send, f"{decide}; {send}"))
        self.result(1, "simulate --source coordinator.py", rounds)
        # Process 0 decides only after its restart, and only if the write that follows its broadcast has survived.
        text = text.replace("import Id,", "import Durable, Id,").replace("    estimate: int", "    has_sent: Durable[bool]\n    estimate: int")
        text = text.replace(send, f"if self.id == 0 and not self.has_sent:\n            {send}; self.has_sent = True; return self.persist()")
        (self.folder / "coordinator.py").write_text(text)
        rounds["faults"]["crashes"][0]["restart_at_tick"] = 30
        self.result(0, "simulate --source coordinator.py", rounds)

    def test_a_message_to_oneself_does_not_overtake_one_from_before_a_crash(self):
        text = (HERE / "coordinator.py").read_text().replace("self.set_timer(10 + 50 * self.id)", "self.id or self.set_timer(1)")
        text = text.replace("self.broadcast(Estimate(self.estimate))", "self.send(0, Estimate(self.now()))\n        self.now() > 5 or self.broadcast(Estimate(0))")
        text = text.replace("self.emit(self.estimate)", "self.emit(0)").replace("self.estimate = estimate", "assert self.id or estimate.value > self.estimate\n        self.estimate = estimate")
        (self.folder / "coordinator.py").write_text(text)
        rounds = {"protocol": "coordinator", "n": 9, "t": 1, "processing": {"send": 3}, "network": {"fifo": True}, "properties": ["agreement"]}
        rounds["faults"] = {"crashes": [{"process": 0, "at_tick": 5, "restart_at_tick": 6}]}
        self.result(0, "simulate --source coordinator.py", rounds)

    def test_a_short_restart_leaves_no_gap_on_a_fifo_link(self):
        for is_fifo in (True, False):
            stream = {"protocol": "stream", "n": 2, "t": 1, "processing": {"receive": 0.01}, "until": "time"}
            stream["network"] = {"scheduler": "events", "latency": 20, "fifo": is_fifo}
            stream["faults"] = {"crashes": [{"process": 1, "at_tick": 30, "restart_at_tick": 35}]}
            result = self.result(0 if is_fifo else 1, f"simulate --source {HERE}/stream.py", stream)
            if is_fifo:
                self.assertIn("even at a busy process", json.dumps(result))

    def test_a_load_waits_for_a_restart(self):
        kill = {"on_output": "OfferedRequest", "after_ms": 1900, "restart_after_ms": 2000}
        self.slots(1, [], [kill], overstays=-1, throws_from=1)
        self.slots(1, [(0, 50, 400)], overstays=-1, throws_from=1)
        self.slots(0, [(0, 50, 400)], overstays=-1)
        self.slots(3, [], [kill | {"restart_after_ms": 60000}], overstays=-1, throws_from=1)
        self.assertIn("the restart after a kill did not happen", self.said)

    def test_each_kill_takes_an_output_of_its_own(self):
        for leaders, status in ((1, 0), (2, 3)):
            kills = [{"on_output": "LeaderElected", "after_ms": 1500}] * leaders
            raft = {"protocol": "raft", "n": 3, "t": 1, "deploy": {"tick_ms": 2, "kills": kills}}
            self.result(status, "load", raft | {"load": {"rate": 20, "warm_up": 0, "seconds": 8, "simulated": True}})

    def test_a_kill_names_a_tuple_and_one_that_never_strikes_is_no_pass(self):
        for output, status in (("[", 0), ("[no such slot", 3), ("tuple", 2)):
            deploy = {"tick_ms": 10, "kills": [{"on_output": output, "after_ms": 100}]}
            simplex = {"protocol": "simplex", "n": 4, "t": 1} | simulated(20, 1, processes=[3]) | {"deploy": deploy}
            self.result(status, f"load --source {EXAMPLES}/python/papers/simplex", simplex)

    def test_a_paused_process_takes_its_requests_before_its_overdue_timers(self):
        faults = {"pauses": [{"process": 0, "from_tick": 50, "until_tick": 200}]}
        for status, trusts_timer in ((0, False), (1, True)):
            lease = {"protocol": "lease", "n": 2, "t": 0, "parameters": {"trusts_timer": trusts_timer}}
            lease |= simulated(40, 1.1, processes=[0]) | {"faults": faults}
            self.result(status, f"load --source {HERE}/lease.py", lease)

    def test_no_request_overtakes_a_timer_that_a_crash_drops(self):
        source = self.folder / "lease.py"
        source.write_text((HERE / "lease.py").read_text().replace("        self.emit(Answered(", "        self.send(1, TookOver())\n        self.emit(Answered(") + "\n    def on_note(self, sender: Id, note: TookOver) -> None:\n        pass\n")
        lease = {"protocol": "lease", "n": 2, "t": 1, "parameters": {"trusts_timer": True}, "processing": {"send": 1.5}}
        lease |= simulated(100, 1.3, processes=[0]) | {"faults": {"crashes": [{"process": 0, "at_tick": 125}]}}
        self.result((0, 3), f"load --source {source}", lease)

    def test_a_property_that_is_not_named_does_not_end_the_run(self):
        self.claims(1, "--set 'properties=[\"takes_few\"]'", processes=(0, 1), crash=50, most=30)
        self.assertEqual(self.verdicts["takes_few"], "violated")

    def test_a_crash_loses_the_requests_that_wait_for_their_process(self):
        faults = {"pauses": [{"process": 0, "from_tick": 100, "until_tick": 300}]}
        self.assertEqual(self.claims(0, others={"faults": faults})["metrics"]["completed_percent"], 100)
        faults["crashes"] = [{"process": 0, "at_tick": 250}]
        self.assertAlmostEqual(self.claims(3, others={"faults": faults})["metrics"]["completed_percent"], 50, delta=15)
        # Each request takes 100 ms to send, so at most 25 leave before the crash.
        busy = RELAY | simulated(40, 2, processes=[0], value_bytes=7) | {"processing": {"send": 10}}
        busy |= {"t": 1, "n": 3, "faults": {"crashes": faults["crashes"]}}
        self.assertLessEqual(self.result(3, f"load --source {HERE}/relay.py", busy)["metrics"]["operations"], 25)

    def test_the_step_of_a_request_is_judged(self):
        self.claims(1, "--set 'properties=[\"counts_up\"]'", forgets_at=20)

    def test_a_property_that_relapses_does_not_hold(self):
        for status, stays in ((3, False), (0, True)):
            flap = {"protocol": "flap", "n": 1, "t": 0, "parameters": {"stays": stays}} | simulated(40, 3)
            self.result(status, f"load --source {HERE}/flap.py", flap)
            self.assertEqual(self.verdicts["settled"], "unknown" if status else "holds")

    def test_invariants_and_liveness_are_judged(self):
        for words in ("", "--set 'properties=[\"takes_few\"]'"):
            for status, most in ((0, 1000), (1, 20)):
                self.claims(status, words, most=most)
                self.assertEqual(self.verdicts["takes_few"], "violated" if status else "holds")
        for status, delay in ((0, 1), (3, 10**6)):
            self.claims(status, delay=delay)
            self.assertEqual(self.verdicts["is_answered"], "unknown" if status else "holds")

    def test_a_run_that_serves_nothing_has_a_throughput(self):
        self.assertEqual(self.claims(3, delay=10**6)["metrics"]["operations_per_second"], 0)

    def test_a_latency_beyond_the_run_is_no_overload(self):
        far = BROADCAST | simulated(100, 1) | {"network": {"scheduler": "events", "latency": 50}}
        metrics = self.result(0, "load", far)["metrics"]
        self.assertEqual((metrics["overloaded"], metrics["completed_percent"]), (0, 100))
        self.assertAlmostEqual(metrics["latency_ms_p50"], 1500, delta=10)
        self.assertIn("raise --warm-up", self.said)

    def test_a_violation_ends_the_search_and_is_no_overload(self):
        (found,) = self.claims(1, "--saturate", processes=(0, 1))["saturation"]
        self.assertEqual((found["violated"], found["overloaded"]), (40, 0))

    def test_simplex_commits_a_request_in_its_takers_next_slot(self):
        simplex = {"protocol": "simplex", "n": 4, "t": 1} | simulated(50, 4, value_bytes=1)
        metrics = self.result(0, f"load --source {EXAMPLES}/python/papers/simplex", simplex)["metrics"]
        # A slot takes two delays, so a leader's turn is four away on average. A block commits after three.
        self.assertAlmostEqual(metrics["latency_ms_mean"], 7 * DELAY_MS, delta=DELAY_MS / 2)


class Real(RealCase):
    def relay(self, status, flaw="", **others):
        return self.result(status, f"load --source {HERE}/relay.py", RELAY | {"parameters": {"flaw": flaw}} | others)

    def test_every_request_is_taken_once_and_drawn_beside_its_simulation(self):
        metrics = self.relay(0, **LINKS)["metrics"]
        self.assertEqual((self.verdicts["intact"], metrics["completed_percent"]), ("holds", 100))
        self.assertEqual((metrics["sent"], metrics["outputs"]), (2 * metrics["operations"], metrics["operations"]))
        self.assertGreaterEqual(metrics["latency_ms_p50"], 2 * DELAY_MS)
        self.assertAlmostEqual(metrics["simulated_latency_ms_p50"], 2 * DELAY_MS, delta=1)
        self.assertIn("relay, simulated", (self.folder / "out/latency_p50.svg").read_text())

    def test_a_violation_under_load_is_found_and_replays(self):
        for flaw, broken in (("cuts", "intact"), ("throws", "handlers_return")):
            self.relay(1, flaw)
            self.assertEqual(self.verdicts[broken], "violated")
            self.shell(1, f"parley replay out/runs/0-0/up.trace.jsonl --source {HERE}/relay.py --out again", broken)
            self.assertNotIn("diverges", self.said)

    def test_a_request_that_is_never_done_is_no_pass(self):
        self.assertLess(self.relay(3, "forgets", load=RELAY["load"] | {"simulated": True})["metrics"]["completed_percent"], 60)
        self.assertEqual(self.verdicts["answers"], "unknown")

    def test_another_payload_under_its_number_is_not_the_request(self):
        metrics = self.relay(3, "swaps", load=RELAY["load"] | {"simulated": True})["metrics"]
        self.assertEqual((self.verdicts["intact"], self.verdicts["answers"]), ("holds", "unknown"))
        self.assertEqual(metrics["unanswered"], 1)

    def test_a_request_that_is_done_again_counts_once(self):
        once = self.relay(0, load=RELAY["load"] | {"simulated": True})["metrics"]
        self.assertEqual(once["repeated"], 0)
        for is_simulated in (True, False):
            metrics = self.relay(0, "repeats", load=RELAY["load"] | {"simulated": is_simulated})["metrics"]
            self.assertEqual((metrics["repeated"], metrics["operations"]), (2, once["operations"]))
            self.assertIn("2 of the requests were output twice", self.said)

    def test_what_a_protocol_gives_up_is_counted(self):
        short = PAYMENTS | {"parameters": STAR | {"block_ticks": 20, "lifetime": 3, "payers": 1}, "deploy": {"tick_ms": 10}}
        metrics = self.result((0, 1, 3), "load --rate 40 --seconds 0.3 --warm-up 0 --set 'load/processes=[0]'", short)["metrics"]
        self.assertEqual((metrics["completed_percent"], self.verdicts["answers"]), (0, "unknown"))
        self.assertGreater(metrics["failed"], 0)
        self.assertIn("all requests failed at process 0", self.said)


class Refusals(RealCase):
    def test_bad_input_names_its_place(self):
        for experiment, words, text in (
            ({"protocol": "bracha", "n": 4, "t": 1}, "--rate 5", "/protocol: expected a replicated store, or"),
            (BROADCAST, "", "/load: expected a rate"),
            (BROADCAST, "--rate 5 --sessions 2", "/load/sessions: expected none"),
            (BROADCAST, "--rate 5 --value-bytes 2", "/load/value_bytes: expected none"),
            (BROADCAST, "--rate 5 --predict", "--predict"),
            (BROADCAST, "--rate 9999999", "/load/rate: expected at most ten million"),
            (BROADCAST, "--rate 5 --set 'load/processes=[4]'", "expected ids below 4"),
            (BROADCAST | byzantine({"type": "mute"}, process=1), "--rate 5 --set 'load/processes=[1]'", "correct ones"),
            ({"protocol": "raft", "n": 3, "t": 1}, "--set 'load/processes=[1]'", "/load/processes: expected none"),
        ):
            (self.folder / "e.json").write_text(json.dumps(experiment))
            self.shell(2, f"parley load e.json {words}", text)


if __name__ == "__main__":
    unittest.main()
