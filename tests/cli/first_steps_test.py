"""What a new user meets first: first_steps_test.py PROGRAM [unittest options]."""

import json
import os
import re
import subprocess
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path

PROGRAM = Path(sys.argv.pop(1)).resolve()
SOURCE = Path(__file__).resolve().parents[2]


class FirstSteps(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def call(self, status, *words, **variables):
        done = subprocess.run(
            words, cwd=self.folder, env=os.environ | variables, capture_output=True, text=True, check=False
        )
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def doctor(self, **variables):
        self.call(0, PROGRAM, "doctor", "--json", "features.json", **variables)
        return json.loads((self.folder / "features.json").read_text())

    def test_doctor_tries_the_programs_that_the_verbs_would_run(self):
        found = self.doctor()
        self.assertEqual((found["python"], found["cpp"]), ("works", "works"))
        self.assertTrue(Path(found["examples"], "bracha.json").exists())
        found = self.doctor(PARLEY_PYTHON="false", PARLEY_CXX="absent", PARLEY_TLC="absent.jar")
        for feature, remedy in (("python", "PARLEY_PYTHON"), ("cpp", "GCC 16"), ("tla", "PARLEY_TLC")):
            self.assertIn(remedy, found[feature])

    def test_doctor_refuses_a_compiler_that_runs_but_is_too_old(self):
        (self.folder / "old").write_text("#!/bin/sh\necho '#define __GNUC__ 15'\n")
        (self.folder / "old").chmod(0o755)
        self.assertRegex(self.doctor(PARLEY_CXX=str(self.folder / "old"))["cpp"], "^missing: .*GCC 16")

    def test_doctor_knows_the_oldest_releases_that_the_kits_support(self):
        (self.folder / "cargo").symlink_to("/bin/true")
        for feature, program, version, expected in (
            ("go", "go", "go version go1.18.1 linux/amd64", "missing: go is 1.18; install 1.19 or later"),
            ("go", "go", "go version go1.19 linux/amd64", "works"),
            ("go", "go", "go version devel go1.24-1a2b3c linux/amd64", "works"),
            ("go", "go", "a board game", "missing: cannot tell the release of go; use 1.19 or later"),
            ("rust", "rustc", "rustc 1.62.1", "missing: rustc is 1.62; install 1.63 or later"),
            ("rust", "rustc", "rustup 1.28; echo rustc 1.101.0-nightly", "works"),
        ):
            (self.folder / program).write_text(f"#!/bin/sh\necho {version}\n")
            (self.folder / program).chmod(0o755)
            self.assertEqual(self.doctor(PATH=str(self.folder), PARLEY_CXX="absent")[feature], expected)

    def test_doctor_agrees_with_unshare_and_does_not_need_it(self):
        is_allowed = subprocess.run(["unshare", "-Urnpf", "--mount-proc", "true"], check=False).returncode == 0
        self.assertEqual(self.doctor(PATH=str(self.folder))["servers"] == "works", is_allowed)
        if is_allowed:
            forbid = 'echo 0 >/proc/sys/user/max_user_namespaces; "$0" doctor | grep "allow user namespaces"'
            self.call(0, "unshare", "-Ur", "sh", "-c", forbid, PROGRAM)

    def test_the_action_keeps_the_finding_in_the_protocol_of_the_front_page(self):
        (self.folder / "link").symlink_to(PROGRAM)
        with tarfile.open(self.folder / "parley.tar.gz", "w:gz") as archive:
            archive.add(self.folder / "link", "parley/bin/parley")
        (self.folder / "$(an) experiment.json").write_text('{"protocol": "echo", "n": 4, "t": 1}')
        flawed = re.search(r"```python\n(.*?)```", (SOURCE / "README.md").read_text(), re.DOTALL)[1]
        for status, code in enumerate((flawed.replace("// 2:", "// 2 + 1:"), flawed)):
            (self.folder / "echo.py").write_text(code)
            self.call(
                status,
                SOURCE / ".github/actions/campaign/run.sh",
                ARCHIVE="parley.tar.gz",
                ARGUMENTS='"$(an) experiment.json" --source echo.py \\\n --budget 300',
                FINDINGS="kept",
                TMPDIR=str(self.folder),
            )
        self.assertIn("agreement", (self.folder / "kept/attack-counterexample.scenario").read_text())


if __name__ == "__main__":
    unittest.main()
