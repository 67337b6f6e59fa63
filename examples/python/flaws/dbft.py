"""examples/flaws/dbft: a node that has sent Commit never leaves its view, so the nodes can stall in two views."""

import enum
from collections import defaultdict

from parley import Certificate, Id, Nat, Node, Parameter, Signed, Sorted, message
from parley.problems import Agreement


@message
class Wish:
    view: Nat


@message
class Request:
    view: Nat
    block: Nat


@message
class Response(Request):
    pass


@message
class Commit(Request):
    pass


@message
class Recovery:
    votes: Certificate[Response]


@message
class Block:
    votes: Certificate[Commit]


class Timer(enum.Enum):
    SPEAK = enum.auto()
    VIEW = enum.auto()


class Dbft(Node):
    monitor = Agreement[Nat]
    resilience = 3
    fixed: Parameter[bool] = False

    view: Nat
    wishes: Sorted[dict[Id, Nat]]
    requests: Sorted[dict[Nat, Nat]]
    responses: Sorted[defaultdict[Response, Certificate[Response]]]
    commits: Sorted[defaultdict[Commit, Certificate[Commit]]]
    committers: set[Id]
    prepared: Response | None  # the latest with a quorum
    committed: Response | None
    responded: bool
    decided: bool

    def stays(self) -> bool:
        return not self.fixed and self.committed is not None  # FLAW

    def multicast(self, message: object) -> None:
        for server in range(self.n):
            self.send(server, message)

    def wished_by(self, count: int) -> int:
        return sorted(self.wishes.values())[-count] if len(self.wishes) >= count else 0

    def wish(self, view: int) -> None:
        if view > self.wishes.get(self.id, 0):
            self.wishes[self.id] = view
            self.broadcast(Wish(view))

    def enter(self, view: int) -> None:
        self.view, self.responded = view, False
        self.set_timer(30 << min(view, 20), Timer.VIEW)
        self.cancel_timer(Timer.SPEAK)
        if view % self.n == self.id:
            self.set_timer(10, Timer.SPEAK)

    def advance(self) -> None:
        if not self.stays():
            self.wish(self.wished_by(self.t + 1))
            if (view := self.wished_by(self.n - self.t)) > self.view:
                self.enter(view)
        if self.wishes.get(self.id, 0) > self.view and len(self.committers) <= self.t:
            return
        prepared, committed = self.prepared, self.committed
        if not self.responded and (block := self.requests.get(self.view)) is not None:
            self.responded = not (committed and prepared) or block in (committed.block, prepared.block)
            if self.responded:
                self.multicast(self.sign(Response(self.view, block)))
        if prepared and prepared.view == self.view and (not committed or committed.view < self.view):
            self.committed = prepared
            self.multicast(self.sign(Commit(self.view, prepared.block)))

    def on_start(self) -> None:
        self.enter(0)

    def on_timer(self, timer: Timer) -> None:
        if timer is Timer.SPEAK:
            self.multicast(Request(self.view, self.prepared.block if self.prepared else self.id))
        elif not self.stays():
            self.wish(self.view + 1)
            self.advance()

    def receive(self, sender: Id, message: object) -> None:
        if not self.decided:
            super().receive(sender, message)
        if not self.decided:
            self.advance()

    def on_wish(self, sender: Id, wish: Wish) -> None:
        self.wishes[sender] = max(self.wishes.get(sender, 0), wish.view)

    def on_request(self, sender: Id, request: Request) -> None:
        if request.view % self.n == sender:
            self.requests.setdefault(request.view, request.block)

    def on_response(self, sender: Id, vote: Signed[Response]) -> None:
        votes = self.responses[vote.body] = self.responses[vote.body].plus(vote)
        self.on_recovery(sender, Recovery(votes))

    def on_commit(self, sender: Id, vote: Signed[Commit]) -> None:
        self.committers.add(vote.signer)
        votes = self.commits[vote.body] = self.commits[vote.body].plus(vote)
        self.on_block(sender, Block(votes))

    def on_recovery(self, sender: Id, recovery: Recovery) -> None:
        votes = recovery.votes
        if votes.has(self.n - self.t, of=self.n) and (not self.prepared or self.prepared.view < votes.body.view):
            self.prepared = votes.body
            self.broadcast(recovery)

    def on_block(self, sender: Id, block: Block) -> None:
        if block.votes.has(self.n - self.t, of=self.n):
            self.decided = True
            for timer in Timer:
                self.cancel_timer(timer)
            self.broadcast(block)
            self.emit(block.votes.body.block)
