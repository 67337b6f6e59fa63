"""Jolteon: two-chain HotStuff with a quadratic view change."""
from __future__ import annotations

from collections import defaultdict

from parley import (
    Certificate,
    Digest,
    Id,
    Node,
    Parameter,
    Signed,
    digest,
    eventually,
    message,
)
from parley.problems import ReplicatedLog


@message
class Block:
    round: int
    payload: int
    qc: Certificate[Vote]  # for the parent; empty after genesis

@message
class Vote:
    round: int
    block: Block

@message
class Timeout:
    round: int
    high_round: int

QC = Certificate[Vote]
TC = tuple[Signed[Timeout], ...]

@message
class Proposal:
    block: Block
    tc: TC

@message
class GiveUp:
    timeout: Signed[Timeout]
    high_qc: QC
    last_tc: TC

@message
class NewRound:
    high_qc: QC
    tc: TC


def round_of(qc: QC) -> int:
    return qc.body.round if qc else 0


class Chain(ReplicatedLog[Digest]):
    @eventually(within=1000, again_within=1000)
    def growth(self) -> bool:
        """Blocks keep being committed."""
        return bool(self.committed)


class Replica(Node):
    monitor = Chain
    resilience = 3
    flaw: Parameter[str] = "none"
    patience: Parameter[int] = 20

    round: int
    voted: int
    high_qc: QC
    last_tc: TC
    votes: dict[Vote, QC]
    timeouts: defaultdict[int, dict[Id, Signed[Timeout]]]
    log: list[Digest]

    @property
    def quorum(self) -> int:
        return self.n - self.t

    def leader(self, round: int) -> Id:
        return round % self.n

    def valid_qc(self, qc: QC) -> bool:
        return not qc or qc.has(self.quorum, of=self.n)

    def valid_tc(self, tc: TC, qc: QC) -> bool:
        if len({s.signer for s in tc}) < self.quorum or len({s.body.round for s in tc}) != 1:
            return False
        return self.flaw == "stale_parent" or round_of(qc) >= max(s.body.high_round for s in tc)

    def on_start(self) -> None:
        self.enter(1, ())

    def enter(self, round: int, tc: TC) -> None:
        if round <= self.round:
            return
        self.round, self.last_tc = round, tc
        self.votes = {v: qc for v, qc in self.votes.items() if v.round >= round}
        for old in [r for r in self.timeouts if r < round]:
            del self.timeouts[old]
        self.set_timer(self.patience)
        if self.leader(round) == self.id:
            self.send_all(Proposal(Block(round, self.id, self.high_qc), tc))
        elif tc:
            self.send(self.leader(round), NewRound(self.high_qc, tc))

    def learn(self, qc: QC, tc: TC = ()) -> bool:
        if not self.valid_qc(qc) or (tc and not self.valid_tc(tc, qc)):
            return False
        if round_of(qc) > round_of(self.high_qc):
            self.high_qc = qc
            self.try_commit()
        if tc and tc[0].body.round > round_of(qc):
            self.enter(tc[0].body.round + 1, tc)
        else:
            self.enter(round_of(qc) + 1, ())
        return True

    def try_commit(self) -> None:
        child = self.high_qc.body.block
        if child.round != round_of(child.qc) + 1 and self.flaw != "gap_commit":
            return
        chain, qc = [], child.qc
        while qc:
            chain.append(digest(qc.body.block))
            qc = qc.body.block.qc
        for height, name in enumerate(reversed(chain)):
            if name not in self.log:
                self.log.append(name)
                self.emit((height, name))

    def on_proposal(self, sender: Id, proposal: Proposal) -> None:
        block, tc = proposal.block, proposal.tc
        if sender != self.leader(block.round) or not self.learn(block.qc, tc):
            return
        justified = block.round == round_of(block.qc) + 1 or (tc and block.round == tc[0].body.round + 1)
        if justified and block.round == self.round > self.voted:
            self.voted = block.round
            self.send(self.leader(block.round + 1), self.sign(Vote(block.round, block)))

    def on_vote(self, sender: Id, vote: Signed[Vote]) -> None:
        if vote.body.round >= self.round:
            qc = self.votes[vote.body] = self.votes.get(vote.body, Certificate()).plus(vote)
            if qc.has(self.quorum, of=self.n):
                self.learn(qc)

    def on_timer(self) -> None:
        if self.flaw != "votes_after_timeout":
            self.voted = self.round
        tc = () if self.flaw == "keeps_tc" else self.last_tc
        self.send_all(GiveUp(self.sign(Timeout(self.round, round_of(self.high_qc))), self.high_qc, tc))

    def on_give_up(self, sender: Id, m: GiveUp) -> None:
        body = m.timeout.body
        if body.high_round != round_of(m.high_qc) or not self.learn(m.high_qc, m.last_tc) or body.round < self.round:
            return
        heard = self.timeouts[body.round]
        heard.setdefault(m.timeout.signer, m.timeout)
        if len(heard) >= self.quorum:
            self.enter(body.round + 1, tuple(heard.values()))

    def on_new_round(self, sender: Id, m: NewRound) -> None:
        self.learn(m.high_qc, m.tc)
