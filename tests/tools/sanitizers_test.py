"""tools/sanitizers/check_run.py on results that CTest has written."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "tools/sanitizers/check_run.py"


class Verdict(unittest.TestCase):
    def check(self, command, status, text, output=None):
        """With `output`, the command reaches its time limit after printing that."""
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            timeout, limit = ("600", "600") if output is None else ("0.1", "0")
            (folder / "CTestTestfile.cmake").write_text(
                "add_test(a true)\n"
                f'add_test(b sh -c "{command}")\nset_tests_properties(b PROPERTIES TIMEOUT {timeout})\n'
            )
            subprocess.run(["ctest", "--output-junit", "results.xml"], cwd=folder, capture_output=True, check=False)
            # A busy machine might not let the command print in time.
            words = [SCRIPT.parents[1] / "run_test.sh", name, "b", "cat"]
            environment = os.environ | {"PARLEY_TEST_LOGS": name}
            subprocess.run(words, input=output or "", env=environment, capture_output=True, text=True, check=True)
            result = subprocess.run([sys.executable, SCRIPT, name, limit], capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, status, result.stdout + result.stderr)
        self.assertIn(text, result.stdout)

    def test_a_finished_test_decides_by_its_status(self):
        self.check("true", 0, "2 passed")
        self.check("false", 1, "1 failed: b")

    def test_the_time_limit_hides_no_failure(self):
        self.check("exec sleep 600", 0, "1 cut short: b", "..s.")
        for output in (
            "a_test.cpp:7: Failure\n",
            "test_x (T.test_x) ... FAIL\n",
            "..E.",
            "test_x (T.test_x) ... printed\nFAIL\n",
            "printed\n" * 50_000 + "F",
            "a.cpp:1:2: runtime error: x",
        ):
            self.check("exec sleep 600", 1, "1 failed: b", output)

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
