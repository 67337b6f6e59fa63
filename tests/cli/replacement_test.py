"""Replacing servers and keys, and large stores, on real processes: replacement_test.py PROGRAM [unittest options]."""

import json
import random
import re
import shutil
import signal
import sys
import tempfile
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "bench"))
import catch_up
from store_cluster import PROGRESS, SESSIONS, StoreCluster, wait_until

PROGRAM = Path(sys.argv.pop(1)).resolve()
MIB = 1 << 20
IS_SANITIZED = b"san.so" in PROGRAM.read_bytes()


class ClusterTest(unittest.TestCase):
    def cluster(self, protocol, servers=None, **parameters):
        stack = ExitStack()
        self.addCleanup(stack.close)
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        servers = servers or (3 if protocol == "raft" else 4)
        return stack.enter_context(StoreCluster(PROGRAM, folder, protocol, servers, **parameters))

    def expect(self, finished, status=0, text=""):
        self.assertEqual(finished.returncode, status, finished.stdout + finished.stderr)
        self.assertIn(text, finished.stdout + finished.stderr)

    @staticmethod
    def set_limits(store, **limits):
        store.file.write_text(json.dumps(json.loads(store.file.read_text()) | {"limits": limits}))


class RaftMembers(ClusterTest):
    def replace_each_under_load(self, spares):
        store = self.cluster("raft", 3 + spares, spares=spares, snapshot_entries=50, retry_ticks=60)
        store.start(0, 1, 2, store.gateway)
        store.spawn(store.loader, "load", "--sessions", SESSIONS, "--rate=50", "--seconds=600", "--json=load.json")
        rng, stop, acknowledged = random.Random(spares), threading.Event(), []

        def write():
            for key in range(10**6):
                if stop.wait(0.02):
                    return
                if store.try_put(f"w{key}", str(key)):
                    acknowledged.append(key)

        def change(action, server):
            command = pool.submit(store.member, action, server)
            stop.wait(rng.uniform(0, 0.4))
            victim = rng.choice([process for process in store.running if process < store.servers])
            store.kill(victim)
            store.start(victim)
            self.expect(command.result())

        def retire(server):
            change("remove", server)
            store.kill(server)
            store.wipe(server)
            for other in [process for process in store.running if process < store.servers]:
                store.wait_for_catch_up(other)  # all know of the removal before its id is used again

        with ThreadPoolExecutor(2) as pool:
            writer = pool.submit(write)
            try:
                for old in range(3):
                    new = (old + 3) % store.servers
                    if new == old:
                        retire(old)
                    store.start(new)
                    change("add", new)
                    change("promote", new)
                    if new != old:
                        retire(old)
            finally:
                stop.set()
        writer.result()
        store.running[store.loader].send_signal(signal.SIGINT)
        store.running[store.loader].wait(120)
        load = json.loads((store.folder / "load.json").read_text())
        self.assertIn(("linearizability", "holds"), [(each["property"], each["verdict"]) for each in load["verdicts"]])
        self.assertGreater(load["metrics"]["operations"], 0)
        self.assertGreater(len(acknowledged), 0)
        self.assertEqual([key for key in acknowledged if store.get(f"w{key}") != str(key)], [])
        return store.member("list").stdout.split()[2::4]

    def test_each_server_is_replaced_in_place(self):
        self.assertEqual(self.replace_each_under_load(spares=0), ["voter"] * 3)

    def test_each_server_is_replaced_through_a_spare(self):
        self.assertEqual(self.replace_each_under_load(spares=1), ["voter", "voter", "none", "voter"])

    def test_readiness_counts_the_current_voters(self):
        store = self.cluster("raft", 4, spares=1)

        def expect_readiness(server, status):
            wait_until(lambda: store.ask(server, "GET", "/readyz")[0] == status, f"{status} at {server}", 30)

        store.start(0, 1, 2, 3)
        expect_readiness(0, 200)
        expect_readiness(3, 503)
        for action, server in (("add", 3), ("promote", 3), ("remove", 0)):
            self.expect(store.member(action, server))
        store.wait_for_catch_up(3)
        expect_readiness(3, 200)
        store.kill(1, 2)
        expect_readiness(3, 503)  # although it is connected to 0

    def test_a_wiped_follower_catches_up_under_the_sitting_leader(self):
        store = self.cluster("raft", first_stands=True, election_ticks_min=5000, election_ticks_max=6000)
        store.start(1, 2)
        store.start(0, store.gateway)
        store.put("a", "1")
        store.wait_for_catch_up(2)
        store.kill(2)
        store.wipe(2)
        store.start(2)
        store.wait_for_catch_up(2)
        self.assertEqual((store.gauge(0, "term"), store.gauge(0, "leads")), (1, 1))

    def test_impossible_changes_are_refused(self):
        store = self.cluster("raft", 2, t=0, spares=1, retry_ticks=60)
        store.start(0)
        self.expect(store.member("remove", 0), 2, "last voter")
        self.expect(store.member("add", 0), 2, "a voter already")
        self.expect(store.member("promote", 1), 2, "add it first")
        self.expect(store.member("add", 2), 2, "from 0 to 1")
        self.expect(store.member("add"), 2, "expected list, add SERVER")
        self.expect(store.run("member", "list", "--cluster", store.file), 2, "--id")
        self.expect(store.member("add", 1), 0, "learner")
        self.expect(store.member("promote", 1, "--timeout=1"), 3, "answers")
        self.expect(store.member("list"), 0, "learner")
        self.expect(self.cluster("pbft").member("list"), 2, "/protocol")


