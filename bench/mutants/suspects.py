#!/usr/bin/env python3
"""Measures how often an explanation names the mutated function among its first three suspects.

Each protocol is compiled once, with all its mutants behind switches. A #line directive makes the ranking read another
text, which has only the chosen mutant, so it sees neither a switch nor the dropped code. Traces and sources stay in
--out, and compiled code in Parley's cache, so a second run only replays.
"""

import argparse
import csv
import json
import os
import random
import re
import resource
import shutil
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice
from pathlib import Path

from campaign import PROGRAM, ROOT, join_sources
from operators import (
    LOOSER,
    STRICTER,
    Mutant,
    Mutator,
    split_outside_brackets,
    weakened,
)
from sample import NOT_HANDLERS, SWITCH

# The ranking was developed on so many mutants of each protocol, the first in the order of seed 1. They are the tuning
# group, and no held-out sample has one of them.
TUNED = {
    "hotstuff": 97,
    "lightning": 59,
    "pbft": 75,
    "raft": 60,
    "htlc_network": 64,
    "common_subset": 30,
    "multi_paxos": 49,
}
GROUPS = {"tuning": list(TUNED), "held-out": ["hotstuff", "lightning", "tendermint"]}
TRACE = "attack-counterexample.trace.jsonl"
SHOWN = ".shown"
TOP = 3
MOST_MEMORY = 2 << 30  # some mutants send without end


@dataclass
class SingleMutator(Mutator):
    """Numbers mutants as Mutator does, but writes only the chosen one, as a person would have."""

    chosen: int = 0

    def is_next_chosen(self, file: str, line: int) -> bool:
        self.switch(file, line, "")
        return len(self.mutants) == self.chosen

    def call(self, file: str, line: int, text: str) -> str:
        return "\n" * text.count("\n") if self.is_next_chosen(file, line) else text

    def condition(self, file: str, line: int, text: str, rejects: bool) -> str:
        joint = "||" if rejects else "&&"
        kept = []
        for clause in split_outside_brackets(text, joint):
            is_dropped = self.is_next_chosen(file, line)
            weaker = weakened(clause, STRICTER if rejects else LOOSER)
            if weaker is not None and self.is_next_chosen(file, line):
                kept.append(weaker)
            elif not is_dropped:
                kept.append(clause)
        written = f" {joint} ".join(kept) or ("false" if rejects else "true")
        if len(kept) == 1 and written != text:
            written = f"!!({written})"  # a predicate cannot return an optional
        return written + "\n" * (text.count("\n") - written.count("\n"))


@dataclass(frozen=True)
class Found:
    protocol: str
    number: int
    mutant: Mutant
    folder: Path


def original_of(protocol: str) -> Path:
    return next(
        ROOT.glob(f"protocols/*/{protocol}"), ROOT / "examples/flaws" / protocol
    )


def experiment_of(protocol: str) -> list[str]:
    """A protocol of the gallery is attacked with its published flaws corrected."""
    with (ROOT / "examples/flaws/flaws.csv").open(newline="") as file:
        rows = [row for row in csv.DictReader(file) if row["folder"] == protocol]
    if not rows:
        return [str(ROOT / "examples" / f"{protocol}.json")]
    settings = " ".join(f"{row['settings']} {row['corrected']}" for row in rows)
    return [
        str(original_of(protocol) / "experiment.json"),
        *(f"--set={one}" for one in settings.split()),
    ]


def mutated_texts(protocol: str, mutator: Mutator) -> Iterator[tuple[str, str]]:
    for file in sorted(original_of(protocol).glob("*.[ch]pp")):
        text = file.read_text()
        yield (
            file.name,
            text if file.stem in NOT_HANDLERS else mutator.mutate(file.name, text),
        )


def write_source(protocol: str, source: Path) -> list[Mutant]:
    source.mkdir(parents=True, exist_ok=True)
    shutil.copy(ROOT / "examples/flaws/certificate.hpp", source.parent)
    (source / "mutant.h").write_text(SWITCH)
    mutator = Mutator()
    for name, text in mutated_texts(protocol, mutator):
        if "MUTANT(" in text:
            text = f'#include "mutant.h"\n#line 1 "{source.resolve() / name}{SHOWN}"\n{text}'
        (source / name).write_text(text)
    (source / "all.cpp").unlink(missing_ok=True)
    join_sources(source)
    return mutator.mutants


