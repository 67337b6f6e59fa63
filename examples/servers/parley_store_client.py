"""One of Parley's stores through its HTTP gateway."""

import json
from http.client import HTTPConnection

from parley_client import run

HEADERS = {"Authorization": "Bearer the-token-of-an-attacked-store"}  # as in parley_store_setup.py


class Gateway(HTTPConnection):
    def __init__(self, host: str) -> None:
        super().__init__(host, 8080, timeout=5)
        self.connect()

    def call(self, method: str, path: object, **body: str) -> str | None:
        """Returns the value, or None if the key is absent or the comparison failed."""
        self.request(method, f"/kv/{path}", json.dumps(body) if body else None, HEADERS)
        reply = self.getresponse()
        content = json.load(reply)
        if reply.status not in (200, 404, 409):
            raise OSError(content)
        return str(content["value"]) if reply.status == 200 else None

    def read(self, key: int) -> str | None:
        return self.call("GET", key)

    def write(self, key: int, value: int) -> None:
        self.call("PUT", key, value=str(value))

    def cas(self, key: int, old: int, new: int) -> bool:
        return self.call("POST", f"{key}/cas", expected=str(old), value=str(new)) is not None


if __name__ == "__main__":
    run(Gateway)