class OperatorMistakes(ClusterTest):
    def running_store(self, servers=3, **parameters):
        """Returns the store, its leader and its two followers."""
        store = self.cluster("raft", servers, retry_ticks=60, **parameters)
        store.start(0, 1, 2, store.gateway)
        store.put("k1", "old")
        for server in range(3):
            store.wait_for_catch_up(server)
        return store, *sorted(range(3), key=lambda server: -store.gauge(server, "leads"))

    @staticmethod
    def edit(store, **parameters):
        document = json.loads(store.file.read_text())
        document["parameters"] |= parameters
        store.file.write_text(json.dumps(document))

    def test_an_empty_voter_elects_no_outdated_leader(self):
        store, leader, outdated, emptied = self.running_store()
        store.kill(outdated)
        store.put("k1", "new")
        store.kill(leader, emptied)
        store.wipe(emptied)
        store.start(outdated, emptied)
        self.expect(store.member("list", "--timeout=4"), 3)
        self.assertEqual(store.ask(emptied, "GET", "/readyz")[0], 503)
        self.assertIn("not yet joined", str(store.ask(emptied, "GET", "/readyz")))
        store.start(leader)
        wait_until(lambda: store.gauge(emptied, "joining") == 0, "the admission")
        store.kill(leader)
        self.assertEqual(store.get("k1"), "new")

    def test_the_voters_of_the_log_prevail(self):
        store, *voters = self.running_store(5, spares=2)
        store.kill(*store.running)
        self.edit(store, spares=0)
        store.start(*voters, 3, 4)
        self.assertEqual(store.member("list").stdout.split()[2::4], ["voter"] * 3 + ["none"] * 2)

    def test_a_survivor_is_not_overwritten_and_can_rebuild_the_cluster(self):
        store, survivor, *lost = self.running_store()

        def stop_and_wipe():
            store.kill(*store.running)
            for server in lost:
                store.wipe(server)

        stop_and_wipe()
        store.start(*lost, store.gateway)
        for server in lost:  # a mistake
            self.expect(store.member("found", server, "--out", server))
        self.expect(store.member("list", "--timeout=20"), 0, "unhealthy")
        store.start(survivor)
        wait_until(lambda: "other_cluster" in (store.folder / f"{survivor}.log").read_text(), "the event")
        stop_and_wipe()
        self.edit(store, guard_folders=False)
        store.start(survivor, lost[0])
        wait_until(lambda: store.ask(lost[0], "GET", "/readyz")[0] == 200, "a leader")
        store.kill(*store.running)
        self.edit(store, guard_folders=True)
        (store.folder / f"{store.gateway}/accept-loss").touch()  # the other cluster has answered it
        store.start(0, 1, 2, store.gateway)
        self.assertEqual(store.get("k1"), "old")

    def test_a_removal_must_leave_a_healthy_majority(self):
        store, _, dead, live = self.running_store()
        store.kill(dead)
        self.expect(store.member("remove", live), 2, f"restart or remove server {dead}")
        store.put("k1", "new")
        store.start(dead)
        self.expect(store.member("remove", live))
        wait_until(lambda: store.ask(live, "GET", "/readyz")[0] == 503, "503 at the removed server")
        self.assertIn("removed", str(store.ask(live, "GET", "/readyz")))

    def test_a_follower_from_a_backup_catches_up(self):
        store, _, follower, _ = self.running_store()
        store.kill(follower)
        backup = shutil.copytree(store.folder / str(follower), store.folder / "backup")
        store.start(follower)
        store.put("k1", "new")
        store.wait_for_catch_up(follower)
        store.kill(follower)
        store.wipe(follower)
        backup.rename(store.folder / str(follower))
        store.start(follower)
        store.wait_for_catch_up(follower, 30)

    def test_a_server_whose_write_a_rollback_lost_stops_serving(self):
        """The original files come back, as with the snapshot of a disk, so nothing shows that they are old."""
        store, witness, restored, outdated = self.running_store()
        store.kill(restored)
        backup = (store.folder / str(restored)).rename(store.folder / "backup")
        shutil.copytree(backup, store.folder / str(restored))
        store.start(restored)
        wait_until(lambda: store.ask(restored, "GET", "/readyz")[0] == 200, "the admission")
        store.kill(outdated)
        for value in range(5):  # a single one could survive in the gateway's queue for a server that is down
            store.put("k1", str(value))
        store.wait_for_catch_up(witness)
        store.running[witness].send_signal(signal.SIGSTOP)
        store.kill(restored)
        store.wipe(restored)
        backup.rename(store.folder / str(restored))
        store.start(restored, outdated)
        self.expect_the_gateway_to_refuse(store)
        store.running[witness].send_signal(signal.SIGCONT)
        wait_until(lambda: "diverged" in (store.folder / f"{witness}.log").read_text(), "the event")
        store.kill(witness)
        store.start(witness)
        wait_until(lambda: "conflicts" in str(store.ask(witness, "GET", "/readyz")), "the reason")
        store.kill(witness)
        store.wipe(witness)
        store.start(witness)
        wait_until(lambda: store.ask(witness, "GET", "/readyz")[0] == 200, "the admission")

    def expect_the_gateway_to_refuse(self, store):
        self.assertFalse(store.try_put("k2", "unanswered"))
        self.assertEqual(store.running[store.gateway].wait(60), 2)
        self.assertIn("the cluster has lost", (store.folder / f"{store.gateway}.log").read_text())
        store.kill(store.gateway)

    def test_a_running_gateway_refuses_a_new_cluster(self):
        store, *servers = self.running_store()
        store.kill(*servers)
        for server in servers:
            store.wipe(server)
        store.start(*servers)
        self.expect_the_gateway_to_refuse(store)
        (store.folder / f"{store.gateway}/accept-loss").touch()
        store.start(store.gateway)
        self.assertIsNone(store.get("k1"))

    def test_load_has_keys_of_its_own(self):
        store, *_ = self.running_store()
        self.expect(store.run("load", "--cluster", store.file, "--id", store.loader, "--keys=2", "--seconds=1"))
        self.assertEqual([store.get("k0"), store.get("k1")], [None, "old"])

    def test_the_cluster_file_of_the_manual_serves(self):
        store = self.cluster("raft", 4)
        ours = json.loads(store.file.read_text())
        page = (Path(__file__).resolve().parents[2] / "docs/operations/replacing.md").read_text()
        document = json.loads(re.findall(r"```json(.*?)```", page, re.DOTALL)[0])
        store.file.write_text(json.dumps(document | {"nodes": ours["nodes"], "clients": ours["clients"][:3]}))
        store.start(0, 1, 2)
        self.expect(store.run("member", "list", "--cluster", store.file, "--id=6"), 0, "voter healthy")


