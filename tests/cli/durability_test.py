"""No acknowledged write disappears, on real processes: durability_test.py PROGRAM [unittest options]."""

import json
import random
import shutil
import signal
import subprocess
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "bench"), str(ROOT / "tests")]
from sample_size import small_or_whole
from store_cluster import StoreCluster, reserve_port, wait_until

PROGRAM = Path(sys.argv.pop(1)).resolve()
QUICK_RAFT = {"heartbeat_ticks": 10, "election_ticks_min": 40, "election_ticks_max": 80}


class Store(StoreCluster):
    def stop(self, *processes):
        children = [self.running.pop(process) for process in processes]
        for child in children:
            child.send_signal(signal.SIGTERM)
        for child in children:
            child.wait()

    def data(self, server):
        return self.folder / f"{server}/data-{server}"

    def copy(self, source, target):
        shutil.rmtree(self.folder / str(target), ignore_errors=True)
        shutil.copytree(self.folder / str(source), self.folder / str(target))

    def try_node(self, server):
        return self.run("node", "--cluster", self.file, "--id", server, "--out", server, "--no-trace", "--quiet", "--seconds", 0.1)

    def refusal_of_gateway(self):
        words = ["--cluster", self.file, "--sessions=2", f"--http=127.0.0.1:{reserve_port()}", "--out", self.gateway, "--seconds=60"]
        done = self.run("gateway", *words)
        assert done.returncode == 2, done.stderr
        return done.stderr


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def store(self, protocol, servers, **parameters):
        (self.folder / protocol).mkdir()
        quick = {"retry_ticks": 40} | (QUICK_RAFT if protocol == "raft" else {})
        return self.enterContext(Store(PROGRAM, self.folder / protocol, protocol, servers, **quick, **parameters))


class Damage(Case):
    """Each store has one server, so that no other can make up for a loss."""

    def damage(self, file, draw):
        sound = file.read_bytes()
        at = max(0, len(sound) - 1 - int(draw.expovariate(1 / 60))) if draw.random() < 0.5 else draw.randrange(len(sound))
        flipped = sound[:at] + bytes([sound[at] ^ 1 << draw.randrange(8)]) + sound[at + 1 :]
        file.write_bytes(sound[:at] if draw.random() < 0.5 else flipped)

    def check(self, protocol, **parameters):
        draw = random.Random(protocol)
        store = self.store(protocol, 1, t=0, **parameters)
        values = {}
        outcomes = set()
        for life, end in enumerate((store.stop, store.kill)):
            store.start(0, store.gateway)
            # The first values are so large that the store keeps page files.
            for number in range(8):
                key = f"key{life}-{number}"
                values[key] = f"{key}." * (100_000 if life == 0 else 1)
                store.put(key, values[key])
            end(0)
            store.kill(store.gateway)
            store.copy(0, "sound")
            files = sorted(file.name for file in store.data(0).iterdir() if file.stat().st_size > 0)
            for name in files * small_or_whole(2, 30):
                self.damage(store.data(0) / name, draw)
                outcomes.add(self.refuses_or_has_all(store, name, values))
                store.copy("sound", 0)
                store.wipe(store.gateway)  # which would know of the requests since
        outcomes.add(self.refuses_or_has_all(store, "nothing", values))
        self.assertEqual(outcomes, {"refused", "read"})

    def refuses_or_has_all(self, store, name, values):
        files = [file for file in store.data(0).iterdir() if file.name != "wal.synced"]
        evidence = lambda: [file.read_bytes().rstrip(b"\0") for file in files]  # zeros are free room
        before = evidence()
        done = store.try_node(0)
        if done.returncode != 0:
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertRegex(done.stderr, r"(wal\.log|pages-\*\.dat): .*(docs/deploy\.md|start the release)", name)
            self.assertTrue(before == evidence(), f"the refusal of {name} has changed a file")
            return "refused"
        store.start(0, store.gateway)
        self.assertEqual([key for key, value in values.items() if store.get(key) != value], [], name)
        store.kill(0, store.gateway)
        return "read"

    def test_raft(self):
        self.check("raft", snapshot_entries=5)

    def test_pbft(self):
        self.check("pbft")

    def test_hotstuff(self):
        self.check("hotstuff", checkpoint_interval=10)

    def test_tendermint(self):
        self.check("tendermint")

    def test_bullshark(self):
        self.check("bullshark")


