"""attack and explore find faults of forwarding in a copy of lightning_network, and a copy can have its own policy."""

import os
import sys
import unittest
from pathlib import Path

from payment_case import ROOT, PaymentCase, channel, payment
from python_case import PARLEY
from reported import Bug, Edit, seeded_copy
from sample_size import small_or_whole
from thefts import THEFTS

sys.path.append(str(Path(__file__).resolve().parents[2]))
from fixed_folder import fixed_folder

EXAMPLE = ROOT / "examples/lightning_network.json"
FAULTS = {
    "unchecked_fee": Edit("forwarding.cpp", "terms.fee(out.amount)", "(BUG ? 0 : terms.fee(out.amount))"),
    "unchecked_delta": Edit("forwarding.cpp", "terms.safe_delta()", "(BUG ? 0 : terms.safe_delta())"),
    "fails_upstream_early": Edit(
        "channel.cpp",
        "  std::vector<HtlcId> expired;",
        """for (const auto& [id, offered] : step.node.offered)
             if (BUG && offered.upstream && offered.htlc.expiry == step.node.height + 1)
               fail(step, *offered.upstream, {id.arc, Reason::kUnreachable});
           std::vector<HtlcId> expired;""",
    ),
}
POLICY = Edit("policy.cpp", "if (htlc.upfront <", "if ((BUG && htlc.amount < 100) || htlc.upfront <")
UPFRONT = Edit("forwarding.cpp", "return in.upfront >=", "return BUG || in.upfront >=")
WAIVED = Edit("policy.cpp", "config, htlc.terms, htlc.amount))", "config, htlc.terms, htlc.amount) && !BUG)")
FORGETFUL = Edit("forwarding.cpp", "fulfil(step, *offered.upstream,", "if (!BUG) fulfil(step, *offered.upstream,")
TWICE = Edit(
    "payer.cpp",
    "  step.node.payments.erase(number);",
    """const Payment ended = payment;
       step.node.payments.erase(number);
       if (BUG && ended.result.delivered > 0 && ended.result.attempts > 1) start_payment(step, ended.invoice);""",
)
HASTY = Edit(
    "channel.cpp",
    "  step.context.send(step.graph.tail(id.arc), Fulfil{id, preimage, shares});",
    """if (BUG) step.context.send(chain_of(step.config), Claim{found->second.htlc, preimage, shares});
       step.context.send(step.graph.tail(id.arc), Fulfil{id, preimage, shares});""",
)
BUSY = Edit("payer.cpp", "if (step.node.jammer ||", "if ((BUG && !step.node.payments.empty()) || step.node.jammer ||")
LAVISH = Edit("routing.cpp", "if (fees > fee_limit(", "if (!BUG && fees > fee_limit(")
PADDED = Edit("routing.cpp", "amount += terms.fee(amount);", "amount += terms.fee(amount) + (BUG ? 1 : 0);")
AGAIN = Edit(
    "payer.cpp",
    "  step.context.cancel_timer(PatienceOver{number});",
    """if (BUG) step.context.emit(Started{number}), step.context.emit(Ended{number});
       if (BUG && number > 0) step.node.payments.at(0);
       step.context.cancel_timer(PatienceOver{number});""",
)
HOPEFUL = Edit(
    "payer.cpp",
    "  step.context.emit(payment.result);",
    "if (BUG) payment.result.delivered = payment.invoice.amount; step.context.emit(payment.result);",
)
EARLY = Edit(
    "payer.cpp",
    "  advance_payment(step, entry->second);",
    "if (BUG) step.context.emit(Ended{invoice.number}); advance_payment(step, entry->second);",
)
FREE = Edit("channel.cpp", "if (step.config.charges_refused &&", "if (!BUG && step.config.charges_refused &&")
LAX = Edit("channel.cpp", "const bool can_claim = ", "const bool can_claim = !BUG && ")
SLOW = Edit(
    "forwarding.cpp",
    "    if (in == nullptr) return;",
    """if (in == nullptr) return;
       if (BUG) return void(step.node.accepted.at(*offered.upstream).preimage = preimage);""",
)
DOUBLE = Edit(
    "channel.cpp",
    "    step.context.emit(KeptUpfront{htlc.upfront});",
    """if (BUG) take_upfront(step, add.htlc), step.context.emit(KeptUpfront{htlc.upfront});
       step.context.emit(KeptUpfront{htlc.upfront});""",
)
REFUND = Edit(
    "forwarding.cpp",
    "    fail(step, htlc.id, {add.onward.front().arc, *reason});",
    """if (BUG && kept > 0) {
         step.receiving(htlc.id.arc).balance -= std::exchange(kept, 0);
         step.node.evidence.prepaid.pop_back();
       }
       fail(step, htlc.id, {add.onward.front().arc, *reason});""",
)
OTHERS = {
    "refund": REFUND,
    "double": DOUBLE,
    "lax": LAX,
    "slow": SLOW,
    "early": EARLY,
    "free": FREE,
    "lavish": LAVISH,
    "padded": PADDED,
    "again": AGAIN,
    "hopeful": HOPEFUL,
    "policy": POLICY,
    "upfront": UPFRONT,
    "forgetful": FORGETFUL,
    "twice": TWICE,
    "waived": WAIVED,
    "hasty": HASTY,
    "busy": BUSY,
}
EDITS = {bug.name: bug for bug in THEFTS} | {
    name: Bug("lightning_network", name, number, "", "", (edit,))
    for number, (name, edit) in enumerate((FAULTS | OTHERS).items(), len(THEFTS) + 1)
}


