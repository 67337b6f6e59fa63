"""bounds_test.py PARLEY [unittest options]: each row of examples/bounds holds at its bound, and fails just past it."""

import csv
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from sample_size import small_or_whole

PARLEY = sys.argv.pop(1)
GALLERY = Path(__file__).resolve().parents[2] / "examples" / "bounds"


class Bounds(unittest.TestCase):
    def parley(self, status, folder, out, *arguments):
        command = [PARLEY, *arguments, "--source", folder, "--threads", "1", "--out", out, "--json", out / "result.json"]
        ended = subprocess.run(command, capture_output=True, text=True, check=False)
        self.assertEqual(ended.returncode, status, f"{arguments}\n{ended.stdout[:1500]}{ended.stderr[:1500]}")
        return json.loads((out / "result.json").read_text())

    def check(self, row, engine):
        folder = GALLERY / row["folder"]
        experiment = folder / "experiment.json"
        out = Path(self.enterContext(tempfile.TemporaryDirectory()))

        def run(status, settings, effort):
            options = [f"--set={setting}" for setting in settings.split()]
            options += ["--effort", effort] if engine == "attack" else []
            return self.parley(status, folder, out, engine, experiment, *options)["verdicts"]

        run(0, row["at_the_bound"], small_or_whole("0.15", "0.5"))
        verdicts = run(1, f"{row['at_the_bound']} {row['past_the_bound']}", "10")
        self.assertEqual([one["property"] for one in verdicts], json.loads(experiment.read_text())["properties"])
        (trace,) = out.glob("*counterexample.trace.jsonl")
        replayed = self.parley(1, folder, out / "replay", "replay", trace)["verdicts"]
        self.assertEqual([one["property"] for one in replayed], [one["property"] for one in verdicts])
        (scenario,) = out.glob("*.scenario")
        self.assertEqual(self.parley(1, folder, out / "test", "test", scenario)["metrics"]["skipped_lines"], 0)

    def test_explore_reads_clocks(self):
        folder = GALLERY / "commit_wait"
        out = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for timing in ("timed", "untimed"):
            settings = [f"--set=explore/timing={timing}", "--set=explore/max_departures=2"]
            result = self.parley(3, folder, out, "explore", folder / "experiment.json", *settings)
            self.assertEqual(result["metrics"]["departures"], 2)
            # The two stamps differ.
            self.parley(1, folder, out, "explore", folder / "experiment.json", *settings, '--set=properties=["agreement"]')
            self.parley(1, folder, out / "replay", "replay", *out.glob("*counterexample.trace.jsonl"))


for ROW in csv.DictReader((GALLERY / "bounds.csv").read_text().splitlines()):
    for ENGINE in ROW["engines"].split():
        setattr(Bounds, f"test_{ROW['name']}_{ENGINE}", lambda self, row=ROW, engine=ENGINE: self.check(row, engine))

if __name__ == "__main__":
    unittest.main()
