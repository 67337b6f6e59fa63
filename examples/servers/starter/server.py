"""A toy store. The primary keeps the data in a file, and the other nodes pass requests on to it."""

import json
import os
import socket
import sys
from pathlib import Path
from socketserver import StreamRequestHandler, ThreadingTCPServer
from threading import Lock

host, primary, sync = sys.argv[1:]
lock = Lock()
log = Path("log").open("a+b", buffering=0)  # noqa: SIM115
log.seek(0)
whole = b"".join(line for line in log.read().split(b"\0")[0].splitlines(True) if line.endswith(b"\n"))
log.truncate(len(whole))  # a power cut may have torn the end
os.fsync(log)  # and a kill may have left it unsynced
os.fsync(os.open(".", os.O_RDONLY))
values = dict(json.loads(line) for line in whole.splitlines())


def execute(line: bytes) -> bytes:
    """[key] reads, and [key, value] writes."""
    if host != primary:
        with socket.create_connection((primary, 7000), timeout=2) as connection:
            connection.sendall(line)
            return connection.makefile("rb").readline()
    key, *written = json.loads(line)
    with lock:
        if written:
            log.write(line)
            if sync == "always":
                os.fsync(log)
            values[key] = written[0]
        return json.dumps(values.get(key)).encode() + b"\n"


class Handler(StreamRequestHandler):
    def handle(self) -> None:
        try:
            for line in self.rfile:
                self.wfile.write(execute(line))
        except OSError as error:
            print("closing a connection:", error, flush=True)


ThreadingTCPServer.allow_reuse_address = True
print("starting with", len(values), "keys", flush=True)
ThreadingTCPServer((host, 7000), Handler).serve_forever()
