#!/usr/bin/env python3
"""check_run.py FOLDER: fails if a sanitizer has reported anything, in a file of its own or in a test's output.

A test need not notice that one of the processes it started has ended with a report.
"""

import re
import sys
from pathlib import Path

FINDING = re.compile(r"(?:ERROR|FATAL|SUMMARY|WARNING): \w+Sanitizer.*|: runtime error: .*|Sanitizer.* fa(?:tal|iled)")


def tests_in(folder: Path) -> list[Path]:
    """The folders that tools/run_test.sh has made, one for each test."""
    return sorted(log.parent for log in folder.glob("*/output.log"))


def findings_of(*tests: Path) -> list[str]:
    return [
        f"{file}: {found[0]}"
        for test in tests
        for file in sorted(test.iterdir())
        if (found := FINDING.search(file.read_text(errors="replace")))
    ]


def main(folder: Path) -> int:
    tests = tests_in(folder)
    if not tests:
        print("no test has run")
        return 1
    if earlier := findings_of(*tests_in(folder / "earlier")):
        print(f"{len(earlier)} reports from before the run was resumed, which do not count", *earlier, sep="\n")
    findings = findings_of(*tests)
    print(f"{len(findings)} reports", *findings, sep="\n")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])) if len(sys.argv) == 2 else __doc__)
