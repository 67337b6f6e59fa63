"""designs_test.py PARLEY [unittest options]: flaws that each need one move of the search are found and replayed."""

import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PARLEY = sys.argv.pop(1)
DESIGNS = Path(__file__).resolve().parents[2] / "examples" / "flaws" / "designs"


class Designs(unittest.TestCase):
    def check(self, name, flaw):
        out = Path(self.enterContext(tempfile.TemporaryDirectory()))

        def parley(status, *arguments):
            command = [PARLEY, *arguments, "--source", DESIGNS / name, "--threads", "1", "--out", out]
            ended = subprocess.run(command, capture_output=True, text=True, check=False)
            self.assertEqual(ended.returncode, status, f"{arguments}\n{ended.stdout[:1500]}{ended.stderr[:1500]}")

        experiment = DESIGNS / name / "experiment.json"
        parley(0, "attack", experiment, "--effort=0.5", "--json", out / "result.json")
        # A Byzantine process would hang if its altered state had a cycle of blocks.
        self.assertEqual(json.loads((out / "result.json").read_text())["metrics"]["abandoned_runs"], 0)
        parley(1, "attack", experiment, "--effort=10", f"--set=parameters/flaw={flaw}")
        parley(1, "replay", out / "attack-counterexample.trace.jsonl")
        parley(1, "test", "--strict", out / "attack-counterexample.scenario")

    def test_votes_that_arrive_one_view_late(self):
        self.check("ffg", "distant_child")

    def test_a_split_proposal_and_then_silence(self):
        self.check("minimmit", "no_late_nullify")

    def test_a_secret_that_the_adversary_chooses(self):
        self.check("swap", "any_size")


if __name__ == "__main__":
    unittest.main()
