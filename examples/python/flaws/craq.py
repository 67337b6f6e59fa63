"""examples/flaws/craq: a node asks the tail which version to return, and may have deleted it when the answer comes."""

from parley import (
    Id,
    Monitor,
    Nat,
    Node,
    Parameter,
    Sorted,
    always,
    eventually,
    message,
    sometimes,
)

HEAD = 0


@message
class Write:
    pass


@message
class Propagate:
    version: Nat


@message
class Ack:
    version: Nat


@message
class Read:
    pass


@message
class AskVersion:
    client: Id


@message
class Version:
    client: Id
    version: Nat


@message
class Reply:
    version: Nat


class FreshReads(Monitor):
    newest: Nat
    pending: Sorted[dict[Id, Nat]]  # `newest` when the client's call began
    is_stale: bool

    def observe(self, client: Id, event: Read | Write | Reply) -> None:
        if isinstance(event, Reply):
            self.is_stale = event.version < self.pending.pop(client)
            self.newest = max(self.newest, event.version)
        else:
            self.pending[client] = self.newest

    @always(tested_by=Reply)
    def freshness(self) -> bool:
        """No call returns an older version than a call that preceded it."""
        return not self.is_stale

    @sometimes
    def write(self) -> bool:
        """A write takes effect."""
        return self.newest > 0

    @eventually
    def answers(self) -> bool:
        """Every call returns."""
        return not self.pending


class Craq(Node):
    monitor = FreshReads
    tolerates_byzantine = False
    clients: Parameter[Nat] = 2  # the first writes
    operations: Parameter[Nat] = 3
    fixed: Parameter[bool] = False

    committed: Nat  # a node stores the versions from `committed` to `latest`
    latest: Nat
    calls: Nat

    def validate(self) -> tuple[str, str] | None:
        return None if self.t == 0 else ("t", "must be 0")

    def on_start(self) -> None:
        if self.id >= self.n and self.calls < self.operations:
            self.calls += 1
            node, call = (HEAD, Write()) if self.id == self.n else (self.choose(self.n), Read())
            self.emit(call)
            self.send(node, call)

    def on_reply(self, sender: Id, reply: Reply) -> None:
        self.emit(reply)
        self.on_start()

    def on_write(self, sender: Id, write: Write) -> None:
        self.on_propagate(sender, Propagate(self.latest + 1))

    def on_propagate(self, sender: Id, write: Propagate) -> None:
        self.latest = write.version
        if self.id == self.n - 1:
            return self.on_ack(sender, Ack(write.version))
        self.send(self.id + 1, write)

    def on_ack(self, sender: Id, ack: Ack) -> None:
        self.committed = ack.version
        if self.id == HEAD:
            return self.send(self.n, Reply(ack.version))
        self.send(self.id - 1, ack)

    def on_read(self, sender: Id, read: Read) -> None:
        if self.latest == self.committed:
            return self.send(sender, Reply(self.committed))
        self.send(self.n - 1, AskVersion(sender))

    def on_ask(self, sender: Id, ask: AskVersion) -> None:
        self.send(sender, Version(ask.client, self.committed))

    def on_version(self, sender: Id, answer: Version) -> None:
        if answer.version >= self.committed or self.fixed:  # FLAW
            self.send(answer.client, Reply(max(answer.version, self.committed)))
