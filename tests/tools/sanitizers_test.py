"""tools/sanitizers/check_run.py on what a passing test leaves behind."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "tools/sanitizers/check_run.py"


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
        self.check("echo 'ERROR: no such file'; echo 'Suppressions used:' >report.7", 0, "0 reports")

    def test_long_output_hides_no_report(self):
        self.check("seq 100000; printf 'a.cpp:1:2: runtime error: x' >&2", 1, "a.b.log")

    def test_a_report_counts_though_all_tests_pass(self):
        for line in (
            "==7==ERROR: LeakSanitizer: detected memory leaks",
            "SUMMARY: UndefinedBehaviorSanitizer: undefined-behavior a.cpp:1:42 in",
            "==7==ERROR: AddressSanitizer failed to allocate 0x1000 bytes",
            "WARNING: ThreadSanitizer: data race",
            "==7==LeakSanitizer has encountered a fatal error.",
        ):
            self.check(f"echo '{line}' >report.7", 1, "1 reports")


unittest.main()
