"""The deadlines of BOLTs 2 and 4, and the faults that excuse a forced close or are refused."""

import csv
import unittest

from payment_case import PaymentCase, channel, payment

BLOCK = 600_000
UNSETTLED = {"byzantine": [{"process": 0, "strategies": [{"type": "mute", "messages": ["Settle"]}]}]}


class Deadlines(PaymentCase):
    def claim_heights(self):
        return [
            step["tick"] // BLOCK
            for step in self.trace()
            if any(send["text"].startswith("Claim") for send in step.get("sends", ()))
        ]

    def test_a_claim_is_made_at_the_deadline_but_after_the_grace_period(self):
        graph = [channel(0, 1), channel(1, 2, expiry_delta=40)]
        for payee, parameters, height in (
            (2, {}, 18 + 40 - 18),
            (2, {"claim_deadline": 5}, 18 + 40 - 5),
            (1, {}, 2 + 1),
            (1, {"grace_blocks": 4}, 4 + 1),
            (1, {"final_expiry": 3}, 3 - 1),
        ):
            top = {"t": 1, "faults": UNSETTLED}
            metrics = self.simulate(top, channels=graph, schedule=[payment(0, payee, 100)], **parameters)
            self.assertEqual((self.claim_heights(), metrics["forced_closes"]), ([height], 1), parameters)

    def test_a_router_may_miss_all_blocks_but_one_after_its_deadline(self):
        for back, verdict in ((57, "holds"), (58, "violated")):
            pause = {"process": 1, "from_tick": 1000, "until_tick": back * BLOCK + 1000}
            top = {"t": 1, "faults": UNSETTLED | {"pauses": [pause]}}
            self.experiment(top, channels=[channel(0, 1), channel(1, 2, expiry_delta=40)], schedule=[payment(0, 2, 99)])
            self.assertEqual(self.parley((0, 1), "simulate e.json")["no_honest_loss"], verdict)

    def test_the_loss_of_a_paused_router_destroys_no_money(self):
        pause = {"process": 1, "from_tick": 3, "until_tick": 200 * BLOCK}
        top = {"network": {"scheduler": "events", "latency": 1}, "faults": {"pauses": [pause]}}
        self.experiment(top, channels=[channel(0, 1), channel(1, 2)], schedule=[payment(0, 2, 99)])
        verdicts = self.parley(1, "simulate e.json")
        self.assertEqual((verdicts["no_honest_loss"], verdicts["conservation"]), ("violated", "holds"))

    def test_a_confirmed_claim_closes_the_channel_although_the_peer_has_settled(self):
        top = {"network": {"scheduler": "events", "latency": 10}}
        run = {"channels": [channel(0, 1)], "block_ticks": 100, "final_expiry": 2, "patience_ticks": 300}
        for tick, closes in ((0, 0), (75, 1)):
            for chain in ({}, {"chain": {"capacity": 1000}}):
                metrics = self.simulate(top, schedule=[payment(0, 1, 99, tick)], **run, **chain)
                self.assertEqual(metrics["forced_closes"], closes, (tick, chain))

    def test_a_verdict_says_that_it_has_not_checked_forced_closes(self):
        for grace, is_checked in ((1, False), (2, True)):
            self.simulate(channels=[channel(0, 1)], schedule=[payment(0, 1, 99)], grace_blocks=grace)
            self.assertEqual("no_forced_close" in [one["property"] for one in self.result["verdicts"]], is_checked)
            self.assertEqual("no_forced_close is not checked" not in self.said, is_checked)

    def test_a_verdict_says_that_it_has_not_checked_all_upfront_fees(self):
        for grace, is_checked in ((1, False), (2, True)):
            self.simulate(channels=[channel(0, 1)], schedule=[payment(0, 1, 99)], grace_blocks=grace, upfront_percent=2)
            self.assertEqual("may forgo the upfront fee" not in self.said, is_checked)

    def test_a_payee_refuses_an_expiry_that_a_block_has_brought_too_near(self):
        top = {"network": {"scheduler": "events", "latency": 10}}
        for tick, attempts in ((BLOCK - 50, 1), (BLOCK - 15, 2)):
            metrics = self.simulate(top, channels=[channel(0, 1), channel(1, 2)], schedule=[payment(0, 2, 99, tick)])
            self.assertEqual((metrics["success"], metrics["attempts"], metrics["forced_closes"]), (1, attempts, 0))

    def test_an_offer_that_the_channel_refuses_costs_its_upfront_fee(self):
        """With one slot, the next offer may overtake the message that frees it."""
        top = {"network": {"scheduler": "events", "latency": {"type": "uniform", "min": 1, "max": 40}}}
        run = {"channels": [channel(0, 1, slots=1), channel(1, 2)], "upfront_percent": 50, "tables": True}
        run["schedule"] = [payment(0, 2, 9, 10 * at) for at in range(100)]
        paid = self.simulate(top, **run)["upfront_fee"] * 100
        rows = csv.DictReader((self.folder / "out/nodes.csv").read_text().splitlines())
        nodes = sorted(rows, key=lambda row: row["node"])
        self.assertGreater(int(nodes[1]["failed"]), 0)
        self.assertAlmostEqual(int(nodes[1]["upfront_income"]), paid)
        self.assertEqual(sum(int(node["balance"]) for node in nodes), 40_000)

    def test_a_lost_message_is_a_cause_for_closing(self):
        cut = {"partitions": [{"groups": [[0], [1, 2]], "from_tick": 1, "until_tick": 1000}]}
        run = {"channels": [channel(0, 1), channel(1, 2)], "schedule": [payment(0, 2, 99)]}
        self.assertEqual(self.simulate({"network": {"scheduler": "events"} | cut}, **run)["forced_closes"], 1)
        self.assertNotIn("no_forced_close", [one["property"] for one in self.result["verdicts"]])
        self.assertEqual(self.parley(1, "simulate e.json --set parameters/timely=true")["no_forced_close"], "violated")

    def test_so_are_changing_links_queues_and_slow_work(self):
        run = {"channels": [channel(0, 1), channel(1, 2)], "schedule": [payment(0, 2, 99)] * 3, "block_ticks": 100}
        network = {"scheduler": "events", "latency": 3, "synchrony": {"delta": 40}}
        changes = [{"at_tick": 8, "remove": [[0, 1]]}, {"at_tick": 3000, "add": [[0, 1]]}]
        for top in (
            {"network": network | {"link_changes": changes}},
            {"network": network | {"bandwidth": {"messages": 1, "ticks": 2, "queue": 1}}},
            {"network": network, "crypto": {"sign": 80, "verify": 80}},
        ):
            self.experiment(top, **run, patience_ticks=300, final_expiry=6, claim_deadline=4)
            self.assertNotIn("no_forced_close", self.parley((0, 1, 3), "simulate e.json"), top)  # a claim may be lost
            self.assertGreater(self.result["metrics"]["forced_closes"], 0, top)

    def test_an_invoice_that_arrives_twice_is_paid_once(self):
        latency = {"type": "exponential", "mean": 10}
        network = {"scheduler": "events", "latency": latency, "duplication": 0.5}
        for protocol in ("lightning_network", "lightning_routed"):
            top = {"protocol": protocol, "network": network, "runs": 10}
            metrics = self.simulate(top, channels=[channel(0, 1)], schedule=[payment(0, 1, 99)] * 10)
            self.assertEqual((metrics["success"], metrics["operations"]), (1, 100))
            self.parley(0, "replay out/simulate.trace.jsonl --out again")

    def test_a_channel_that_both_ends_close_counts_once(self):
        cut = {"partitions": [{"groups": [[0], [1]], "from_tick": 1, "until_tick": 1000}]}
        top = {"network": {"scheduler": "events"} | cut}
        load = [payment(0, 1, 99), payment(1, 0, 99)]
        self.assertEqual(self.simulate(top, channels=[channel(0, 1)], schedule=load)["forced_closes"], 1)
        one_way_each = [channel(0, 1, 0), channel(1, 0, 0)]
        self.assertEqual(self.simulate(top, channels=one_way_each, schedule=load)["forced_closes"], 2)

    def test_a_node_that_joins_after_the_load_closes_its_channels(self):
        top = {"joins": [{"process": 1, "at_tick": 200}], "network": {"scheduler": "events", "latency": 150}}
        run = {"channels": [channel(0, 1)], "schedule": [payment(0, 1, 99)], "patience_ticks": 10, "block_ticks": 1000}
        self.experiment(top, **run)
        self.assertNotIn("violated", self.parley((0, 3), "simulate e.json").values())
        self.assertEqual(len(self.sent("Close")), 2)

    def test_restarts_are_refused(self):
        for top, place in (
            ({"faults": {"crashes": [{"process": 1, "at_tick": 5, "restart_at_tick": 9}]}}, "/faults/crashes/0"),
            ({"attack": {"crashes": 1}}, "/attack/crashes"),
            ({"explore": {"crashes": 1, "restarts": 1}}, "/explore/restarts"),
            ({"deploy": {"kills": [{"on_output": "Forwarded", "restart_after_ms": 9}]}}, "/deploy/kills/0"),
        ):
            self.experiment({"t": 1} | top, channels=[channel(0, 1)])
            self.parley(2, "simulate e.json", f"{place}: expected no restart")


if __name__ == "__main__":
    unittest.main()
