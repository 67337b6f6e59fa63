"""The routes of `attack`, and how tests run them. The first argument of a test is the program."""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path
from typing import NamedTuple

PARLEY = str(Path(sys.argv.pop(1)).resolve())
HERE = Path(__file__).resolve().parent
ENDLESS = "--budget 1000000000"
os.environ.pop("PARLEY_EFFORT", None)


class Route(NamedTuple):
    target: str  # for attack, replay and test
    options: str  # for attack alone; the first file that these two name is the one to mistype
    bug: str
    fix: str = ""  # for test, where a finding records its bug
    runs: int = 1  # enough to put each property to the test
    effort: float = 0.05  # enough for a run; a search counts the start of its programs and cuts a run short


QUORUM = "--set parameters/delivery_quorum="
HASTY = "--set parameters/hasty="
IDS = "-w unique-ids --node-count 2 --recovery-time 2"
STORE = "--node-count 1 --nemesis power"
ROUTES = {
    "protocol": Route("", "bracha.json --nemesis duplicate", QUORUM + "1", QUORUM + "3", 200),
    "scenario": Route("", "--from start.scenario", QUORUM + "1", QUORUM + "3", 200),
    "python": Route("--source picks.py", "picks.json --nemesis duplicate", HASTY + "true", HASTY + "false", 50, 1),
    "bin_real": Route("--bin ids.py", IDS + " --time-limit 0.3 --reruns 1", "--arg broken"),
    "bin_traced": Route("--bin ids.py", IDS + " --virtual-time --rate 10 --nemesis pause", "--arg broken", "", 3, 1),
    "bin_stepped": Route("--bin stepped_ids.py", IDS, "--arg broken", runs=5, effort=1),
    "servers_virtual": Route("--servers servers.json", STORE + " --virtual-time", "--set sync=never"),
    "servers_real": Route("--servers servers.json", STORE, "--set sync=never"),
}


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.out = self.folder / "out"
        subprocess.run([PARLEY, "new", "--servers", self.folder, "--quiet"], check=True)
        self.write("servers.json", json.dumps(json.loads(self.read("servers.json")) | {"max_faults": 1}))
        self.write("bracha.json", '{"protocol": "bracha", "n": 4, "t": 1}')
        self.write("start.scenario", "experiment bracha.json\nbyzantine p3\n")
        self.write("picks.json", '{"protocol": "picks", "n": 3, "t": 0}')
        for name in ("ids.py", "picks.py", "stepped_ids.py"):
            shutil.copy(HERE / name, self.folder)

    def read(self, name):
        return (self.folder / name).read_text()

    def write(self, name, text):
        (self.folder / name).write_text(text)

    def start(self, line, launcher=(), log="said"):
        (self.folder / "result").unlink(missing_ok=True)
        threads = [] if "--threads" in line else ["--threads", "1"]
        verb, *rest = line.split()
        with (self.folder / log).open("w") as said:
            words = [*launcher, PARLEY, verb, *threads, "--json", "result", *rest]
            process = subprocess.Popen(words, cwd=self.folder, stdout=said, stderr=said, start_new_session=True)
        self.addCleanup(process.wait)
        self.addCleanup(process.kill)
        return process

    def end(self, status, process):
        process.wait(timeout=600)
        self.said = self.read("said")
        self.assertEqual(process.returncode, status, self.said)
        return json.loads(self.read("result")) if (self.folder / "result").exists() else None

    def parley(self, status, line, launcher=()):
        return self.end(status, self.start(line, launcher))

    def wait_until(self, process, condition):
        deadline = time.monotonic() + 600
        while not condition():
            self.assertTrue(process.poll() is None and time.monotonic() < deadline or condition(), self.read("said"))
            time.sleep(0.002)

    def journal(self):
        file = self.out / "campaign.journal"
        return json.loads(file.read_text()) if file.exists() else {"total": {"runs": 0}}

    def announced(self):
        return re.findall(r"is saved as (.*)\n", self.read("said"))

    def expect_replay(self, route, file):
        """In real time a violation may not recur at once."""
        for _ in range(5 if route is ROUTES["servers_real"] else 0):
            if self.start(f"replay {file} {route.target} {route.bug} --out again").wait() == 1:
                return
        result = self.parley(1, f"replay {file} {route.target} {route.bug} --out again")
        self.assertNotIn("replay", [one["property"] for one in result["verdicts"]], "it diverges")
        self.assertNotEqual(result.get("replay"), "differs")
