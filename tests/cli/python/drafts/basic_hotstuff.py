"""Basic HotStuff for one decision. The parameter `flaw` plants a bug."""

from parley import Certificate, Id, Node, Parameter, Signed, message
from parley.problems import Agreement

PREPARE, PRECOMMIT, COMMIT = 0, 1, 2


@message
class Vote:
    view: int
    phase: int
    value: int


QC = Certificate[Vote]


@message
class NewView:
    view: int
    prepared: QC


@message
class Proposal:
    view: int
    value: int
    justify: QC


@message
class Certified:
    qc: QC


@message
class Wish:
    view: int


def view_of(qc: QC) -> int:
    return qc.body.view if qc else 0


class Replica(Node):
    monitor = Agreement[int]
    resilience = 3
    flaw: Parameter[str] = "none"

    view: int
    voted: set[int]
    prepared: QC
    locked: QC
    decided: bool
    wishes: dict[Id, int]
    reports: dict[Id, NewView]
    proposed: int
    votes: dict[Vote, QC]

    def leader(self, view: int) -> Id:
        return view % self.n

    def is_valid(self, qc: QC, phase: int) -> bool:
        return qc.has(self.n - self.t, of=self.n) and qc.body.phase == phase

    def on_start(self) -> None:
        self.enter(1)

    def enter(self, view: int) -> None:
        self.view, self.voted, self.votes = view, set(), {}
        self.set_timer(20)
        self.send(self.leader(view), NewView(view, self.prepared))

    def on_timer(self) -> None:
        self.wish(self.view + 1)

    def wish(self, view: int) -> None:
        if view > self.wishes.get(self.id, 0):
            self.send_all(Wish(view))

    def on_wish(self, sender: Id, m: Wish) -> None:
        self.wishes[sender] = max(m.view, self.wishes.get(sender, 0))
        views = sorted([*self.wishes.values(), *[0] * self.n], reverse=True)
        if views[2 * self.t] > self.view:
            self.enter(views[2 * self.t])
        self.wish(views[self.t])

    def on_new_view(self, sender: Id, m: NewView) -> None:
        if self.leader(m.view) != self.id or m.view <= self.proposed:
            return
        if m.prepared and not self.is_valid(m.prepared, PREPARE):
            return
        if sender not in self.reports or self.reports[sender].view < m.view:
            self.reports[sender] = m
        heard = [report.prepared for report in self.reports.values() if report.view == m.view]
        if len(heard) >= self.n - self.t:
            self.proposed, high = m.view, max(heard, key=view_of)
            self.send_all(Proposal(m.view, high.body.value if high else self.id, high))

    def vote(self, phase: int, value: int) -> None:
        if phase not in self.voted:
            self.voted.add(phase)
            self.send(self.leader(self.view), self.sign(Vote(self.view, phase, value)))

    def on_proposal(self, sender: Id, m: Proposal) -> None:
        if m.view != self.view or sender != self.leader(m.view):
            return
        if m.justify and not self.is_valid(m.justify, PREPARE):
            return
        if m.justify and m.justify.body.value != m.value and self.flaw != "any_justification":
            return
        is_newer = view_of(m.justify) > view_of(self.locked) or (self.flaw == "older_unlocks" and bool(m.justify))
        if not self.locked or self.locked.body.value == m.value or is_newer:
            self.vote(PREPARE, m.value)

    def on_vote(self, sender: Id, vote: Signed[Vote]) -> None:
        before = self.votes.get(vote.body, Certificate())
        if vote.body.view == self.view and not before.has(self.n - self.t, of=self.n):
            qc = self.votes[vote.body] = before.plus(vote)
            if qc.has(self.n - self.t, of=self.n):
                self.send_all(Certified(qc))

    def on_certified(self, sender: Id, m: Certified) -> None:
        if self.is_valid(m.qc, COMMIT):
            if not self.decided:
                self.decided = True
                self.emit(m.qc.body.value)
                self.broadcast(m)
        elif view_of(m.qc) != self.view and (self.flaw != "old_certificates" or sender != self.leader(self.view)):
            return
        elif self.is_valid(m.qc, PREPARE):
            self.prepared = m.qc
            self.vote(PRECOMMIT, m.qc.body.value)
        elif self.is_valid(m.qc, PRECOMMIT):
            if not self.locked or self.flaw != "keeps_first_lock":
                self.locked = m.qc
            self.vote(COMMIT, m.qc.body.value)
