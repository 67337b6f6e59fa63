#!/usr/bin/env python3
"""Attacks a seeded sample of mechanical mutants, and prints one CSV row for each."""

import argparse
import csv
import random
import sys
from pathlib import Path

from campaign import ROOT, attack, copy_protocol, generic_strategies
from operators import Mutant, Mutator

PROTOCOLS = ["raft", "pbft", "hotstuff", "htlc_network"]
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


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("protocols", nargs="*", default=PROTOCOLS)
    parser.add_argument("--sample", type=int, default=38, help="mutants of each protocol")
    parser.add_argument("--only", type=int, nargs="+", help="these mutants instead of a sample")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--effort", default="10", help="as for parley attack")
    parser.add_argument("--out", type=Path, default=ROOT / "out/mutants")
    options = parser.parse_args()
    rows = csv.writer(sys.stdout, lineterminator="\n")
    rows.writerow(["protocol", "mutant", "place", "change", "violated", "cpu_seconds"])
    for name in options.protocols:
        source = copy_protocol(name, options.out)
        mutants = plant_mutants(source)
        arguments = [*generic_strategies(name), "--seed", str(options.seed)]
        if attack(source, [*arguments, "--effort", "0.5"], {"MUTANT": "0"}).violated:
            raise SystemExit(f"{name} has a violation without any mutant")
        print(f"{name}: {len(mutants)} mutants", file=sys.stderr)
        drawn = random.Random(f"{options.seed} {name}").sample(range(1, len(mutants) + 1), len(mutants))
        for number in options.only or sorted(drawn[: options.sample]):
            mutant = mutants[number - 1]
            outcome = attack(source, [*arguments, "--effort", options.effort], {"MUTANT": str(number)})
            place = f"{mutant.file}:{mutant.line}"
            rows.writerow([name, number, place, mutant.change, " ".join(outcome.violated), f"{outcome.cpu_seconds:.1f}"])
            sys.stdout.flush()


if __name__ == "__main__":
    main()
