"""examples/flaws/qbft: a prepared certificate counts votes, not voters. Votes name their blocks by digest."""

from collections import defaultdict

from parley import (
    Certificate,
    Digest,
    Id,
    Nat,
    Node,
    Parameter,
    Signed,
    Sorted,
    digest,
    message,
)
from parley.problems import Agreement


@message
class Block:
    coinbase: str
    transactions: tuple[str, ...]


@message
class Prepare:
    round: Nat
    digest: Digest


@message
class Commit:
    round: Nat
    digest: Digest


@message
class Claim:
    round: Nat
    prepared: Prepare | None


@message
class RoundChange:
    claim: Signed[Claim]
    block: Block | None
    proof: Certificate[Prepare]


@message
class Proposal:
    round: Nat
    block: Block
    claims: tuple[Signed[Claim], ...]
    proof: Certificate[Prepare]


@message
class Sealed:
    seals: Certificate[Commit]


def rank(claim: Signed[Claim]) -> int:
    return claim.body.prepared.round if claim.body.prepared else -1


class Qbft(Node):
    monitor = Agreement[Digest]
    resilience = 3
    fixed: Parameter[bool] = False

    round: Nat
    block: Block | None
    committed: bool
    imported: bool
    prepared: Block | None
    proof: Certificate[Prepare]
    prepares: Sorted[defaultdict[Prepare, Certificate[Prepare]]]
    commits: Sorted[defaultdict[Commit, Certificate[Commit]]]
    changes: Sorted[dict[Nat, Sorted[dict[Id, RoundChange]]]]

    @property
    def quorum(self) -> int:
        return self.n - self.t

    def justifies(self, claim: Claim, block: Block | None, proof: Certificate[Prepare]) -> bool:
        if (prepared := claim.prepared) is None:
            return True
        if prepared.round >= claim.round or block is None or digest(block) != prepared.digest:
            return False
        count = len({vote.signer for vote in proof.votes}) if self.fixed else len(proof.votes)  # FLAW
        return count >= self.quorum and all(vote.body == prepared for vote in proof.votes)

    def build(self) -> Block:
        return Block(f"validator-{self.id}", (f"pay {self.id}",))

    def enter(self, round: int) -> None:
        self.round, self.block, self.committed = round, None, False
        self.changes = {later: changes for later, changes in self.changes.items() if later >= round}
        self.set_timer(20 << min(round, 30))

    def change_round(self, round: int) -> None:
        self.enter(round)
        claim = self.sign(Claim(round, self.proof.body if self.proof else None))
        self.send_all(RoundChange(claim, self.prepared, self.proof))

    def on_start(self) -> None:
        self.enter(0)
        if self.id == 0:
            self.send_all(Proposal(0, self.build(), (), Certificate()))

    def on_timer(self) -> None:
        self.change_round(self.round + 1)

    def receive(self, sender: Id, message: object) -> None:
        if not self.imported:
            super().receive(sender, message)

    def on_proposal(self, sender: Id, proposal: Proposal) -> None:
        round, claims = proposal.round, proposal.claims
        if sender != round % self.n or round < self.round or (round == self.round and self.block):
            return
        if round > 0:
            if not self.quorum <= len({claim.signer for claim in claims if claim.body.round == round}) == len(claims):
                return
            if not self.justifies(max(claims, key=rank).body, proposal.block, proposal.proof):
                return
        self.enter(round)
        self.block = proposal.block
        self.send_all(self.sign(Prepare(round, digest(proposal.block))))

    def on_prepare(self, sender: Id, vote: Signed[Prepare]) -> None:
        if vote.body.round < self.round:
            return
        votes = self.prepares[vote.body] = self.prepares[vote.body].plus(vote)
        if not votes.has(self.quorum, of=self.n) or self.committed or not self.block:
            return
        if vote.body == Prepare(self.round, digest(self.block)):
            self.committed, self.prepared, self.proof = True, self.block, votes
            self.send_all(self.sign(Commit(self.round, vote.body.digest)))

    def on_commit(self, sender: Id, vote: Signed[Commit]) -> None:
        seals = self.commits[vote.body] = self.commits[vote.body].plus(vote)
        self.on_sealed(sender, Sealed(seals))

    def on_round_change(self, sender: Id, change: RoundChange) -> None:
        round = change.claim.body.round
        if change.claim.signer != sender or round < self.round:
            return
        if not self.justifies(change.claim.body, change.block, change.proof):
            return
        changes = self.changes.setdefault(round, {})
        changes.setdefault(sender, change)
        if round > self.round and len(changes) > self.t:
            self.change_round(round)
        elif round == self.round and len(changes) >= self.quorum and round % self.n == self.id and not self.block:
            best = max(changes.values(), key=lambda one: rank(one.claim))
            block = best.block if best.block and best.claim.body.prepared else self.build()
            self.send_all(Proposal(round, block, tuple(one.claim for one in changes.values()), best.proof))

    def on_sealed(self, sender: Id, sealed: Sealed) -> None:
        if sealed.seals.has(self.quorum, of=self.n):
            self.imported = True
            self.cancel_timer()
            self.broadcast(sealed)
            self.emit(sealed.seals.body.digest)
