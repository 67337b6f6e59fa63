"""The values of a finding are the least that show it, and its verdict quotes those."""

import re
import unittest

from python_case import Case

SCENARIO = "out/attack-counterexample.scenario"


class Minimal(Case):
    def finding(self, seed: int, handler: str, members: str = "", top: str = "", **experiment: object) -> str:
        """Returns the steps of the scenario, which must fail as a test."""
        settings = {"t": 1, "attack": {"pin": ["all"]}, "properties": ["agreement"]} | experiment
        self.pings(1, handler=handler, members=members, top=top, verb=f"attack --budget 5000 --seed {seed}", **settings)
        self.note = self.result["verdicts"][-1]["note"]
        steps: str = (self.folder / SCENARIO).read_text().split("\nfound\n")[1]
        self.parley(1, f"test {SCENARIO} --source pings.py --strict", "is violated")
        return steps

    def test_equal_values_shrink_together(self) -> None:
        handler = """
            if ping.value > 1000 and sender not in self.heard:
                self.heard[sender] = ping.value
                self.broadcast(ping)
                assert list(self.heard.values()).count(ping.value) < 2, f"twice {ping.value}"
        """
        for seed in (1, 2, 3):
            steps = self.finding(seed, handler, "heard: dict[Id, int]")
            self.assertEqual(set(re.findall(r"value: (-?\d+)", steps)), {"1001"}, steps)
            self.assertIn("twice 1001 ", self.note)

    def test_another_failure_is_not_taken_for_it(self) -> None:
        handler = """
            assert ping.value != 1001, ping.value
            assert ping.value <= 1000, ping.value
        """
        self.assertIn("value: 1002}", self.finding(1, handler))

    def test_strings_and_collections(self) -> None:
        top = """
            @message
            class Batch:
                name: str
                items: tuple[int, ...]
                spare: frozenset[int]
        """
        members = """
            def on_start(self):
                self.broadcast(Batch(f"the batch of {self.id}", (50, 60, 70, 80 + self.id), frozenset({20, 30, 40 + self.id})))
            def on_batch(self, sender, batch: Batch):
                assert batch.name == f"the batch of {sender}" or len(batch.name) < 3 or len(batch.items) < 2
        """
        for seed in (1, 2, 3):
            steps = self.finding(seed, "pass", members, top)
            self.assertIn('Batch{name: "aaa", items: [0, 0], spare: {}}', steps)

    def test_a_signed_quotation_follows_the_value(self) -> None:
        members = """
            def on_receipt(self, sender, receipt: Signed[Ping]):
                assert receipt.signer != self.id
        """
        steps = self.finding(1, "if ping.value > 1000: self.send(sender, self.sign(ping))", members)
        self.assertEqual(re.findall(r"value: (-?\d+)", steps), ["1001", "1001"], steps)

    def test_the_value_that_causes_a_stall(self) -> None:
        handler = """
            self.is_stuck |= ping.value > 1000
            if not self.is_stuck: self.emit(0)
        """
        for seed in (1, 2, 3):
            steps = self.finding(seed, handler, "is_stuck: bool", properties=["termination"])
            self.assertEqual(re.findall(r"value: (-?\d\d+)", steps), ["1001"], steps)

    def test_equal_draws_shrink_together(self) -> None:
        members = """
            name: int
            def on_start(self):
                self.name = self.choose(200)
                self.broadcast(Ping(self.name))
        """
        self.assertIn("value: 20}", self.finding(1, "assert self.name < 20 or ping.value != self.name", members, t=0))


unittest.main()
