#!/usr/bin/env python3
"""check_run.py FOLDER SECONDS: the verdict on tests under a sanitizer, from its reports and CTest's results.xml."""

import re
import sys
import textwrap
from pathlib import Path
from xml.etree import ElementTree

FINDING = re.compile(r"(?:ERROR|FATAL|SUMMARY|WARNING): \w+Sanitizer.*|: runtime error: .*|Sanitizer.* fa(?:tal|iled)")
FAILED_CASE = re.compile(r": Failure$|(?:^|\.\.\. )(?:FAIL|ERROR)$|^[.s]*[EF][.sEF]*$", re.MULTILINE)


def outcome(test: ElementTree.Element, folder: Path, limit: float) -> str:
    """A test that reached the time limit counts for what it did until then."""
    log = folder / f"{test.attrib['name'].replace('/', '.')}.log"  # by tools/run_test.sh
    output = log.read_text(errors="replace") if log.exists() else test.findtext("system-out", "")
    if FINDING.search(output):
        return "failed"
    if test.get("status") == "run":
        return "passed"
    if float(test.get("time", "0")) < limit or FAILED_CASE.search(output):
        return "failed"
    return "cut short"


def main(folder: Path, limit: float) -> int:
    names: dict[str, list[str]] = {"passed": [], "cut short": [], "failed": []}
    for test in ElementTree.parse(folder / "results.xml").iter("testcase"):
        names[outcome(test, folder, limit)].append(test.attrib["name"])
    print(f"{len(names['passed'])} passed")
    for kind in ("cut short", "failed"):
        print(textwrap.fill(f"{len(names[kind])} {kind}: {' '.join(sorted(names[kind]))}", 120).rstrip(":"))
    # A test need not notice that one of the processes it started has ended with a report.
    findings = [
        f"{report}: {found[0]}"
        for report in sorted(folder.glob("report.*"))
        if (found := FINDING.search(report.read_text(errors="replace")))
    ]
    print(f"{len(findings)} reports", *findings, sep="\n")
    return 1 if findings or names["failed"] or not names["passed"] else 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), float(sys.argv[2])) if len(sys.argv) == 3 else __doc__)
