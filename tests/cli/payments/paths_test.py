"""Both tables and the figures on random small graphs, against BOLTs 2 and 7 applied to every path."""

import csv
import itertools
import random
import unittest
from collections import Counter
from dataclasses import dataclass

from payment_case import PaymentCase, payment
from sample_size import small_or_whole

NODES = 5
FINAL_EXPIRY = 18
Path = tuple[int, ...]


@dataclass
class Side:
    """One end of a channel, in the order of an experiment's row."""

    balance: int
    base_fee: int
    fee_ppm: int
    expiry_delta: int
    min_htlc: int
    max_htlc: int


@dataclass
class Network:
    sides: dict[tuple[int, ...], Side]
    reserve: int
    max_fee: int
    max_expiry: int

    def amounts(self, path: Path, amount: int) -> list[int]:
        """Of each hop's HTLC. A router charges the fee of its outgoing channel."""
        amounts = [amount]
        for hop in reversed(list(itertools.pairwise(path))[1:]):
            side = self.sides[hop]
            amounts.insert(0, amounts[0] + side.base_fee + amounts[0] * side.fee_ppm // 10**6)
        return amounts

    def carries(self, path: Path, amount: int) -> bool:
        if any(hop not in self.sides for hop in itertools.pairwise(path)):
            return False
        sides = [self.sides[hop] for hop in itertools.pairwise(path)]
        amounts = self.amounts(path, amount)
        return (
            amounts[0] - amount <= self.max_fee
            and FINAL_EXPIRY + sum(side.expiry_delta for side in sides[1:]) <= self.max_expiry
            and all(
                side.min_htlc <= htlc <= min(side.max_htlc, side.balance - self.reserve)
                for side, htlc in zip(sides, amounts)
            )
        )

    def paths(self, payer: int, payee: int, amount: int) -> list[Path]:
        others = set(range(NODES)) - {payer, payee}
        middles = (middle for length in range(NODES - 1) for middle in itertools.permutations(others, length))
        return [path for middle in middles if self.carries(path := (payer, *middle, payee), amount)]

    def funds(self, node: int) -> int:
        return sum(side.balance for (owner, _), side in self.sides.items() if owner == node)


def draw_network(rng: random.Random) -> Network:
    ring = [(node, (node + 1) % NODES) for node in range(NODES)]
    sides: dict[tuple[int, ...], Side] = {}
    for a, b in ring + rng.sample([(node, (node + 2) % NODES) for node in range(NODES)], 2):
        for hop in ((a, b), (b, a)):
            limits = (rng.choice([1, 1, rng.randrange(1, 3000)]), rng.choice([10**9, rng.randrange(3000, 6000)]))
            fees = rng.randrange(100), rng.randrange(30_000)
            sides[hop] = Side(rng.randrange(10_000), *fees, rng.randrange(10, 40), *limits)
    return Network(sides, rng.choice([0, 700]), rng.choice([150, 10**6]), rng.choice([70, 2016]))


class Paths(PaymentCase):
    def table(self, name: str) -> list[dict[str, str]]:
        with (self.folder / f"out/{name}.csv").open() as file:
            return list(csv.DictReader(file))

    def check(self, protocol: str, seed: int) -> set[str]:
        """The payments do not overlap. Returns their outcomes."""
        rng = random.Random(seed)
        network = draw_network(rng)
        ends = [[hop[0], *vars(side).values()] for hop, side in network.sides.items()]
        load = [(*rng.sample(range(NODES), 2), rng.randrange(1, 7000)) for _ in range(16)]
        metrics = self.simulate(
            {"protocol": protocol},
            channels=[ends[at : at + 2] for at in range(0, len(ends), 2)],
            schedule=[payment(payer, payee, amount, 1000 * at) for at, (payer, payee, amount) in enumerate(load)],
            splits=0,
            reserve=network.reserve,
            max_fee=network.max_fee,
            max_expiry=network.max_expiry,
            tables=True,
        )
        books = [Counter({"deposit": network.funds(node)}) for node in range(NODES)]
        paid = []
        for (payer, payee, amount), row in zip(load, self.table("payments"), strict=True):
            paths = network.paths(payer, payee, amount)
            if row["is_success"] == "false":
                # A payer takes no detour just so that its fees lift the amount above a minimum.
                for path in paths:
                    least = max(network.sides[hop].min_htlc for hop in itertools.pairwise(path))
                    self.assertGreater(least, amount, (seed, row, path))
                continue
            path = tuple(map(int, row["routes"].split("-")))
            self.assertIn(path, paths)
            amounts = network.amounts(path, amount)
            self.assertEqual(int(row["fee"]), amounts[0] - amount)
            paid.append((amounts[0] - amount, len(amounts), int(row["end_tick"]) - int(row["start_tick"])))
            books[payer]["spent"] += amounts[0]
            books[payee]["received"] += amount
            for router, (came, left) in zip(path[1:], itertools.pairwise(amounts)):
                books[router].update(fee_income=came - left, forwarded=1)
            for (a, b), htlc in zip(itertools.pairwise(path), amounts):
                network.sides[a, b].balance -= htlc
                network.sides[b, a].balance += htlc
        rows = {int(row["node"]): row for row in self.table("nodes")}
        for node in range(NODES):
            books[node]["balance"] = network.funds(node)
            for name in ("deposit", "balance", "spent", "received", "fee_income", "forwarded"):
                self.assertEqual(int(rows[node][name]), books[node][name], (seed, node, name))
        self.assertAlmostEqual(metrics["success"], len(paid) / len(load))
        for name, values in zip(("fee", "hops", "latency"), zip(*paid)):
            self.assertAlmostEqual(metrics[name], sum(values) / len(paid), msg=name)
        return {row["failure"] for row in self.table("payments")}

    def test_a_payment_arrives_if_a_path_can_carry_it(self) -> None:
        for protocol, graphs in (("lightning_network", 8), ("lightning_routed", 2)):
            outcomes = set().union(*(self.check(protocol, seed) for seed in range(small_or_whole(graphs, 20 * graphs))))
            self.assertLessEqual({"", "no_route", "liquidity"}, outcomes)


if __name__ == "__main__":
    unittest.main()
