"""lightning_routed against the fast hop of lightning_network, and its restarts, reserves, dust and penalties."""

import json
import random
import re
import tempfile
import unittest
from pathlib import Path

from payment_case import CHEATS, ROOT, PaymentCase, channel, payment
from reported import seeded_copy
from sample_size import small_or_whole
from thefts import THEFTS

EXAMPLE = ROOT / "examples/lightning_routed.json"
ROUTED = {"protocol": "lightning_routed"}
LINE = [channel(0, 1, expiry_delta=10), channel(1, 2, expiry_delta=10)]
ONE_PAYMENT = {"channels": LINE, "schedule": [payment(0, 2, 100)], "block_ticks": 100, "patience_ticks": 50}
PAID = [9890, 20_010, 10_100]
UNPAID = [10_000, 20_000, 10_000]
# Node 0 pays node 1 and then publishes the commitment from before that payment.
REVOKED = """experiment e.json
byzantine p0
send p0 -> p1 Reestablish{connection: 1, next_commitment: 1}
send p0 -> p1 Update{header: {connection: 1},
  change: Add{htlc: {hash: {payee: p1, amount: 7}, amount: 7, expiry: 18} signed by p0}}
send p0 -> p1 CommitmentSigned{header: {connection: 1, sequence: 1}, commitment: {number: 1, balances: [9993, 10000],
  htlcs: [{hash: {payee: p1, amount: 7}, amount: 7, expiry: 18}]} signed by p0}
send p0 -> p1 RevokeAndAck{header: {connection: 1, sequence: 2}, revocation: {number: 0} signed by p0}
send p0 -> p2 Submit{transactions: [{action: Close, fee: 11}]}
run 3000
expect output p2 PaidOut{payouts: [0, 20000]}
expect no_honest_loss
"""


