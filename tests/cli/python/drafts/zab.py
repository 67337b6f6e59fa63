"""Zab: discovery, synchronisation and broadcast. The parameter `flaw` plants a bug."""

from parley import Durable, Id, Node, Parameter, eventually, message
from parley.problems import ReplicatedLog

Zxid = tuple[int, int]
History = tuple[Zxid, ...]


@message
class NewEpoch:
    epoch: int


@message
class AckEpoch:
    epoch: int
    current: int
    history: History


@message
class NewLeader:
    epoch: int
    history: History


@message
class Propose:
    epoch: int
    index: int
    zxid: Zxid


@message
class Ack:
    epoch: int
    length: int


@message
class Commit:
    epoch: int
    length: int


class Service(ReplicatedLog[Zxid]):
    @eventually
    def progress(self) -> bool:
        """Two transactions are committed."""
        return len(self.committed) >= 2


class Peer(Node):
    monitor = Service
    resilience = 2
    tolerates_byzantine = False
    flaw: Parameter[str] = "none"

    accepted: Durable[int]
    current: Durable[int]
    history: Durable[History]
    delivered: int
    phase: str = "following"
    reports: dict[Id, AckEpoch]
    acked: dict[Id, int]

    def on_start(self) -> None:
        self.set_timer((20, 40), "elect")

    def on_timer(self, name: str) -> None:
        if name == "elect":
            self.set_timer((20, 40), "elect")
            self.send_all(NewEpoch((self.accepted // self.n + 1) * self.n + self.id))
        elif self.phase == "leading":
            self.set_timer(5, "beat")
            if 2 * len(self.acked) > self.n and sum(zxid[0] == self.current for zxid in self.history) < 2:
                self.send_all(Propose(self.current, len(self.history), (self.current, len(self.history))))
            if self.delivered >= 2:
                self.send_all(Commit(self.current, self.delivered))

    def on_new_epoch(self, sender: Id, m: NewEpoch) -> None:
        if m.epoch <= self.accepted:
            return
        self.accepted, self.reports, self.acked = m.epoch, {}, {}
        self.phase = "discovering" if sender == self.id else "following"
        if self.flaw != "epoch_not_saved" or sender == self.id:
            self.persist()
        self.set_timer((20, 40), "elect")
        self.send(sender, AckEpoch(m.epoch, self.current, self.history))

    def on_ack_epoch(self, sender: Id, m: AckEpoch) -> None:
        if self.phase != "discovering" or m.epoch != self.accepted:
            return
        self.reports[sender] = m
        if 2 * len(self.reports) > self.n:
            by_zxid = self.flaw == "last_zxid_wins"
            best = max(self.reports.values(), key=lambda r: (0 if by_zxid else r.current, r.history[-1:]))
            self.phase = "leading"
            self.set_timer(5, "beat")
            self.send_all(NewLeader(m.epoch, best.history))

    def on_new_leader(self, sender: Id, m: NewLeader) -> None:
        if m.epoch != self.accepted or m.epoch == self.current:
            return
        self.current = m.epoch
        if self.flaw == "epoch_before_history":
            self.persist()
        self.history = m.history
        if self.flaw != "acks_unsaved_history":
            self.persist()
        self.send(sender, Ack(m.epoch, len(self.history)))

    def on_propose(self, sender: Id, m: Propose) -> None:
        if m.epoch == self.accepted == self.current and m.index == len(self.history):
            self.history += (m.zxid,)
            self.persist()
            self.send(sender, Ack(m.epoch, len(self.history)))

    def on_ack(self, sender: Id, m: Ack) -> None:
        if self.phase == "leading" and m.epoch == self.accepted:
            self.acked[sender] = max(m.length, self.acked.get(sender, 0))
            if 2 * len(self.acked) > self.n:
                self.deliver(sorted(self.acked.values(), reverse=True)[self.n // 2])

    def on_commit(self, sender: Id, m: Commit) -> None:
        if m.epoch == self.accepted == self.current:
            self.set_timer((20, 40), "elect")
            self.deliver(m.length)

    def deliver(self, length: int) -> None:
        while self.delivered < min(length, len(self.history)):
            self.emit((self.delivered, self.history[self.delivered]))
            self.delivered += 1
