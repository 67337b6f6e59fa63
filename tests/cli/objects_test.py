"""`parley check` on sets and locks, against oracles that share nothing with it. The argument is the program."""

import itertools
import json
import random
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PARLEY = sys.argv.pop(1)


def interleave(rng, processes):
    """Each process is a list of (function, argument, outcome, result)."""
    queues = [
        [event for f, asked, outcome, got in calls for event in ((who, "invoke", f, asked), (who, outcome, f, got))]
        for who, calls in enumerate(processes)
    ]
    events = []
    while queues := [queue for queue in queues if queue]:
        events.append(rng.choice([queues[0], rng.choice(queues)]).pop(0))
    return events


def lock_history(rng):
    def process():
        acquire = ("acquire", None, rng.choice(["ok", "ok", "ok", "fail", "info"]), None)
        releases = acquire[2] == "ok" and rng.random() < 0.9
        return [acquire] + [("release", None, rng.choice(["ok", "info"]), None)] * releases

    return interleave(rng, [process() for _ in range(3)])


def lock_oracle(events):
    """Looks for a linearization. An unanswered release can come last, so it may as well happen."""
    returned = {(who, f): at for at, (who, kind, f, _) in enumerate(events) if kind == "ok"}
    invoked = {(who, f): at for at, (who, kind, f, _) in enumerate(events) if kind == "invoke"}
    holders = [who for who, f in returned if f == "acquire"]
    if len(holders) < 2:
        return {"mutual_exclusion": "unknown"}
    for order in itertools.permutations(holders):
        calls = [(who, f) for who in order for f in ("acquire", "release")][:-1]
        pairs = itertools.combinations(calls, 2)
        if all(call in invoked for call in calls) and all(invoked[a] < returned.get(b, 99) for a, b in pairs):
            return {"mutual_exclusion": "holds"}
    return {"mutual_exclusion": "violated"}


def set_history(rng):
    adds = [[("add", element, rng.choice(["ok", "ok", "fail", "info"]), element)] for element in range(3)]
    reads = [[("read", None, rng.choice(["ok", "ok", "fail"]), rng.sample(range(3), rng.randrange(4)))] for _ in "ab"]
    return interleave(rng, adds + reads)


def set_oracle(events):
    refused = {value for _, kind, f, value in events if (kind, f) == ("fail", "add")}
    possible, certain, began, reads = set(), set(), {}, []
    for at, (who, kind, f, value) in enumerate(events):
        if f == "add" and value not in refused:
            (certain if kind == "ok" else possible).add(value)
        if (kind, f) == ("invoke", "read"):
            began[who] = at, set(certain)
        if (kind, f) == ("ok", "read"):
            reads.append((*began[who], set(value), set(value) <= possible))
    if not reads:
        return {"validity": "unknown", "durability": "unknown"}
    _, due, got, _ = max(reads)
    return {
        "validity": "holds" if all(read[3] for read in reads) else "violated",
        "durability": "unknown" if not due else "holds" if due <= got else "violated",
    }


def check(histories):
    with tempfile.TemporaryDirectory() as folder:
        for number, events in enumerate(histories):
            objects = [dict(zip(("process", "type", "f", "value", "time"), event, strict=False)) for event in events]
            Path(folder, str(number)).write_text("\n".join(map(json.dumps, objects)))
        words = [PARLEY, "check", *map(str, range(len(histories))), "--json", "result", "--quiet"]
        done = subprocess.run(words, cwd=folder, capture_output=True, text=True, check=False)
        if done.returncode == 2:
            return done.stderr
        return {one["property"]: one["verdict"] for one in json.loads(Path(folder, "result").read_text())["verdicts"]}


class Objects(unittest.TestCase):
    def test_verdicts_match_the_oracles(self):
        for generate, oracle, properties in ((lock_history, lock_oracle, 1), (set_history, set_oracle, 2)):
            histories = [generate(random.Random(seed)) for seed in range(1000)]
            expected = [(n, *verdict) for n, events in enumerate(histories) for verdict in oracle(events).items()]
            self.assertEqual(check(histories), {f"{n}:{name}": verdict for n, name, verdict in expected})
            self.assertEqual(len({one[1:] for one in expected}), 3 * properties)

    def test_final_reads_that_begin_together_are_all_judged(self):
        for first, second, verdict in (([], [1], "violated"), ([1], [], "violated"), ([1], [1], "holds")):
            events = [(0, "invoke", "add", 1, 1), (0, "ok", "add", 1, 2)]
            for who, got in enumerate((first, second)):
                events += [(who, "invoke", "read", None, 3), (who, "ok", "read", got, 4)]
            self.assertEqual(check([events, events])["0:durability"], verdict)

    def test_other_workloads_are_refused(self):
        add = [(0, "invoke", "add", 1), (0, "ok", "add", 1)]
        for events, error in (
            ([*add, (0, "invoke", "read", None), (0, "ok", "read", 1)], "line 4: expected a read of a set"),
            ([*add, (0, "invoke", "remove", 1)], "line 3: expected :add or :read"),
            ([(0, "invoke", "add", [1, 2])], "found a key"),
            ([(0, "invoke", "acquire", "a"), (1, "invoke", "acquire", "b")], "several locks"),
            ([(0, "ok", "acquire", None)], "expected an :invoke"),
        ):
            self.assertIn(error, check([events]))


unittest.main()
