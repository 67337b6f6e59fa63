#!/usr/bin/env python3
"""Fills a store with one replica down, then starts that replica empty, under load. Prints one JSON line a protocol."""

import argparse
import itertools
import json
import subprocess
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from store_cluster import PROGRESS, SESSIONS, StoreCluster

WRITTEN_AFTER_PRELOAD = 64 << 20  # bytes: several checkpoints


def value_of(key: int, size: int) -> str:
    return str(key).ljust(size, ".")


def write_until(store: StoreCluster, stop: threading.Event) -> int:
    """Short values, spread over the whole store. Returns how many were acknowledged."""
    counter = itertools.takewhile(lambda _: not stop.is_set(), itertools.count())
    return sum(store.try_put(f"k{count * 7919 % 1000}-load", value_of(count, 100)) for count in counter)


def measure(store: StoreCluster, store_bytes: int, value_bytes: int, preload: Path | None = None) -> dict[str, float]:
    late, keys = store.servers - 1, store_bytes // value_bytes
    preloaded = max(0, store_bytes - WRITTEN_AFTER_PRELOAD) // value_bytes if preload else 0
    if preloaded:
        subprocess.run(list(map(str, (preload, store.file, late, preloaded, value_bytes))), check=True)
    store.start(*range(late), store.gateway, seconds=900)
    begin = time.monotonic()
    with ThreadPoolExecutor(SESSIONS) as pool:
        list(pool.map(lambda key: store.put(f"k{key}", value_of(key, value_bytes)), range(preloaded, keys)))
        filled = time.monotonic()
        stop = threading.Event()
        load = pool.submit(write_until, store, stop)
        try:
            store.start(late)
            for _ in range(2):  # the second time, with what was written during the first
                store.wait_for_catch_up(late, seconds=900)
        finally:
            stop.set()
    caught_up = time.monotonic()
    peaks = [store.peak_bytes(server) for server in range(store.servers)]
    store.kill(0)  # every quorum now needs the late replica
    store.put("last", "write")
    for key in (0, keys // 2, keys - 1):
        if store.get(f"k{key}") != value_of(key, value_bytes):
            raise AssertionError(f"wrong value of k{key}")
    return {
        "store_mib": keys * value_bytes / 2**20,
        "fill_seconds": round(filled - begin, 1),
        "catch_up_seconds": round(caught_up - filled, 1),
        "writes_during_catch_up": load.result(),
        "sender_peak_mib": round(max(peaks[:late]) / 2**20),
        "receiver_peak_mib": round(peaks[late] / 2**20),
        "peak_after_failover_mib": round(max(map(store.peak_bytes, range(1, store.servers))) / 2**20),
    }


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--protocol", choices=list(PROGRESS), action="append")
    parser.add_argument("--mib", type=int, default=1024)
    parser.add_argument("--value-bytes", type=int, default=1 << 18)
    parser.add_argument("--preload", type=Path, help="build/preload_store: only the last 64 MiB go through the log")
    options = parser.parse_args()
    for protocol in options.protocol or PROGRESS:
        with (
            tempfile.TemporaryDirectory() as folder,
            StoreCluster(options.program.resolve(), Path(folder), protocol, 3 if protocol == "raft" else 4) as store,
        ):
            result = measure(store, options.mib << 20, options.value_bytes, options.preload)
            print(json.dumps({"protocol": protocol, **result}), flush=True)


if __name__ == "__main__":
    main()
