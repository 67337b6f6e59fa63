"""The verdict of tools/sanitize.sh, and of its check of what a passing test leaves behind."""

import os
import shutil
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


class Script(unittest.TestCase):
    def test_only_a_test_that_passes_in_time_passes(self):
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(SCRIPT.parents[1], root / "tools")
        cases = {"passes": "true", "fails": "false", "hangs": "sleep 100", "reports": "echo a:1:2: runtime error: x"}
        lines = ["cmake_minimum_required(VERSION 3.25)", "project(sample NONE)", "enable_testing()"]
        for name, command in cases.items():
            lines.append(f"add_test({name} ../tools/run_test.sh . {name} {command})")
            lines.append(f"set_tests_properties({name} PROPERTIES LABELS all)")
        (root / "CMakeLists.txt").write_text("\n".join(lines))
        subprocess.run(["cmake", "-B", "build-asan", "-G", "Ninja"], cwd=root, capture_output=True, check=True)
        for name, status in {"passes": 0, "fails": 1, "hangs": 1, "reports": 1, "absent": 2}.items():
            environment = os.environ | {"TEST_SECONDS": "1" if name == "hangs" else "100"}
            words = [root / "tools/sanitize.sh", "asan", "-R", name]
            result = subprocess.run(words, env=environment, capture_output=True, text=True, check=False)
            self.assertEqual(result.returncode, status, name + result.stdout + result.stderr)


unittest.main()
