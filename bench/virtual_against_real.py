#!/usr/bin/env python3
"""Tests the same nodes in real and in virtual time, and prints what each mode finds, with its CPU seconds.

    bench/virtual_against_real.py build/parley [--list FILE] [--modes virtual] [--seconds 4] [NAME...]

The nodes are those of the tests, as they are and with seeded bugs. A line of FILE is `NAME PROGRAM OPTION...`.
"""

import argparse
import json
import resource
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
DATA = ROOT / "tests/cli/foreign/data"
GLOMERS = ROOT / "examples/python/glomers.py"
PLAIN, LONE, PRIMARY = (DATA / f"{name}_node.py" for name in ("plain", "lone", "primary"))

# By workload: a correct node, its options, and its bugs as replacements.
NODES: dict[str, tuple[Path, str, dict[str, tuple[str, str]]]] = {
    "echo": (LONE, "real --node-count 1", {
        "truncates": ('body["echo"]}', 'body["echo"][:14]}'),
        "drops": ('body["echo"]}', 'body["echo"]} if body["msg_id"] != 40 else {"in_reply_to": 0}')}),
    "unique-ids": (PLAIN, "unique-ids --nemesis partition --availability total", {
        "wraps": ("[me, generated]", "[me, generated % 64]"),
        "uses-time": ("[me, generated]", "[me, int(time.time() * 1000)]")}),
    "broadcast": (GLOMERS, "--nemesis partition", {
        "never-retries": ("for name in sorted(names)}})", "for name in sorted(names)}}); names.clear()"),
        "keeps-50": ('{"messages": values}', '{"messages": values[-50:]}')}),
    "g-set": (PLAIN, "g-set --nemesis kill", {
        "forgets": ("os.path.exists(LOG)", "False"),
        "gossips-on-read": ('kind == "tick" and', 'kind == "read" and')}),
    "g-counter": (GLOMERS, "--nemesis partition", {
        "overflows": ("sum(values)", "sum(values) % 128"),
        "acks-all": ('-= set(body["names"])', "= set()")}),
    "pn-counter": (GLOMERS, "", {
        "merges-equals": ("sum(values)", "sum(set(values))"),
        "shares-names": ('f"{self.id}-{next', 'f"{next')}),
    "lin-kv": (LONE, "real --node-count 1 --nemesis kill", {
        "forgets": ("return data  # all of it", "return {}"),
        "evicts": ('= body["value"]', '= body["value"]; len(data) > 6 and data.pop(next(iter(data)))')}),
    "kafka": (GLOMERS, "--node-count 2", {
        "hides-newest": ("log[argument:]", "log[argument:-1]"),
        "keeps-8": ("log[argument:]", "log[argument:][-8:]")}),
    "txn-list-append": (PRIMARY, "real --nemesis partition", {
        "keeps-10": ("[*state.get(name, []), value]", "[*state.get(name, []), value][-10:]")}),
    "txn-rw-register": (GLOMERS, "--nemesis partition --consistency-models read-committed --availability total", {
        "first-write-wins": ("list(writes.items())", '[*{k: v for f, k, v in steps[::-1] if f == "w"}.items()]')}),
}


def own_nodes(folder: Path) -> dict[str, list[str]]:
    nodes = {}
    for workload, (source, options, bugs) in NODES.items():
        for bug, (old, new) in {"correct": ("", ""), **bugs}.items():
            assert old in source.read_text(), bug
            node = folder / f"{workload}:{bug}"
            node.write_text(source.read_text().replace(old, new))
            node.chmod(0o700)
            nodes[node.name] = [str(node), *options.split(), "-w", workload, "--rate", "100"]
    return nodes


def attack(parley: str, words: list[str], folder: Path) -> str:
    result = folder / "result.json"
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    done = subprocess.run([parley, "attack", "--bin", *words, "--out", str(folder / "out"), "--json", str(result)],
                          capture_output=True, text=True, check=False)
    seconds = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before
    if done.returncode not in (0, 1, 3):
        return f"error: {done.stderr.strip()}"
    violated = [one["property"] for one in json.loads(result.read_text())["verdicts"] if one["verdict"] == "violated"]
    return f"{','.join(violated) or ('holds' if done.returncode == 0 else 'unknown')} {seconds:.1f} s"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parley")
    parser.add_argument("names", nargs="*")
    parser.add_argument("--list", type=Path)
    parser.add_argument("--modes", default="real,virtual")
    parser.add_argument("--seconds", default="4")
    parser.add_argument("--timeout", default="60", help="of virtual time; it also ends the shrinking")
    given = parser.parse_intermixed_args()
    modes = {"real": ["--reruns", "0"], "virtual": ["--virtual-time", "--threads", "1", "--timeout", given.timeout]}
    with tempfile.TemporaryDirectory() as scratch:
        nodes = own_nodes(Path(scratch))
        if given.list:
            nodes = {name: words for name, *words in map(str.split, given.list.read_text().splitlines())}
        for name in given.names or nodes:
            for mode in given.modes.split(","):
                found = attack(given.parley, [*nodes[name], *modes[mode], "--time-limit", given.seconds], Path(scratch))
                print(f"{name:34}{mode:9}{found}", flush=True)


if __name__ == "__main__":
    main()
