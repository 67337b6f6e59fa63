#!/usr/bin/env python3
"""Compares `explore` with TLC's published results: explore_examples.py PROGRAM EXAMPLES SECONDS [PATTERN].

EXAMPLES is a checkout of tlaplus/Examples, whose manifests have TLC's verdicts and counts of distinct states.
PATTERN selects models by their paths. Without it, those run that have a count or a failure.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path
from typing import Any


def compare(
    program: Path, module: Path, config: Path, published: dict[str, Any], seconds: str
) -> tuple[str, str]:
    with tempfile.TemporaryDirectory() as folder:
        options = f"--threads 1 --timeout {seconds} --max-memory 4000 --json result.json --quiet".split()
        command = [
            str(program),
            "explore",
            str(module),
            "--config",
            str(config),
            *options,
        ]
        done = subprocess.run(
            command, cwd=folder, capture_output=True, text=True, check=False
        )
        if done.returncode not in (0, 1, 3):
            return "refused" if done.returncode == 2 else "DIFFERS", done.stderr.strip()
        result = json.loads(Path(folder, "result.json").read_text())
    states = int(result["metrics"].get("states", 0))
    wanted = "violated" if done.returncode == 1 else "unknown"
    note = next(
        (one["note"] for one in result["verdicts"] if one["verdict"] == wanted), ""
    )
    if done.returncode == 3:
        return "undecided", f"{states} states; {note}"
    found = (
        "success"
        if done.returncode == 0
        else "liveness failure"
        if "fair run" in note
        else "safety failure"
    )
    count = published.get("distinctStates") if found == "success" else None
    agrees = found == published["result"].replace("deadlock", "safety") and count in (
        None,
        states,
    )
    return (
        "agrees" if agrees else "DIFFERS",
        f"{states} states; TLC: {published['result']}, {count}; {note}",
    )


def main() -> int:
    program, examples = Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve()
    outcomes: Counter[str] = Counter()
    for manifest in sorted(examples.glob("specifications/*/manifest.json")):
        for module in json.loads(manifest.read_text())["modules"]:
            for model in module["models"]:
                is_usual = model.get("distinctStates") or "failure" in model["result"]
                is_wanted = (
                    re.search(sys.argv[4], model["path"])
                    if len(sys.argv) > 4
                    else is_usual
                )
                if model["mode"] != "exhaustive search" or not is_wanted:
                    continue
                before = sum(os.times()[2:4])
                files = examples / module["path"], examples / model["path"]
                outcome, detail = compare(program, *files, model, sys.argv[3])
                print(
                    f"{outcome} {sum(os.times()[2:4]) - before:.2f} s {model['path']}: {detail}",
                    flush=True,
                )
                outcomes[outcome] += 1
    print(dict(outcomes))
    return int(outcomes["DIFFERS"] > 0)


if __name__ == "__main__":
    sys.exit(main())
