"""The verdict of tools/sanitize.sh, and of its check of what a passing test leaves behind."""

import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "tools/sanitizers/check_run.py"
REPORT = "echo a:1:2: runtime error: x"


class Verdict(unittest.TestCase):
    def check(self, command, status, text):
        with tempfile.TemporaryDirectory() as folder:
            words = [SCRIPT.parents[1] / "run_test.sh", folder, "a/b", "sh", "-c", command]
            environment = os.environ | {"PARLEY_TEST_LOGS": folder}
            subprocess.run(words, cwd=folder, env=environment, capture_output=True, check=True)
            result = subprocess.run([sys.executable, SCRIPT, folder], capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        self.assertIn(text, result.stdout)

    def test_a_run_without_tests_fails(self):
        with tempfile.TemporaryDirectory() as folder:
            result = subprocess.run([sys.executable, SCRIPT, folder], capture_output=True, text=True, check=False)
        self.assertEqual((result.returncode, result.stdout), (1, "no test has run\n"))

    def test_other_output_is_no_report(self):
        self.check("echo 'ERROR: no such file'; echo 'Suppressions used:' >a.b/report.7", 0, "0 reports")

    def test_long_output_hides_no_report(self):
        self.check("seq 100000; printf 'a.cpp:1:2: runtime error: x' >&2", 1, "a.b/output.log")

    def test_a_report_counts_though_all_tests_pass(self):
        for line in (
            "==7==ERROR: LeakSanitizer: detected memory leaks",
            "SUMMARY: UndefinedBehaviorSanitizer: undefined-behavior a.cpp:1:42 in",
            "==7==ERROR: AddressSanitizer failed to allocate 0x1000 bytes",
            "WARNING: ThreadSanitizer: data race",
            "==7==LeakSanitizer has encountered a fatal error.",
        ):
            self.check(f"echo '{line}' >a.b/report.7", 1, "1 reports")


class Script(unittest.TestCase):
    def configure(self, cases):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(SCRIPT.parents[1], self.root / "tools")
        lines = ["cmake_minimum_required(VERSION 4.4)", "project(sample NONE)", "enable_testing()"]
        for name, command in cases.items():
            lines.append(f"add_test({name} ../tools/run_test.sh . {name} sh -c [[echo {name} >>../ran; {command}]])")
            lines.append(f"set_tests_properties({name} PROPERTIES LABELS all)")
        (self.root / "CMakeLists.txt").write_text("\n".join(lines))
        subprocess.run(["cmake", "-B", "build-asan", "-G", "Ninja"], cwd=self.root, capture_output=True, check=True)

    def sanitize(self, status, *selection, seconds=100, resume=0):
        """Returns the names of the tests that ran."""
        (self.root / "ran").write_text("")
        environment = os.environ | {"TEST_SECONDS": str(seconds), "RESUME": str(resume)}
        words = [self.root / "tools/sanitize.sh", "asan", *selection]
        result = subprocess.run(words, env=environment, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        return set((self.root / "ran").read_text().split())

    def test_only_a_test_that_passes_in_time_passes(self):
        hanging = {"hangs": "sleep 100", "child_hangs": "sleep 20 & true"}
        self.configure({"passes": "true", "fails": "false", "reports": REPORT, **hanging})
        for name, status in {"passes": 0, "fails": 1, "reports": 1, "absent": 2}.items():
            self.sanitize(status, "-R", name)
        for resume in (0, 1):
            self.sanitize(1, "-R", "hangs", seconds=1, resume=resume)
        self.assertEqual(list(self.root.glob("build-asan/reports/*/passed")), [])

    def test_a_killed_run_keeps_its_results(self):
        self.configure({"passes": "true", "waits": "until test -e ../go; do sleep 0.1; done"})
        log = self.root / "build-asan/reports/ctest.log"
        words, environment = [self.root / "tools/sanitize.sh", "asan"], os.environ | {"TEST_SECONDS": "60"}
        with subprocess.Popen(words, env=environment, stdout=subprocess.DEVNULL, start_new_session=True) as run:
            while run.poll() is None and not (log.exists() and "Passed" in log.read_text()):
                time.sleep(0.1)
            self.assertNotIn("Timeout", log.read_text())
            os.killpg(run.pid, signal.SIGKILL)
        (self.root / "go").touch()
        self.assertEqual(self.sanitize(0, resume=1), {"waits"})

    def test_every_repetition_counts(self):
        self.configure({"fails_later": "mkdir a", "reports_once": f"! (mkdir b && {REPORT})"})
        self.sanitize(1, "-R", "fails_later", "--repeat", "until-fail:2")
        self.sanitize(1, "-R", "fails_later", resume=1)
        self.sanitize(1, "-R", "reports_once", "--repeat", "until-pass:2")

    def test_a_resumed_run_takes_exactly_the_tests_that_have_not_passed(self):
        cases = {"passes": "true", "fails": "test -e ../mended", "reports": f"test -e ../mended || {REPORT}"}
        self.configure(cases)
        self.assertEqual(self.sanitize(1, resume=1), set(cases))
        self.assertEqual(self.sanitize(1, resume=1), {"fails", "reports"})
        (self.root / "mended").touch()
        self.assertEqual(self.sanitize(0, resume=1), {"fails", "reports"})
        kept = self.root.glob("build-asan/reports/earlier/reports.*/output.log")
        self.assertEqual([log.read_text() for log in kept], ["a:1:2: runtime error: x\n"] * 2)
        self.assertEqual(self.sanitize(0), set(cases))
        self.assertEqual(self.sanitize(2, resume="yes"), set())


unittest.main()
