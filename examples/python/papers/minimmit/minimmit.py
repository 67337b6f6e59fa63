"""Minimmit (arXiv 2508.10862), reconstructed: with n > 5t, 2t + 1 votes end a view, and n - t commit its block.

The flaws are planted, and are not in the paper.
"""

from collections import defaultdict
from typing import Literal, NamedTuple

from parley import Certificate, Digest, Id, Node, Parameter, Signed, digest, eventually
from parley.problems import ReplicatedLog


class Block(NamedTuple):
    view: int
    payload: int
    parent: Digest


GENESIS = Block(0, 0, bytes(32))


class Proposal(NamedTuple):
    block: Block


class Vote(NamedTuple):
    block: Block


class Nullify(NamedTuple):
    view: int


class Notarization(NamedTuple):
    votes: Certificate[Vote]


class Nullification(NamedTuple):
    votes: Certificate[Nullify]


class Chain(ReplicatedLog[Digest]):
    @eventually(within=1000, again_within=1000)
    def growth(self) -> bool:
        """Blocks keep being committed."""
        return bool(self.committed)


class Replica(Node):
    monitor = Chain
    resilience = 5
    flaw: Parameter[Literal["none", "votes_after_nullify", "never_gives_up", "gives_up_early"]] = "none"
    patience: Parameter[int] = 20

    view: int
    voted: Block | None
    has_nullified: bool
    proposals: dict[int, Block]
    votes: defaultdict[int, dict[Block, Certificate[Vote]]]
    nullifies: defaultdict[int, Certificate[Nullify]]
    nullified: set[int]

    def __init__(self) -> None:
        self.notarized: dict[Digest, Block] = {digest(GENESIS): GENESIS}
        self.first_notarized: dict[int, Block] = {0: GENESIS}
        self.heights: dict[Digest, int] = {digest(GENESIS): 0}

    @property
    def small_quorum(self) -> int:
        return 2 * self.t + 1

    def on_start(self) -> None:
        self.enter(1)

    def enter(self, view: int) -> None:
        self.view, self.voted, self.has_nullified = view, None, False
        self.proposals.pop(view - 1, None)
        self.set_timer(self.patience)
        if view % self.n == self.id:
            parent = next(self.first_notarized[one] for one in reversed(range(view)) if one in self.first_notarized)
            self.send_all(Proposal(Block(view, self.id, digest(parent))))
        self.advance()

    def has_valid_parent(self, block: Block) -> bool:
        parent = self.notarized.get(block.parent)
        if parent is None or parent.view >= block.view:
            return False
        return self.nullified.issuperset(range(parent.view + 1, block.view))

    def is_contradicted(self) -> bool:
        """So many processes dissent that its own block cannot be committed."""
        others = {one.signer for one in self.nullifies.get(self.view, Certificate()).votes}
        for block, certificate in self.votes[self.view].items():
            if block != self.voted:
                others |= {one.signer for one in certificate.votes}
        return self.flaw != "never_gives_up" and len(others) >= self.small_quorum - (self.flaw == "gives_up_early")

    def advance(self) -> None:
        block = self.first_notarized.get(self.view)
        if block is None and self.view in self.proposals and self.has_valid_parent(self.proposals[self.view]):
            block = self.proposals[self.view]
        if block and not self.voted and (not self.has_nullified or self.flaw == "votes_after_nullify"):
            self.voted = block
            self.send_all(self.sign(Vote(block)))
        elif self.view in self.first_notarized or self.view in self.nullified:
            self.enter(self.view + 1)
        elif self.voted and not self.has_nullified and self.is_contradicted():
            self.nullify()

    def nullify(self) -> None:
        self.has_nullified = True
        self.send_all(self.sign(Nullify(self.view)))

    def on_timer(self) -> None:
        if not self.voted:
            self.nullify()

    def on_proposal(self, sender: Id, proposal: Proposal) -> None:
        if sender == proposal.block.view % self.n and proposal.block.view >= self.view:
            self.proposals.setdefault(proposal.block.view, proposal.block)
            self.advance()

    def on_vote(self, sender: Id, vote: Signed[Vote]) -> None:
        block = vote.body.block
        votes = self.votes[block.view][block] = self.votes[block.view].get(block, Certificate()).plus(vote)
        self.on_notarization(sender, Notarization(votes))
        if votes.has(self.n - self.t, of=self.n):
            self.commit(digest(block))
        self.advance()

    def on_nullify(self, sender: Id, vote: Signed[Nullify]) -> None:
        votes = self.nullifies[vote.body.view] = self.nullifies[vote.body.view].plus(vote)
        self.on_nullification(sender, Nullification(votes))
        self.advance()

    def on_notarization(self, sender: Id, proof: Notarization) -> None:
        if proof.votes.has(self.small_quorum, of=self.n) and digest(proof.votes.body.block) not in self.notarized:
            block = proof.votes.body.block
            self.notarized[digest(block)] = block
            self.first_notarized.setdefault(block.view, block)
            self.broadcast(proof)
            self.advance()

    def on_nullification(self, sender: Id, proof: Nullification) -> None:
        if proof.votes.has(self.small_quorum, of=self.n) and proof.votes.body.view not in self.nullified:
            self.nullified.add(proof.votes.body.view)
            self.broadcast(proof)
            self.advance()

    def commit(self, name: Digest) -> None:
        chain = []
        while name not in self.heights:
            if name not in self.notarized:
                return
            chain.append(name)
            name = self.notarized[name].parent
        for name in reversed(chain):
            self.heights[name] = self.heights[self.notarized[name].parent] + 1
            self.emit((self.heights[name], name))
