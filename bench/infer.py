#!/usr/bin/env python3
"""Times `parley verify --infer` on .pyv models from which all but the `safety` claims are removed."""

import argparse
import os
import re
import resource
import subprocess
import tempfile
from pathlib import Path

DECLARATION = re.compile(
    r"^(?=[ \t]*(?:sort|mutable|immutable|derived|axiom|init|transition|safety|invariant|definition"
    r"|zerostate|onestate|twostate|theorem|sat|unsat)\b)",
    re.MULTILINE,
)
HELPER = re.compile(r"\s*(invariant|(\w+state\s+)?theorem|(un)?sat\s+trace)\b")


def without_helpers(text: str) -> str:
    return "".join(part for part in DECLARATION.split(text) if not HELPER.match(part))


def measure(program: Path, model: Path, seconds: int) -> tuple[bool, float]:
    """Whether all claims were proved within the limit, and the CPU time used."""
    with tempfile.TemporaryDirectory() as folder:
        bare = Path(folder, model.name)
        bare.write_text(without_helpers(model.read_text()))
        command = [str(program), "verify", str(bare), "--infer", "--threads", "1", "--quiet", "--out", folder]
        child = subprocess.Popen(command)
        resource.prlimit(child.pid, resource.RLIMIT_CPU, (seconds, seconds))
        _, status, usage = os.wait4(child.pid, 0)
        return status == 0, usage.ru_utime + usage.ru_stime


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("models", type=Path, nargs="+")
    parser.add_argument("--seconds", type=int, default=120, help="CPU time per model")
    arguments = parser.parse_args()
    for model in arguments.models:
        proved, seconds = measure(arguments.program, model, arguments.seconds)
        print(f"{model.stem} {'proved' if proved else 'unproved'} {seconds:.1f}", flush=True)


if __name__ == "__main__":
    main()
