"""Turns Parley's requests into calls of one server. Use your product's own client library here."""

import json
import socket
from typing import Any

from parley_client import run


class Client:
    def __init__(self, host: str) -> None:
        self.stream = socket.create_connection((host, 7000), timeout=5).makefile("rw")

    def call(self, *request: int) -> Any:
        print(json.dumps(request), file=self.stream, flush=True)
        return json.loads(self.stream.readline())

    def read(self, key: int) -> Any:
        return self.call(key)

    def write(self, key: int, value: int) -> None:
        self.call(key, value)


run(Client)
