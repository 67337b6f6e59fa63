"""Raft with pre-votes. Each leader appends two commands. The parameter `flaw` plants a bug."""

from parley import Durable, Id, Node, Parameter, eventually, message
from parley.problems import ReplicatedLog


@message
class Entry:
    term: int
    command: int


@message
class RequestVote:
    term: int
    pre: bool
    last_term: int
    length: int


@message
class Granted:
    term: int
    pre: bool


@message
class Refused:
    term: int


@message
class Append:
    term: int
    previous: int
    previous_term: int
    entries: tuple[Entry, ...]
    commit: int


@message
class Appended:
    term: int
    ok: bool
    length: int


class Service(ReplicatedLog[Entry]):
    @eventually
    def progress(self) -> bool:
        """Two entries are committed."""
        return len(self.committed) >= 2


class Server(Node):
    monitor = Service
    resilience = 2
    tolerates_byzantine = False
    flaw: Parameter[str] = "none"

    term: Durable[int]
    voted: Durable[Id | None]
    log: Durable[list[Entry]]
    role: str = "follower"
    commit: int
    votes: set[Id]
    next: dict[Id, int]
    match: dict[Id, int]

    def term_at(self, length: int) -> int:
        return self.log[length - 1].term if length else 0

    def on_start(self) -> None:
        self.set_timer((20, 40), "election")

    def see(self, term: int) -> None:
        if term > self.term:
            self.term, self.voted, self.role = term, None, "follower"
            self.persist()

    def on_timer(self, name: str) -> None:
        if name == "election":
            self.set_timer((20, 40), "election")
            if self.role != "leader":
                self.role, self.votes = "pre", {self.id}
                self.broadcast(RequestVote(self.term + 1, True, self.term_at(len(self.log)), len(self.log)))
        elif self.role == "leader":
            self.set_timer(5, "beat")
            if sum(entry.term == self.term for entry in self.log) < 2:
                self.log.append(Entry(self.term, self.id))
                self.persist()
            for peer in self.next:
                self.replicate(peer)

    def replicate(self, peer: Id) -> None:
        at = self.next[peer]
        self.send(peer, Append(self.term, at, self.term_at(at), tuple(self.log[at : at + 1]), self.commit))

    def on_request_vote(self, sender: Id, m: RequestVote) -> None:
        is_current = (m.last_term, m.length) >= (self.term_at(len(self.log)), len(self.log))
        if self.flaw == "longer_log_wins":
            is_current |= m.length > len(self.log)
        if m.pre:
            if is_current and m.term > self.term:
                self.send(sender, Granted(m.term, True))
            elif self.flaw != "silent_refusal":
                self.send(sender, Refused(self.term))
            return
        self.see(m.term)
        if is_current and m.term == self.term and self.voted in (None, sender):
            self.voted = sender
            if self.flaw != "vote_not_saved":
                self.persist()
            self.set_timer((20, 40), "election")
            self.send(sender, Granted(m.term, False))

    def on_refused(self, sender: Id, m: Refused) -> None:
        self.see(m.term)

    def on_granted(self, sender: Id, m: Granted) -> None:
        if self.role == "pre" and m.pre and m.term == self.term + 1:
            self.votes.add(sender)
            if 2 * len(self.votes) > self.n:
                self.term, self.voted, self.role, self.votes = m.term, self.id, "candidate", {self.id}
                self.persist()
                self.broadcast(RequestVote(self.term, False, self.term_at(len(self.log)), len(self.log)))
        elif self.role == "candidate" and m.term == self.term and (not m.pre or self.flaw == "counts_pre_votes"):
            self.votes.add(sender)
            if 2 * len(self.votes) > self.n:
                self.role = "leader"
                self.next = {peer: len(self.log) for peer in range(self.n) if peer != self.id}
                self.match = dict.fromkeys(self.next, 0)
                self.on_timer("beat")

    def on_append(self, sender: Id, m: Append) -> None:
        self.see(m.term)
        if m.term < self.term:
            return self.send(sender, Appended(self.term, False, 0))
        self.role = "follower"
        self.set_timer((20, 40), "election")
        if m.previous > len(self.log) or self.term_at(m.previous) != m.previous_term:
            return self.send(sender, Appended(self.term, False, m.previous - 1))
        end = m.previous + len(m.entries)
        if tuple(self.log[m.previous : end]) != m.entries or (self.flaw == "always_truncates" and m.entries):
            self.log[m.previous :] = m.entries
            self.persist()
        self.apply(min(m.commit, end))
        self.send(sender, Appended(self.term, True, end))

    def on_appended(self, sender: Id, m: Appended) -> None:
        self.see(m.term)
        if self.role != "leader" or m.term != self.term:
            return
        if m.ok:
            self.match[sender] = max(self.match[sender], min(m.length, len(self.log)))
            stored = sorted(self.match.values(), reverse=True)[self.n // 2 - 1]
            if self.term_at(stored) == self.term or self.flaw == "commits_old_terms":
                self.apply(stored)
        before, self.next[sender] = self.next[sender], max(self.match[sender], min(m.length, len(self.log)))
        if before != self.next[sender] < len(self.log):
            self.replicate(sender)

    def apply(self, commit: int) -> None:
        while self.commit < commit:
            self.emit((self.commit, self.log[self.commit]))
            self.commit += 1
