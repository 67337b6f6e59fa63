"""ZooKeeper through Kazoo. Each key is a znode."""

from typing import Any

from kazoo.client import KazooClient  # type: ignore
from kazoo.exceptions import NoNodeError  # type: ignore
from parley_client import run


class ZooKeeper:
    def __init__(self, host: str, reads: str) -> None:
        self.orders_reads = reads == "ordered"
        self.session = KazooClient(host)
        self.session.start(timeout=3)

    def close(self) -> None:
        self.session.stop()
        self.session.close()

    def read(self, key: int) -> Any:
        if self.orders_reads:
            self.session.set_async("/", b"").get(timeout=5)
        try:
            return self.session.get_async(f"/{key}").get(timeout=5)[0]
        except NoNodeError:
            return None

    def write(self, key: int, value: int) -> None:
        try:
            self.session.set_async(f"/{key}", b"%d" % value).get(timeout=5)
        except NoNodeError:
            self.session.create_async(f"/{key}", b"%d" % value).get(timeout=5)


run(ZooKeeper)
