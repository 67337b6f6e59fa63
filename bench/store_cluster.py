"""A replicated store as real processes on loopback, driven as an operator would. Tests use it too."""

import json
import re
import shutil
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import AbstractContextManager, closing
from http.client import HTTPConnection
from pathlib import Path

PROGRESS = {"raft": "commit_index", "pbft": "executed", "hotstuff": "committed_height"}
SERVICE_PARAMETERS: dict[str, dict[str, object]] = {
    "raft": {"pre_vote": True, "snapshot_entries": 1000},
    "pbft": {},
    "hotstuff": {"checkpoint_interval": 100},
    "tendermint": {},
    "bullshark": {},
}
SESSIONS = 2


def reserve_port() -> int:
    """Leaves the port in TIME_WAIT, as loopback_addresses in deploy/cluster does."""
    with socket.create_server(("127.0.0.1", 0)) as holder, socket.create_connection(holder.getsockname()):
        holder.accept()[0].close()
        return int(holder.getsockname()[1])


def wait_until(condition: Callable[[], object], what: str, seconds: float = 120) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(what)
        time.sleep(0.05)


class StoreCluster(AbstractContextManager["StoreCluster"]):
    """The clients are a gateway's sessions, then as many for `parley load`, then one for `parley member`."""

    def __init__(self, program: Path, folder: Path, protocol: str, servers: int, **parameters: object) -> None:
        self.program, self.folder, self.protocol, self.servers = program, folder, protocol, servers
        self.gateway, self.loader, self.operator = servers, servers + SESSIONS, servers + 2 * SESSIONS
        self.file = folder / "cluster.json"
        self.running: dict[int, subprocess.Popen[bytes]] = {}
        self.http_ports = [reserve_port() for _ in range(servers + 1)]
        self.node_options = ["--no-trace"]
        (folder / "keys").mkdir()
        keys = [{"public_key": self.new_key(process)} for process in range(self.operator + 1)]
        store = {"t": 1, "clients": len(keys) - servers, "operations": 0, "think_ticks": 1000, "text_bytes": 1 << 20}
        document = {
            "cluster": "store",
            "protocol": protocol,
            "parameters": store | SERVICE_PARAMETERS[protocol] | parameters,
            "tick_ms": 2,
            "nodes": [key | {"address": f"127.0.0.1:{reserve_port()}"} for key in keys[:servers]],
            "clients": keys[servers:],
        }
        self.file.write_text(json.dumps(document))

    def __exit__(self, *_: object) -> None:
        self.kill(*self.running)

    def run(self, *words: object) -> subprocess.CompletedProcess[str]:
        command = [str(self.program), *map(str, words)]
        return subprocess.run(command, cwd=self.folder, capture_output=True, text=True, timeout=180, check=False)

    def new_key(self, process: int) -> str:
        file = self.folder / f"keys/{process}.key"
        file.unlink(missing_ok=True)
        return self.run("keygen", file).stdout.strip()

    def member(self, *words: object) -> subprocess.CompletedProcess[str]:
        return self.run("member", *words, "--cluster", self.file, "--id", self.operator)

    def spawn(self, process: int, *words: object) -> None:
        command = [self.program, *words, "--cluster", self.file, "--id", process, "--out", process]
        with (self.folder / f"{process}.log").open("ab") as log:
            self.running[process] = subprocess.Popen(list(map(str, command)), cwd=self.folder, stdout=log, stderr=log)

    def start(self, *processes: int, seconds: float = 120) -> None:
        for process in processes:
            address = f"127.0.0.1:{self.http_ports[process]}"
            if process == self.gateway:
                self.spawn(process, "gateway", "--sessions", SESSIONS, "--http", address)
            else:
                self.spawn(process, "node", "--quiet", "--log-level=info", "--metrics", address, *self.node_options)
        wait_until(lambda: all(self.ask(process, "GET", "/metrics")[0] for process in processes), "start", seconds)

    def kill(self, *processes: int) -> None:
        for process in processes:
            child = self.running.pop(process)
            child.kill()
            child.wait()

    def wipe(self, process: int) -> None:
        shutil.rmtree(self.folder / str(process), ignore_errors=True)

    def ask(self, process: int, method: str, path: str, body: str | None = None) -> tuple[int, str]:
        """The status is 0 if nothing answers."""
        with closing(HTTPConnection("127.0.0.1", self.http_ports[process], timeout=30)) as connection:
            try:
                connection.request(method, path, body)
                response = connection.getresponse()
                return response.status, response.read().decode()
            except OSError:
                return 0, ""

    def try_put(self, key: str, value: str) -> bool:
        return self.ask(self.gateway, "PUT", f"/kv/{key}", json.dumps({"value": value}))[0] == 200

    def put(self, key: str, value: str) -> None:
        wait_until(lambda: self.try_put(key, value), f"put of {key}")

    def get(self, key: str) -> str | None:
        for _ in range(12):
            status, body = self.ask(self.gateway, "GET", f"/kv/{key}")
            if status in (200, 404):
                return str(json.loads(body)["value"]) if status == 200 else None
        raise TimeoutError(f"get of {key}")

    def gauge(self, server: int, name: str) -> int:
        found = re.search(rf'name="{name}"\}} (\d+)', self.ask(server, "GET", "/metrics")[1])
        return int(found[1]) if found else -1

    def wait_for_catch_up(self, server: int, seconds: float = 120) -> None:
        """Until it has executed all that any server had executed when this was called."""
        name = PROGRESS[self.protocol]
        goal = max(self.gauge(other, name) for other in range(self.servers))
        wait_until(lambda: self.gauge(server, name) >= goal, f"catch-up of {server}", seconds)

    def peak_bytes(self, process: int) -> int:
        status = Path(f"/proc/{self.running[process].pid}/status").read_text()
        return int(status.partition("VmHWM:")[2].split()[0]) * 1024
