#!/usr/bin/env python3
"""Searches the same two state spaces with Parley and with SPIN, in turns, and prints median CPU seconds.

SPIN's verifier is compiled for safety only, with a hash table of twice the states or more; that compilation is not
timed. Neither tool uses a reduction. The script fails if their counts of states differ.
"""

import argparse
import re
import statistics
import subprocess
import tempfile
from pathlib import Path

from measure import ROOT, child_cpu_seconds, run_command

EXPERIMENTS = {"bracha": "examples/bracha.json", "two_phase_commit": "examples/explore/two_phase_commit.json"}


def compile_verifier(model: str, folder: Path) -> None:
    subprocess.run(["spin", "-a", ROOT / f"bench/spin/{model}.pml"], cwd=folder, check=True)
    options = ["-O2", "-w", "-DSAFETY", "-DNOREDUCE", "-DNOFAIR", "-DNOBOUNDCHECK", "-DMEMLIM=8000"]
    subprocess.run(["cc", *options, "pan.c", "-o", "pan"], cwd=folder, check=True)


def run_verifier(folder: Path) -> tuple[int, float]:
    before = child_cpu_seconds()
    report = subprocess.run(["./pan", "-w25", "-n"], cwd=folder, check=True, capture_output=True, text=True).stdout
    states = re.search(r"(\d+) states, stored", report)
    if not states or "errors: 0" not in report:
        raise SystemExit(report)
    return int(states[1]), child_cpu_seconds() - before


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=lambda text: Path(text).resolve())
    parser.add_argument("--runs", type=int, default=3)
    options = parser.parse_args()
    print("| Model | States | SPIN | Parley |\n| --- | --- | --- | --- |")
    for model, experiment in EXPERIMENTS.items():
        spin, parley = [], []
        with tempfile.TemporaryDirectory() as folder:
            compile_verifier(model, Path(folder))
            for _ in range(options.runs):
                states, seconds = run_verifier(Path(folder))
                ours = run_command(options.program, f"explore {experiment} --threads 1")
                if ours["states"] != states:
                    raise SystemExit(f"{model}: SPIN counts {states} states, and Parley {ours['states']:.0f}")
                spin.append(seconds)
                parley.append(ours["CPU seconds"])
        print(f"| {model} | {states:,} | {statistics.median(spin):.1f} | {statistics.median(parley):.1f} |", flush=True)


if __name__ == "__main__":
    main()
