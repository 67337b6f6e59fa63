"""tools/check_skips.py on logs that CTest itself has written."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).resolve().parents[2] / "tools/check_skips.py"
SKIPS = "import unittest\nclass T(unittest.TestCase):\n def test(self): self.skipTest('no gdb')\nunittest.main(verbosity=%d)"


class Skips(unittest.TestCase):
    def status(self, program, listed=""):
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            (folder / "one.py").write_text(program)
            (folder / "list").write_text(listed)
            (folder / "CTestTestfile.cmake").write_text(f"add_test(a/b {sys.executable} one.py)\n" if program else "")
            subprocess.run(["ctest"], cwd=folder, capture_output=True, check=True)
            words = [sys.executable, SCRIPT, "Testing/Temporary/LastTest.log", "list"]
            return subprocess.run(words, cwd=folder, capture_output=True, check=False).returncode

    def test_only_a_listed_reason_of_that_test_passes(self):
        self.assertEqual(self.status("pass"), 0)
        for program in (SKIPS % 2, r"print('[  SKIPPED ] 1 test.\nSkipped Suite.Case: no gdb')"):
            self.assertEqual(self.status(program, "a/b: no gdb"), 0)
            self.assertEqual(self.status(program, "a/c: no gdb\na/b: no go"), 1)

    def test_a_silent_skip_and_an_empty_run_fail(self):
        self.assertEqual(self.status(SKIPS % 1, "a/b: no gdb"), 1)
        self.assertEqual(self.status(""), 2)


unittest.main()
