#!/usr/bin/env python3
"""Compares `up` with `simulate`: families.py PROGRAM hosts|examples [PATTERN].

hosts     Two protocols of each family on four hosts whose round trips take 80 ms, with and without a fault. Verdicts must
          agree, medians be within 15 %, and closed forms hold where there are any. Needs root.
examples  The verdicts of each example that can be deployed, on this machine.
"""

import json
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, NamedTuple

from distant_hosts import set_apart
from namespace_hosts import NamespaceHosts

DELAY_MS = 40
TICK_MS = 2
TOLERANCE = 0.15
Json = dict[str, Any]


class Point(NamedTuple):
    protocol: str
    parameters: Json
    fault: Json
    delays: int | None = None  # of an operation without the fault
    messages: int | None = None  # likewise


def crash(process: int, tick: int) -> Json:
    return {"crashes": [{"process": process, "at_tick": tick}]}


def pause(process: int) -> Json:
    return {"pauses": [{"process": process, "from_tick": 30, "until_tick": 130}]}


PAYMENTS = {"payers": 1, "payments": 9, "deposit": 100}
POINTS = [
    Point("bracha", {}, crash(3, 10), 3, 3 + 2 * 4 * 3),
    Point("hashed_bracha", {"payloads": 5}, crash(3, 10), 3, 5 * (3 + 2 * 4 * 3)),
    Point("paxos", {"proposers": 1, "retry_ticks_min": 500, "retry_ticks_max": 600}, crash(3, 10)),
    Point("pbft", {"clients": 1, "operations": 9}, crash(3, 10), 4),
    Point("htlc_network", PAYMENTS | {"routers": 1, "liquidity": 100, "block_ticks": 400, "lifetime": 6}, pause(0)),
    Point("hyperedge", PAYMENTS | {"patience_ticks": 2000, "answer_ticks": 400}, pause(2)),
    Point("bully", {"answer_ticks": 80}, crash(3, 250), 2),
    Point("ring_election", {"algorithm": "chang_roberts"}, pause(1)),
]


def run(command: list[str], experiment: Json | Path, wrap: Callable[[list[str]], list[str]] = list) -> Json:
    with tempfile.TemporaryDirectory() as folder:
        file = experiment if isinstance(experiment, Path) else Path(folder, "experiment.json")
        if file is not experiment:
            file.write_text(json.dumps(experiment))
        words = [*command, str(file), "--out", f"{folder}/out", "--json", "-"]
        done = subprocess.run(wrap(words), capture_output=True, text=True, check=False)
    if done.returncode == 2:
        sys.exit(done.stderr)
    return dict(json.loads(done.stdout))


def other_verdicts(real: Json, simulated: Json) -> list[str]:
    ours, theirs = ({one["property"]: one["verdict"] for one in result["verdicts"]} for result in (real, simulated))
    for one in simulated["verdicts"]:
        # One real run need not witness what only some simulated ones do.
        share = re.fullmatch(r"in (\d+) of (\d+) runs", one.get("note", ""))
        if share and share[1] != share[2] and ours.get(one["property"]) == "unknown":
            print(f"{one['property']} is not witnessed; the simulator shows it {share[0]}")
            del ours[one["property"]]
    return [name for name in ours | theirs if ours.get(name, "holds") != theirs.get(name, "holds")]


def on_hosts(program: str, pattern: str) -> Iterator[tuple[str, list[str]]]:
    matrix = [[1 if row == column else DELAY_MS // TICK_MS for column in range(4)] for row in range(4)]
    network = {"scheduler": "events", "latency": {"type": "regions", "matrix": matrix}}
    with NamespaceHosts(4) as rig:
        hosts = set_apart(rig, 2 * DELAY_MS / 1000)
        for point in (one for one in POINTS if re.search(pattern, one.protocol)):
            plans: list[Json] = [{}, point.fault]
            for faults in plans:
                experiment = {"protocol": point.protocol, "n": 4, "t": int(point.protocol != "ring_election")}
                experiment |= {"parameters": point.parameters, "faults": faults}
                experiment["deploy"] = {"tick_ms": TICK_MS, "seconds": 30}
                real = run([program, "up", f"--hosts={hosts}"], experiment, rig.beside)
                simulated = run([program, "simulate"], experiment | {"network": network})
                medians = [real["metrics"]["latency_ms_p50"], real["metrics"]["simulated_latency_ms_p50"]]
                medians += [simulated["metrics"]["latency_p50"] * TICK_MS]
                medians += [point.delays * DELAY_MS] if point.delays and not faults else []
                counts = [real["metrics"]["sent"], simulated["metrics"]["sent"]]
                counts += [point.messages] if point.messages and not faults else []
                wrong = other_verdicts(real, simulated)
                wrong += ["median"] if max(medians) > (1 + TOLERANCE) * min(medians) else []
                wrong += ["messages"] if point.messages and len(set(counts)) > 1 else []
                yield f"{point.protocol} {list(faults)}: {medians} ms, {counts} messages", wrong


def examples(program: str, pattern: str) -> Iterator[tuple[str, list[str]]]:
    for file in sorted(Path(__file__).resolve().parents[1].glob("examples/*.json")):
        if re.search(pattern, file.stem) and "deploy" in json.loads(file.read_text()):
            yield file.stem, other_verdicts(run([program, "up"], file), run([program, "simulate", "--runs=20"], file))


def main() -> int:
    compare = {"hosts": on_hosts, "examples": examples}[sys.argv[2]]
    differences = 0
    for text, wrong in compare(str(Path(sys.argv[1]).resolve()), "".join(sys.argv[3:])):
        print(text, f"DIFFERS in {', '.join(wrong)}" if wrong else "agrees", flush=True)
        differences += len(wrong)
    return int(differences > 0)


if __name__ == "__main__":
    sys.exit(main())