class Keys(ClusterTest):
    def replace_a_key(self, protocol):
        store = self.cluster(protocol, checkpoint_interval=4, retry_ticks=200)
        store.start(0, 1, 2, store.gateway)
        for key in range(9):
            store.put(f"k{key}", "old")  # every certificate has a signature by the old key of 1

        def restart(*processes):
            for process in processes:
                store.kill(process)
                store.start(process)

        store.kill(1)
        store.wipe(1)
        self.expect(store.member("replace-key", 1, store.new_key(1)))
        restart(0, 2, store.gateway)
        store.start(1)
        store.wait_for_catch_up(1)
        for key in range(9):
            store.put(f"k{key}", "new")  # 3 is down, so the new key signs
        self.expect(store.member("revoke-keys", 1))
        restart(1)
        store.put("k0", "revoked by one")
        restart(0, 2)
        store.start(3)
        store.kill(2)
        store.put("k0", "revoked by all")
        self.assertEqual([store.get("k0"), store.get("k8")], ["revoked by all", "new"])

    def test_pbft(self):
        self.replace_a_key("pbft")

    def test_hotstuff(self):
        self.replace_a_key("hotstuff")

    def test_the_file_keeps_its_owner_and_mode(self):
        store = self.cluster("pbft")
        store.file.chmod(0o640)
        if store.file.stat().st_uid == 0:
            shutil.chown(store.file, 1, 1)
        before = store.file.stat()
        self.expect(store.member("replace-key", 0, store.new_key(0)))
        after = store.file.stat()
        self.assertEqual((after.st_uid, after.st_gid, after.st_mode), (before.st_uid, before.st_gid, before.st_mode))

    def test_a_bad_key_leaves_the_file_alone(self):
        store = self.cluster("pbft")
        old = json.loads(store.file.read_text())["nodes"][0]["public_key"]
        new = store.new_key(0)
        self.expect(store.member("replace-key", 0, new))
        before = store.file.read_text()
        self.expect(store.member("replace-key", 0, new))
        self.expect(store.member("replace-key", 1, old), 2, "occurs twice")
        self.expect(store.member("replace-key", 1, "12"), 2, "64 hexadecimal digits")
        self.expect(store.member("revoke-keys", 1), 2, "expected retired keys")
        self.assertEqual(store.file.read_text(), before)