class Commitments(PaymentCase):
    def payouts(self, top=None, **parameters):
        self.experiment(top, **parameters)
        verdicts = self.parley((0, 3), "simulate e.json")
        self.assertNotIn("violated", verdicts.values(), self.said)
        self.assertEqual(verdicts["settlement"], "holds")
        return json.loads(re.findall(r"PaidOut{payouts: (\[.*?\])", str(self.trace()))[0])

    def rows(self, table):
        return (self.folder / f"out/{table}.csv").read_text().splitlines()[1:]

    def test_both_hops_pay_out_the_same(self):
        """The payments do not overlap, so that the length of a hop cannot decide who gets the funds first."""
        outcomes = set()
        for seed in range(small_or_whole(8, 200)):
            rng = random.Random(seed)
            pairs = [(node, (node + 1) % 5) for node in range(5)] + [rng.sample(range(5), 2) for _ in range(2)]
            run = {
                "channels": [channel(a, b, rng.randrange(12_000), fee_ppm=rng.randrange(9999)) for a, b in pairs],
                "schedule": [
                    payment(*rng.sample(range(5), 2), rng.randrange(1, 16_000), 2000 * at) for at in range(12)
                ],
                "splits": 0,
                "reserve": rng.choice([0, 500]),
                "upfront_percent": rng.choice([0, 50]),
                "locks": rng.choice(["hash", "point"]),
                "tables": True,
            }
            results = [(self.payouts(top, **run), sorted(self.rows("nodes"))) for top in ({}, ROUTED)]
            self.assertEqual(*results, seed)
            outcomes |= {row.split(",")[6] for row in self.rows("payments")}
        self.assertEqual(outcomes, {"true", "false"})

    def test_the_parts_of_a_payment_add_up(self):
        graph = [channel(0, 1), channel(1, 3), channel(0, 2), channel(2, 3, base_fee=30)]
        for top in ({}, ROUTED):
            paid = self.payouts(top, channels=graph, schedule=[payment(0, 3, 15_000)])
            self.assertEqual(paid, [20_000 - 15_040, 20_010, 20_030, 35_000])

    def test_a_payment_survives_a_restart_at_any_moment(self):
        for node in range(3):
            for tick in range(2, 14, small_or_whole(2, 1)):
                crash = {"process": node, "at_tick": tick, "restart_at_tick": tick + 30}
                self.assertEqual(self.payouts(ROUTED | {"faults": {"crashes": [crash]}}, **ONE_PAYMENT), PAID, crash)
                self.assertEqual((self.result["metrics"]["success"], self.result["metrics"]["forced_closes"]), (1, 0))

    def test_no_htlc_takes_the_reserve(self):
        for top in ({}, ROUTED):
            for reserve, paid in ((9890, PAID), (9891, UNPAID)):
                self.assertEqual(self.payouts(top, **ONE_PAYMENT, reserve=reserve), paid)

    def test_dust_is_bounded_and_burns_in_a_forced_close(self):
        """The payer crashes for good before it hears of the preimage, so the router must claim 110 on the chain."""
        for terms, paid in (
            ({"dust_limit": 111, "max_dust": 110}, PAID),
            ({"dust_limit": 111, "max_dust": 109}, UNPAID),
        ):
            self.assertEqual(self.payouts(ROUTED, **ONE_PAYMENT, commitments=terms), paid)
        stalled = ROUTED | {"t": 1, "faults": {"crashes": [{"process": 0, "at_tick": 6}]}}
        for limit, burnt in ((110, 0), (111, 110)):
            paid = self.payouts(stalled, **ONE_PAYMENT, commitments={"dust_limit": limit}, tables=True)
            balances = {row.split(",")[0]: int(row.split(",")[3]) for row in self.rows("nodes")}
            self.assertEqual((paid[1], balances["1"]), (PAID[1] - burnt,) * 2)
            self.assertEqual((self.result["metrics"]["burnt_dust"], "dust was burnt" in self.said), (burnt, burnt > 0))

    def test_a_payee_has_not_received_dust_that_is_burnt(self):
        """The payee must close at the first block, while its preimage is still on the way."""
        late = {"channels": [channel(0, 1)], "schedule": [payment(0, 1, 90, 70)], "block_ticks": 100, "final_expiry": 5}
        slow = ROUTED | {"network": {"scheduler": "events", "latency": 7}}
        for limit, received in ((90, 90), (91, 0)):
            paid = self.payouts(slow, **late, commitments={"dust_limit": limit}, tables=True)
            (payee,) = (row.split(",") for row in self.rows("nodes") if row.startswith("1,"))
            self.assertEqual((paid[1] - 10_000, int(payee[5]), payee[-1]), (received, received, "1"))

    def test_a_silent_node_is_excused_only_if_answers_may_be_late(self):
        self.experiment(
            ROUTED | {"faults": {"pauses": [{"process": 1, "from_tick": 6, "until_tick": 9000}]}}, **ONE_PAYMENT
        )
        self.assertEqual(self.parley(3, "simulate e.json")["no_honest_loss"], "holds")  # nothing is paid
        self.assertEqual((self.result["metrics"]["excused_nodes"], "offline for too long" in self.said), (1, True))
        line = """simulate e.json --set parameters/timely=true --set 'properties=["no_honest_loss"]'"""
        self.parley(1, line, "p1 loses")
        self.parley((0, 3), "attack e.json --budget 5", "offline_blocks blocks in a row may lose money")

    def test_a_revoked_commitment_costs_its_publisher_everything(self):
        self.experiment(ROUTED | {"t": 1}, **ONE_PAYMENT | {"channels": LINE[:1], "schedule": [payment(0, 1, 7)]})
        self.write("revoked.scenario", REVOKED)
        self.parley(0, "test revoked.scenario --budget 1")

    def test_wrong_terms_are_refused(self):
        for top, terms, message in (
            ({}, {"commitments": {"dust_limit": 1}}, "only the protocol lightning_routed"),
            (ROUTED, {"final_expiry": 4}, "must be above 4"),
            (ROUTED, {"jam": {"victim": 1}}, "lightning_network has the jammer"),
        ):
            self.experiment(top, **ONE_PAYMENT, **terms)
            self.parley(2, "simulate e.json", message)

    def test_the_searches_find_nothing_in_the_example(self):
        self.assertNotIn("violated", self.parley(3, f"explore {EXAMPLE} --set explore/faulty=1").values())
        self.parley(0, f"attack {EXAMPLE} --budget {small_or_whole(600, 30_000)}")

    def test_attack_finds_a_delta_that_leaves_no_time(self):
        terms = {"channels": [channel(0, 1), channel(1, 2, expiry_delta=1)], "final_expiry": 5, "max_expiry": 7}
        self.experiment(ROUTED | {"t": 1}, **ONE_PAYMENT | terms)
        line = f"""attack e.json {CHEATS} --set 'properties=["no_honest_loss"]' --budget 50000"""
        self.parley(1, line, "The harm:", "msat: it is owed")

    def test_attack_finds_the_least_safe_delta(self):
        """A router that misses no block needs the grace period, and two blocks in each of its channels."""
        line = f"""attack e.json {CHEATS} --set 'properties=["no_honest_loss"]'"""
        for delta, status, budget in ((2 + 3, 1, 50_000), (2 + 4, 0, small_or_whole(500, 20_000))):
            graph = [channel(0, 1), channel(1, 2, expiry_delta=delta)]
            terms = {"channels": graph, "final_expiry": 5, "max_expiry": 12}
            self.experiment(ROUTED | {"t": 2, "attack": {"pin": ["n", "t"]}}, **ONE_PAYMENT | terms)
            self.parley(status, f"{line} --budget {budget}")

    def test_a_slow_peer_has_time_to_fail_the_last_offers(self):
        slow = {"t": 0, "topology": {"type": "chain"}, "network": {"scheduler": "events", "latency": 99_999}}
        parameters = {"grace_blocks": 1, "payments": 3, "interval_ticks": 200_000}
        self.write("slow.json", ROUTED | slow | {"n": 3, "parameters": parameters})
        self.assertEqual(dict(self.parley(0, "simulate slow.json --runs 50"))["no_forced_close"], "holds")

    def test_after_the_last_call_the_chain_reports_only_closes_with_open_htlcs(self):
        silent = {"byzantine": [{"process": 2, "strategies": [{"type": "mute", "messages": ["Update"]}]}]}
        for top, closes in (({}, False), ({"t": 1, "faults": silent}, True)):
            self.payouts(ROUTED | top, **ONE_PAYMENT)
            before, last_call, after = str(self.trace()).partition("is_last_call: true")
            self.assertTrue(last_call)
            self.assertEqual(("ClosedOnChain" in before, "ClosedOnChain" in after), (False, closes))

    def test_the_excessive_failback_can_be_planted(self):
        """bench/mutants/thefts.py compiles and attacks that copy."""
        with tempfile.TemporaryDirectory() as folder:
            copy = seeded_copy("lightning_routed", THEFTS, Path(folder))
            self.assertIn("MUTANT(4)", (copy / "on_chain.inc").read_text())


if __name__ == "__main__":
    unittest.main()
