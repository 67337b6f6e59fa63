"""Redis through redis-py. A connection asks its own node's Sentinel for the primary."""

from typing import Any

from parley_client import run
from redis import Connection  # type: ignore

COMPARE_AND_SET = "if redis.call('GETEX', KEYS[1]) == ARGV[1] then return redis.call('SET', KEYS[1], ARGV[2]) end"


class Redis:
    def __init__(self, host: str) -> None:
        self.server = Connection(host=host, port=26379, socket_timeout=5, decode_responses=True)
        primary, port = self.call("SENTINEL", "get-master-addr-by-name", "main")
        self.server = Connection(host=primary, port=port, socket_timeout=5)
        self.server.connect()

    def call(self, *words: object) -> Any:
        self.server.send_command(*words)
        return self.server.read_response()

    def add(self, element: int) -> None:
        self.call("SADD", "set", element)

    def elements(self) -> Any:
        self.read(0)
        return self.call("SMEMBERS", "set")

    def read(self, key: int) -> Any:
        return self.call("GETEX", key)  # unlike GET, a replica refuses it

    def write(self, key: int, value: int) -> None:
        self.call("SET", key, value)

    def cas(self, key: int, old: int, new: int) -> bool:
        return self.call("EVAL", COMPARE_AND_SET, 1, key, old, new) is not None


run(Redis)
