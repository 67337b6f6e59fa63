"""etcd's lock. Each owner has a lease, which a thread renews until the owner releases the lock."""

from contextlib import suppress
from threading import Event, Thread

from etcd_client import Etcd, encode
from parley_client import run

released: dict[int, Event] = {}


class Lock(Etcd):
    def renew(self, owner: int) -> None:
        while not released[owner].wait(0.5):
            with suppress(Exception):
                Etcd(self.host, "").call("lease/keepalive", ID=owner)

    def acquire(self, owner: int) -> bool:
        released[owner] = Event()
        self.call("lease/grant", ID=owner, TTL=2)
        Thread(target=self.renew, args=(owner,), daemon=True).start()
        return "key" in self.call("lock/lock", name=encode("lock"), lease=owner)

    def release(self, owner: int) -> None:
        if not released[owner].is_set():  # after a failed attempt, the lease expires
            released[owner].set()
            self.call("lease/revoke", ID=owner)


run(Lock)
