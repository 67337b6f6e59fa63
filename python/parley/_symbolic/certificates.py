"""Certificates: one that a process gathers is a tally, and one that it keeps or sends is a value."""

from typing import Any

from ..values import Certificate, Signed
from .cells import PRESENT, cell_of, count, having, write
from .ids import who_of
from .numbers import N, Number, is_filled, terms_of
from .plain import Formed, drawn, key_of, lasts_in
from .splits import doubts_of, with_doubts
from .step import Symbolic, Writes, refuse
from .tallies import Bag, Members
from .words import Name, words

# Each doubles the certificates that may arrive.
_MOST_QUORUMS = 2


def _require_all_servers(of: object) -> None:
    if not isinstance(of, Number) or of.terms != N.terms:
        refuse("a certificate is checked against some of the servers; write of=self.n")


def quorum_number(quorum: object, of: object) -> int:
    _require_all_servers(of)
    if isinstance(quorum, Number) and quorum.has_counts():
        refuse("a certificate's quorum depends on a count; give it in n and t")
    if (terms := terms_of(quorum)) not in words.quorums and len(words.quorums) == _MOST_QUORUMS:
        refuse(f"certificates are tested for more than {_MOST_QUORUMS} quorums; spell equal ones alike")
    words.learn(words.quorums, terms)
    return words.quorums.index(terms)


class Received(Formed):
    _advice = "only has(), body and the truth of a certificate are followed, once it is sent or kept"

    def __bool__(self) -> bool:
        return True

    def __deepcopy__(self, memo: object) -> "Received":
        """Tuples take one object for equal to itself, but two certificates may have different votes."""
        return Received(self.body, self.quorums)

    def has(self, quorum: object, of: object) -> bool:
        return quorum_number(quorum, of) in self.quorums


class Gathered(Symbolic):
    """It has a cell for each statement. Votes are in at most one of them."""

    _advice = "of a certificate that is being gathered, only plus(), has(), signers(), body and len(votes) are followed"

    def __init__(self, name: Name, writes: Writes) -> None:
        self.name, self.writes = name, dict(writes)

    def _sizes(self) -> list[tuple[Any, Any]]:
        return [(body, count(having(cell_of((*self.name, body))), self.writes)) for body in words.keys_of(self.name)]

    def _is_filled(self, size: Any) -> bool:
        """Under the last integer of a range, a dict has many certificates, of which some may be empty."""
        return bool(size > 0) if lasts_in(self.name) else is_filled(size)

    def size(self) -> Any:
        return sum(size for _, size in self._sizes())

    def __bool__(self) -> bool:
        return any(self._is_filled(size) for _, size in self._sizes())

    @property
    def body(self) -> Any:
        for body, size in self._sizes():
            if self._is_filled(size):
                return drawn(body)
        raise IndexError

    @property
    def votes(self) -> Bag:
        return Bag([(Vote(), tests) for _, tests in self.signers(N).rows], self.writes)

    def plus(self, vote: Any) -> "Gathered":
        if type(vote) is not Signed:
            self._refuse()
        key_of(vote.body)
        words.learn_key(self.name, vote.body)
        if any(body != vote.body and self._is_filled(size) for body, size in self._sizes()):
            return self
        made = Gathered(self.name, self.writes)
        write(who_of(vote.signer), cell_of((*self.name, vote.body)), PRESENT, made.writes)
        return made

    def has(self, quorum: Any, of: object) -> bool:
        _require_all_servers(of)
        return any(size >= quorum for _, size in self._sizes()) or bool(quorum <= 0)

    def signers(self, of: object) -> Members:
        _require_all_servers(of)
        patterns = [having(cell_of((*self.name, body))) for body in words.keys_of(self.name)]
        doubts = [doubt for pattern in patterns for doubt in doubts_of(pattern)]
        return Members(with_doubts(frozenset().union(*patterns), doubts), self.writes)

    def formed(self) -> Any:
        for body, size in self._sizes():
            if self._is_filled(size):
                met = [index for index, terms in enumerate(words.quorums) if size >= Number(terms)]
                return Received(drawn(body), frozenset(met))
        return Certificate()


class Vote(Symbolic):
    _advice = Gathered._advice
