#!/usr/bin/env python3
"""check_run.py FOLDER: fails if a sanitizer has reported anything, in a file of its own or in a test's output.

A test need not notice that one of the processes it started has ended with a report.
"""

import re
import sys
from pathlib import Path

FINDING = re.compile(r"(?:ERROR|FATAL|SUMMARY|WARNING): \w+Sanitizer.*|: runtime error: .*|Sanitizer.* fa(?:tal|iled)")


def main(folder: Path) -> int:
    if not any(folder.glob("*.log")):  # tools/run_test.sh writes one for each test
        print("no test has run")
        return 1
    findings = [
        f"{file}: {found[0]}"
        for file in sorted(folder.iterdir())
        if (found := FINDING.search(file.read_text(errors="replace")))
    ]
    print(f"{len(findings)} reports", *findings, sep="\n")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])) if len(sys.argv) == 2 else __doc__)
