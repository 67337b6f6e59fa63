"""Consul through its HTTP interface."""

from http.client import HTTPConnection

from parley_client import run


class Consul(HTTPConnection):
    def __init__(self, host: str) -> None:
        super().__init__(host, 8500, timeout=5)
        self.connect()

    def call(self, method: str, path: str, body: str | None = None) -> bytes | None:
        self.request(method, "/v1/kv/" + path, body)
        reply = self.getresponse()
        content = reply.read()
        if reply.status not in (200, 404):
            raise OSError(content.decode())
        return content if reply.status == 200 else None

    def read(self, key: int) -> bytes | None:
        return self.call("GET", f"{key}?raw&consistent")

    def write(self, key: int, value: int) -> None:
        self.call("PUT", str(key), str(value))


if __name__ == "__main__":
    run(Consul)
