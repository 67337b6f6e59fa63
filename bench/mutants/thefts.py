#!/usr/bin/env python3
"""Plants published Lightning bugs in copies of the routing protocols, and prints a CSV row for each campaign.

Each copy is compiled once, with each bug behind a switch. See docs/lightning-attacks.md.
"""

import argparse
import csv
import itertools
import sys
from pathlib import Path

from campaign import ROOT, attack
from reported import Bug, Edit, seeded_copy

PROTOCOL = "lightning_network"
THEFTS = [
    Bug(
        PROTOCOL,
        "preimage_extraction",
        1,
        "https://lists.linuxfoundation.org/pipermail/lightning-dev/2020-October/002855.html",
        "payee_paid",
        (
            Edit(
                "channel.cpp",
                "    if (!is_overdue(step, accepted)) continue;",
                """    const Invoice& hash = accepted.htlc.statement().hash;
    if (BUG && accepted.stage != Stage::kHeld && hash.payee == step.self && !accepted.preimage) {
      accepted.preimage = step.context.sign(hash);
      claim_on_chain(step, accepted);
    }
    if (!is_overdue(step, accepted)) continue;""",
            ),
        ),
    ),
    Bug(
        PROTOCOL,
        "underpayment",
        2,
        "https://github.com/lightning/bolts/blob/master/04-onion-routing.md",
        "payee_paid",
        (
            Edit("forwarding.cpp", "if (sum < htlc.hash.amount)", "if (!BUG && sum < htlc.hash.amount)"),
            Edit("forwarding.cpp", "Collected{htlc.hash.amount}", "Collected{BUG ? sum : htlc.hash.amount}"),
        ),
    ),
    Bug(
        PROTOCOL,
        "missing_failback",
        3,
        "https://github.com/lightningnetwork/lnd/issues/2045",
        "no_forced_close",
        (
            Edit(
                "forwarding.cpp",
                "    fail(step, *offered.upstream, failure);",
                "    if (!BUG || offered.htlc.expiry > step.node.height) fail(step, *offered.upstream, failure);",
            ),
        ),
    ),
    Bug(
        "lightning_routed",
        "excessive_failback",
        4,
        "https://delvingbitcoin.org/t/disclosure-lnd-excessive-failback-exploit/1493",
        "no_honest_loss",
        (
            Edit(
                "lightning_routed.hpp",
                "  std::vector<Channel> channels;",
                "  std::vector<Channel> channels;\n  std::set<HtlcId> failed_back = {};",
            ),
            Edit(
                "on_chain.cpp",
                "  link.channel.is_published = true;",
                """  link.channel.is_published = true;
  if (const auto& pending = link.channel.awaited; BUG && pending && ledger.holder == link.peer) {
    const bool is_pending = ledger.number == pending->number;
    const Commitment confirmed = link.commitment(is_pending ? *pending : link.channel.remote);
    const Commitment dangling = link.commitment(is_pending ? link.channel.remote : *pending);
    for (const Htlc& out : dangling.htlcs)
      if (out.id.arc == link.arc && std::ranges::count(confirmed.htlcs, out.id, &Htlc::id) == 0)
        for (const auto& [id, in] : link.step.node().router.accepted)
          if (in.htlc.statement().hash == out.hash) link.step.node().failed_back.insert(id);
  }""",
            ),
            Edit(
                "lightning_routed.cpp",
                "  for (const auto& [number, payment] : router.payments)",
                """  for (const HtlcId id : std::exchange(step.node().failed_back, {}))
    if (router.accepted.contains(id) && router.accepted.at(id).preimage)
      with_router(step, [&](const network::Step& inner) { remove_accepted(inner, id, false); });
  for (const auto& [number, payment] : router.payments)""",
            ),
        ),
    ),
    Bug(
        "lightning_routed",
        "no_penalty",
        5,
        "https://github.com/lightning/bolts/blob/master/05-onchain.md",
        "no_honest_loss",
        (Edit("on_chain.cpp", "  const auto held = output", "  if (BUG) ways.clear();\n  const auto held = output"),),
    ),
    Bug(
        "lightning_routed",
        "dust_inflation",
        6,
        "https://github.com/lightning/bolts/blob/master/02-peer-protocol.md",
        "no_honest_loss",
        (
            Edit(
                "router.cpp",
                "    handlers({step.config, router,",
                """    std::optional<Config> unbounded;
    if (BUG) unbounded.emplace(step.config).commitments.max_dust = channels::kMostMsat;
    handlers({unbounded ? *unbounded : step.config, router,""",
            ),
        ),
    ),
    Bug(
        "lightning_routed",
        "overdraft",
        7,
        "https://github.com/lightning/bolts/blob/master/02-peer-protocol.md",
        "no_honest_loss",
        (
            Edit(
                "channel.cpp",
                "  const Msat balance = link.commitment(",
                "  const Msat balance = BUG ? channels::kMostMsat : link.commitment(",
            ),
        ),
    ),
    Bug(
        "lightning_routed",
        "deaf_after_gap",
        8,
        "https://github.com/lightning/bolts/blob/master/05-onchain.md",
        "no_honest_loss",
        (
            Edit(
                "on_chain.cpp",
                "  const bool is_new =",
                "  if (BUG && block.height > router.height + 1) return;\n  const bool is_new =",
            ),
        ),
    ),
    Bug(
        "lightning_routed",
        "withdrawn_offer",
        9,
        "https://github.com/lightning/bolts/blob/master/02-peer-protocol.md",
        "no_honest_loss",
        (Edit("channel.cpp", "htlc->id.arc != link.arc", "(!BUG && htlc->id.arc != link.arc)"),),
    ),
]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", nargs="+", type=int, default=[1])
    parser.add_argument("--out", type=Path, default=ROOT / "out/thefts")
    options = parser.parse_args()
    rows = csv.writer(sys.stdout, lineterminator="\n")
    rows.writerow(["bug", "seed", "violated", "cpu_seconds"])
    is_as_expected = True
    for protocol in dict.fromkeys(bug.protocol for bug in THEFTS):
        source = seeded_copy(protocol, THEFTS, options.out)
        attack(source, ["--budget=1"], {"MUTANT": "0"})  # keeps the compiler out of the times
        trials = [(bug.name, bug.number, bug.harms) for bug in THEFTS if bug.protocol == protocol]
        for seed, (name, number, harms) in itertools.product(options.seeds, [*trials, (f"mended_{protocol}", 0, "")]):
            outcome = attack(source, [f"--seed={seed}"], {"MUTANT": str(number)})
            for file in source.parent.glob("out/attack-*"):
                file.replace(source.parent / f"{name}-{seed}-{file.name}")
            rows.writerow([name, seed, " ".join(outcome.violated), f"{outcome.cpu_seconds:.1f}"])
            sys.stdout.flush()
            is_as_expected &= harms in outcome.violated if harms else not outcome.violated
    return 0 if is_as_expected else 1


if __name__ == "__main__":
    sys.exit(main())