class Backups(Case):
    def test_one_restored_server_does_not_outvote_the_last_copy(self):
        store = self.store("raft", 3)
        store.start(0, 1, 2, store.gateway)
        store.put("k", "old")
        store.wait_for_catch_up(2)
        store.stop(1, 2)
        store.copy(1, "backup")
        store.start(1)
        store.put("k", "new")
        store.kill(0, 1)
        store.copy("backup", 1)
        store.start(1, 2)
        sent = lambda: store.ask(1, "GET", "/metrics")[1].partition('type="PreVote"} ')[2].split()[0]
        wait_until(lambda: int(sent()) > 3, "the candidacies of server 2")
        self.assertEqual([store.gauge(1, "restoring"), store.gauge(2, "leads")], [1, 0])
        store.start(0)
        self.assertEqual(store.get("k"), "new")

    def test_a_moved_cluster_opens_and_its_traces_replay(self):
        store = self.store("raft", 3)
        store.node_options = []
        store.start(0, 1, 2)
        wait_until(lambda: all(store.gauge(server, "commit_index") > 0 for server in range(3)), "a leader")
        store.stop(0, 1, 2)
        for server in range(3):
            store.copy(server, "moved")
            store.copy("moved", server)
        shutil.rmtree(store.folder / "moved")
        store.start(0, 1, 2)
        wait_until(lambda: all(store.gauge(server, "ready") == 1 for server in range(3)), "a leader")
        store.stop(0, 1, 2)
        replayed = store.run("replay", *store.folder.glob("*/*.trace.jsonl"))
        self.assertIn(replayed.returncode, (0, 3), replayed.stdout + replayed.stderr)
        self.assertNotIn("diverges", replayed.stdout)

    def test_a_gateway_refuses_each_loss_until_it_is_accepted(self):
        store = self.store("raft", 1, t=0)
        store.start(0, store.gateway)
        store.put("k", "old")
        store.stop(store.gateway, 0)
        store.copy(0, "backup")
        store.start(0, store.gateway)
        for _ in range(2):
            store.put("k", "lost")
            store.stop(store.gateway, 0)
            store.copy("backup", 0)
            store.start(0)
            consent = store.folder / f"{store.gateway}/accept-loss"
            for _ in range(2):
                self.assertRegex(store.refusal_of_gateway(), "has lost .* create the file .*accept-loss")
            consent.touch()
            store.start(store.gateway)
            self.assertEqual(store.get("k"), "old")
            wait_until(lambda file=consent: not file.exists(), "the end of the consent")
            store.kill(store.gateway)
            store.start(store.gateway)

    def test_a_protocol_that_cannot_cope_refuses_a_new_disk_and_other_servers(self):
        store = self.store("raft", 5)
        document = json.loads(store.file.read_text()) | {"protocol": "paxos", "parameters": {"t": 1}, "clients": []}
        store.file.write_text(json.dumps(document | {"nodes": document["nodes"][:3]}))
        store.try_node(0).check_returncode()
        store.file.write_text(json.dumps(document))
        self.assertIn("written with n 3", store.try_node(0).stderr)
        store.wipe(0)
        self.assertIn("ran before", store.try_node(0).stderr)


class LocalGateways(Case):
    def setUp(self):
        super().setUp()
        self.client = Store.__new__(Store)
        self.client.gateway, self.client.http_ports = 0, [reserve_port()]

    def words(self, experiment, *more):
        return [PROGRAM, "gateway", ROOT / "examples" / experiment, f"--http=127.0.0.1:{self.client.http_ports[0]}", *more]

    def serve(self, experiment):
        gateway = subprocess.Popen(self.words(experiment), cwd=self.folder, stdout=subprocess.DEVNULL)
        self.addCleanup(gateway.wait)
        self.addCleanup(gateway.terminate)
        wait_until(lambda: self.client.ask(0, "GET", "/readyz")[0] == 200, "the gateway", 60)
        return gateway

    def refusal(self, experiment, *more):
        done = subprocess.run(self.words(experiment, "--seconds=1", *more), cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 2, done.stderr)
        return done.stderr

    def test_each_start_has_the_writes_of_those_before(self):
        for experiment in ("store.json", "pbft.json"):
            shutil.rmtree(self.folder / "out", ignore_errors=True)
            for life in range(3):
                gateway = self.serve(experiment)
                self.assertEqual([self.client.get(f"k{earlier}") for earlier in range(life)], ["kept"] * life)
                self.client.put(f"k{life}", "kept")
                gateway.send_signal(signal.SIGKILL if life == 1 else signal.SIGTERM)
                gateway.wait()
                self.assertIn("whose protocol is", self.refusal("hotstuff.json"))
        self.assertIn("whose clients is 8", self.refusal("pbft.json", "--sessions=3"))
        for data in self.folder.glob("out/gateway/data-*"):
            shutil.rmtree(data)
        self.assertIn("A lost log", self.refusal("pbft.json"))

    def test_a_moved_store_is_served_and_its_servers_say_that_they_are_copies(self):
        gateway = self.serve("store.json")
        self.client.put("k", "kept")
        gateway.terminate()
        gateway.wait()
        (self.folder / "out").rename(self.folder / "backup")
        shutil.copytree(self.folder / "backup", self.folder / "out")
        self.serve("store.json")
        self.assertEqual(self.client.get("k"), "kept")
        self.assertIn("copied_log", (self.folder / "out/gateway/node-0.err").read_text())

    def test_the_store_of_release_0_8_opens(self):
        with tarfile.open(ROOT / "tests/stored/data/0.8.0/gateway.tar.xz") as archive:
            archive.extractall(self.folder)
        for _ in range(2):
            gateway = self.serve("store.json")
            self.assertEqual([self.client.get(f"k{key}") for key in range(12)], [str(key) for key in range(12)])
            gateway.terminate()
            gateway.wait()

    def test_beyond_loopback_it_needs_a_token(self):
        self.assertIn("--token-file", self.refusal("store.json", f"--lines=0.0.0.0:{reserve_port()}"))
        self.assertFalse((self.folder / "out/gateway").exists())


unittest.main()
