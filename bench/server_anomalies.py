#!/usr/bin/env python3
"""Measures how soon `attack --servers --virtual-time` finds known anomalies, and whether their controls stay quiet.

bench/server_anomalies.py build/parley [--seeds 1,2,3] [--effort CPU_SECONDS] [--old-etcd PROGRAM]
                          [--new-nats PROGRAM] [--replay] [CASE...]
"""

import argparse
import json
import os
import subprocess
from itertools import pairwise
from pathlib import Path

EXAMPLES = Path(__file__).resolve().parent.parent / "examples" / "servers"
# The example and its options, and the property that should break. {old} is etcd 3.4.16, and {new} NATS 2.15.1.
CASES = {
    "etcd-stale": ("etcd", "linearizability"),
    "etcd-lost-write": ("etcd --node-count 1 --set etcd={old}", "linearizability"),
    "etcd-torn-start": ("etcd --node-count 1", "servers_stay_up"),
    "etcd-serializable": ("etcd --set reads=serializable", "linearizability"),
    "etcd-lock": ("etcd_lock", "mutual_exclusion"),
    "nats-power": ("nats", "durability"),
    "redis-failover": ("redis", "durability"),
    "redis-cluster": ("redis_cluster", "durability"),
    "patroni": ("patroni", "durability"),
    "redis-everysec": ("redis --node-count 1 --set fsync=everysec", "durability"),
    "zookeeper-local": ("zookeeper", "linearizability"),
    "control-etcd-old": ("etcd --set etcd={old} --nemesis freeze,partition --latency 20", ""),
    "control-etcd-single": ("etcd --node-count 1 --nemesis power", ""),
    "control-etcd-lock": ("etcd_lock --nemesis none", ""),
    "control-nats": ("nats --set nats={new} --nemesis kill", ""),
    "control-redis": ("redis --node-count 1", ""),
    "control-zookeeper": ("zookeeper --set reads=ordered", ""),
}


def replay(parley: str, example: str, words: list[str], out: Path) -> str:
    """The finding holds every option but the variables."""
    command = [parley, "replay", str(out / "servers-counterexample.faults.json"), "--quiet", "--out", str(out)]
    command += ["--servers", str(EXAMPLES / f"{example}.json"), "--json", str(out / "replay.json")]
    command += [f"--set={value}" for option, value in pairwise(words) if option == "--set"]
    if subprocess.run(command, check=False).returncode == 2:
        raise SystemExit(2)
    return str(json.loads((out / "replay.json").read_text())["replay"])


def measure(given: argparse.Namespace, name: str, seed: int) -> None:
    """Goes on with another campaign after a finding of another property."""
    options, wanted = CASES[name]
    example, *words = [word.format(old=given.old_etcd, new=given.new_nats) for word in options.split()]
    spent, runs, others, found = 0.0, 0, set(), "not found" if wanted else "control"
    for campaign in range(1000):
        out = Path(given.out) / f"{name}-{seed}-{campaign}"
        command = [given.parley, "attack", "--servers", EXAMPLES / f"{example}.json", "--virtual-time", *words]
        command += ["--seed", seed + 1000 * campaign, "--effort", given.effort - spent, "--threads", 1, "--quiet"]
        command += ["--out", out, "--json", out / "result.json", *([] if wanted else ["--keep-going"])]
        if subprocess.run([str(word) for word in command], check=False).returncode == 2:
            raise SystemExit(2)
        result = json.loads((out / "result.json").read_text())
        metrics = result["metrics"]
        spent, runs = spent + metrics["cpu_seconds"], runs + int(metrics["runs"])
        others |= {(one["property"], one["verdict"]) for one in result["verdicts"] if one["verdict"] != "holds"}
        if (wanted, "violated") in others:
            others.remove((wanted, "violated"))
            found = f"found, {metrics['shrunk_faults']:.0f} faults, replay {metrics['replay_cpu_seconds']:.1f} CPU s"
            if given.replay:
                found += ", " + replay(given.parley, example, words, out)
        if found.startswith("found") or spent + 0.1 >= given.effort:
            break
    print(f"{name} seed {seed}: {runs} runs, {spent:.1f} CPU s, {found}; also {sorted(others)}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parley")
    parser.add_argument("cases", nargs="*", default=list(CASES))
    parser.add_argument("--seeds", default="1,2,3")
    parser.add_argument("--effort", type=float, default=120)
    parser.add_argument("--old-etcd", default="etcd-3.4.16")
    parser.add_argument("--new-nats", default="nats-server-2.15.1")
    parser.add_argument("--replay", action="store_true", help="say whether each finding replays exactly")
    parser.add_argument("--out", default="out/server_anomalies")
    given = parser.parse_intermixed_args()
    os.environ.setdefault("PARLEY_DATE", "2023-11-14T22:30:00Z")  # so that a seed gives the same runs on any day
    for name in given.cases:
        for seed in given.seeds.split(","):
            measure(given, name, int(seed))


if __name__ == "__main__":
    main()
