#!/usr/bin/env python3
"""Attacks each built-in protocol's example with one seed after another, until it has had its CPU time."""

import argparse
import json
import subprocess
from pathlib import Path

from campaign import PROGRAM, ROOT, child_cpu_seconds


def soak(name: str, seconds: float, first_seed: int, out: Path) -> bool:
    begin = child_cpu_seconds()
    runs = 0
    seed = first_seed
    while (left := seconds - (child_cpu_seconds() - begin)) > 0:
        result = out / name / "result.json"
        result.parent.mkdir(parents=True, exist_ok=True)
        command = [
            PROGRAM,
            "attack",
            str(ROOT / "examples" / f"{name}.json"),
            "--quiet",
            "--threads",
            "1",
        ]
        command += [
            "--seed",
            str(seed),
            "--effort",
            str(max(1, left / 2)),
            "--out",
            str(result.parent),
        ]
        status = subprocess.run(
            [*command, "--json", str(result)], check=False
        ).returncode
        if status not in (0, 3):
            print(f"{name}: exit status {status}: {' '.join(command)}", flush=True)
            return False
        runs += int(json.loads(result.read_text())["metrics"]["runs"])
        seed += 1
    print(
        f"{name}: no violation in {runs} runs, {child_cpu_seconds() - begin:.0f} CPU seconds",
        flush=True,
    )
    return True


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("protocols", nargs="*")
    parser.add_argument(
        "--seconds", type=float, default=120, help="of CPU time for each protocol"
    )
    parser.add_argument("--seed", type=int, default=1, help="the first one")
    parser.add_argument("--out", type=Path, default=ROOT / "out/soak")
    options = parser.parse_args()
    built_in = sorted(
        header.stem
        for header in ROOT.glob("protocols/*/*/*.hpp")
        if header.stem == header.parent.name
    )
    names = options.protocols or [
        name for name in built_in if (ROOT / "examples" / f"{name}.json").exists()
    ]
    passed = [soak(name, options.seconds, options.seed, options.out) for name in names]
    raise SystemExit(0 if all(passed) else 1)


if __name__ == "__main__":
    main()
