#!/usr/bin/env python3
"""Measures what each move of the search is worth on the flaws of docs/flaws.md, by turning it off."""

import argparse
import csv
import re
import statistics

from flaws import GALLERY, Row, attack, print_cells
from measure import ROOT


def steps_to_find(program: str, rows: list[Row], seeds: int, arguments: list[str]) -> list[float | None]:
    runs = (attack(program, row, "flawed", ["--seed", str(seed + 1), *arguments]) for row in rows for seed in range(seeds))
    return [finding.steps if finding else None for finding in runs]


def main() -> None:
    moves = re.findall(r'MoveKind\{"(\w+)"', (ROOT / "checker/campaign/model/odds.cpp").read_text())
    rows = list(csv.DictReader((GALLERY / "flaws.csv").read_text().splitlines()))
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--moves", nargs="+", choices=moves, default=moves, metavar="NAME", help="%(choices)s")
    parser.add_argument("--flaws", nargs="+", choices=[row["name"] for row in rows], metavar="NAME", help="%(choices)s")
    parser.add_argument("--seeds", type=int, default=10, help="campaigns per flaw and move (10)")
    options = parser.parse_args()
    rows = [row for row in rows if (row["name"] in options.flaws if options.flaws else row["held_out"] == "false")]
    whole = steps_to_find(options.program, rows, options.seeds, [])
    print_cells(["Without", "Campaigns with a finding", "Steps, against the whole search"])
    print_cells(["---"] * 3)
    print_cells(["nothing", f"{sum(map(bool, whole))} of {len(whole)}", "1"])
    for move in options.moves:
        less = steps_to_find(options.program, rows, options.seeds, ["--set", f'attack/without=["{move}"]'])
        ratios = [after / before for before, after in zip(whole, less, strict=True) if before and after]
        factor = f"{statistics.geometric_mean(ratios):.2f}" if ratios else ""
        print_cells([move, f"{sum(map(bool, less))} of {len(less)}", factor])


if __name__ == "__main__":
    main()
