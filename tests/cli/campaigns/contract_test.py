"""What a campaign promises on every route: contract_test.py PARLEY ROUTE. A route joins with a line in ROUTES.

PARLEY_KILLS sets how many campaigns are killed at a random moment.
"""

import os
import random
import re
import shutil
import signal
import subprocess
import sys
import time
import unittest
from xml.etree import ElementTree

from campaign_case import ENDLESS, ROUTES, Case

ROUTE = ROUTES[sys.argv.pop(1)]
CORRECT = f"attack {ROUTE.target} {ROUTE.options}"
BROKEN = f"{CORRECT} {ROUTE.bug}"
HAS_NAMESPACES = subprocess.run(["unshare", "-Urnpf", "--mount-proc", "true"], check=False).returncode == 0


def ending(result):
    return result["scope"]["limits"][0]["name"]


@unittest.skipUnless(HAS_NAMESPACES, "needs user namespaces")
class Contract(Case):
    def junit(self, element):
        return ElementTree.parse(self.folder / "junit").findall(".//" + element)

    def expect_conclusion(self, verdict):
        lines = self.said.split("\n\n")[-1].splitlines()
        self.assertTrue(lines[0].startswith("verdict: " + verdict), self.said)
        self.assertLessEqual(len(lines), 12, self.said)
        self.assertLessEqual(max(map(len, lines)), 200, self.said)
        for start in ("faults off: ", "limits: ", "next: "):
            self.assertTrue(any(line.startswith(start) for line in lines), self.said)

    def test_no_finding(self):
        result = self.parley(0, f"{CORRECT} --budget {ROUTE.runs} --junit junit")
        self.expect_conclusion("holds")
        self.assertEqual((result["metrics"]["runs"], ending(result)), (ROUTE.runs, "budget"))
        self.assertEqual(set(result["scope"]), {"faults_on", "faults_off", "limits"})
        self.assertEqual((len(self.junit("testcase")), self.junit("failure")), (len(result["verdicts"]), []))
        again = self.parley(0, f"{CORRECT} --effort {ROUTE.effort} --resume")
        self.assertGreater(again["metrics"]["runs"], ROUTE.runs)
        self.assertIn(ending(again), ("effort", "cpu"))
        self.parley(2, f"{BROKEN} --resume")
        self.assertIn("is not the same", self.said)

    def test_a_finding_is_explained_and_outlives_later_commands(self):
        result = self.parley(1, f"{BROKEN} {ENDLESS} --junit junit")
        self.expect_conclusion("violated")
        self.assertEqual(ending(result), "finding")
        (finding,) = result["findings"]
        self.assertEqual(self.announced(), finding["files"][:1])
        self.assertIn(finding["replay"], self.junit("failure")[0].text)
        self.assertIn(finding["cause"], self.read("out/campaign.html"))
        self.expect_replay(ROUTE, finding["files"][0])
        self.parley(0, "report out")
        self.assertIn("campaign.html", self.read("out/index.html"))

        kept = {file: self.read(file) for file in finding["files"]}
        self.parley(2, re.sub(r"\.(json|py|scenario)", r"x.\1", BROKEN, count=1))
        self.parley(2, BROKEN + " --nemesis kil")
        self.assertEqual({file: self.read(file) for file in kept}, kept)

        (self.folder / "regressions").mkdir()
        for file in kept:
            shutil.copy(self.folder / file, self.folder / "regressions")
        self.parley(1, f"test regressions {ROUTE.target} {ROUTE.bug} --budget 30 --out again")
        self.parley(0, f"test regressions {ROUTE.target} {ROUTE.fix} --budget {ROUTE.runs} --out again")

        self.parley(0, f"{CORRECT} --budget {ROUTE.runs}")
        self.assertEqual(list(self.out.glob("*counterexample*")), [])
        self.assertEqual({file: self.read(file.replace("out/", "out/earlier/1/")) for file in kept}, kept)

    def test_ctrl_c(self):
        process = self.start(f"{CORRECT} {ENDLESS}")
        self.wait_until(process, lambda: self.journal()["total"]["runs"] >= ROUTE.runs)
        os.killpg(process.pid, signal.SIGINT)
        self.assertEqual(ending(self.end(3, process)), "interrupt")
        self.expect_conclusion("unknown")
        self.assertIn("--resume", self.said)

    def test_a_timeout(self):
        self.assertEqual(ending(self.parley(3, f"{CORRECT} {ENDLESS} --timeout 1 --junit junit")), "interrupt")
        self.assertNotEqual(self.junit("skipped"), [])

    def test_sigkill_and_resume(self):
        process = self.start(f"{BROKEN} {ENDLESS} --keep-going")
        self.wait_until(process, self.announced)
        process.kill()
        self.end(-signal.SIGKILL, process)
        announced, before = self.announced(), self.journal()
        budget = before["total"]["runs"] + 1
        result = self.parley(1, f"{BROKEN} --budget {budget} --keep-going --resume")
        self.assertGreaterEqual(result["metrics"]["runs"], budget)
        self.assertGreater(self.journal()["next_job"], before["next_job"])
        self.assertLessEqual(set(announced), {one["files"][0] for one in result["findings"]})

        self.write("known", "\n".join(one["property"] for one in result["verdicts"]))
        self.start(f"{BROKEN} --budget 1 --known known --resume --junit junit").wait()
        self.assertIn("no new finding", self.read("said"))
        self.assertEqual(self.junit("failure"), [])

    def test_kills_at_random_moments(self):
        draws = random.Random(1)
        for seed in range(1, 1 + int(os.environ.get("PARLEY_KILLS", "1"))):
            process = self.start(f"{BROKEN} {ENDLESS} --seed {seed}" + " --keep-going" * (seed % 2 == 0))
            self.wait_until(process, self.announced)
            time.sleep(2 * draws.random() ** 4)  # mostly while it shrinks
            process.kill()
            process.wait()
            for file in self.announced():
                self.expect_replay(ROUTE, file)

    def test_a_full_disk(self):
        self.out.mkdir()
        script = """mount -t tmpfs -o size=64k full out && cd out || exit 9
            echo earlier | tee attack-counterexample.trace.jsonl >servers-counterexample.faults.json
            cat /dev/zero >filler 2>/dev/null; cd ..
            "$@"; status=$?; cp -r out left; exit $status"""
        result = self.parley(1, f"{BROKEN} {ENDLESS} --keep-going", ["unshare", "-Urm", "sh", "-c", script, "sh"])
        self.assertIn("No space left on device", self.said)
        self.assertEqual((ending(result), self.announced()), ("error", []))
        self.assertIn(result["explanations"][0]["text"].splitlines()[0], self.said)
        left = [file.read_text() for file in (self.folder / "left").rglob("*counterexample*")]
        self.assertEqual(left, ["earlier\n"] * 2)


unittest.main(verbosity=2)
