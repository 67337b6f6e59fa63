"""Ready means caught up, on real processes: readiness_test.py PROGRAM [unittest options]."""

import itertools
import sys
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True
from founding_test import Store, StoreTest, wait_until

SERVERS = {"raft": 3, "pbft": 4, "hotstuff": 4, "tendermint": 4, "bullshark": 4}


class RollingReplacement(StoreTest):
    def running_store(self, protocol: str, **parameters: object) -> Store:
        store = self.store(protocol, SERVERS[protocol], **parameters)
        store.start(*range(store.servers), store.gateway)
        store.wait_for_readiness(*range(store.servers))
        return store

    def replace_disks(self, store: Store) -> None:
        for server in reversed(range(store.servers)):
            store.kill(server)
            store.wipe(server)
            store.start(server)
            store.wait_for_readiness(server)

    def expect_after_a_restart(self, store: Store, keys: list[str]) -> None:
        store.kill(*store.running)
        store.start(*range(store.servers), store.gateway)
        self.assertEqual([key for key in keys if store.get(key) != key], [])
        store.wait_for_readiness(*range(store.servers))

    def replace_under_load(self, store: Store) -> list[str]:
        acknowledged, stop = [], threading.Event()

        def write() -> None:
            for key in map(str, itertools.count()):
                if store.try_put(key, key):
                    acknowledged.append(key)
                if stop.wait(0.01):
                    return

        with ThreadPoolExecutor() as pool:
            writer = pool.submit(write)
            try:
                wait_until(lambda: len(acknowledged) > 20, "the first writes")
                self.replace_disks(store)
            finally:
                stop.set()
            writer.result()
        return acknowledged

    def test_under_load(self) -> None:
        for protocol in SERVERS:
            with self.subTest(protocol=protocol):
                store = self.running_store(protocol)
                self.expect_after_a_restart(store, self.replace_under_load(store))
            self.doCleanups()

    def test_an_idle_store(self) -> None:
        """No further write brings a checkpoint, or shows a server what it lacks."""
        for protocol in SERVERS:
            with self.subTest(protocol=protocol):
                store = self.running_store(protocol, text_bytes=64)
                keys = [str(number) for number in range(5)]
                for key in keys:
                    store.put(key, key)
                self.replace_disks(store)
                self.expect_after_a_restart(store, keys)
            self.doCleanups()

    def test_a_replica_that_cannot_catch_up_is_not_ready(self) -> None:
        store = self.running_store("pbft", status_ticks=0)
        store.put("k", "kept")
        wait_until(lambda: len({store.gauge(server, "executed") for server in range(4)}) == 1, "the write")
        store.lose_disks(3)
        store.start(0, 1, 2, 3)
        store.wait_for_readiness(0, 1, 2)
        wait_until(lambda: "not yet caught up" in store.ask(3, "GET", "/readyz")[1], "the reason")
        self.assertEqual((store.gauge(3, "executed"), store.gauge(3, "catching_up")), (0, 1))


if __name__ == "__main__":
    unittest.main()
