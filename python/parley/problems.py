"""Monitors of standard problems. A generic one takes the type of its values, which is int by default.

Derive from one to add properties.
"""

from typing import Any, ClassVar, Generic, TypeVar

from . import _declared
from .node import Monitor
from .properties import always, eventually, eventually_always, sometimes
from .values import Id, Parameter, Sorted, message

V = TypeVar("V")


@message
class OfferedRequest:
    """`load` sends these from a process to itself. One is done when that process emits an output that holds it."""

    number: int
    payload: bytes


def _all_servers_in(monitor: Monitor, done: set[Id]) -> bool:
    """A client need not have an output."""
    return all(who >= monitor.n for who in monitor.correct - done)


def _are_alike(one: Any, other: Any) -> bool:
    """Equal, but for the identity of plain classes, which their copies do not keep."""
    if one == other or type(one) is not type(other):
        return bool(one == other)
    if isinstance(one, (tuple, list)):
        return len(one) == len(other) and all(map(_are_alike, one, other))
    if type(one) is dict:
        return one.keys() == other.keys() and all(_are_alike(one[key], other[key]) for key in one)
    names = _declared.fields_of(one.__class__)
    return _declared.is_record(type(one)) and all(_are_alike(getattr(one, at), getattr(other, at)) for at in names)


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
        """Every correct server decides."""
        return _all_servers_in(self, self.decided)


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
        if who not in self.correct:  # with durable state, faulty processes are observed too
            return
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
        """If the sender is correct, every correct server delivers."""
        return self.sender not in self.correct or _all_servers_in(self, self.receivers)


class ReliableBroadcast(ConsistentBroadcast[V]):
    @eventually
    def totality(self) -> bool:
        """If one correct process delivers, all correct servers do."""
        return not self.receivers & self.correct or _all_servers_in(self, self.receivers)


class ReplicatedLog(Monitor, Generic[V]):
    """A process emits the index and the entry of whatever it commits."""

    uniform = True
    committed: Sorted[dict[int, V]]
    has_forked: bool

    def observe(self, who: Id, output: tuple[int, V]) -> None:
        self.has_forked |= not _are_alike(self.committed.setdefault(*output), output[1])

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
    sees_restarted = True  # a commit needs every vote, and a decision binds across a restart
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
        """Every correct server decides."""
        return _all_servers_in(self, {who for who, _ in self.decisions})


class LeaderElection(Monitor):
    """A process emits the id of the leader that it has learned, which may be its own, or None if it is in doubt."""

    is_replaced: ClassVar[bool] = False  # leaders may fail, and others take their place
    known: Sorted[dict[Id, Id | None]]
    has_changed: bool

    def observe(self, who: Id, leader: Id | None) -> None:
        if who not in self.correct:  # with durable state, faulty processes are observed too
            return
        self.has_changed |= not self.is_replaced and self.known.get(who) not in (None, leader)
        self.known[who] = leader

    def leaders(self) -> list[Id]:
        return [who for who, leader in self.known.items() if who == leader]

    @always
    def one_leader(self) -> bool:
        """No two correct processes lead at a time."""
        return len(self.correct.intersection(self.leaders())) <= 1

    @always
    def agreement(self) -> bool:
        """Unless leaders can be replaced, correct processes learn the same leader, and keep it."""
        return self.is_replaced or (not self.has_changed and len(set(self.known.values()) - {None}) <= 1)

    @sometimes
    def election(self) -> bool:
        """Some correct process leads."""
        return bool(self.leaders())

    @eventually_always
    def termination(self) -> bool:
        """A correct process leads, and all correct servers know it."""
        named = {self.known.get(who) for who in self.correct if who < self.n}
        return len(named) == 1 and named <= self.correct


@message
class PaymentSigned:
    amount: int


@message
class PaymentAccepted:
    amount: int


@message
class ChannelSettled:
    payouts: tuple[int, ...]  # by party


class PaymentChannel(Monitor):
    """The parties are the first processes, one for each of the `deposits`. The chain emits what it pays out."""

    deposits: Parameter[tuple[int, ...]]
    gains: Sorted[dict[Id, int]]
    payments: int
    settlements: tuple[tuple[int, ...], ...]

    def observe(self, who: Id, output: PaymentSigned | PaymentAccepted | ChannelSettled) -> None:
        if isinstance(output, ChannelSettled):
            self.settlements = (*self.settlements[:1], output.payouts)
            return
        is_income = isinstance(output, PaymentAccepted)
        self.gains[who] = self.gains.get(who, 0) + (output.amount if is_income else -output.amount)
        self.payments += is_income

    def measures(self) -> dict[str, float]:
        return {"payments": self.payments}

    @always(tested_by=ChannelSettled)
    def conservation(self) -> bool:
        """The chain pays out once, and exactly the sum of all deposits."""
        return len(self.settlements) <= 1 and all(
            len(paid) == len(self.deposits) and sum(paid) == sum(self.deposits) and min(paid, default=0) >= 0
            for paid in self.settlements
        )

    @always(tested_by=ChannelSettled)
    def no_honest_loss(self) -> bool:
        """A correct party is paid at least its deposit, minus what it signed away, plus what it accepted."""
        return all(
            paid >= deposit + self.gains.get(who, 0)
            for payouts in self.settlements
            for who, (paid, deposit) in enumerate(zip(payouts, self.deposits))
            if who in self.correct
        )

    @sometimes
    def payment(self) -> bool:
        """Some correct party accepts a payment."""
        return self.payments > 0

    @eventually(tested_by=ChannelSettled)
    def settlement(self) -> bool:
        """The channel is settled, if a party is correct."""
        return bool(self.settlements) or self.correct.isdisjoint(range(len(self.deposits)))
