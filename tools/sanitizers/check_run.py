#!/usr/bin/env python3
"""check_run.py FOLDER: fails if a sanitizer has reported anything, in a file of its own or in a test's output.

A test need not notice that one of the processes it started has ended with a report. Such a test loses its mark
"passed" here, so that a resumed run takes it again.
"""

import re
import sys
from pathlib import Path

FINDING = re.compile(r"(?:ERROR|FATAL|SUMMARY|WARNING): \w+Sanitizer.*|: runtime error: .*|Sanitizer.* fa(?:tal|iled)")


def main(folder: Path) -> int:
    tests = list(folder.glob("*/output.log"))  # tools/run_test.sh makes a folder for each test
    if not tests:
        print("no test has run")
        return 1
    findings = {
        file: found[0]
        for file in sorted(folder.glob("*/*"))
        if (found := FINDING.search(file.read_text(errors="replace")))
    }
    for file, finding in findings.items():
        print(f"{file}: {finding}")
        file.with_name("passed").unlink(missing_ok=True)
    passed = sum(test.with_name("passed").exists() for test in tests)
    print(f"{len(findings)} reports; {passed} of the {len(tests)} tests that started have passed")
    return 1 if findings else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])) if len(sys.argv) == 2 else __doc__)
