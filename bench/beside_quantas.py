#!/usr/bin/env python3
"""Simulates the same documents with Parley and with QUANTAS 2, in turns, and prints median CPU seconds per test.

QUANTAS's program must contain its peers for Raft, PBFT, Bitcoin and Kademlia. Both tools use one thread, and their
times include starting. Parley makes many tests at once, because one is too short to time.
"""

import argparse
import json
import statistics
import subprocess
import tempfile
from pathlib import Path
from typing import Any

from measure import child_cpu_seconds

OUR_TESTS = 50
WORKLOADS: list[tuple[str, int, int, dict[str, int]]] = [
    ("Raft", 20, 1000, {"crash_count": 0, "timeout_spacing": 20, "timeout_jitter": 10}),
    ("Raft", 100, 200, {"crash_count": 0, "timeout_spacing": 20, "timeout_jitter": 10}),
    ("PBFT", 100, 40, {"byzantine_count": 0}),
    ("Bitcoin", 100, 200, {"submitRate": 10, "defaultMineRate": 1, "mineScaler": 5}),
    ("Kademlia", 512, 100, {}),
]


def document(protocol: str, peers: int, rounds: int, parameters: dict[str, int]) -> dict[str, Any]:
    experiment = {
        "logFile": "log.txt",
        "threadCount": 1,
        "distribution": {"type": "uniform", "maxDelay": 1, "maxMsgsRec": 10},
        "topology": {"type": "complete", "initialPeers": peers, "initialPeerType": f"{protocol}Peer"},
        "parameters": parameters,
        "tests": 1,
        "rounds": rounds,
    }
    return {"algorithms": [f"{protocol}Peer/{protocol}Peer.cpp"], "experiments": [experiment]}


def cpu_seconds(folder: str, *command: str | Path) -> float:
    before = child_cpu_seconds()
    subprocess.run(command, cwd=folder, check=True, stdout=subprocess.DEVNULL)
    return child_cpu_seconds() - before


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=lambda text: Path(text).resolve())
    parser.add_argument("quantas", type=lambda text: Path(text).resolve())
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    simulate = [options.program, "simulate", "input.json", "--threads=1", f"--runs={OUR_TESTS}", "--quiet"]
    print("| Protocol | Peers | Rounds | QUANTAS | Parley |\n| --- | --- | --- | --- | --- |")
    for workload in WORKLOADS:
        theirs, ours = [], []
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "input.json").write_text(json.dumps(document(*workload)))
            for _ in range(options.runs):
                theirs.append(cpu_seconds(folder, options.quantas, "input.json"))
                ours.append(cpu_seconds(folder, *simulate) / OUR_TESTS)
        cells = [*workload[:3], *(f"{statistics.median(times):.2g}" for times in (theirs, ours))]
        print("|", " | ".join(map(str, cells)), "|", flush=True)


if __name__ == "__main__":
    main()
