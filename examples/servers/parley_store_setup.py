"""Writes a node's cluster file, keys and gateway command. Every node derives the same keys and token: no secrets."""

import json
import shlex
import subprocess
import sys
from pathlib import Path

SESSIONS = 2
TOKEN = "the-token-of-an-attacked-store"  # the client has it too
# Often enough that a node which was away needs a snapshot.
CHECKPOINTS = {
    "raft": {"snapshot_entries": 20, "pre_vote": True},
    "pbft": {"checkpoint_interval": 16},
    "hotstuff": {"checkpoint_interval": 20},
    "tendermint": {"checkpoint_heights": 20},
    "bullshark": {"checkpoint_rounds": 20},
}


def make_key(program: str, process: int) -> dict[str, str]:
    file = Path(f"keys/{process}.key")
    file.touch(0o600)
    file.write_text(f"parley-secret-key-1 {process + 1:064x}\n")
    printed = subprocess.run([program, "keygen", file], capture_output=True, text=True, check=True)
    return {"public_key": printed.stdout.strip()}


def main(program: str, protocol: str, parameters: str, index: str, addresses: str) -> None:
    hosts = addresses.split(",")
    servers = len(hosts)
    Path("keys").mkdir()
    keys = [make_key(program, process) for process in range(servers * (1 + SESSIONS))]
    faulty = (servers - 1) // (2 if protocol == "raft" else 3)
    store = {"t": faulty, "clients": servers * SESSIONS, "operations": 0, "think_ticks": 1000, "text_bytes": 1024}
    cluster = {
        "cluster": "attacked",
        "protocol": protocol,
        "tick_ms": 2,
        "parameters": store | CHECKPOINTS[protocol] | json.loads(parameters),
        "nodes": [keys[server] | {"address": f"{host}:7000"} for server, host in enumerate(hosts)],
        "clients": keys[servers:],
    }
    Path("cluster.json").write_text(json.dumps(cluster))
    options = f"--id {servers + SESSIONS * int(index)} --sessions {SESSIONS} --http {hosts[int(index)]}:8080"
    Path("token").touch(0o600)
    Path("token").write_text(TOKEN)
    command = f"{shlex.quote(program)} gateway --cluster cluster.json --token-file token {options}"
    Path("gateway.sh").write_text(f"exec {command}\n")


if __name__ == "__main__":
    main(*sys.argv[1:])
