"""Secrets, stored types, logins and cores of real nodes: real_nodes_test.py PROGRAM [unittest options]."""

import json
import os
import re
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "bench"))
from store_cluster import reserve_port

PROGRAM = Path(sys.argv.pop(1)).resolve()
BANK = """
from parley import Durable, Id, Node, message
from parley.problems import Agreement

@message
class Hello:
    pass

class Bank(Node):
    monitor = Agreement[int]
    FIELDS

    def on_start(self) -> None:
        self.emit(OUTPUT)
        self.balance, self.limit = 7, 900
        self.persist()

    def on_hello(self, sender: Id, hello: Hello) -> None:
        pass
"""


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.addCleanup(os.umask, os.umask(0o022))

    def parley(self, status, words):
        done = subprocess.run([PROGRAM, *words.split()], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, f"{words}\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def write_bank(self, fields="balance limit", output="self.balance"):
        declared = "\n    ".join(f"{name}: Durable[int] = 0" for name in fields.split())
        (self.folder / "bank.py").write_text(BANK.replace("FIELDS", declared).replace("OUTPUT", output))

    def modes(self, folder):
        return {file.stat().st_mode & 0o777 for file in (self.folder / folder).rglob("*") if file.is_file()}


class Privacy(Case):
    def test_all_that_comes_from_a_real_run_is_private(self):
        self.write_bank(output="len(self.own_secret())")
        self.parley(0, "simulate bank.py --out simulated")
        self.assertEqual(self.modes("simulated"), {0o644})
        self.parley(0, 'up bank.py --set n=4 --set t=1 --set deploy/kills=[{"on_output":"32"}]')
        self.assertEqual({mode & 0o066 for mode in self.modes("out")}, {0})
        (self.folder / "replayed").mkdir()
        for words in ("replay out/up.trace.jsonl --source bank.py", "report out"):
            self.parley(0, f"{words} --out replayed")
            self.assertIn(0o600, self.modes("replayed"))
            for file in (self.folder / "replayed").rglob("*.html"):
                file.chmod(0o644)  # as an earlier command may have left it
            self.parley(0, f"{words} --out replayed")
            written = max((self.folder / "replayed").rglob("*.html"), key=lambda file: file.stat().st_mtime_ns)
            self.assertEqual(written.stat().st_mode & 0o777, 0o600)

    def test_a_seed_does_not_decide_what_a_real_node_draws(self):
        self.write_bank(output="self.choose(2**62)")
        drawn = set()
        for _ in range(2):
            self.parley(0, "up bank.py --set n=1 --set t=0 --seed 5")
            step = json.loads((self.folder / "out/up.trace.jsonl").read_text().splitlines()[1])
            drawn.add(step["choices"][0])
        self.assertEqual(len(drawn), 2)


class StoredTypes(Case):
    def test_fields_may_move_but_not_vanish(self):
        (self.folder / "keys").mkdir()
        nodes = [{"address": "127.0.0.1:PORT", "public_key": self.parley(0, "keygen keys/0.key").strip()}]
        cluster = {"cluster": "test", "protocol": "bank", "parameters": {"t": 0}, "nodes": nodes}
        (self.folder / "cluster.json").write_text(json.dumps(cluster).replace("PORT", str(reserve_port())))
        node = "node --source bank.py --cluster cluster.json --id 0 --seconds 0.5"
        for fields, balance in (("balance limit", "0"), ("limit balance", "7"), ("balance limit", "7")):
            self.write_bank(fields)
            self.assertEqual(re.findall(r"output (\d+)", self.parley(0, node)), [balance])
        self.write_bank("balance fee limit")
        self.assertIn("fee: this field is new", self.parley(2, node))


class Surroundings(Case):
    def test_a_dropped_login_is_tried_again_and_a_refused_one_is_not(self):
        self.write_bank()
        self.enterContext(mock.patch.dict(os.environ, PATH=f"{self.folder}:{os.environ['PATH']}"))
        for words, status in (("Connection closed by 127.0.0.1 port 22", 0), ("Permission denied (publickey).", 2)):
            first = f'if mkdir {self.folder}/{status} 2>/dev/null; then echo "{words}" >&2; exit 255; fi'
            (self.folder / "ssh").write_text(f'#!/bin/bash\n{first}\nexec sh -c "${{@: -1}}"\n')
            (self.folder / "ssh").chmod(0o755)
            self.parley(status, f"up bank.py --set n=1 --set t=0 --hosts localhost=127.0.0.1 --hosts-folder {self.folder}/hosts")

    def test_threads_follow_the_affinity(self):
        allowed = os.sched_getaffinity(0)
        self.addCleanup(os.sched_setaffinity, 0, allowed)
        os.sched_setaffinity(0, {min(allowed)})
        listed = subprocess.run([PROGRAM, "list", "--kernels", "--timeout", "1"], cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertRegex(listed.stdout, r"cpu: .*, 1 lane\n")


unittest.main()
