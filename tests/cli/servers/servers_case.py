"""What the tests of `parley attack --servers` share. Their arguments are the program, and a folder that has etcd.

Runs of clusters are skipped where user namespaces are not allowed.
"""

import html
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PARLEY = sys.argv.pop(1)
os.environ["PATH"] = sys.argv.pop(1) + ":" + os.environ["PATH"]
os.environ.pop("PARLEY_EFFORT", None)
os.environ.setdefault("PARLEY_DATE", "2023-11-14T22:30:00Z")
HERE = Path(__file__).resolve().parent
EXAMPLES = HERE.parents[2] / "examples" / "servers"
FINDING = "out/servers-counterexample.faults.json"
MODES = ("virtual", "real")
HAS_NAMESPACES = subprocess.run(["unshare", "-Urnpf", "--mount-proc", "true"], check=False).returncode == 0


def fault(kind, seconds=0.1, **more):
    return {"kind": kind, "nodes": ["n0"], "wait": 0.3, "seconds": seconds, **more}


def witness(mode, words=""):
    return f"/usr/bin/python3 {{here}}/witness.py {mode} {{host}} '{{peers:{{host}}}}' {words}"


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run([PARLEY, "new", "--servers", self.folder, "--quiet"], check=True)
        for name in ("witness.py", "socket_calls.py", "ailing.py", "file_calls.py", "quorum.py", "heartbeat.py", "habits.py"):
            shutil.copy(HERE / name, self.folder)
        self.starter = json.loads(self.read("servers.json"))

    def read(self, name):
        return (self.folder / name).read_text(errors="strict" if name == "result" else "replace")

    def write(self, name, text):
        (self.folder / name).write_text(text)

    def evidence(self, name="servers-counterexample"):
        """The marked rows of a page, one on each line."""
        page = self.read(f"out/{name}.html")
        rows = re.findall(r" id=(at\d+)><td>(.*)</tr>", page)
        self.assertEqual(re.findall(r"href=#(at\d+)", page), [anchor for anchor, _ in rows])
        self.assertEqual("class=mark" in page, bool(rows))
        return html.unescape("\n".join(row.replace("<td>", " ") for _, row in rows))

    def describe(self, beside=None, **keys):
        start = {"start": [self.starter["start"], beside]} if beside else {}
        (self.folder / "servers.json").write_text(json.dumps(self.starter | start | keys))

    def parley(self, status, line, servers="servers.json", launcher=()):
        words = [*launcher, PARLEY, *line.split(), "--json", "result", *(["--servers", servers] if servers else [])]
        done = subprocess.run(words, cwd=self.folder, capture_output=True, errors="replace", timeout=900,
                              check=False)
        self.said = done.stdout + done.stderr
        self.assertEqual(done.returncode, status, self.said)
        return None if status == 2 else json.loads(self.read("result"))

    def play(self, status, mode, *faults, nodes=1, verb="replay", plan=(), **settings):
        """Returns what the witnesses saw."""
        plan = {"seed": 1, "latency": 1, "sync_time": 1, "extra_reads": 0, "faults": faults} | dict(plan)
        file = {"parley_servers": 1, "time": mode, "settings": {"node_count": nodes, **settings}, "plan": plan}
        (self.folder / "plan.faults.json").write_text(json.dumps(file))
        self.parley(status, verb + " plan.faults.json")
        lines = self.read("out/replay.log").splitlines() if status != 2 and verb == "replay" else []
        return {line.split()[1] + line.split(" saw")[1] for line in lines if " saw " in line}
