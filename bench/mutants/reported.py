#!/usr/bin/env python3
"""Seeds bugs after public reports into copies of the built-in protocols, and prints a CSV row for each trial.

A copy is compiled once, with each of its bugs behind a switch. See docs/reported-bugs.md.
"""

import argparse
import csv
import hashlib
import json
import os
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

import tomllib
from campaign import (
    PROGRAM,
    ROOT,
    attack,
    copy_protocol,
    generic_strategies,
    join_sources,
)
from sample import SWITCH

DATA = Path(__file__).resolve().with_name("reported")


@dataclass(frozen=True)
class Edit:
    file: str
    old: str
    new: str


@dataclass(frozen=True)
class Bug:
    protocol: str
    name: str
    number: int  # of its switch
    report: str
    harms: str
    edits: tuple[Edit, ...]

    @property
    def scenario(self) -> Path:
        return DATA / f"{self.name}.scenario"


def read_bugs() -> list[Bug]:
    bugs = []
    for protocol, table in tomllib.loads((DATA / "bugs.toml").read_text()).items():
        for number, (name, bug) in enumerate(table.items(), 1):
            edits = tuple(Edit(**edit) for edit in bug["edits"])
            bugs.append(Bug(protocol, name, number, bug["report"], bug["harms"], edits))
    return bugs


def group_of(bug: Bug, bugs: list[Bug]) -> str:
    """The half whose reports' addresses hash lowest is held out: never tune the search on those."""
    ordered = sorted(bugs, key=lambda one: hashlib.sha256(one.report.encode()).digest())
    return "held-out" if ordered.index(bug) < len(bugs) // 2 else "open"


def seeded_copy(protocol: str, bugs: list[Bug], folder: Path, checkout: Path = ROOT) -> Path:
    source = copy_protocol(protocol, folder, checkout)
    for bug in bugs:
        for edit in bug.edits if bug.protocol == protocol else ():
            text = (source / edit.file).read_text()
            if (count := text.count(edit.old)) != 1:
                raise ValueError(
                    f"{bug.name}: `{edit.old}` occurs {count} times in {protocol}/{edit.file}"
                )
            new = edit.new.replace("BUG", f"MUTANT({bug.number})")
            (source / edit.file).write_text(
                '#include "mutant.h"\n' + text.replace(edit.old, new)
            )
    (source / "mutant.h").write_text(SWITCH)
    join_sources(source)
    return source


def play(bug: Bug, source: Path, is_on: bool) -> str:
    """The property that the scenario violates, or else its verdict."""
    result = source.parent / "test.json"
    result.unlink(missing_ok=True)
    command = [PROGRAM, "test", str(bug.scenario), f"--source={source}", "--quiet"]
    command += [f"--out={source.parent / 'out'}", f"--json={result}", "--threads=1"]
    command.append(
        "--budget=1"
    )  # the scenario must do the harm, and not a search around it
    environment = {**os.environ, "MUTANT": str(bug.number if is_on else 0)}
    status = subprocess.run(command, env=environment, check=False).returncode
    if status not in (0, 1, 3):
        return f"exit status {status}"
    written = json.loads(result.read_text())
    explanation = (written.get("explanations") or [{}])[0]
    return str(explanation.get("property") or written["verdicts"][0]["verdict"])


def show_harm(chosen: list[Bug], sources: dict[str, Path]) -> bool:
    rows = csv.writer(sys.stdout, lineterminator="\n")
    rows.writerow(["bug", "with", "without"])
    are_all_shown = True
    for bug in chosen:
        verdicts = [play(bug, sources[bug.protocol], on) for on in (True, False)]
        rows.writerow([bug.name, *verdicts])
        sys.stdout.flush()
        are_all_shown &= (
            verdicts[0] in (bug.harms, "violated") and verdicts[1] == "holds"
        )
    return are_all_shown


def search(groups: dict[Bug, str], sources: dict[str, Path], seeds: list[int]) -> None:
    rows = csv.writer(sys.stdout, lineterminator="\n")
    rows.writerow(["bug", "group", "seed", "violated", "cpu_seconds"])
    for protocol, source in sources.items():
        # This also keeps the compiler out of the times.
        control = [*generic_strategies(protocol), "--effort=0.5"]
        if attack(source, control, {"MUTANT": "0"}).violated:
            raise SystemExit(f"{protocol} has a violation without any bug")
    for seed in seeds:
        found: Counter[str] = Counter()
        for bug, group in groups.items():
            source = sources[bug.protocol]
            arguments = [*generic_strategies(bug.protocol), f"--seed={seed}"]
            outcome = attack(source, arguments, {"MUTANT": str(bug.number)})
            violated = " ".join(outcome.violated)
            for file in source.parent.glob("out/attack-*") if violated else ():
                file.replace(source.parent / f"{bug.name}-{seed}-{file.name}")
            found[group] += bool(violated)
            rows.writerow(
                [bug.name, group, seed, violated, f"{outcome.cpu_seconds:.1f}"]
            )
            sys.stdout.flush()
        for group, size in Counter(groups.values()).items():
            print(f"seed {seed}, {group}: {found[group]} of {size}", file=sys.stderr)


def main() -> int:
    bugs = read_bugs()
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("trial", choices=["scenarios", "attack"])
    which = parser.add_mutually_exclusive_group()
    which.add_argument("--group", choices=["open", "held-out"])
    which.add_argument(
        "--only", nargs="+", choices=[bug.name for bug in bugs], metavar="BUG"
    )
    parser.add_argument("--seeds", nargs="+", type=int, default=[1], help="for attack")
    parser.add_argument("--out", type=Path, default=ROOT / "out/reported")
    options = parser.parse_args()
    groups = {
        bug: group_of(bug, bugs)
        for bug in bugs
        if options.group in (None, group_of(bug, bugs))
        and (not options.only or bug.name in options.only)
    }
    try:
        sources = {
            protocol: seeded_copy(protocol, bugs, options.out)
            for protocol in dict.fromkeys(bug.protocol for bug in groups)
        }
    except (OSError, ValueError) as error:
        parser.error(str(error))
    if options.trial == "scenarios":
        return 0 if show_harm(list(groups), sources) else 1
    search(groups, sources, options.seeds)
    return 0


if __name__ == "__main__":
    sys.exit(main())
