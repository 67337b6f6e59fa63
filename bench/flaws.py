#!/usr/bin/env python3
"""Attacks the design flaws of docs/flaws.md with one or more builds of Parley, and prints Markdown tables.

Exits 1 if a corrected twin raises an alarm, and 2 if no program could run some flaw.
"""

import argparse
import csv
import json
import re
import shlex
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from dataclasses import astuple, dataclass, field
from pathlib import Path

from measure import ROOT, child_cpu_seconds

GALLERY = ROOT / "examples" / "flaws"
Row = dict[str, str]
PROPOSALS = {"fab": "Propose", "hbft": "Prepare", "zyzzyva": "Order"}  # of the flaws that --hashed rewrites


class CampaignError(Exception):
    """The program refused the experiment or ended without a result."""


@dataclass(frozen=True)
class Finding:
    steps: float
    search_seconds: float  # CPU time until the violation
    cpu_seconds: float


@dataclass
class Score:
    """One program's campaigns on one version of a flaw."""

    findings: dict[int, Finding] = field(default_factory=dict)  # by seed
    failed: bool = False

    def median(self) -> Finding:
        found = self.findings.values()
        return Finding(*(statistics.median(column) for column in zip(*map(astuple, found), strict=True)))

    def cells(self, seeds: int) -> list[str]:
        if self.failed or not self.findings:
            return ["error" if self.failed else f"0/{seeds}", "", "", "", ""]
        median = self.median()
        which = " ".join(map(str, self.findings))
        times = [f"{median.search_seconds:.3f}", f"{median.cpu_seconds:.3f}"]
        return [f"{len(self.findings)}/{seeds}", which, f"{median.steps:,.0f}", *times]


def attack(program: str, row: Row, version: str, arguments: list[str]) -> Finding | None:
    folder = GALLERY / row["folder"]
    command = [program, "attack", str(folder / "experiment.json"), "--source", str(folder), "--threads", "1"]
    for setting in f"{row['settings']} {row[version]}".split():
        command += ["--set", setting]
    with tempfile.TemporaryDirectory() as out:
        result = Path(out, "result.json")
        command += [*arguments, "--quiet", "--out", out, "--json", str(result)]
        before, begin = child_cpu_seconds(), time.monotonic()
        ended = subprocess.run(command, capture_output=True, text=True, check=False)
        seconds, elapsed = child_cpu_seconds() - before, time.monotonic() - begin
        if ended.returncode not in (0, 1, 3) or not result.exists():
            raise CampaignError(f"exit status {ended.returncode}: {ended.stderr.strip()}")
        report = json.loads(result.read_text())
    violated = {verdict["property"] for verdict in report["verdicts"] if verdict["verdict"] == "violated"}
    if version == "flawed" and "handlers_return" in violated:
        raise CampaignError("a handler failed, which is not the flaw")
    searching = report["verdicts"][0]["seconds"] / elapsed
    return Finding(report["metrics"]["steps"], searching * seconds, seconds) if violated else None


def with_hashed_blocks(row: Row, gallery: Path) -> Row:
    """Rewrites the messages of a protocol in a copy of the gallery (examples/flaws/hashed_block.hpp)."""
    name = row["name"]
    header = gallery / name / f"{name}.hpp"
    plain = r"\n  std::uint32_t value = 0;"
    text = header.read_text().replace("#pragma once", '#pragma once\n#include "../hashed_block.hpp"')
    text, proposals = re.subn(rf"(struct {PROPOSALS[name]} {{[^}}]*){plain}", r"\1\n  flaws::Block value;", text)
    text, votes = re.subn(plain, r"\n  flaws::BlockName value;", text)
    if proposals != 1 or votes == 0:
        raise CampaignError(f"{name}: found no value in a proposal and a vote")
    header.write_text(text)
    return row | {"name": f"{name}, hashed", "folder": str(header.parent)}


