"""Viewstamped Replication Revisited, with its state on disk. The parameter `flaw` plants a bug."""

from parley import Durable, Id, Node, Parameter, eventually, message
from parley.problems import ReplicatedLog

Log = tuple[int, ...]
REQUESTS_PER_VIEW = 2


@message
class Prepare:
    view: int
    op: int
    request: int
    commit: int


@message
class PrepareOk:
    view: int
    op: int


@message
class Commit:
    view: int
    op: int
    commit: int


@message
class StartViewChange:
    view: int


@message
class DoViewChange:
    view: int
    log: Log
    normal_view: int
    commit: int


@message
class StartView:
    view: int
    log: Log
    commit: int


@message
class GetState:
    view: int


class Service(ReplicatedLog[int]):
    @eventually
    def progress(self) -> bool:
        """Two requests are committed."""
        return len(self.committed) >= 2


class Replica(Node):
    monitor = Service
    resilience = 2
    tolerates_byzantine = False
    flaw: Parameter[str] = "none"

    view: Durable[int]
    normal_view: Durable[int]
    log: Durable[Log]
    commit: int
    made: int
    acked: dict[Id, int]
    changing: set[Id]
    reports: dict[Id, DoViewChange]

    def primary(self) -> Id:
        return self.view % self.n

    def is_normal(self) -> bool:
        return self.normal_view == self.view

    def on_start(self) -> None:
        self.set_timer(5, "beat")
        self.set_timer(30, "suspect")

    def on_timer(self, name: str) -> None:
        if name == "suspect":
            self.set_timer(30, "suspect")
            if self.primary() != self.id or not self.is_normal():
                self.change_view(self.view + 1)
            return
        self.set_timer(5, "beat")
        if self.primary() != self.id or not self.is_normal():
            return
        if self.made < REQUESTS_PER_VIEW:
            self.made += 1
            self.log += (100 * self.view + len(self.log),)
            self.persist()
            self.broadcast(Prepare(self.view, len(self.log), self.log[-1], self.commit))
        else:
            self.broadcast(Commit(self.view, len(self.log), self.commit))

    def execute(self, commit: int) -> None:
        while self.commit < min(commit, len(self.log)):
            self.emit((self.commit, self.log[self.commit]))
            self.commit += 1

    def follows(self, sender: Id, view: int) -> bool:
        if view < self.view:
            return False
        self.set_timer(30, "suspect")
        if view > self.view or not self.is_normal():
            if self.flaw == "truncates_for_transfer":
                self.view = self.normal_view = view
                self.log = self.log[: self.commit]
                self.persist()
            self.send(sender, GetState(view))
            return False
        return True

    def on_prepare(self, sender: Id, m: Prepare) -> None:
        is_late = self.flaw == "prepares_in_view_change" and m.view == self.normal_view
        if not is_late and not self.follows(sender, m.view):
            return
        if m.op == len(self.log) + 1:
            self.log += (m.request,)
            self.persist()
        self.send(sender, PrepareOk(m.view, len(self.log)))
        self.execute(m.commit)

    def on_commit(self, sender: Id, m: Commit) -> None:
        if self.follows(sender, m.view):
            self.send(sender, GetState(m.view) if m.op > len(self.log) else PrepareOk(m.view, len(self.log)))
            self.execute(m.commit)

    def on_prepare_ok(self, sender: Id, m: PrepareOk) -> None:
        if m.view == self.view and self.is_normal() and self.primary() == self.id:
            self.acked[sender] = max(m.op, self.acked.get(sender, 0))
            ops = sorted(self.acked.values(), reverse=True)
            if len(ops) >= self.n // 2:
                self.execute(ops[self.n // 2 - 1])

    def on_get_state(self, sender: Id, m: GetState) -> None:
        if m.view == self.view and self.is_normal():
            self.send(sender, StartView(self.view, self.log, self.commit))

    def change_view(self, view: int) -> None:
        self.view, self.changing, self.reports, self.acked = view, set(), {}, {}
        self.persist()
        self.set_timer(30, "suspect")
        self.send_all(StartViewChange(view))

    def on_start_view_change(self, sender: Id, m: StartViewChange) -> None:
        if m.view > self.view:
            self.change_view(m.view)
        if m.view == self.view and not self.is_normal() and sender not in self.changing:
            self.changing.add(sender)
            if len(self.changing) == self.n // 2 + 1:
                self.send(self.primary(), DoViewChange(self.view, self.log, self.normal_view, self.commit))

    def on_do_view_change(self, sender: Id, m: DoViewChange) -> None:
        if m.view > self.view:
            self.change_view(m.view)
        if m.view != self.view or self.is_normal():
            return
        self.reports[sender] = m
        if 2 * len(self.reports) > self.n:
            by_length = self.flaw == "longest_log"
            self.log = max(self.reports.values(), key=lambda r: (0 if by_length else r.normal_view, len(r.log))).log
            self.normal_view, self.made = self.view, 0
            self.persist()
            self.execute(max(r.commit for r in self.reports.values()))
            self.broadcast(StartView(self.view, self.log, self.commit))

    def on_start_view(self, sender: Id, m: StartView) -> None:
        is_stale = m.view == self.normal_view and len(m.log) <= len(self.log) and self.flaw != "starts_view_again"
        if m.view < self.view or is_stale:
            return
        self.view = self.normal_view = m.view
        self.log = m.log
        self.persist()
        self.set_timer(30, "suspect")
        self.send(sender, PrepareOk(self.view, len(self.log)))
        self.execute(m.commit)
