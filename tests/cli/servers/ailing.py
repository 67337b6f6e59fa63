"""A client that plays its server too: `ailing.py INDEX AILMENT...`, with an ailment for each node.

Most ailments begin after seven seconds. Only the set is common to all nodes.
"""

import itertools
import sys
import time
from pathlib import Path

from parley_client import Refused, run

ailment = sys.argv[2 + int(sys.argv[1])]
onset = time.monotonic() + 7
values = {}
requests = itertools.count()
if ailment == "untraceable":
    ailment = "absent" if "/run/parley/preload" in Path("/proc/self/maps").read_text() else "well"


def admit(is_update):
    if time.monotonic() < onset:
        refuses = ailment in ("absent", "late")
    else:
        refuses = ailment in ("absent", "silent") or (ailment == "read-only" and is_update)
    if refuses or (ailment == "full" and next(requests) > 1200):
        time.sleep(0 if refuses else 0.5)  # or a preload would go on at full speed
        raise Refused(ailment)


class Client:
    def read(self, key):
        admit(False)
        return values.get(key)

    def write(self, key, value):
        admit(True)
        values[key] = value

    def txn(self, txn):
        admit(any(step[0] == "w" for step in txn))
        for step in txn:
            step[2] = values[step[1]] = step[2] if step[0] == "w" else values.get(step[1])
        return {"txn": txn}

    def add(self, element):
        admit(True)
        Path(str(element)).touch()

    def elements(self):
        admit(False)
        reads = values["reads"] = values.get("reads", 0) + 1
        if ailment == "forgetful" and reads > 1:
            raise Refused(ailment)
        return [] if ailment in ("forgetful", "lagging") and reads < 3 else [file.name for file in Path().iterdir()]

    def acquire(self, owner):
        return (ailment == "well" or time.monotonic() < onset) and values.setdefault("owner", owner) == owner

    def release(self, _owner):
        del values["owner"]


run(lambda *_: Client())
