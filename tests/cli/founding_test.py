"""First starts and lost disks of the stores, on real processes: founding_test.py PROGRAM [unittest options]."""

import itertools
import json
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import unittest
from contextlib import ExitStack
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "bench"))
from store_cluster import StoreCluster, wait_until

PROGRAM = Path(sys.argv.pop(1)).resolve()
QUICK_RAFT = {"heartbeat_ticks": 10, "election_ticks_min": 40, "election_ticks_max": 80}


class Store(StoreCluster):
    def log(self, process: int) -> str:
        return (self.folder / f"{process}.log").read_text()

    def wait_for_readiness(self, *processes: int, status: int = 200) -> None:
        wait_until(lambda: all(self.ask(each, "GET", "/readyz")[0] == status for each in processes), "/readyz", 60)

    def wait_for_doubt(self, server: int) -> None:
        """Until the server has heard nothing for so long that it asks its operator."""
        wait_until(lambda: self.gauge(server, "not_founded") == 1, f"the doubt of {server}", 30)

    def lose_disks(self, *servers: int) -> None:
        self.kill(*self.running)
        for server in servers:
            self.wipe(server)

    def edit_key(self, server: int) -> None:
        document = json.loads(self.file.read_text())
        document["nodes"][server]["public_key"] = self.new_key(server)
        self.file.write_text(json.dumps(document))

    def change(self, *changes: str) -> None:
        for change in changes:
            self.member(*change.split()).check_returncode()


class StoreTest(unittest.TestCase):
    def store(self, protocol: str, servers: int, **parameters: object) -> Store:
        stack = ExitStack()
        self.addCleanup(stack.close)
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="a store's ")))
        quick = {"retry_ticks": 40} | (QUICK_RAFT if protocol == "raft" else {})
        store = Store(PROGRAM, folder, protocol, servers, **quick, **parameters)
        stack.enter_context(store)
        return store

    def grown_store(self) -> Store:
        store = self.store("raft", 3, t=0, spares=2)
        shutil.copytree(store.folder / "keys", store.folder / "unused_keys")
        store.start(0, 1, 2)
        store.change("add 1", "promote 1", "add 2", "promote 2")
        store.wait_for_readiness(0, 1, 2)
        return store


class LostDisks(StoreTest):
    """tests/protocols/consensus/raft/founding_test.cpp has every order of booting. Here the empty servers are first."""

    def lose_each_disk(self, store: Store, voters: list[int], retired: list[int]) -> None:
        store.start(store.gateway)
        for lost in voters:
            store.put(f"before{lost}", "kept")
            store.wait_for_readiness(*voters)
            store.lose_disks(lost, *retired)
            store.start(lost, *retired, store.gateway)
            if store.protocol == "raft":
                store.wait_for_doubt(lost)
            store.start(*(voter for voter in voters if voter != lost))
        self.assertEqual({store.get(f"before{lost}") for lost in voters}, {"kept"})

    def test_a_grown_cluster(self) -> None:
        self.lose_each_disk(self.grown_store(), [0, 1, 2], [])

    def test_a_repaired_cluster(self) -> None:
        store = self.store("raft", 4, spares=1)
        store.start(0, 1, 2, 3)
        store.change("add 3", "promote 3", "remove 0")
        self.lose_each_disk(store, [1, 2, 3], [0])

    def test_a_voter_that_never_ran_makes_no_majority_with_an_emptied_one(self) -> None:
        store = self.store("raft", 3)
        store.start(0, 1, store.gateway)
        store.put("k", "kept")
        for has_new_key in (False, True):
            store.lose_disks(1)
            if has_new_key:
                store.edit_key(1)
            store.start(2)
            store.start(1)
            store.wait_for_doubt(1)
            self.assertEqual(store.gauge(2, "joining"), 1)

    def test_a_key_that_was_made_alone_proves_nothing(self) -> None:
        store = self.store("raft", 3)
        shutil.rmtree(store.folder / "keys")
        (store.folder / "keys").mkdir()
        store.edit_key(1)
        store.start(1)
        store.wait_for_doubt(1)

    def test_neither_restored_nor_new_keys_prove_a_first_start(self) -> None:
        store = self.grown_store()

        def restore_keys() -> None:
            shutil.copytree(store.folder / "unused_keys", store.folder / "keys", dirs_exist_ok=True)

        def replace_keys() -> None:
            store.change(*(f"replace-key {server} {store.new_key(server)}" for server in range(3)))

        for provide in (restore_keys, lambda: store.edit_key(0), replace_keys):
            store.lose_disks(0)
            provide()
            store.start(0)
            store.wait_for_doubt(0)

    def test_a_start_on_a_copied_key_uses_up_the_original(self) -> None:
        store = self.store("raft", 3, t=0, spares=2)
        copy = shutil.copy(store.folder / "keys/0.key", store.folder)
        store.node_options = ["--key", copy]
        store.start(0)
        store.node_options = []
        wait_until(lambda: store.gauge(0, "joining") == 0, "the founding", 30)
        store.lose_disks(0)
        store.start(0)
        store.wait_for_doubt(0)

    def test_a_start_on_a_copied_cluster_file_uses_up_its_key(self) -> None:
        store = self.store("raft", 3, t=0, spares=2)
        (store.folder / "etc").mkdir()
        original, store.file = store.file, Path(shutil.copy(store.file, store.folder / "etc"))
        store.node_options = ["--key", str(store.folder / "keys/0.key")]
        store.start(0)
        store.wait_for_doubt(0)
        store.lose_disks(0)
        store.file = original
        store.start(0)
        store.wait_for_doubt(0)

    def start_with_read_only(self, store: Store, folder: Path, out: Path) -> subprocess.CompletedProcess[str]:
        mounted = ["unshare", "-rm", "sh", "-c", 'mount --bind -o ro "$0" "$0" && exec "$@"', folder]
        node = [PROGRAM, "node", "--cluster", store.file, "--id", "0", "--out", out, "--seconds", "0.1"]
        return subprocess.run(mounted + node, capture_output=True, text=True, check=False)

    def test_a_start_on_read_only_keys_uses_up_their_marks(self) -> None:
        store = self.store("raft", 3, t=0, spares=2)
        disk = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for _ in range(2):
            refused = self.start_with_read_only(store, store.folder, disk)
            self.assertEqual((refused.returncode, "keys/.*.unused" in refused.stderr), (2, True), refused.stderr)
        for folder in (store.folder / "keys", store.folder):
            self.start_with_read_only(store, folder, disk).check_returncode()
        store.start(0)
        store.wait_for_doubt(0)

    def test_the_byzantine_stores(self) -> None:
        for protocol, lost in itertools.product(("pbft", "hotstuff", "tendermint", "bullshark"), (0, 1)):
            with self.subTest(protocol=protocol, lost=lost):
                store = self.store(protocol, 4)
                store.start(0, 1, 2, store.gateway)
                store.put("k", "kept")
                store.lose_disks(lost)
                store.start(lost, 3, store.gateway)  # both are empty
                store.start(1 - lost)
                store.start(2)
                self.assertEqual(store.get("k"), "kept")
                self.doCleanups()


