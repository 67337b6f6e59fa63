"""Runs command lines as a user types them, in a folder of their own."""

import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
PARLEY = Path(sys.argv.pop(1)).resolve()
os.environ |= {"GOPROXY": "off", "CARGO_NET_OFFLINE": "true", "CARGO_PROFILE_DEV_OPT_LEVEL": "0"}
os.environ["PATH"] = f"{PARLEY.parent}:{PARLEY.parent}/quint/node_modules/.bin:{os.environ['PATH']}"
for name in ("CARGO_TARGET_DIR", "PARLEY_EFFORT"):
    os.environ.pop(name, None)


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def shell(self, statuses, line, *texts):
        done = subprocess.run(line, shell=True, cwd=self.folder, capture_output=True, text=True, check=False)
        self.said = done.stdout + done.stderr
        self.assertIn(done.returncode, statuses if isinstance(statuses, tuple) else (statuses,), f"{line}\n{self.said}")
        for text in texts:
            self.assertIn(text, self.said, line)
        return done.stdout

    def edit(self, name, old, new):
        text = (self.folder / name).read_text()
        self.assertEqual(text.count(old), 1, old)
        (self.folder / name).write_text(text.replace(old, new))

    def suggestion(self):
        self.assertIn("try: ", self.said)
        return re.search("try: (.*)", self.said)[1]
