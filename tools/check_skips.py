#!/usr/bin/env python3
"""check_skips.py LOG LIST: fails if CTest's log has a skipped case that the list does not expect."""

import re
import sys
from collections.abc import Iterator
from pathlib import Path


def reasons_in(output: str) -> Iterator[str]:
    """Both frameworks end with a count of their skipped cases, so one that gives no reason is noticed too."""
    named = re.findall(r"^Skipped \S+: (.*)$", output, re.MULTILINE)
    named += re.findall(r"\bskipped ['\"](.*)['\"]$", output, re.MULTILINE)
    yield from named
    counts = re.findall(r"^(?:\[  SKIPPED \] |OK \(.*skipped=)(\d+)", output, re.MULTILINE)
    if sum(map(int, counts)) > len(named):
        yield "no reason was printed"


def main(log: Path, listed: Path) -> int:
    _, *parts = re.split(r"^\d+/\d+ Test: (.*)$", log.read_text(errors="replace"), flags=re.MULTILINE)
    if not parts:
        print(f"{log}: expected the log of a run of CTest, found no test", file=sys.stderr)
        return 2
    skips = {f"{test}: {reason}" for test, output in zip(parts[::2], parts[1::2]) for reason in reasons_in(output)}
    unexpected = sorted(skips - set(listed.read_text().splitlines()))
    for skip in unexpected:
        print(f"skipped, but not listed in {listed}: {skip}", file=sys.stderr)
    return 1 if unexpected else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), Path(sys.argv[2])) if len(sys.argv) == 3 else __doc__)
