"""One caller puts a key, deletes it, and compacts up to the delete. Revisions must only rise."""

from itertools import pairwise

from etcd_watch_workload import changes
from parley_workload import Operation, Request, Turn, Violation


def generate(turn: Turn) -> Request:
    for last in changes(turn.history[-1:]):
        return ("delete", {"key": 0}) if last.name == "put" else ("compact", {"revision": last.result})
    return "put", {"key": 0, "value": turn.number}


def check_revisions_rise(history: list[Operation]) -> None:
    for one, later in pairwise(changes(history)):
        if one.precedes(later) and later.result <= one.result:
            raise Violation(f"revision {later.result} follows {one.result}", one, later)
