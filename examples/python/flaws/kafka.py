"""examples/flaws/kafka: a follower truncates to where its last epoch ends in the leader's log, which may lack it."""

from bisect import bisect_right
from dataclasses import replace

from parley import Durable, Id, Nat, Node, Parameter, Sorted, message
from parley.problems import ReplicatedLog

PULSE, SESSION = 50, 200


@message
class Assignment:
    epoch: Nat
    leader: Id
    in_sync: frozenset[Id]


@message
class Heartbeat:
    assignment: Assignment


@message
class AskEpochEnd:
    epoch: Nat
    asked: Nat


@message
class EpochEnd:
    epoch: Nat
    asked: Nat
    found: Nat  # the leader's greatest epoch up to `asked`
    end: Nat


@message
class Fetch:
    epoch: Nat
    offset: Nat


@message
class Records:
    epoch: Nat
    offset: Nat
    records: tuple[Nat, ...]
    watermark: Nat


class Kafka(Node):
    monitor = ReplicatedLog[Nat]
    resilience = 1
    tolerates_byzantine = False
    clients: Parameter[Nat] = 1  # the controller
    records: Parameter[Nat] = 6
    fixed: Parameter[bool] = False

    assignment: Durable[Assignment]
    log: Durable[tuple[Nat, ...]]  # the epoch of each record
    truncated: Durable[bool] = True  # in this epoch
    watermark: Nat
    fetched: Sorted[dict[Id, Nat]]

    def __init__(self) -> None:
        self.assignment = Assignment(1, 0, frozenset(range(self.n)))

    def validate(self) -> tuple[str, str] | None:
        return None if self.clients == 1 else ("clients", "must be 1")

    def epoch_before(self, offset: int) -> int:
        return self.log[offset - 1] if offset else 0

    def admit(self, brokers: frozenset[Id]) -> None:
        if not brokers <= self.assignment.in_sync:
            self.assignment = replace(self.assignment, in_sync=self.assignment.in_sync | brokers)
            self.persist()

    def on_start(self) -> None:
        if self.id < self.n:
            return self.set_timer(PULSE, self.id)
        for broker in range(self.n):
            self.set_timer(SESSION, broker)

    def on_timer(self, broker: Id) -> None:
        if self.id == self.n:
            return self.expire(broker)
        self.set_timer(PULSE, broker)
        self.send(self.n, Heartbeat(self.assignment))
        if self.assignment.leader != self.id:
            return self.follow()
        if len(self.log) < self.records:
            self.log += (self.assignment.epoch,)
            self.persist()
        self.commit_replicated()

    def expire(self, broker: Id) -> None:
        self.set_timer(SESSION, broker)
        old = self.assignment
        if broker in old.in_sync and (rest := old.in_sync - {broker}):
            self.assignment = Assignment(old.epoch + 1, min(rest, key=lambda one: (one - old.leader) % self.n), rest)
            self.persist()
            self.broadcast(self.assignment)

    def on_heartbeat(self, sender: Id, beat: Heartbeat) -> None:
        self.set_timer(SESSION, sender)
        if beat.assignment.epoch != self.assignment.epoch:
            return self.send(sender, self.assignment)
        self.admit(beat.assignment.in_sync)

    def on_assignment(self, sender: Id, assignment: Assignment) -> None:
        if assignment.epoch > self.assignment.epoch:
            self.assignment, self.truncated, self.fetched = assignment, False, {}
            self.persist()
            if assignment.leader != self.id:
                self.follow()

    def commit(self, end: int) -> None:
        while self.watermark < min(end, len(self.log)):
            self.emit((self.watermark, self.log[self.watermark]))
            self.watermark += 1

    def commit_replicated(self) -> None:
        followers = self.assignment.in_sync - {self.id}
        self.commit(min((self.fetched.get(one, 0) for one in followers), default=len(self.log)))

    def on_ask(self, sender: Id, ask: AskEpochEnd) -> None:
        if ask.epoch == self.assignment.epoch:
            end = bisect_right(self.log, ask.asked)
            self.send(sender, EpochEnd(ask.epoch, ask.asked, self.epoch_before(end), end))

    def on_fetch(self, sender: Id, fetch: Fetch) -> None:
        if fetch.epoch != self.assignment.epoch or fetch.offset > len(self.log):
            return
        self.fetched[sender] = max(self.fetched.get(sender, 0), fetch.offset)
        if fetch.offset == len(self.log):
            self.admit(frozenset({sender}))
        self.commit_replicated()
        self.send(sender, Records(fetch.epoch, fetch.offset, self.log[fetch.offset :], self.watermark))

    def follow(self) -> None:
        epoch, end = self.assignment.epoch, len(self.log)
        request = Fetch(epoch, end) if self.truncated else AskEpochEnd(epoch, self.epoch_before(end))
        self.send(self.assignment.leader, request)

    def on_epoch_end(self, sender: Id, answer: EpochEnd) -> None:
        if answer.epoch != self.assignment.epoch or self.truncated or answer.asked != self.epoch_before(len(self.log)):
            return
        self.log, self.truncated = self.log[: answer.end], True  # FLAW
        if self.fixed:
            self.log = self.log[: bisect_right(self.log, answer.found)]
            self.truncated = self.epoch_before(len(self.log)) == answer.found
        self.persist()
        self.follow()

    def on_records(self, sender: Id, batch: Records) -> None:
        if batch.epoch != self.assignment.epoch or batch.offset != len(self.log):
            return
        if batch.records:
            self.log += batch.records
            self.persist()
            self.follow()
        self.commit(batch.watermark)
