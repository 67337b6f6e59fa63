#!/usr/bin/env python3
"""Measures the workloads of docs/performance.md and prints their medians as Markdown tables."""

import argparse
import json
import os
import re
import resource
import statistics
import subprocess
import tempfile
from collections import defaultdict
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
Samples = dict[tuple[str, str], list[float]]


def settings(text: str, prefix: str = "") -> str:
    return "".join(f" --set {prefix}{setting}" for setting in text.split())


EXPLORE = "explore --threads 1 examples/"
REDUCED = " --symmetry --partial-order"
RAFT = "pre_vote=false clients=1 operations=2 calls=1 values=1 keys=1 max_term=2 max_batch=64"
COMMANDS = {
    "explorer": {
        "Bracha": EXPLORE + "bracha.json",
        "Bracha, symmetry": EXPLORE + "bracha.json --symmetry",
        "Bracha, minimisation": EXPLORE + "bracha.json --reduction",
        "Bracha, partial order": EXPLORE + "bracha.json --partial-order",
        "Bracha, symmetry and partial order": EXPLORE + "bracha.json" + REDUCED,
        "Bracha, two threads": "explore --threads 2 examples/bracha.json",
        "Bracha, n = 5": EXPLORE + "bracha.json --set n=5" + REDUCED,
        "Abstract two-phase commit": EXPLORE + "explore/two_phase_commit.json",
        "Abstract Paxos": EXPLORE + "explore/paxos.json",
        "Paxos": EXPLORE
        + "paxos.json --partial-order"
        + settings("faults={} parameters/proposers=3 parameters/max_round=1"),
        "Raft": EXPLORE
        + "raft.json"
        + settings("faults={} explore/parameters={} explore/crashes=1")
        + settings(RAFT, "parameters/")
        + REDUCED,
    },
    "simulator": {
        "Gossip": "simulate examples/gossip.json --runs 1 --threads 1"
        + settings('n=1000000 t=0 topology={"type":"complete"} faults={} network={}'),
    },
    "campaigns": {
        name: f"attack examples/{name}.json --threads 1 --effort 2"
        for name in ("bracha", "paxos", "raft", "htlc_network", "pbft", "hotstuff")
    },
}
BENCHMARKS = {"simulator": "sim_bench", "sockets": "tcp_bench", "consensus": "consensus_bench", "core": "core_bench"}
# Numeric fields of Google Benchmark's output that are not measurements.
BOOKKEEPING = {"family_index", "per_family_instance_index", "repetitions", "repetition_index", "threads", "iterations"}


def child_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def run_command(program: Path, arguments: str) -> dict[str, float]:
    with tempfile.TemporaryDirectory() as out:
        command = [str(program), *arguments.split(), "--quiet", "--out", out, "--json", f"{out}/result.json"]
        before = child_cpu_seconds()
        status = subprocess.run(command, cwd=ROOT, check=False).returncode
        if status not in (0, 3):  # bounded timers leave liveness undecided
            raise SystemExit(f"parley {arguments}: exit status {status}")
        result = json.loads(Path(out, "result.json").read_text())
    counts = {name: result["metrics"][name] for name in ("states", "runs") if name in result["metrics"]}
    seconds = child_cpu_seconds() - before
    if "steps" in result["metrics"]:
        counts["million steps per CPU second"] = result["metrics"]["steps"] / seconds / 1e6
    return counts | {
        "CPU seconds": seconds,
        "wall seconds": result["seconds"],
        "peak MB": result["peak_rss_bytes"] / 1e6,
    }


def run_benchmarks(program: Path, pattern: str, samples: Samples) -> None:
    with tempfile.NamedTemporaryFile("r") as out:
        command = [str(program), f"--benchmark_filter={pattern}", f"--benchmark_out={out.name}"]
        subprocess.run(command, stdout=subprocess.DEVNULL, check=True)
        text = out.read()
    for row in json.loads(text)["benchmarks"] if text else []:
        if row.get("error_occurred"):
            raise SystemExit(f"{row['name']}: {row['error_message']}")
        for key, value in row.items():
            if isinstance(value, (int, float)) and key not in BOOKKEEPING:
                unit = f", {row['time_unit']}" if key in ("real_time", "cpu_time") else ""
                samples[row["name"], key + unit].append(value)


def measure(section: str, options: argparse.Namespace) -> Samples:
    samples: Samples = defaultdict(list)
    for _ in range(options.runs):  # interleaved, so that drift affects all workloads alike
        for name, arguments in COMMANDS.get(section, {}).items():
            if re.search(options.filter, name):
                for key, value in run_command(options.build / "parley", arguments).items():
                    samples[name, key].append(value)
        if section in BENCHMARKS:
            run_benchmarks(options.build / BENCHMARKS[section], options.filter, samples)
    return samples


def main() -> None:
    sections = list(dict.fromkeys([*COMMANDS, *BENCHMARKS]))
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("sections", nargs="*", default=sections, help=", ".join(sections))
    parser.add_argument("--runs", type=int, default=5, help="runs per workload (5)")
    parser.add_argument("--filter", default=".", help="regular expression for workload names")
    parser.add_argument("--build", type=lambda text: Path(text).resolve(), default=ROOT / "build", help="build folder")
    options = parser.parse_args()
    if options.runs < 1 or not set(options.sections) <= set(sections):
        parser.error(f"expected at least one run, and sections among {', '.join(sections)}")
    cpu = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    print(f"{cpu[1] if cpu else os.uname().machine}, {os.cpu_count()} cores; medians of {options.runs} runs")
    for section in options.sections:
        print(f"\n## {section}\n\n| Workload | Quantity | Median |\n| --- | --- | --- |", flush=True)
        for (name, key), values in measure(section, options).items():
            median = statistics.median(values)
            print(f"| {name} | {key} | {median:{',.0f' if median >= 100 else '.3g'}} |")


if __name__ == "__main__":
    main()
