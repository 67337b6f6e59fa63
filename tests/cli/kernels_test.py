"""Real nodes on the batch kernels: kernels_test.py PROGRAM [STAND_IN]. That library runs the CUDA backend on the host."""

import json
import shutil
import socket
import subprocess
import sys
import unittest

sys.dont_write_bytecode = True
from hosts_test import PROGRAM, ControllerTest, wait_until

STAND_IN = sys.argv.pop(1) if len(sys.argv) > 1 else None


def cluster(**kernels):
    patient = {"request_ticks": 20000, "status_ticks": 20000, "retry_ticks": 40000}
    parameters = {"batch_requests": 128, "pipeline": 2, "checkpoint_interval": 32} | patient
    return {"protocol": "pbft", "n": 4, "t": 1, "parameters": parameters, "deploy": {"tick_ms": 1, "kernels": kernels}}


def listens(address):
    host, port = address.split(":")
    with socket.socket() as probe:
        return probe.connect_ex((host, int(port))) == 0


class Loaded(ControllerTest):
    def load(self, **kernels):
        """Exit status 0 says that all requests were answered, and linearizably."""
        self.run_verb("load", cluster(**kernels), "--sessions=128", "--warm-up=0", "--seconds=2", "--runs=1")
        return self.result()["metrics"]


class OnTheCpu(Loaded):
    def test_large_batches_leave_the_event_loop_if_there_are_threads(self):
        self.assertGreater(self.load(threads=2)["signatures_off_loop_percent"], 50)


@unittest.skipUnless(STAND_IN, "needs nvcc")
class OnTheStandIn(Loaded):
    def setUp(self):
        super().setUp()
        self.environment = [f"LD_LIBRARY_PATH={PROGRAM.parent}"]
        shutil.copy(PROGRAM, self.folder / "parley")
        shutil.copy(STAND_IN, self.folder / "libparley_cuda.so")

    def wrap(self, command):
        return ["env", *self.environment, self.folder / "parley", *command[1:]]

    def test_most_signatures_go_through_cuda(self):
        self.assertGreater(self.load(device_from=2)["signatures_on_cuda_percent"], 90)

    def test_nothing_is_lost_when_the_device_fails(self):
        self.environment.append("CUDA_ON_HOST_FAIL=650")  # the self-check takes some 400 calls
        self.load(device_from=1)
        for node in self.table("nodes.csv")[:4]:
            self.assertIn("no longer used", (self.out / f"runs/0-0/node-{node['node']}.err").read_text())
            self.assertTrue(0 < float(node["signatures_on_cuda"]) < float(node["signatures"]), node)

    def test_a_forged_request_is_refused(self):
        """Two clients share a connection, and the servers know the second by another key."""
        self.run_verb("load", cluster(device_from=1), "--sessions=2", "--warm-up=0", "--seconds=0.1")
        made = self.out / "load"
        known = json.loads((made / "cluster.json").read_text())
        other = subprocess.check_output([PROGRAM, "keygen", "other.key"], cwd=self.folder, text=True)
        known["clients"][1]["public_key"] = other.strip()
        (made / "known.json").write_text(json.dumps(known))
        nodes = [self.start("node", f"--cluster={made}/known.json", f"--id={i}", "--quiet") for i in range(4)]
        wait_until(lambda: all(listens(node["address"]) for node in known["nodes"]), "the servers' start")
        self.run_verb("load", f"--cluster={made}/cluster.json", "--warm-up=0", "--seconds=1")
        for node in nodes:
            node.terminate()
            self.finish(node)
        primary = json.loads((self.out / "node-0.result").read_text())["metrics"]
        self.assertEqual(primary["bad_signatures"], 1)
        self.assertGreater(primary["signatures_on_cuda"], 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
