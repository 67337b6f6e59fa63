"""The operations of redis_lag.py."""

from typing import Any

from parley_client import run
from redis import Redis  # type: ignore


class Streams:
    def __init__(self, host: str) -> None:
        self.server = Redis(host, socket_timeout=5, single_connection_client=True)

    def stream(self, key: int) -> int:
        if not self.server.exists(key):
            self.server.xgroup_create(key, "group", 0, mkstream=True)
        return key

    def append(self, key: int) -> None:
        self.server.xadd(self.stream(key), {"field": 0})

    def take(self, key: int) -> bool:
        return bool(self.server.xreadgroup("group", "consumer", {self.stream(key): ">"}, count=1))

    def lag(self, key: int) -> Any:
        return self.server.xinfo_groups(self.stream(key))[0]["lag"]


run(Streams)
