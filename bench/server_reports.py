#!/usr/bin/env python3
"""Searches for publicly reported bugs of servers, and tries each finding's faults on a fixed version.

bench/server_reports.py build/parley VERSIONS [REPORT...]

VERSIONS has a folder for each version in server_reports/reports.json, such as etcd-3.4.9, with its programs in bin/.
etcd 3.4.23 and 3.5.30 are Debian's. For the others: micromamba create -p VERSIONS/etcd-3.4.9 -c conda-forge etcd=3.4.9
"""

import argparse
import json
import os
import shutil
import subprocess
from pathlib import Path
from typing import Any

from server_anomalies import EXAMPLES

INPUTS = Path(__file__).resolve().with_suffix("")
REPORTS = json.loads((INPUTS / "reports.json").read_text())


def describe(name: str, folder: Path) -> Path:
    """A report's keys replace those of its example."""
    for source in (EXAMPLES, INPUTS):
        shutil.copytree(source, folder, dirs_exist_ok=True)
    example = REPORTS[name].get("example")
    keys = json.loads((folder / f"{example}.json").read_text()) if example else {}
    file = folder / f"{name}.json"
    file.write_text(json.dumps(keys | REPORTS[name]["keys"]))
    return file


def run(given: argparse.Namespace, name: str, side: str, *words: object) -> Any:
    """Prints the result, and adds `others` to it: the verdicts that do not hold, by property."""
    version = REPORTS[name][side]
    programs = given.versions.resolve() / version / "bin"
    if not programs.is_dir():
        raise SystemExit(f"{programs} is missing")
    out = given.out / name / f"{side}-{words[0]}"
    command = [given.parley, *words, "--servers", describe(name, given.out / "inputs"), "--threads", 1, "--quiet"]
    command += ["--out", out, "--json", out / "result.json"]
    environment = os.environ | {"PATH": f"{programs}:{os.defpath}"}
    if subprocess.run([str(word) for word in command], env=environment, check=False).returncode == 2:
        raise SystemExit(2)
    result = json.loads((out / "result.json").read_text())
    result["others"] = {one["property"]: one for one in result["verdicts"] if one["verdict"] != "holds"}
    verdicts = ", ".join(f"{key} {one['verdict']}" for key, one in result["others"].items()) or "quiet"
    cost = "{runs:.0f} runs, {cpu_seconds:.1f} CPU s".format(**result["metrics"])
    print(f"{name}, {words[0]} on {version}: {cost}, {verdicts}", result.get("replay", ""), flush=True)
    return result


def reproduces(given: argparse.Namespace, name: str) -> bool:
    search = ["attack", "--virtual-time", "--seed", given.seed]
    affected = run(given, name, "affected", *search, "--effort", given.effort)
    found = affected["others"].get(REPORTS[name]["property"])
    if not found or found["verdict"] != "violated":
        return False
    is_exact = run(given, name, "affected", "replay", found["evidence"])["replay"] == "exact"
    runs = max(given.fixed_runs, 2 * int(affected["metrics"]["runs"]))
    return not run(given, name, "fixed", "test", found["evidence"], "--budget", runs)["others"] and is_exact


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parley")
    parser.add_argument("versions", type=Path)
    parser.add_argument("reports", nargs="*", default=list(REPORTS))
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--effort", type=float, default=120)
    parser.add_argument("--fixed-runs", type=int, default=10, help="or twice the runs of the search, if that is more")
    parser.add_argument("--out", type=Path, default="out/server_reports")
    given = parser.parse_intermixed_args()
    if missed := [name for name in given.reports if not reproduces(given, name)]:
        raise SystemExit("not shown: " + ", ".join(missed))


if __name__ == "__main__":
    main()