class FirstStarts(StoreTest):
    def store_with_copied_keys(self) -> Store:
        store = self.store("raft", 3)
        shutil.copytree((store.folder / "keys").rename(store.folder / "originals"), store.folder / "keys")
        return store

    def test_all_servers_together_need_no_command(self) -> None:
        store = self.store_with_copied_keys()
        store.node_options = []
        store.start(0, 1, 2)
        store.wait_for_readiness(0, 1, 2)
        store.kill(0, 1, 2)
        self.assertNotIn("diverges", self.replay(store))

    def replay(self, store: Store) -> str:
        replayed = store.run("replay", *store.folder.glob("*/*.trace.jsonl"))
        self.assertIn(replayed.returncode, (0, 3), replayed.stdout + replayed.stderr)
        return replayed.stdout

    def test_the_printed_command_founds_once(self) -> None:
        store = self.store_with_copied_keys()
        store.start(0, 1, store.gateway)
        wait_until(lambda: all("command=" in store.log(server) for server in (0, 1)), "the events", 30)
        self.assertIn("member found", store.ask(0, "GET", "/readyz")[1])
        commands = [shlex.split(json.loads(re.findall(r"command=(.*)", store.log(each))[0]))[1:] for each in (0, 1)]
        for command in commands:
            store.run(*command).check_returncode()
        store.put("k", "kept")
        store.run(*commands[0]).check_returncode()  # too late to be used up
        store.lose_disks(1)
        for name in ("wal.log", "wal.synced"):
            (store.folder / "0/data-0" / name).unlink()
        self.assertEqual(store.run(*commands[1]).returncode, 2)
        store.start(0, 1)
        store.wait_for_doubt(0)
        store.wait_for_doubt(1)

    def test_a_gateway_refuses_two_clusters(self) -> None:
        store = self.grown_store()
        store.lose_disks(0)
        store.start(0)
        store.change("found 0 --out 0")  # a mistake
        store.wait_for_readiness(0)
        store.start(1, 2)
        store.spawn(store.gateway, "gateway", "--sessions=2", f"--http=127.0.0.1:{store.http_ports[-1]}")
        self.assertEqual(store.running[store.gateway].wait(60), 2)
        self.assertIn("two clusters", store.log(store.gateway))
        store.kill(0)
        store.spawn(store.gateway, "gateway", "--sessions=2", f"--http=127.0.0.1:{store.http_ports[-1]}")
        wait_until(lambda: store.running[store.gateway].poll() is not None or store.try_put("k", "served"), "an answer")
        # The wrong cluster may have answered a session's first request before the other one was heard.
        if store.running[store.gateway].poll() is not None:
            self.assertIn("of this client's answered requests", store.log(store.gateway))
            (store.folder / f"{store.gateway}/accept-loss").touch()
            store.start(store.gateway)
        store.put("k", "served")

    def test_readiness_weighs_stake(self) -> None:
        store = self.store("tendermint", 4, t=10, stake=[42, 25, 25, 8])
        store.start(0, 1, store.gateway)
        store.put("k", "by 67 of 100")
        store.wait_for_readiness(0, 1, store.gateway)
        store.kill(0)
        store.start(2, 3)
        wait_until(lambda: json.loads(store.ask(1, "GET", "/readyz")[1])["stake_up"] == 58, "the connections", 30)
        store.wait_for_readiness(1, 2, 3, store.gateway, status=503)


if __name__ == "__main__":
    unittest.main()