def score_row(row: Row, version: str, options: argparse.Namespace) -> list[Score]:
    scores = [Score() for _ in options.programs]
    for seed in range(options.first_seed, options.first_seed + options.seeds):
        for program, score in zip(options.programs, scores, strict=True):  # interleaved, so that load affects all alike
            if score.failed:
                continue
            try:
                if seed == options.first_seed:
                    attack(program, row, version, ["--budget", "1"])  # fills the build cache
                if finding := attack(program, row, version, ["--seed", str(seed), *options.arguments]):
                    score.findings[seed] = finding
            except CampaignError as error:
                print(f"{program}, {row['name']}, seed {seed}: {error}", file=sys.stderr)
                score.failed = True
    return scores


def print_cells(cells: list[str]) -> None:
    print("| " + " | ".join(cells) + " |", flush=True)


def score_version(rows: list[Row], version: str, options: argparse.Namespace) -> list[list[Score]]:
    print(f"\n## {version}\n")
    count = "Found" if version == "flawed" else "Alarms"
    columns = ["Flaw", "Program", count, "On seeds", "Median steps", "CPU s of search", "CPU s in all"]
    print_cells(columns)
    print_cells(["---"] * len(columns))
    table = []
    for row in rows:
        table.append(score_row(row, version, options))
        for program, score in zip(options.programs, table[-1], strict=True):
            print_cells([row["name"], program, *score.cells(options.seeds)])
    return table


def print_ratios(table: list[list[Score]], programs: list[str]) -> None:
    for index, program in enumerate(programs[1:], 1):
        pairs = [(scores[0], scores[index]) for scores in table]
        medians = [(a.median(), b.median()) for a, b in pairs if all(s.findings and not s.failed for s in (a, b))]
        if not medians:
            print(f"\n{program} and {programs[0]} find no flaw in common")
            continue
        steps = statistics.geometric_mean(b.steps / a.steps for a, b in medians)
        search = statistics.geometric_mean(b.search_seconds / a.search_seconds for a, b in medians)
        seconds = statistics.geometric_mean(b.cpu_seconds / a.cpu_seconds for a, b in medians)
        print(f"\n{program} / {programs[0]}, geometric mean over {len(medians)} flaws that both find:")
        print(f"steps {steps:.3g}, CPU time of the search {search:.3g}, CPU time in all {seconds:.3g}")


def parse_options(names: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", nargs="+", metavar="PROGRAM", help="builds of parley; ratios are to the first")
    which = parser.add_mutually_exclusive_group()
    which.add_argument("--flaws", nargs="+", choices=names, metavar="NAME", help="only these: %(choices)s")
    which.add_argument("--held-out", action="store_true", help="also run the flaws that are kept out of tuning")
    which.add_argument("--hashed", action="store_true", help="three flaws, as they are and with hashed blocks")
    parser.add_argument("--versions", nargs="+", choices=["flawed", "corrected"], default=["flawed"], help="(flawed)")
    parser.add_argument("--seeds", type=int, default=10, help="campaigns per flaw and program (10)")
    parser.add_argument("--first-seed", type=int, default=1, help="(1)")
    parser.add_argument("--arguments", type=shlex.split, default=[], help="for attack, as in --arguments='--effort 2'")
    options = parser.parse_args()
    if options.seeds < 1:
        parser.error("expected at least one seed")
    for program in options.programs:
        if shutil.which(program) is None:
            parser.error(f"cannot run {program}: no such program")
    return options


def main(scratch: Path) -> int:
    rows = list(csv.DictReader((GALLERY / "flaws.csv").read_text().splitlines()))
    options = parse_options([row["name"] for row in rows])
    if options.hashed:
        shutil.copytree(GALLERY, scratch, dirs_exist_ok=True)
        rows = [each for row in rows if row["name"] in PROPOSALS for each in (row, with_hashed_blocks(row, scratch))]
    elif options.flaws:
        rows = [row for row in rows if row["name"] in options.flaws]
    elif not options.held_out:
        rows = [row for row in rows if row["held_out"] == "false"]
    alarm = unusable = False
    for version in options.versions:
        table = score_version(rows, version, options)
        unusable |= any(all(score.failed for score in scores) for scores in table)
        if version == "flawed":
            print_ratios(table, options.programs)
        else:
            alarm |= any(score.findings for scores in table for score in scores)
    if alarm:
        return 1
    return 2 if unusable else 0


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        sys.exit(main(Path(temporary)))
