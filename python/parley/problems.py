"""Monitors of standard problems. A generic one takes the type of its values, which is int by default.

Derive from one to add properties.
"""

from typing import Generic, TypeVar

from .node import Monitor
from .properties import always, eventually, sometimes
from .values import Id, Parameter, Sorted, message

V = TypeVar("V")


class Agreement(Monitor, Generic[V]):
    """Consensus without validity. A process emits its decision, and may repeat it."""

    uniform = True
    decided: set[Id]
    decisions: set[V]

    def observe(self, who: Id, value: V) -> None:
        self.decided.add(who)
        self.decisions.add(value)

    @always
    def agreement(self) -> bool:
        """All decisions are equal."""
        return len(self.decisions) <= 1

    @sometimes
    def decision(self) -> bool:
        """Some process decides."""
        return bool(self.decisions)

    @eventually
    def termination(self) -> bool:
        """Every correct process decides."""
        return self.correct <= self.decided


class Consensus(Agreement[V]):
    """The node declares the parameter `proposals`: what any process may propose."""

    proposals: Parameter[tuple[V, ...]]

    @always
    def validity(self) -> bool:
        """Every decided value was proposed."""
        return self.decisions.issubset(self.proposals)


class ConsistentBroadcast(Monitor, Generic[V]):
    """The process `sender` broadcasts `value`. A process emits what it delivers."""

    sender: Parameter[Id]
    value: Parameter[V]
    receivers: set[Id]
    deliveries: set[V]
    has_repeated: bool

    def observe(self, who: Id, value: V) -> None:
        self.has_repeated |= who in self.receivers
        self.receivers.add(who)
        self.deliveries.add(value)

    @always
    def agreement(self) -> bool:
        """No two correct processes deliver different values."""
        return len(self.deliveries) <= 1

    @always
    def integrity(self) -> bool:
        """A correct process delivers at most once, and from a correct sender only what it sent."""
        return not self.has_repeated and (self.sender not in self.correct or self.deliveries <= {self.value})

    @sometimes
    def delivery(self) -> bool:
        """Some correct process delivers."""
        return bool(self.receivers)

    @eventually
    def validity(self) -> bool:
        """If the sender is correct, every correct process delivers."""
        return self.sender not in self.correct or self.correct <= self.receivers


class ReliableBroadcast(ConsistentBroadcast[V]):
    @eventually
    def totality(self) -> bool:
        """If one correct process delivers, all do."""
        return not self.receivers & self.correct or self.correct <= self.receivers


class ReplicatedLog(Monitor, Generic[V]):
    """A process emits the index and the entry of whatever it commits."""

    uniform = True
    committed: Sorted[dict[int, V]]
    has_forked: bool

    def observe(self, who: Id, output: tuple[int, V]) -> None:
        self.has_forked |= self.committed.setdefault(*output) != output[1]

    @always
    def agreement(self) -> bool:
        """No two entries are committed at one index."""
        return not self.has_forked

    @sometimes
    def commit(self) -> bool:
        """An entry is committed."""
        return bool(self.committed)


class MutualExclusion(Monitor):
    """A process emits True when it takes the lock, and False when it gives it up."""

    holders: set[Id]

    def observe(self, who: Id, holds: bool) -> None:
        self.holders = self.holders | {who} if holds else self.holders - {who}

    @always
    def exclusion(self) -> bool:
        """At most one process holds the lock."""
        return len(self.holders) <= 1

    @sometimes
    def entry(self) -> bool:
        """Some process takes the lock."""
        return bool(self.holders)


@message
class Voted:
    yes: bool


@message
class Decided:
    commit: bool


class AtomicCommit(Monitor):
    """Each server emits its vote and its decision, and may repeat them."""

    uniform = True
    votes: set[tuple[Id, bool]]
    decisions: set[tuple[Id, bool]]

    def observe(self, who: Id, output: Voted | Decided) -> None:
        if isinstance(output, Voted):
            self.votes.add((who, output.yes))
        else:
            self.decisions.add((who, output.commit))

    @always(tested_by=Decided)
    def agreement(self) -> bool:
        """No two processes decide differently."""
        return len({commit for _, commit in self.decisions}) <= 1

    @always
    def stability(self) -> bool:
        """No process changes its vote or its decision."""
        return all(len(dict(said)) == len(said) for said in (self.votes, self.decisions))

    @always(tested_by=Decided)
    def commit_validity(self) -> bool:
        """Commit is decided only if all have voted yes."""
        return not self.commits() or all((who, True) in self.votes for who in range(self.n))

    @sometimes
    def commits(self) -> bool:
        """Some process decides to commit."""
        return any(commit for _, commit in self.decisions)

    @eventually(tested_by=Decided)
    def termination(self) -> bool:
        """Every correct process decides."""
        return self.correct <= {who for who, _ in self.decisions}
