#!/usr/bin/env python3
"""Runs a long campaign on each route, all at once, and compares its first quarter with its last.

bench/long_campaigns.py build/parley [--minutes 20] [ROUTE...]
"""

import argparse
import json
import os
import subprocess
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

EXAMPLES = Path(__file__).resolve().parent.parent / "examples"
NODES = "--bin python/glomers.py -w broadcast --nemesis partition"
SERVERS = "--servers servers/starter/servers.json --node-count 1 --set sync=never"
ROUTES = {
    "protocol": "raft.json",
    "bin-real": NODES + " --time-limit 3 --recovery-time 6",
    "bin-virtual": NODES + " --virtual-time --rate 10",
    "servers-real": SERVERS,
    "servers-virtual": SERVERS + " --virtual-time",
}


class Sample(NamedTuple):
    runs: int
    cpu_seconds: float
    memory_mib: float
    disk_mib: float


def cpu_seconds(process: str) -> float:
    """With all its descendants."""
    try:
        fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
        children = " ".join(file.read_text() for file in Path(f"/proc/{process}/task").glob("*/children"))
    except OSError:
        return 0
    return sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK") + sum(map(cpu_seconds, children.split()))


def sample(process: int, out: Path, runs: int) -> Sample:
    pages = int(Path(f"/proc/{process}/statm").read_text().split()[1])
    kib = int(subprocess.run(["du", "-sk", out], capture_output=True, check=False).stdout.split()[0])
    return Sample(runs, cpu_seconds(str(process)), pages * os.sysconf("SC_PAGESIZE") / 2**20, kib / 1024)


def describe(part: list[Sample]) -> str:
    rate = (part[-1].runs - part[0].runs) / (part[-1].cpu_seconds - part[0].cpu_seconds)
    memory, disk = max(one.memory_mib for one in part), max(one.disk_mib for one in part)
    return f"{rate:.3g} runs per CPU second, {memory:.0f} MiB of memory, {disk:.1f} MiB on disk"


def measure(parley: Path, route: str, seconds: float) -> str:
    with tempfile.TemporaryDirectory() as out:
        options = f"{ROUTES[route]} --budget 1000000000 --keep-going --threads 1 --quiet --timeout {seconds}"
        process = subprocess.Popen([parley, "attack", *options.split(), "--out", out], cwd=EXAMPLES)
        journal, begun = Path(out, "campaign.journal"), time.monotonic()
        samples: dict[int, tuple[float, Sample]] = {}
        while process.poll() is None:
            if journal.exists() and (runs := json.loads(journal.read_text())["total"]["runs"]) not in samples:
                samples[runs] = (time.monotonic() - begun) / seconds, sample(process.pid, Path(out), runs)
            time.sleep(1)
    first, last = ([one for at, one in samples.values() if start <= at < start + 0.25] for start in (0, 0.75))
    if min(len(first), len(last)) < 2:
        return f"{route}: exit {process.returncode}, with too few runs to compare"
    return (
        f"{route}: exit {process.returncode}, {last[-1].runs} runs in {last[-1].cpu_seconds:.0f} CPU seconds\n"
        f"  first quarter: {describe(first)}\n  last quarter:  {describe(last)}"
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parley", type=Path)
    parser.add_argument("routes", nargs="*", default=list(ROUTES))
    parser.add_argument("--minutes", type=float, default=20)
    given = parser.parse_intermixed_args()
    with ThreadPoolExecutor(len(given.routes)) as pool:
        for text in pool.map(lambda route: measure(given.parley.resolve(), route, 60 * given.minutes), given.routes):
            print(text)


if __name__ == "__main__":
    main()
