"""Each figure of lightning_network, and its tables, against a closed form on a tiny graph."""

import csv
import json
import re
import unittest

from payment_case import ROOT, PaymentCase, channel, payment

LINE = [channel(0, 1), channel(1, 2)]
SLOW = {"network": {"scheduler": "events", "latency": 10}}


class Figures(PaymentCase):
    def expect(self, metrics, **expected):
        for name, value in expected.items():
            self.assertAlmostEqual(metrics[name], value, msg=name)

    def test_every_figure_of_a_run(self):
        """Three payments over one router, of which the last is too large for its channel. The jammer does nothing."""
        load = [payment(0, 2, 100), payment(0, 2, 100, 100), payment(0, 2, 9900, 200)]
        graph = [channel(0, 1, 20_000), channel(1, 2)]
        idle = {"resource": "none", "victim": 1, "targets": 1}
        self.simulate(SLOW, channels=graph, schedule=load, splits=0, upfront_percent=50, patience_ticks=500, jam=idle)
        nodes = 4
        # A payment has an invoice, and three messages for each hop; a failure has two for its one hop.
        messages = 2 * (1 + 3 * 2) + (1 + 2) + 2 * nodes
        expected = {
            "success": 2 / 3,
            "fee": 10,
            "upfront_fee": 5,
            "attempts": 1,
            "parts": 1,
            "hops": 2,
            "operations": 2,
            "latency": 40,
            "latency_p50": 40,
            "load_ticks": 200,
            "throughput": 2 / (200 + 40),
            "forced_closes": 0,
            "victim_income": 2 * 10 + 3 * 5,
            "victim_missed_fees": 10,
            "attacker_fees": 0,
            "attacker_locked": 0,
            "attacker_htlcs": 0,
            "attacker_channels": 0,
            "rounds": 200 + 500 + 2 * 10,
            "messages": messages,
            "sent": messages,
            "steps": messages + (nodes + 1) + 3,  # the starts, and the chain's timers
            "outputs": sum(len(step.get("outputs", ())) for step in self.trace()),
        }
        self.assertEqual(set(self.result["intervals"]), set(expected))
        self.expect({name: one["mean"] for name, one in self.result["intervals"].items()}, **expected)

    def test_throughput_leaves_out_the_idle_wait(self):
        for ticks in ([0] * 10, range(0, 1000, 100)):
            for patience in (100, 60_000):
                load = [payment(0, 2, 100, tick) for tick in ticks]
                metrics = self.simulate(SLOW, channels=LINE, schedule=load, patience_ticks=patience)
                self.expect(metrics, throughput=10 / (ticks[-1] + 40))

    def test_a_jam_costs_one_round_for_each_period_of_the_load(self):
        graph = [channel(0, 1, slots=20), channel(1, 2)]
        graph[0][1][7] = 20
        load = [payment(0, 2, 100, 350), payment(2, 0, 100, 350)]
        for direction, lanes, success in (("both", 2, 0), ("in", 1, 0.5), ("out", 1, 0.5)):
            for patience in (50, 5000):
                jam = {"victim": 1, "targets": 1, "hold_ticks": 100, "direction": direction}
                metrics = self.simulate(
                    channels=graph, schedule=load, jam=jam, upfront_percent=10, patience_ticks=patience
                )
                htlcs = 4 * 20 * lanes
                self.expect(metrics, success=success, attacker_htlcs=htlcs, attacker_fees=2 * htlcs)
                self.expect(metrics, attacker_locked=20 * lanes * (1 + 2 * 10), attacker_channels=2)
                self.expect(metrics, victim_income=htlcs + (11 if success else 0) + (direction != "in"))

    def test_the_break_even_fee_of_unjamming_lightning(self):
        self.parley((0, 3), f"simulate {ROOT}/examples/figures/unjamming.json")
        with (self.folder / "out/sweep.csv").open() as table:
            income = {
                (row["parameters/jam/resource"], float(row["parameters/upfront_percent"])): float(row["victim_income"])
                for row in csv.DictReader(table)
            }
        low, high = (income["none", percent] - income["slots", percent] for percent in (1.5, 2))
        break_even = 1.5 + 0.5 * low / (low - high)
        # Each second, n × (69 jams + both routers' fees for a payment that fails) = (1 + n) × one router's fee.
        self.assertAlmostEqual(break_even, 100 * 1250 / (483 / 7 * 1000 + 2 * 1250 - 1250), delta=0.01)
        self.assertAlmostEqual(break_even, 1.88, delta=0.2)
        page = (self.folder / "out/sweep.html").read_text()
        self.assertEqual(re.findall(r"</a><h2>(\w+)</h2>", page)[:3], ["success", "fee", "latency"])
        self.assertIn("msat per payment", page)

    def test_fees_are_limited(self):
        for amount, limits, most in (
            (10**7, {}, 500_000),
            (1000, {}, 50_000),
            (10**7, {"max_fee": 600_000}, 600_000),
            (1000, {"max_fee_percent": 0.5}, 5),
            (1000, {"max_fee_percent": 10, "max_fee": 70}, 70),
        ):
            for fee, success in ((most, 1), (most + 1, 0)):
                graph = [channel(0, 1, 10**8), channel(1, 2, 10**8, base_fee=fee)]
                self.expect(self.simulate(channels=graph, schedule=[payment(0, 2, amount)], **limits), success=success)

    def test_a_minimum_applies_to_the_amount_with_its_fees(self):
        for hop, carried in enumerate((120, 110, 100)):
            for least, success in ((carried, 1), (carried + 1, 0)):
                graph = [channel(node, node + 1, min_htlc=least if node == hop else 1) for node in range(3)]
                self.expect(self.simulate(channels=graph, schedule=[payment(0, 3, 100)]), success=success)

    def test_each_run_has_its_own_uniform_balances(self):
        channels = {"capacity": 10**6, "balances": "uniform", "terms": {"base_fee": 0, "fee_ppm": 0}}
        top = {"n": 3, "topology": {"type": "chain"}, "runs": 1000}
        metrics = self.simulate(top, channels=channels, schedule=[payment(0, 2, 400_000)], splits=0)
        self.assertAlmostEqual(metrics["success"], 0.6**2, delta=0.05)
        self.parley(0, "simulate e.json --runs 1 --seed 5 --set parameters/schedule/0/amount=1")
        self.parley(0, "replay out/simulate.trace.jsonl")

    def test_the_tables_have_each_payment_and_node(self):
        graph = [channel(0, 1, 20_000), channel(1, 3), channel(0, 2), channel(2, 3, base_fee=30), channel(4, 0, 0)]
        load = [payment(0, 3, 15_000), payment(0, 3, 6000, 100), payment(4, 3, 1, 200)]
        self.simulate(SLOW, channels=graph, schedule=load, splits=1, tables=True)
        self.assertEqual(
            (self.folder / "out/payments.csv").read_text().splitlines(),
            [
                "payment,payer,payee,amount,start_tick,end_tick,is_success,attempts,fee,upfront_fee,routes,failure",
                "0,0,3,15000,10,90,true,4,40,0,0-1-3 0-2-3,",
                "1,0,3,6000,110,150,false,3,0,0,,liquidity",
                "2,4,3,1,210,210,false,0,0,0,,no_route",
            ],
        )
        with (self.folder / "out/nodes.csv").open() as table:
            nodes = [{name: int(cell) for name, cell in row.items()} for row in csv.DictReader(table)]
        paid_out = json.loads(re.findall(r"PaidOut{payouts: (\[.*?\])", str(self.trace()))[0])
        self.assertEqual([row["balance"] for row in nodes], paid_out)
        for row in nodes:
            income = row["received"] + row["fee_income"] + row["upfront_income"]
            self.assertEqual(row["balance"], row["deposit"] - row["spent"] + income)
        self.assertEqual([row["fee_income"] for row in nodes], [0, 10, 30, 0, 0])

    def test_a_router_counts_each_htlc_that_it_does_not_pass_on(self):
        """Node 1 holds the HTLC, or refuses it because its channel to node 2 is down."""
        for fault in ({"withholding": {"nodes": [1]}}, {"offline": {"nodes": [2]}}):
            self.simulate(channels=LINE, schedule=[payment(0, 2, 100)], splits=0, tables=True, **fault)
            with (self.folder / "out/nodes.csv").open() as table:
                failed = {row["node"]: row["failed"] for row in csv.DictReader(table)}
            self.assertEqual(failed, {"0": "0", "1": "1", "2": "0"})

    def test_a_slow_htlc_costs_a_channel_its_endorsement(self):
        """Node 3 holds an HTLC of node 0. Then node 0 needs a reserved slot, of which node 1 has only those."""
        graph = [channel(0, 1), channel(1, 2), channel(1, 3)]
        load = [payment(0, 3, 100), payment(0, 2, 100, 1000)]
        run = {"channels": graph, "schedule": load, "withholding": {"nodes": [3]}, "reserved_percent": 100}
        for period, success in ((0, 0.5), (503, 0.5), (502, 0)):
            self.expect(self.simulate(**run, withhold_ticks=500, reputation_ticks=period), success=success)


if __name__ == "__main__":
    unittest.main()
