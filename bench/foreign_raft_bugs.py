#!/usr/bin/env python3
"""Seeds bugs into copies of examples/python/raft.py; finds, shrinks and replays each.

bench/foreign_raft_bugs.py build/parley [--seed N] [BUG...]
"""

import argparse
import json
import subprocess
import sys
import tempfile
from pathlib import Path

RAFT = Path(__file__).resolve().parent.parent / "examples/python/raft.py"

# Each replaces one piece of text.
BUGS = {
    "forgets_vote": ('        self.persist("vote", vote)\n', ""),
    "elects_stale_log": (" and is_up_to_date:", ":"),
    "counts_old_votes": (
        'if self.is_current(message) and self.role == "candidate":',
        'self.is_current(message)\n        if self.role == "candidate":',
    ),
    "commits_unmatched_entries": ('message.body["commit"], index)', 'message.body["commit"], len(self.log) - 1)'),
    "reads_locally": (
        "self.append([self.term, request.src, request.body])",
        """if request.body["type"] == "read" and self.log[self.commit][0] == self.term:
            return self.reply(request, **self.execute(request.body))
        self.append([self.term, request.src, request.body])""",
    ),
    "truncates_matching_entries": (" and self.log[index][0] != entry[0]:", ":"),
    "commits_old_terms": ("if self.log[index][0] == self.term:", "if True:"),
}


def measure(parley: str, bug: str, seed: int, seconds: int, folder: Path) -> bool:
    old, new = BUGS[bug]
    source = RAFT.read_text()
    if source.count(old) != 1:
        sys.exit(f"{bug}: expected {old!r} once in {RAFT}")
    node = folder / "node.py"
    node.write_text(source.replace(old, new))
    node.chmod(0o755)
    common = ["--bin", str(node), "--out", str(folder), "--json", str(folder / "result.json"), "--quiet"]
    test = ["--workload", "lin-kv", "--nemesis", "partition,duplicate,kill", "--time-limit", str(seconds)]
    status = subprocess.run([parley, "attack", *test, "--seed", str(seed), *common], check=False).returncode
    if status != 1:
        print(f"{bug}: not found (exit status {status})")
        return False
    found = json.loads((folder / "result.json").read_text())
    subprocess.run([parley, "replay", str(folder / "attack-counterexample.trace.jsonl"), *common], check=False)
    replayed = json.loads((folder / "result.json").read_text())
    violated, again = ([v["property"] for v in r["verdicts"] if v["verdict"] == "violated"] for r in (found, replayed))
    is_exact = "replay" not in again and violated[0] in again
    metrics = found["metrics"]
    print(
        f"{bug}: {violated[0]} in run {metrics['first_violation_run']:.0f}, {found['seconds']:.1f} s with shrinking, "
        f"{metrics['recorded_events']:.0f} to {metrics['shrunk_events']:.0f} events, "
        f"replay {'is exact' if is_exact else 'DIVERGES'}"
    )
    return is_exact


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parley")
    parser.add_argument("bugs", nargs="*", metavar="BUG", help=", ".join(BUGS))
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--time-limit", type=int, default=60)
    options = parser.parse_intermixed_args()
    if unknown := set(options.bugs) - set(BUGS):
        parser.error(f"unknown bug: {', '.join(sorted(unknown))}")
    results = []
    for bug in options.bugs or BUGS:
        with tempfile.TemporaryDirectory() as folder:
            results.append(measure(options.parley, bug, options.seed, options.time_limit, Path(folder)))
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
