#!/usr/bin/env python3
"""Durable writes to Parley's Raft and to etcd, three servers each on one disk, in alternating runs.

beside_etcd.py PROGRAM [--folder DIR] [--pairs N] [--seconds S]. Needs the packages etcd-server, golang-go and
golang-etcd-server-dev.
"""

import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path

sys.dont_write_bytecode = True
from store_cluster import reserve_port

ROOT = Path(__file__).resolve().parents[1]
METRICS = ("operations_per_second", "latency_ms_p50", "latency_ms_p99")
Metrics = dict[str, float]


def measure_etcd(client: Path, folder: Path, clients: int, seconds: float) -> Metrics:
    peers = [f"http://127.0.0.1:{reserve_port()}" for _ in range(3)]
    endpoints = [f"http://127.0.0.1:{reserve_port()}" for _ in range(3)]
    members = ",".join(f"s{index}={peer}" for index, peer in enumerate(peers))
    with ExitStack() as stack:
        for index, (peer, endpoint) in enumerate(zip(peers, endpoints, strict=True)):
            words = ["etcd", f"--name=s{index}", f"--data-dir={folder}/s{index}", f"--initial-cluster={members}"]
            words += [f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}"]
            words += [f"--listen-client-urls={endpoint}", f"--advertise-client-urls={endpoint}"]
            stack.callback(stack.enter_context(subprocess.Popen(words, stderr=subprocess.DEVNULL)).kill)
        metrics: Metrics = json.loads(subprocess.check_output([client, str(clients), str(seconds), *endpoints]))
    return metrics


def measure_parley(program: Path, folder: Path, clients: int, seconds: float) -> Metrics:
    words = ["load", str(ROOT / "examples/store.json"), "--mix=0:1:0", f"--sessions={clients}", f"--seconds={seconds}"]
    subprocess.run([program, *words, f"--out={folder}", f"--json={folder}/load.json", "--quiet"], check=True)
    metrics: Metrics = json.loads((folder / "load.json").read_text())["metrics"]
    return metrics


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("--folder", type=Path, default=ROOT / "build", help="on the disk to measure")
    parser.add_argument("--pairs", type=int, default=5)
    parser.add_argument("--seconds", type=float, default=5)
    options = parser.parse_args()
    client = ROOT / "build/etcd_writes"
    go = os.environ | {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode"}
    subprocess.run(["go", "build", "-o", client, ROOT / "bench/etcd_writes/main.go"], env=go, check=True)
    systems = {"Parley": (measure_parley, options.program.resolve()), "etcd": (measure_etcd, client)}
    for clients in (1, 64):
        runs: dict[str, list[Metrics]] = {name: [] for name in systems}
        for _ in range(options.pairs):
            for name, (measure, program) in systems.items():
                with tempfile.TemporaryDirectory(dir=options.folder) as folder:
                    runs[name].append(measure(program, Path(folder), clients, options.seconds))
        for name, results in runs.items():
            for metric in METRICS:
                values = [result[metric] for result in results]
                spread = f"{min(values):.5g} to {max(values):.5g}"
                print(f"{clients:2} clients  {name:6}  {metric:21}  {statistics.median(values):9.5g}  ({spread})")


if __name__ == "__main__":
    main()
