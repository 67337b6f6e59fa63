#!/usr/bin/env python3
"""Compares two builds under `load`: each of the five stores on four servers, in alternating runs.

Prints the median of each build, and the median and range of NEW / OLD over the pairs.
"""

import argparse
import json
import statistics
import subprocess
import tempfile
from pathlib import Path

from flaws import print_cells

BATCH = 256
NEVER = 1_000_000  # ticks; a timeout under overload would measure view changes
COMMON = {"checkpoint_interval": 16, "status_ticks": NEVER, "retry_ticks": NEVER}
PARAMETERS: dict[str, dict[str, int]] = {
    "raft": {},
    "pbft": {"batch_requests": BATCH, "pipeline": 2, "request_ticks": NEVER} | COMMON,
    "hotstuff": {"block_requests": BATCH, "view_ticks": NEVER} | COMMON,
    "tendermint": {},
    "bullshark": {},
}
LIGHT = ["--sessions=8", "--rate=100"]


def measure(program: str, protocol: str, load: list[str], options: argparse.Namespace) -> dict[str, float]:
    with tempfile.TemporaryDirectory(dir=options.folder) as out:
        experiment, result = Path(out, "experiment.json"), Path(out, "result.json")
        parameters = PARAMETERS[protocol]
        experiment.write_text(json.dumps({"protocol": protocol, "n": 4, "t": 1, "parameters": parameters}))
        words = ["load", str(experiment), "--mix=0:1:0", f"--seconds={options.seconds}", *load]
        subprocess.run([program, *words, f"--out={out}", f"--json={result}", "--quiet"], check=True)
        metrics: dict[str, float] = json.loads(result.read_text())["metrics"]
    return metrics


def compare(protocol: str, load: list[str], metric: str, options: argparse.Namespace) -> None:
    programs = (options.old, options.new)
    pairs = [[measure(one, protocol, load, options)[metric] for one in programs] for _ in range(options.pairs)]
    medians = [f"{statistics.median(column):.5g}" for column in zip(*pairs, strict=True)]
    ratios = [new / old for old, new in pairs]
    ratio = f"{statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})"
    print_cells([protocol, " ".join(load), metric, *medians, ratio])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old")
    parser.add_argument("new")
    parser.add_argument("--protocols", nargs="+", choices=PARAMETERS, default=list(PARAMETERS))
    parser.add_argument("--sessions", nargs="+", type=int, default=[64, 256], help="of the closed loops")
    parser.add_argument("--pairs", type=int, default=3)
    parser.add_argument("--seconds", type=float, default=2)
    parser.add_argument("--folder", type=Path, default=Path("."), help="on the disk to measure")
    options = parser.parse_args()
    columns = ["Protocol", "Load", "Metric", "Old", "New", "New / old"]
    print_cells(columns)
    print_cells(["---"] * len(columns))
    for protocol in options.protocols:
        compare(protocol, LIGHT, "latency_ms_p50", options)
        for sessions in options.sessions:
            compare(protocol, [f"--sessions={sessions}"], "operations_per_second", options)


if __name__ == "__main__":
    main()
