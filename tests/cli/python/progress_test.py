"""Stalls behind heartbeats, and elections that flap, against a plain long run."""

import itertools
import sys
import unittest
from pathlib import Path
from typing import Any

from plain_run import reaches_goal
from python_case import HERE, Case

sys.path.append(str(Path(__file__).resolve().parents[2]))
from sample_size import small_or_whole

# A healthy phase has at most 20,000 steps, and 2,000 more confirm a stall.
SMALL = {"max_steps": 10, "pin": ["all"], "odds": {"run": {"confirming_steps": 32_000}}}
SCENARIO = "test e.scenario"
ATTACK = "attack e.json --budget 20"
EXPLORE = "explore e.json"


class Family(Case):
    name = ""

    def choose(self, **parameters: Any) -> None:
        self.parameters = parameters
        self.source = HERE / f"progress/{self.name}.py"
        experiment = {
            "protocol": self.name,
            "n": 2,
            "t": 0,
            "parameters": parameters,
            "properties": ["goal"],
        }
        self.write(
            "e.json",
            experiment | {"attack": SMALL, "explore": {"timer_firings": "unlimited"}},
        )
        self.write("e.scenario", "experiment e.json\n")

    def expect(self, status: int, line: str, *texts: str) -> None:
        with self.subTest(line, **self.parameters):
            self.parley(status, f"{line} --source '{self.source}'", *texts)

    def expect_as_plain_run(self, *lines: str) -> bool:
        passes = reaches_goal(self.source, self.parameters, 40_000)
        for line in lines:
            self.expect(0 if passes else 1, line)
        return passes

    def expect_finding_repeats(self) -> None:
        self.expect(
            1, "replay out/attack-counterexample.trace.jsonl", "goal is violated"
        )
        self.assertNotIn("diverges", self.said)
        self.expect(
            1, "test --strict out/attack-counterexample.scenario", "goal is violated"
        )


class Heartbeats(Family):
    name = "beats"

    def test_stalls_and_their_corrected_twins(self) -> None:
        speeds = ({}, {"poll": 1, "beat": 150, "patience": 160, "chore": 400})
        kinds = list(itertools.product(("timer", "flag", "clock"), speeds))
        for (watchdog, speed), repairs in itertools.product(small_or_whole([kinds[0], *kinds[3:5]], kinds), (False, True)):
            self.choose(watchdog=watchdog, repairs=repairs, **speed)
            timed = SCENARIO + " --set attack/timing=timed"
            self.assertEqual(self.expect_as_plain_run(SCENARIO, timed, ATTACK), repairs)

    def test_a_finding_repeats(self) -> None:
        self.choose(watchdog="clock")
        self.expect(1, ATTACK)
        self.expect_finding_repeats()

    def test_a_skip_keeps_the_count_of_heartbeats(self) -> None:
        passes = 0
        for phase in range(4):
            self.choose(repairs=True, phase=phase)
            passes += self.expect_as_plain_run(SCENARIO)
        self.assertEqual(passes, 1)

    def test_a_timeout_beyond_the_steps_is_reached_exactly_or_unknown(self) -> None:
        for watchdog, repairs in itertools.product(
            ("timer", "flag", "clock"), (False, True)
        ):
            self.choose(watchdog=watchdog, repairs=repairs, chore=10**9)
            status, text = (
                (0, "idle loop")
                if repairs and watchdog != "clock"
                else (3, "too few timeouts")
            )
            self.expect(status, SCENARIO, text)

    def test_a_skip_keeps_a_declared_bound(self) -> None:
        self.choose(repairs=True)
        self.expect(0, SCENARIO + " --set attack/within/goal=1001")
        self.expect(1, SCENARIO + " --set attack/within/goal=1000")


class Elections(Family):
    name = "flaps"

    def test_only_endless_flapping_is_violated(self) -> None:
        for handovers, term in small_or_whole(
            [(-1, 1), (-1, 40), (0, 1), (30, 40)], itertools.product((-1, 0, 1, 30), (1, 40))
        ):
            self.choose(handovers=handovers, term=term)
            self.assertEqual(
                self.expect_as_plain_run(SCENARIO, ATTACK, EXPLORE), handovers >= 0
            )

    def test_eventually_allows_flapping(self) -> None:
        self.choose()
        for line in (SCENARIO, ATTACK, EXPLORE):
            self.expect(0, line + """ --set 'properties=["recurs"]'""")

    def test_findings_are_explained_and_repeat(self) -> None:
        for counts, term, text in (
            (False, 1, "repeats for ever"),
            (True, 100, "does not settle within"),
        ):
            self.choose(counts=counts, term=term)
            self.expect(1, ATTACK, text, "stops being fulfilled")
            self.expect_finding_repeats()
        self.choose()
        self.expect(1, EXPLORE + " --out explored", "stops being fulfilled")
        self.expect(
            1,
            f"replay {next(self.folder.glob('explored/*.trace.jsonl'))}",
            "goal is violated",
        )
        self.assertNotIn("diverges", self.said)

    def test_the_bound_is_extended_or_declared(self) -> None:
        for rests in (False, True):
            self.choose(handovers=1200, rests=rests)
            self.assertTrue(self.expect_as_plain_run(SCENARIO))
        self.choose(handovers=4000)
        self.expect(1, SCENARIO, "attack/within/goal")
        self.expect(0, SCENARIO + " --set attack/within/goal=44000")
        self.choose(counts=True)
        self.expect(
            3,
            SCENARIO + " --set attack/within/goal=1000000000",
            "raise attack/max_steps",
        )

    def test_what_cannot_tell_names_its_limit(self) -> None:
        self.choose()
        self.expect(0, "simulate e.json", "check that it stays so")
        self.expect(3, EXPLORE + " --set network/fifo=true")
        self.choose(handovers=3)
        self.expect(0, EXPLORE + " --set network/fifo=true")
        self.choose(term=790)
        self.expect(1, SCENARIO)
        self.choose(term=900)
        self.expect(0, SCENARIO, "a later relapse")
        self.expect(0, ATTACK, "800 steps without a relapse")


if __name__ == "__main__":
    unittest.main()
