"""Istanbul BFT for one decision. The parameter `flaw` plants a bug."""

from parley import Certificate, Id, Node, Parameter, Signed, message
from parley.problems import Agreement


@message
class Prepare:
    round: int
    value: int


@message
class Commit:
    round: int
    value: int


@message
class Report:
    round: int
    prepared_round: int
    prepared_value: int


@message
class RoundChange:
    report: Signed[Report]
    proof: Certificate[Prepare]


@message
class PrePrepare:
    round: int
    value: int
    reports: tuple[Signed[Report], ...]
    proof: Certificate[Prepare]


@message
class Decided:
    proof: Certificate[Commit]


class Replica(Node):
    monitor = Agreement[int]
    resilience = 3
    flaw: Parameter[str] = "none"

    round: int
    accepted: int
    proposed: int
    prepared: Certificate[Prepare]
    prepares: dict[Prepare, Certificate[Prepare]]
    commits: dict[Commit, Certificate[Commit]]
    changes: dict[Id, RoundChange]
    decided: Certificate[Commit]

    def quorum(self) -> int:
        return (self.n + self.t) // 2 + 1

    def on_start(self) -> None:
        self.round = 1
        self.set_timer(20 * 2 ** min(self.round, 30))
        if self.id == 1:
            self.send_all(PrePrepare(1, self.id, (), Certificate()))

    def on_timer(self) -> None:
        self.change(self.round + 1)

    def change(self, round: int) -> None:
        self.round = round
        self.set_timer(20 * 2 ** min(self.round, 30))
        last = self.prepared.body if self.prepared else Prepare(0, 0)
        self.send_all(RoundChange(self.sign(Report(round, last.round, last.value)), self.prepared))
        if self.flaw == "forgets_prepared":
            self.prepared = Certificate()

    def proves(self, proof: Certificate[Prepare], report: Report) -> bool:
        claimed = Prepare(report.prepared_round, report.prepared_value)
        if report.prepared_round == 0:
            return True
        if self.flaw == "proof_of_any_round":
            return proof.has(self.quorum(), of=self.n) and proof.body.value == claimed.value
        return proof.has(self.quorum(), of=self.n) and proof.body == claimed

    def is_justified(self, m: PrePrepare) -> bool:
        reports = [one for one in m.reports if one.body.round == m.round or self.flaw == "reports_of_any_round"]
        count = len(reports) if self.flaw == "repeated_reports" else len({one.signer for one in reports})
        if count < self.quorum():
            return m.round == 1
        high = max((one.body for one in reports), key=lambda report: report.prepared_round)
        is_kept = high.prepared_round == 0 or m.value == high.prepared_value or self.flaw == "any_value"
        return is_kept and self.proves(m.proof, high)

    def on_pre_prepare(self, sender: Id, m: PrePrepare) -> None:
        if sender == m.round % self.n and m.round >= self.round and m.round > self.accepted and self.is_justified(m):
            self.round = self.accepted = m.round
            self.set_timer(20 * 2 ** min(self.round, 30))
            self.send_all(self.sign(Prepare(m.round, m.value)))

    def on_prepare(self, sender: Id, vote: Signed[Prepare]) -> None:
        is_late = self.flaw == "commits_late" and vote.body.round < self.round
        if (vote.body.round == self.round or is_late) and (
            not self.prepared or self.prepared.body.round < vote.body.round
        ):
            proof = self.prepares[vote.body] = self.prepares.get(vote.body, Certificate()).plus(vote)
            if proof.has(self.quorum(), of=self.n):
                self.prepared = proof
                self.send_all(self.sign(Commit(vote.body.round, vote.body.value)))

    def on_commit(self, sender: Id, vote: Signed[Commit]) -> None:
        if not self.decided:
            self.commits[vote.body] = self.commits.get(vote.body, Certificate()).plus(vote)
            self.on_decided(sender, Decided(self.commits[vote.body]))

    def on_decided(self, sender: Id, m: Decided) -> None:
        if not self.decided and m.proof.has(self.quorum(), of=self.n):
            self.decided = m.proof
            self.cancel_timer()
            self.emit(m.proof.body.value)
            self.broadcast(m)

    def on_round_change(self, sender: Id, m: RoundChange) -> None:
        report = m.report.body
        if self.decided or m.report.signer != sender or not self.proves(m.proof, report):
            return
        if sender not in self.changes or self.changes[sender].report.body.round < report.round:
            self.changes[sender] = m
        rounds = sorted((one.report.body.round for one in self.changes.values()), reverse=True)
        if len(rounds) > self.t and rounds[self.t] > self.round:
            self.change(rounds[self.t])
        heard = [one for one in self.changes.values() if one.report.body.round == self.round]
        if self.round % self.n == self.id and self.proposed < self.round and len(heard) >= self.quorum():
            self.proposed = self.round
            high = max(heard, key=lambda one: one.report.body.prepared_round)
            value = high.report.body.prepared_value if high.report.body.prepared_round else self.id
            self.send_all(PrePrepare(self.round, value, tuple(one.report for one in heard), high.proof))
