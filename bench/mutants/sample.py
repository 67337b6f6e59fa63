#!/usr/bin/env python3
"""Attacks a seeded sample of mechanical mutants, and prints one CSV row for each."""

import argparse
import csv
import hashlib
import random
import sys
from collections import Counter
from pathlib import Path

from campaign import ROOT, attack, copy_protocol, generic_strategies
from operators import Mutant, Mutator

PROTOCOLS = ["raft", "pbft", "hotstuff", "htlc_network"]
MOST_CPU_SECONDS = 15  # with shrinking
SURVIVORS = Path(__file__).with_name("survivors.csv")
NOT_HANDLERS = {"alphabet", "attacks", "invariants", "two_branches"}
SWITCH = """#pragma once
#include <cstdlib>
inline const int chosen_mutant = std::atoi(std::getenv("MUTANT"));
#define MUTANT(number) (chosen_mutant == (number))
"""


def plant_mutants(source: Path) -> list[Mutant]:
    mutator = Mutator()
    for file in sorted(source.glob("*.[ch]pp")):
        if file.stem not in NOT_HANDLERS:
            text = file.read_text()
            if (changed := mutator.mutate(file.name, text)) != text:
                file.write_text('#include "mutant.h"\n' + changed)
    (source / "mutant.h").write_text(SWITCH)
    return mutator.mutants


def names_of(mutants: list[Mutant]) -> list[str]:
    """A name for each mutant that edits elsewhere in the source leave as it is."""
    seen: Counter[tuple[str, str]] = Counter()
    names = []
    for mutant in mutants:
        seen[mutant.file, mutant.change] += 1
        text = f"{mutant.file} {mutant.change} {seen[mutant.file, mutant.change]}"
        names.append(hashlib.sha256(text.encode()).hexdigest()[:8])
    return names


def survivors_on_record() -> dict[tuple[str, str], dict[str, str]]:
    with SURVIVORS.open(newline="") as file:
        return {(row["protocol"], row["mutant"]): row for row in csv.DictReader(file)}


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("protocols", nargs="*", default=PROTOCOLS)
    parser.add_argument(
        "--sample", type=int, default=38, help="mutants of each protocol"
    )
    parser.add_argument("--only", nargs="+", help="these mutants instead of a sample")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--effort", default="10", help="as for parley attack")
    parser.add_argument(
        "--harmless-effort",
        default="0.5",
        help="for mutants that by survivors.csv can violate nothing",
    )
    parser.add_argument("--out", type=Path, default=ROOT / "out/mutants")
    return parser.parse_args()


def main() -> None:
    options = parse_arguments()
    on_record = survivors_on_record()
    tally: Counter[str] = Counter()
    rows = csv.writer(sys.stdout, lineterminator="\n")
    rows.writerow(
        ["protocol", "mutant", "place", "change", "result", "violated", "cpu_seconds"]
    )
    for protocol in options.protocols:
        source = copy_protocol(protocol, options.out)
        mutants = plant_mutants(source)
        numbers = {name: number for number, name in enumerate(names_of(mutants), 1)}
        arguments = [*generic_strategies(protocol), "--seed", str(options.seed)]
        if attack(source, [*arguments, "--effort", "0.5"], {"MUTANT": "0"}).violated:
            raise SystemExit(f"{protocol} has a violation without any mutant")
        drawn = sorted(
            numbers, key=lambda name: random.Random(f"{options.seed} {name}").random()
        )[: options.sample]
        for name in sorted(
            numbers.keys() & (options.only or drawn), key=numbers.__getitem__
        ):
            mutant = mutants[numbers[name] - 1]
            is_harmless = on_record.get((protocol, name), {}).get("harm") in (
                "none",
                "service",
            )
            effort = options.harmless_effort if is_harmless else options.effort
            outcome = attack(
                source, [*arguments, "--effort", effort], {"MUTANT": str(numbers[name])}
            )
            result = "harmless" if is_harmless else "survived"
            if outcome.violated:
                result = (
                    "found" if outcome.cpu_seconds <= MOST_CPU_SECONDS else "found late"
                )
            tally[result] += 1
            row = [
                protocol,
                name,
                f"{mutant.file}:{mutant.line}",
                mutant.change,
                result,
                " ".join(outcome.violated),
            ]
            rows.writerow([*row, f"{outcome.cpu_seconds:.1f}"])
            sys.stdout.flush()
    print(
        ", ".join(f"{count} {result}" for result, count in tally.items()),
        file=sys.stderr,
    )


if __name__ == "__main__":
    main()
