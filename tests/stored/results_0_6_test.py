"""The results, lists and programs in data/0.6.0/results.tar.xz, which release 0.6.0 wrote. Never regenerate it."""

import json
import os
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(HERE.parent / "cli/campaigns"))
from campaign_case import PARLEY, Case


class Released(Case):
    def setUp(self):
        super().setUp()
        shutil.unpack_archive(HERE / "data/0.6.0/results.tar.xz", self.folder)

    def expect_known(self, line):
        self.assertIn(self.start(line).wait(), (0, 3), self.read("said"))
        self.assertEqual({one["known"] for one in json.loads(self.read("result"))["findings"]}, {True})

    def test_lists_accept_what_they_were_written_for(self):
        for bug in ("first_assertion", "all_wait", "hasty"):
            self.expect_known(
                f"attack flawed.json --source flawed.py --set parameters/bug={bug} --known known/{bug} --budget 3"
            )
        self.expect_known(
            "attack --servers daemon.json --virtual-time --node-count 1 --nemesis kill --budget 1 --set habit=panic-log "
            "--known known/panic"
        )

    def test_report_reads_results_journals_and_sweeps(self):
        for folder, words in (
            ("results", ("explore", "simulate", "verify", "attack", "agreement", "violated")),
            ("campaign", ("campaign.html", "totality")),
            ("sweep", ("linearizability",)),
        ):
            self.parley(0, f"report {folder} --out {folder}")
            for word in words:
                self.assertIn(word, self.read(f"{folder}/index.html"), folder)

    def test_findings_recur(self):
        for file in self.folder.glob("campaign/*.scenario"):
            self.parley(1, f"test {file}")
            self.parley(1, f"replay {file.with_suffix('.trace.jsonl')}")

    def test_an_election_replays(self):
        now, then = (
            self.parley(0, "replay election/simulate.trace.jsonl"),
            json.loads(self.read("election/replay.json")),
        )
        self.assertEqual(now["metrics"]["steps"], then["metrics"]["steps"])

    def test_its_kit_is_told_how_to_upgrade(self):
        self.parley(2, "attack flawed.json --source kit/flawed")
        self.assertIn("replace the program's copy of the kit", self.said)

    def test_a_user_of_the_python_testing_api(self):
        given = {"PARLEY": PARLEY, "PYTHONPATH": str(HERE.parents[1] / "python"), "TMPDIR": str(self.folder)}
        words = [sys.executable, "-B", "uses_testing.py"]
        subprocess.run(words, cwd=self.folder, env=os.environ | given, stdout=subprocess.DEVNULL, check=True)


if __name__ == "__main__":
    unittest.main()
