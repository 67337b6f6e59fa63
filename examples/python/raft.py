#!/usr/bin/env python3
"""Raft as a linearizable key-value store, after Figure 2 of Ongaro and Ousterhout's paper. Reads go through the log.

parley attack --bin examples/python/raft.py --workload lin-kv --nemesis partition,duplicate,kill
"""

from typing import Any

from parley_node import (
    KEY_DOES_NOT_EXIST,
    PRECONDITION_FAILED,
    TEMPORARILY_UNAVAILABLE,
    Body,
    Message,
    Node,
    run,
)

ELECTION_MS = (140, 280)
HEARTBEAT_MS = 80
MAX_BATCH = 2


class Raft(Node):
    def start(self) -> None:
        self.term: int = self.storage.get("term", 0)
        self.vote: str | None = self.storage.get("vote")
        self.log: list[list[Any]] = [[0, None, None]]  # term, client, request
        while entry := self.storage.get(f"log/{len(self.log)}"):
            self.log.append(entry)
        self.role = "follower"
        self.commit = 0
        self.values: dict[int, Any] = {}
        self.votes: set[str] = set()
        self.next: dict[str, int] = {}
        self.match: dict[str, int] = {}
        self.set_timer("election", *ELECTION_MS)

    def describe(self) -> Body:
        uncommitted = len(self.log) - 1 - self.commit
        return {"role": self.role, "term": self.term, "last_term": self.log[-1][0], "uncommitted": uncommitted}

    def is_majority(self, count: int) -> bool:
        return 2 * count > len(self.node_ids)

    def set_term(self, term: int, vote: str | None) -> None:
        self.term, self.vote = term, vote
        self.persist("term", term)
        self.persist("vote", vote)

    def is_current(self, message: Message) -> bool:
        """Adopts a later term, and returns whether the message is of the current one."""
        if message.body["term"] > self.term:
            self.set_term(message.body["term"], None)
            if self.role == "leader":
                self.cancel_timer("heartbeat")
                self.set_timer("election", *ELECTION_MS)
            self.role = "follower"
        return bool(message.body["term"] == self.term)

    # Elections (section 5.2)

    def on_election_timer(self) -> None:
        self.set_term(self.term + 1, self.id)
        self.role, self.votes = "candidate", {self.id}
        self.set_timer("election", *ELECTION_MS)
        for peer in self.peers:
            self.send(peer, {"type": "request_vote", "term": self.term, "last": [self.log[-1][0], len(self.log) - 1]})
        self.count_votes()

    def on_request_vote(self, message: Message) -> None:
        is_up_to_date = message.body["last"] >= [self.log[-1][0], len(self.log) - 1]  # section 5.4.1
        if self.is_current(message) and self.vote in (None, message.src) and is_up_to_date:
            self.set_term(self.term, message.src)
            self.set_timer("election", *ELECTION_MS)
            self.send(message.src, {"type": "vote", "term": self.term})

    def on_vote(self, message: Message) -> None:
        if self.is_current(message) and self.role == "candidate":
            self.votes.add(message.src)
            self.count_votes()

    def count_votes(self) -> None:
        if not self.is_majority(len(self.votes)):
            return
        self.role = "leader"
        self.claim(f"leader of term {self.term}", self.id)
        self.next = dict.fromkeys(self.peers, len(self.log))
        self.match = dict.fromkeys(self.peers, 0)
        self.cancel_timer("election")
        self.on_heartbeat_timer()

    # Replication (section 5.3)

    def append(self, entry: list[Any]) -> None:
        self.persist(f"log/{len(self.log)}", entry)
        self.log.append(entry)

    def on_heartbeat_timer(self) -> None:
        for peer in self.peers:
            self.replicate(peer)
        self.set_timer("heartbeat", HEARTBEAT_MS)

    def replicate(self, peer: str) -> None:
        first = self.next[peer]
        entries = self.log[first : first + MAX_BATCH]
        self.next[peer] += len(entries)
        body = {"prev": [first - 1, self.log[first - 1][0]], "entries": entries, "commit": self.commit}
        self.send(peer, {"type": "append", "term": self.term, **body})

    def on_append(self, message: Message) -> None:
        index, term = message.body["prev"]
        is_current = self.is_current(message)
        if is_current:
            self.role = "follower"
            self.set_timer("election", *ELECTION_MS)
        if not is_current or index >= len(self.log) or self.log[index][0] != term:
            self.send(message.src, {"type": "rejected", "term": self.term, "retry": min(index, self.commit + 1)})
            return
        for entry in message.body["entries"]:
            index += 1
            if index < len(self.log) and self.log[index][0] != entry[0]:
                self.truncate(index)
            if index == len(self.log):
                self.append(entry)
        self.apply_up_to(min(message.body["commit"], index))
        self.send(message.src, {"type": "appended", "term": self.term, "match": index})

    def truncate(self, index: int) -> None:
        while len(self.log) > index:
            self.log.pop()
            self.persist(f"log/{len(self.log)}", None)

    def on_rejected(self, message: Message) -> None:
        if self.is_current(message) and self.role == "leader":
            retry = max(message.body["retry"], self.match[message.src] + 1)
            self.next[message.src] = min(retry, self.next[message.src])

    def on_appended(self, message: Message) -> None:
        if not self.is_current(message) or self.role != "leader":
            return
        peer = message.src
        self.match[peer] = max(self.match[peer], message.body["match"])
        self.next[peer] = max(self.next[peer], self.match[peer] + 1)
        self.advance_commit()
        if self.next[peer] < len(self.log):
            self.replicate(peer)

    def advance_commit(self) -> None:
        stored = sorted([len(self.log) - 1, *self.match.values()], reverse=True)
        index = stored[len(stored) // 2]
        if self.log[index][0] == self.term:  # section 5.4.2
            self.apply_up_to(index)

    # The store

    def on_request(self, request: Message) -> None:
        if self.role != "leader":
            self.reply(request, type="error", code=TEMPORARILY_UNAVAILABLE)
            return
        self.append([self.term, request.src, request.body])
        for peer in self.peers:
            self.replicate(peer)
        self.advance_commit()

    on_read = on_write = on_cas = on_request

    def apply_up_to(self, index: int) -> None:
        while self.commit < index:
            self.commit += 1
            term, client, request = self.log[self.commit]
            self.claim(f"entry {self.commit}", [term, client, request["msg_id"]])
            result = self.execute(request)
            if self.role == "leader":
                self.reply(Message(client, request), **result)

    def execute(self, request: Body) -> Body:
        key = request["key"]
        if request["type"] == "write":
            self.values[key] = request["value"]
        elif key not in self.values:
            return {"type": "error", "code": KEY_DOES_NOT_EXIST}
        elif request["type"] == "read":
            return {"value": self.values[key]}
        elif self.values[key] != request["from"]:
            return {"type": "error", "code": PRECONDITION_FAILED}
        else:
            self.values[key] = request["to"]
        return {}


if __name__ == "__main__":
    run(Raft)
