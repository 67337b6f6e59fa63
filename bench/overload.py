#!/usr/bin/env python3
"""Throughput of the stores on a narrow link, beyond saturation: overload.py PROGRAM [--real] [PROTOCOL...].

Each server sends 20 Mbit/s with 5 ms of delay, and closed loops write 1,000 bytes. With --real, the link is the kernel's
token bucket on the hosts of namespace_hosts.py, which needs root. Links and ticks are then five times as slow, so that
no CPU is the limit.
"""

import argparse
import json
import subprocess
import tempfile
from contextlib import ExitStack
from pathlib import Path

from namespace_hosts import NamespaceHosts

LINK_BYTES_PER_TICK = 2500
VALUE_BYTES = 1000
REAL_TICK_MS = 5
PARAMETERS: dict[str, dict[str, int]] = {
    "raft": {},
    "pbft": {"batch_requests": 256, "pipeline": 4},
    "hotstuff": {"block_requests": 256},
    "tendermint": {"block_requests": 256},
    "bullshark": {"block_requests": 256},
}
# About as many as saturate the store.
SESSIONS = {"raft": 64, "pbft": 64, "hotstuff": 128, "tendermint": 64, "bullshark": 512}


def figures(program: Path, protocol: str, sessions: int, is_real: bool = False) -> dict[str, float]:
    servers = 3 if protocol == "raft" else 4
    network: dict[str, object] = {"scheduler": "events", "latency": 5, "fifo": True}
    load = {"simulated": not is_real, "sessions": sessions, "mix": "0:100:0", "keys": 100, "value_bytes": VALUE_BYTES}
    experiment = {
        "protocol": protocol,
        "n": servers,
        "t": 1,
        "parameters": PARAMETERS[protocol],
        "network": network if is_real else network | {"bandwidth": {"bytes": LINK_BYTES_PER_TICK}},
        "load": load | ({"warm_up": 10, "seconds": 20} if is_real else {"max_steps": 50_000}),
        "deploy": {"tick_ms": REAL_TICK_MS if is_real else 1, "shape": True},
    }
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        (folder / "point.json").write_text(json.dumps(experiment))
        command = [str(program), "load", str(folder / "point.json"), "--out", str(folder / "out"), "--timeout=200"]
        if is_real:
            rig = stack.enter_context(NamespaceHosts(servers + 1))
            kbit = 8 * LINK_BYTES_PER_TICK // REAL_TICK_MS
            for name in rig.names[:-1]:
                rig.shell(name, f"tc qdisc add dev eth0 root tbf rate {kbit}kbit burst 4k latency 2s")
            command = rig.beside([*command, "--hosts", ",".join(rig.names)])
        finished = subprocess.run(command, capture_output=True, text=True, check=False)
        if finished.returncode not in (0, 3):
            raise RuntimeError(finished.stdout + finished.stderr)
        metrics: dict[str, float] = json.loads((folder / "out/sweep.json").read_text())["metrics"]
    return metrics


def throughput(program: Path, protocol: str, sessions: int, is_real: bool = False) -> float:
    return figures(program, protocol, sessions, is_real).get("operations_per_second", 0)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=Path)
    parser.add_argument("protocols", nargs="*", default=list(SESSIONS))
    parser.add_argument("--real", action="store_true")
    options = parser.parse_intermixed_args()
    for protocol in options.protocols:
        for sessions in (SESSIONS[protocol] * factor for factor in (1, 4)):
            rate = throughput(options.program.resolve(), protocol, sessions, options.real)
            print(f"{protocol}, {sessions} sessions: {rate:.0f} per second", flush=True)


if __name__ == "__main__":
    main()