class LargeStores(ClusterTest):
    def catch_up_and_restart(self, protocol):
        store = self.cluster(protocol)
        self.set_limits(store, max_frame=8 * MIB)
        store.start(0)
        empty_mib = store.peak_bytes(0) / MIB
        store.kill(0)
        result = catch_up.measure(store, 16 * MIB, MIB // 8)
        if not IS_SANITIZED:  # sanitizers keep freed memory
            self.assertLess(result["receiver_peak_mib"] - empty_mib, 2.5 * 16 + 100, "with 100 MiB for log and queues")
        survivors = range(1, store.servers)
        store.kill(*survivors)
        store.start(*survivors)
        self.assertEqual(store.get("k1"), catch_up.value_of(1, MIB // 8))

    def test_a_store_beyond_the_frame_limit_is_transferred(self):
        for protocol in PROGRESS:
            with self.subTest(protocol):
                self.catch_up_and_restart(protocol)
                self.doCleanups()

    def test_the_longest_values_commit_across_the_loss_of_a_server(self):
        parameters = {"raft": {"first_stands": True}}
        if IS_SANITIZED:  # a request then outlasts the default timeouts (docs/operations/large_stores.md)
            parameters["pbft"] = {"request_ticks": 8000, "retry_ticks": 4000, "status_ticks": 6000}
        for protocol in PROGRESS:
            with self.subTest(protocol):
                store = self.cluster(protocol, **parameters.get(protocol, {}))
                store.start(*range(store.servers), store.gateway)
                for key in range(10):
                    if key == 2:
                        store.kill(0)
                    store.put(f"k{key}", catch_up.value_of(key, MIB))
                self.assertEqual(store.get("k1"), catch_up.value_of(1, MIB))
                self.doCleanups()

    def test_a_state_beyond_max_state_is_reported(self):
        store = self.cluster("raft", snapshot_entries=2)
        self.set_limits(store, max_state=MIB)
        store.start(0, 1, store.gateway)
        for key in range(8):
            store.put(f"k{key}", "v" * MIB)
        store.start(2)
        wait_until(lambda: "state_too_large" in (store.folder / "2.log").read_text(), "the event")


if __name__ == "__main__":
    unittest.main()
