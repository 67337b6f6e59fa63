#!/usr/bin/env python3
"""Two-phase commit as commit.qnt specifies it. The first node coordinates."""

from __future__ import annotations

from parley_node import Body, Message, Node, run

PATIENCE_MS = 200


class Participant(Node):
    def start(self) -> None:
        self.vote: bool | None = self.storage.get("vote")
        self.decision: bool | None = self.storage.get("decision")
        self.agreed: set[str] = set()
        self.coordinates = self.id == self.node_ids[0]
        if self.decision is None:
            self.set_timer("patience", PATIENCE_MS)
        if self.coordinates and self.vote is None:
            self.cast(True)
            self.agreed.add(self.id)
            self.broadcast({"type": "vote_request"})
        elif self.coordinates:
            self.announce(bool(self.decision))
        elif self.vote is False:  # the crash came between two writes
            self.decide(False)

    def describe(self) -> Body:
        agreed = sorted(self.node_ids.index(node) for node in self.agreed)
        return {"vote": self.vote, "decision": self.decision, "agreed": agreed}

    def broadcast(self, body: Body) -> None:
        for peer in self.peers:
            self.send(peer, body)

    def is_idle(self) -> bool:
        return self.vote is None and self.decision is None

    def cast(self, yes: bool) -> None:
        self.vote = yes
        self.persist("vote", yes)
        if not yes:
            self.decide(False)

    def decide(self, commit: bool) -> None:
        if self.decision is None:
            self.decision = commit
            self.persist("decision", commit)
            self.cancel_timer("patience")

    def announce(self, commit: bool) -> None:
        self.decide(commit)
        self.broadcast({"type": "decision", "commit": commit})

    def on_vote_request(self, request: Message) -> None:
        if self.is_idle():
            self.cast(True)
        self.send(request.src, {"type": "vote", "yes": bool(self.vote)})

    def on_vote(self, vote: Message) -> None:
        if self.decision is not None:
            return
        if vote.body["yes"]:
            self.agreed.add(vote.src)
        if not vote.body["yes"] or len(self.agreed) == len(self.node_ids):
            self.announce(vote.body["yes"])

    def on_decision_request(self, request: Message) -> None:
        if self.is_idle():
            self.cast(False)
        if self.decision is not None:
            self.send(request.src, {"type": "decision", "commit": self.decision})

    def on_decision(self, decision: Message) -> None:
        self.decide(decision.body["commit"])

    def on_patience_timer(self) -> None:
        if self.coordinates:
            self.announce(False)
        elif self.is_idle():
            self.cast(False)
        else:
            self.broadcast({"type": "decision_request"})
            self.set_timer("patience", PATIENCE_MS)


if __name__ == "__main__":
    run(Participant)
