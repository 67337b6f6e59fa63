"""etcd through its JSON gateway."""

import json
from base64 import b64decode, b64encode
from http.client import HTTPConnection
from typing import Any

from parley_client import run


def encode(value: object) -> str:
    return b64encode(str(value).encode()).decode()


class Etcd(HTTPConnection):
    def __init__(self, host: str, reads: str) -> None:
        super().__init__(host, 2379, timeout=5)
        self.serializable = reads == "serializable"
        self.connect()

    def call(self, path: str, **body: Any) -> Any:
        self.request("POST", "/v3/" + path, json.dumps(body))
        reply = self.getresponse()
        if reply.status != 200:
            raise OSError(reply.read().decode())
        return json.load(reply)

    def read(self, key: int) -> bytes | None:
        found = self.call("kv/range", key=encode(key), serializable=self.serializable).get("kvs")
        return b64decode(found[0]["value"]) if found else None

    def write(self, key: int, value: int) -> None:
        self.call("kv/put", key=encode(key), value=encode(value))

    def cas(self, key: int, old: int, new: int) -> bool:
        same = {"key": encode(key), "target": "VALUE", "value": encode(old)}
        put = {"request_put": {"key": encode(key), "value": encode(new)}}
        return bool(self.call("kv/txn", compare=[same], success=[put]).get("succeeded"))


if __name__ == "__main__":
    run(Etcd)
