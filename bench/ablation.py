#!/usr/bin/env python3
"""Measures what each move of the search is worth on the bugs of bench/search.py; see docs/search-benchmark.md.

Each campaign turns off a random few moves, so all campaigns count towards every move (a randomised factorial design).
"""

import argparse
import json
import math
import random
import re
import statistics
import sys
from dataclasses import dataclass

from flaws import CampaignError, print_cells
from measure import ROOT
from search import Target, add_target_options, chosen_targets, seconds_to_find

CHANCE_OFF = 1 / 8  # with many moves off at once, the search would no longer be the one in question
LEAST_SECONDS = 0.02  # shorter times are mostly start-up
MISS_FACTOR = 4  # a miss counts as a finding after so many times the effort


@dataclass(frozen=True)
class Trial:
    factors: set[str]
    excess: float  # the logarithm of its CPU time, less the mean for its bug


def try_target(target: Target, options: argparse.Namespace) -> list[Trial]:
    rng = random.Random(f"{target.name} {options.first_seed}")
    seconds_to_find(options.build, target, ["--budget=1"])  # keeps the compiler out of the times
    measured = []
    for seed in range(options.first_seed, options.first_seed + options.seeds):
        off = [move for move in options.moves if rng.random() < CHANCE_OFF]
        changes = {name: odds for name, *odds in options.change if rng.random() < 1 / 2}
        arguments = [f"--seed={seed}", f"--effort={options.effort}", f"--set=attack/without={json.dumps(off)}"]
        arguments += [f"--set=attack/odds/{setting}" for odds in changes.values() for setting in odds]
        seconds = min(seconds_to_find(options.build, target, arguments), MISS_FACTOR * options.effort)
        measured.append(({*off, *changes}, math.log(max(seconds, LEAST_SECONDS))))
    mean = statistics.mean(time for _, time in measured)
    return [Trial(factors, time - mean) for factors, time in measured]


def effect_cells(factor: str, trials: list[Trial]) -> list[str]:
    changed = [trial.excess for trial in trials if factor in trial.factors]
    others = [trial.excess for trial in trials if factor not in trial.factors]
    if min(len(changed), len(others)) < 2:
        return [factor, str(len(changed)), "too few campaigns", ""]
    effect = statistics.mean(changed) - statistics.mean(others)
    margin = 1.96 * math.sqrt(sum(statistics.variance(side) / len(side) for side in (changed, others)))
    low, middle, high = (f"{math.exp(value):.2f}" for value in (effect - margin, effect, effect + margin))
    return [factor, str(len(changed)), middle, f"{low} to {high}"]


def main() -> int:
    moves = re.findall(r'MoveKind\{"(\w+)"', (ROOT / "checker/campaign/model/odds.cpp").read_text())
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", metavar="BUILD", help="a program, or in quotes one with options of attack")
    parser.add_argument("--moves", nargs="*", choices=moves, default=moves, metavar="NAME", help="%(choices)s")
    parser.add_argument(
        "--change",
        nargs="+",
        action="append",
        default=[],
        metavar=("NAME", "GROUP/ODD=VALUE"),
        help="a further factor: these odds, in half the campaigns",
    )
    add_target_options(parser)
    options = parser.parse_args()
    try:
        targets = chosen_targets(parser, options, options.build)
        trials = [trial for target in targets for trial in try_target(target, options)]
    except (CampaignError, OSError) as error:
        print(error, file=sys.stderr)
        return 2
    print_cells(["Move off, or change", f"Campaigns of {len(trials)}", "Factor on the CPU time", "95% interval"])
    print_cells(["---"] * 4)
    for factor in [*options.moves, *(name for name, *_ in options.change)]:
        print_cells(effect_cells(factor, trials))
    return 0


if __name__ == "__main__":
    sys.exit(main())
