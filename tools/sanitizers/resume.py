#!/usr/bin/env python3
"""resume.py FOLDER: marks each test that CTest has passed and that left no report, so that tools/run_test.sh skips it.

The output of the other tests moves to FOLDER/earlier, because a rare report may not come again.
"""

import re
import sys
import tempfile
from pathlib import Path

from check_run import findings_of, tests_in

RESULT = re.compile(r"^[ \d/]*Test +#\d+: (\S+) \.* *(\S+)", re.MULTILINE)


def main(folder: Path) -> int:
    log, earlier = folder / "ctest.log", folder / "earlier"
    earlier.mkdir(parents=True, exist_ok=True)
    results = RESULT.findall(log.read_text(errors="replace")) if log.exists() else []
    for test in tests_in(folder):
        verdicts = {verdict for name, verdict in results if name.replace("/", ".") == test.name}
        if (verdicts == {"Passed"} or (test / "passed").exists()) and not findings_of(test):
            (test / "passed").touch()
        else:
            test.rename(tempfile.mkdtemp(prefix=f"{test.name}.", dir=earlier))
    log.unlink(missing_ok=True)
    print(f"Resuming: {len(tests_in(folder))} tests have passed, and do not run again")
    return 0


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1])) if len(sys.argv) == 2 else __doc__)