def is_in_handler(protocol: str, mutant: Mutant) -> bool:
    """False for the monitors and the checks of a configuration, which the gallery keeps in the same header."""
    lines = (original_of(protocol) / mutant.file).read_text().splitlines()
    above = "\n".join(lines[: mutant.line]).rsplit("\n};", 1)[-1]
    return not (
        mutant.file.endswith(".hpp") and re.search(r"kProperties| validate\(", above)
    )


def violates(arguments: list[str], source: Path, out: Path, number: int = 0) -> bool:
    command = [
        PROGRAM,
        *arguments,
        f"--source={source}",
        f"--out={out}",
        f"--json={out}/{arguments[0]}.json",
    ]
    environment = {**os.environ, "MUTANT": str(number)}
    status = subprocess.run(
        [*command, "--threads=1", "--quiet"], env=environment, check=False
    ).returncode
    # A mutant with undefined behaviour may not fail twice. That is status 2, without a trace.
    if status not in (0, 1, 3) and not (status == 2 and number > 0):
        raise SystemExit(f"exit status {status}: {' '.join(command)}")
    return status == 1


def found_mutants(protocol: str, options: argparse.Namespace) -> Iterator[Found]:
    """In random order."""
    folder: Path = options.out / protocol

    def is_found(number: int) -> bool:
        out = folder / str(number)
        if not (out / "attacked").exists():
            attack = ["attack", *experiment_of(protocol), f"--effort={options.effort}"]
            violates(attack, folder / protocol, out, number)
            out.mkdir(exist_ok=True)
            (out / "attacked").touch()
        return (out / TRACE).exists()

    pool = [
        Found(protocol, number, mutant, folder / str(number))
        for number, mutant in enumerate(write_source(protocol, folder / protocol), 1)
        if is_in_handler(protocol, mutant)
    ]
    if is_found(0):
        raise SystemExit(f"{protocol} has a violation without any mutant")
    random.Random(1).shuffle(pool)
    tuned = TUNED.get(protocol, 0)
    pool = pool[:tuned] if options.group == "tuning" else pool[tuned:]
    random.Random(options.seed).shuffle(pool)
    return (one for one in pool if is_found(one.number))


def sampled_mutants(options: argparse.Namespace) -> Iterator[Found]:
    for protocol in options.protocols or GROUPS[options.group]:
        yield from islice(found_mutants(protocol, options), options.sample)


def explain(found: Found) -> tuple[str, int, int]:
    """The violated property, the number of functions that ran, and the rank of the mutated one, or 0."""
    source = found.folder.parent / found.protocol
    for name, text in mutated_texts(found.protocol, SingleMutator(chosen=found.number)):
        (source / (name + SHOWN)).write_text(text)
    violates(["replay", str(found.folder / TRACE)], source, found.folder, found.number)
    result = json.loads((found.folder / "replay.json").read_text())
    explanation = result.get("explanations", [{}])[0]
    ranks = (
        rank
        for rank, suspect in enumerate(explanation.get("suspects", []), 1)
        if suspect["file"] == found.mutant.file + SHOWN
        and suspect["function_lines"][0]
        <= found.mutant.line
        <= suspect["function_lines"][1]
    )
    return (
        explanation.get("property", ""),
        explanation.get("functions_run", 0),
        next(ranks, 0),
    )


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("protocols", nargs="*", help="instead of those of the group")
    parser.add_argument("--group", choices=GROUPS, default="held-out")
    parser.add_argument(
        "--sample", type=int, default=15, help="found mutants of each protocol"
    )
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--effort", default="0.15", help="as for parley attack")
    parser.add_argument("--out", type=Path, default=ROOT / "out/suspects")
    return parser.parse_args()


def main() -> None:
    options = parse_arguments()
    resource.setrlimit(resource.RLIMIT_DATA, (MOST_MEMORY, MOST_MEMORY))
    rows = csv.writer(sys.stdout, lineterminator="\n")
    rows.writerow(["protocol", "place", "change", "violated", "functions_run", "rank"])
    ranks = []
    by_chance = 0.0
    for found in sampled_mutants(options):
        violated, functions, rank = explain(found)
        place = f"{found.mutant.file}:{found.mutant.line}"
        rows.writerow(
            [
                found.protocol,
                place,
                found.mutant.change,
                violated,
                functions,
                rank or "",
            ]
        )
        sys.stdout.flush()
        ranks.append(rank)
        by_chance += TOP / max(TOP, functions)
    print(
        f"of {len(ranks)} mutants, {ranks.count(1)} are first and {sum(0 < rank <= TOP for rank in ranks)} among the"
        f" first {TOP}; guessing among the functions that ran would give {by_chance:.0f}",
        file=sys.stderr,
    )


if __name__ == "__main__":
    main()
