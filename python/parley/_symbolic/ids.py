"""Ids of the processes that have no name. A named process has its ordinary integer."""

import operator
from typing import Any

from .integers import Computed
from .step import Symbolic, refuse, step
from .words import ANONYMOUS, SELF, words

DIRECT, FORWARDED = 1, 2


def name_process(process: int) -> None:
    if process not in words.names and not 0 <= process < words.most_names:
        refuse(
            f"the code singles out process {process}, which the smallest instance lacks; make it a Parameter[Id], "
            "or limit the views with within_bounds"
        )
    words.learn(words.names, int(process))


class Anonymous(Symbolic):
    _advice = (
        "an id is ordered, computed with, sent, or kept outside a tally; compare ids only with == and !=, and keep "
        "them in fields such as set[Id], dict[Id, V] or dict[K, set[Id]]"
    )

    def __init__(self, who: int) -> None:
        self.who = who

    def __eq__(self, other: object) -> Any:
        if isinstance(other, (Forwarder, Member, Computed)):
            return NotImplemented
        if isinstance(other, int) and other >= 0:
            step.tell_apart([self.who], [int(other)])
            name_process(other)
        elif not isinstance(other, (Anonymous, int, str, type(None))):
            self._refuse()
        return self is other

    __hash__ = Symbolic._refuse

    def _is_below(self, bound: Any) -> bool:
        if type(bound) is int:
            for process in range(bound):
                name_process(process)
            step.tell_apart([self.who], range(bound))
            return False
        if not isinstance(bound, Symbolic) or vars(bound).get("terms") != {0: 1}:
            self._refuse()
        return True

    def __lt__(self, other: Any) -> bool:
        return self._is_below(other)

    def __ge__(self, other: Any) -> bool:
        return not self._is_below(other)

    def __le__(self, other: Any) -> bool:
        return self._is_below(other + 1)

    def __gt__(self, other: Any) -> bool:
        return not self._is_below(other + 1)


class Member(Anonymous):
    """Each of the processes in a tally, named or not."""

    _advice = "a loop over a tally looks at its ids; use len(), `in`, or the operators &, | and - on the tallies"

    __eq__ = __hash__ = Symbolic._refuse

    def _is_below(self, bound: Any) -> bool:
        if type(bound) is int and bound > 0:
            self._refuse()
        return super()._is_below(bound)


class Forwarder(Symbolic):
    """The sender of a signed message, who is either its signer or anybody else."""

    _advice = "the sender of a signed message need not be its signer; use the signer, or return if they differ"

    def __init__(self, signer: Any) -> None:
        self._signer = signer
        self._answers: dict[int, bool] = {}

    def as_signer(self) -> Any:
        """None if it is somebody else."""
        step.route = step.route or step.fork([DIRECT, FORWARDED])
        return self._signer if step.route == DIRECT else None

    def __eq__(self, other: object) -> Any:
        if other is self or other is None:
            return other is self
        if isinstance(other, Computed):
            return NotImplemented
        if (signer := self.as_signer()) is not None:
            return signer == other
        if (who := who_of(other)) not in self._answers:
            is_open = who != who_of(self._signer) and True not in self._answers.values()
            self._answers[who] = is_open and step.fork([False, True])
        return self._answers[who]

    __hash__ = Symbolic._refuse


ITSELF, PEER, MEMBER = Anonymous(SELF), Anonymous(ANONYMOUS), Member(ANONYMOUS)


def id_of(who: int) -> Any:
    if who == SELF:
        return ITSELF if step.name == ANONYMOUS else step.name
    return PEER if who == ANONYMOUS else who


def who_of(process: Any) -> int:
    if isinstance(process, Forwarder):
        return who_of(process._refuse() if (signer := process.as_signer()) is None else signer)
    if type(process) is Anonymous:
        return process.who
    if process is MEMBER:
        MEMBER._refuse()
    if isinstance(process, Computed):
        process = operator.index(process)
    if type(process) is not int:
        refuse("a process is chosen by n or by something that is no id; name it with a Parameter[Id]")
    name_process(process)
    if process not in (step.name, step.origin):
        step.tell_apart([SELF, ANONYMOUS], [process])
    return SELF if process == step.name else process