def only(name: str) -> str:
    """A fault may break several properties, and a campaign ends at the first."""
    return f"""--set 'properties=["{name}"]'"""


class Faults(PaymentCase):
    def edited(self, name: str, status: int | tuple[int, int], line: str) -> dict[str, str]:
        environment = os.environ | {"MUTANT": str(EDITS[name].number if name else 0)}
        return dict(self.parley(status, f"{line} --source '{self.copy}'", env=environment))

    def test_only_the_faulty_copies_lose_funds(self) -> None:
        self.copy = seeded_copy("lightning_network", list(EDITS.values()), fixed_folder(PARLEY, "payments"))
        self.edited("", 0, f"explore {EXAMPLE}")
        self.edited("", 0, f"attack {EXAMPLE} --budget {small_or_whole(2000, 100_000)}")
        for name in FAULTS:
            with self.subTest(name=name):
                self.assertEqual(self.edited(name, 1, f"explore {EXAMPLE}")["no_honest_loss"], "violated")
                verdicts = self.edited(name, 1, f"attack {EXAMPLE} --budget 200000 {only('no_honest_loss')}")
                self.assertEqual(verdicts["no_honest_loss"], "violated")
        self.experiment(channels=[channel(0, 1), channel(1, 2)], schedule=[payment(0, 2, 99), payment(0, 2, 100)])
        self.edited("policy", 0, "simulate e.json")
        self.assertEqual(self.result["metrics"]["success"], 0.5)
        # After a forced close, the rest of the budget goes to the search for a loss. The failback causes none.
        for name, budget in (("missing_failback", 500), ("underpayment", 200_000), ("preimage_extraction", 200_000)):
            self.assertEqual(self.edited(name, 1, f"attack {EXAMPLE} --budget {budget}")[EDITS[name].harms], "violated")
        self.assertRegex(self.said, r"The harm:\s+the payee p\d gets 0 of the \d+ that its invoice")
        theft = f"test {ROOT}/examples/flaws/lightning/preimage_extraction.scenario --budget 1"
        self.edited("preimage_extraction", 1, theft)
        self.assertIn("payee_paid is violated", self.said)
        self.edited("", 3, theft)  # the preimage is never sent, so nothing is paid
        self.assertEqual(self.edited("underpayment", 1, f"explore {EXAMPLE}")["payee_paid"], "violated")
        self.explore_other_terms()
        self.check_plain_experiments()
        self.check_second_payment()
        self.check_payers_books()
        self.check_refused_offers()

    def explore_other_terms(self) -> None:
        """The adversary's offers do not depend on whether the honest payment fits, and include upfront fees."""
        for name, setting in (
            ("unchecked_fee", "schedule/0/amount=31"),
            ("unchecked_fee", "channels/1/0=[1,30,2,0,1,21]"),
            ("upfront", "upfront_percent=50"),
            ("waived", "upfront_percent=50"),
        ):
            line = f"explore {EXAMPLE} --set explore/parameters/{setting}"
            self.assertEqual(self.edited(name, 1, line)["no_honest_loss"], "violated", setting)
        self.edited("", 0, line)

    def check_plain_experiments(self) -> None:
        run = {"channels": [channel(0, 1), channel(1, 2)], "schedule": [payment(0, 2, 99)]}
        # A forced close ends each run before the loss shows, so it takes the campaign's further search to find that.
        self.experiment(**run)
        verdicts = self.edited("forgetful", 1, "attack e.json --budget 200000")
        self.assertEqual((verdicts["no_forced_close"], verdicts["no_honest_loss"]), ("violated", "violated"))
        self.assertIn("p1 loses", self.said)
        for line in ("simulate e.json", f"explore {EXAMPLE} --set explore/faulty=0"):  # this ends before a block
            self.assertEqual(self.edited("hasty", 1, line)["no_forced_close"], "violated")
        self.experiment(**run, claim_deadline=1)
        self.assertEqual(self.edited("slow", 1, "simulate e.json")["no_forced_close"], "violated")
        self.experiment({"t": 1, "properties": ["no_honest_loss"]}, **run)
        self.edited("unchecked_fee", 1, "attack e.json --budget 200000")
        for line in ("simulate e.json", "replay out/simulate-violation.trace.jsonl"):
            self.assertEqual(self.edited("forgetful", 1, line)["no_honest_loss"], "violated")
        self.experiment(channels=run["channels"], schedule=[payment(0, 2, 99), payment(0, 2, 50)])
        self.assertEqual(self.edited("", 0, "simulate e.json")["payments_end"], "holds")
        self.assertNotEqual(self.edited("busy", (1, 3), "simulate e.json")["payments_end"], "holds")

    def check_payers_books(self) -> None:
        run = {"channels": [channel(0, 1), channel(1, 2, base_fee=30)], "schedule": [payment(0, 2, 100)]}
        self.experiment(**run, max_fee=29)
        self.assertEqual(self.edited("lavish", 1, "simulate e.json")["paid_once"], "violated")
        self.assertIn("pays 30 in fees, but allows only 29", self.said)
        self.experiment(**run, max_fee=31)
        self.edited("padded", 0, "simulate e.json")  # a router may be offered more than it asks
        self.assertEqual(self.result["metrics"]["fee"], 31)
        self.assertEqual(self.edited("early", 1, "simulate e.json")["conservation"], "violated")
        self.assertIn("p0 pays a part of the payment 0, which is not open", self.said)
        self.experiment(**run, max_fee=29)
        for name, reason in (("again", "a second time"), ("hopeful", "with 100 msat and 0 in fees, but has paid 0")):
            self.assertEqual(self.edited(name, 1, "simulate e.json")["conservation"], "violated")
            self.assertIn(f"p0 ends the payment 0 {reason}", self.said)
        # The run for the tables goes on after the violation, and its second payment throws.
        self.experiment(channels=run["channels"], schedule=[payment(0, 2, 9), payment(0, 2, 9, 5000)], tables=True)
        self.assertEqual(self.edited("again", 1, "simulate e.json")["conservation"], "violated")
        self.assertIn("there are no tables", self.said)

    def check_refused_offers(self) -> None:
        """With one slot, the next offer may overtake the message that frees it."""
        top = {"network": {"scheduler": "events", "latency": {"type": "uniform", "min": 1, "max": 40}}}
        schedule = [payment(0, 2, 9, 10 * at) for at in range(100)]
        run = {"channels": [channel(0, 1, slots=1), channel(1, 2), channel(3, 1)], "upfront_percent": 50}
        # What p1 takes from the faulty p3 must not make up for what it forgoes from p0.
        schedule += [payment(3, 2, 9, 200 * at) for at in range(100)]
        schedule.sort(key=lambda one: one["tick"])
        dormant = {"process": 3, "from_tick": 10**9, "strategies": [{"type": "mute"}]}
        for faults in ({}, {"t": 1, "faults": {"byzantine": [dormant]}}):
            self.experiment(top | faults, **run, schedule=schedule)
            self.edited("", 0, "simulate e.json")
            for name in ("free", "lax", "double"):
                self.assertEqual(self.edited(name, 1, "simulate e.json")["no_honest_loss"], "violated")
                self.assertIn("p1 loses", self.said)
        self.experiment(channels=[channel(0, 1), channel(1, 2, 0)], upfront_percent=50, schedule=[payment(0, 2, 9)])
        self.assertEqual(self.edited("", 3, "simulate e.json")["no_honest_loss"], "holds")  # nothing is paid
        self.assertEqual(self.edited("refund", 1, "simulate e.json")["no_honest_loss"], "violated")

    def check_second_payment(self) -> None:
        """The cheaper route has no funds, so the payment takes two attempts."""
        graph = [channel(0, 1), channel(1, 3, 0), channel(0, 2), channel(2, 3, base_fee=30)]
        self.experiment(channels=graph, schedule=[payment(0, 3, 100)])
        self.assertEqual(self.edited("", 0, "simulate e.json")["paid_once"], "holds")
        self.assertEqual(self.edited("twice", 1, "simulate e.json")["paid_once"], "violated")
        self.assertIn("the payer p0 pays 200 for an invoice of 100", self.said)


if __name__ == "__main__":
    unittest.main()
