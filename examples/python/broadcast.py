#!/usr/bin/env python3
"""Reliable broadcast by gossip, for Maelstrom's broadcast workload.

    parley attack --bin PROGRAM --workload broadcast --nemesis partition,kill

To see a counterexample, remove the call to persist().
"""

from parley_node import Message, Node, run

RETRY_MS = 200


class Broadcast(Node):
    def start(self) -> None:
        self.messages: set[int] = set(self.storage.get("messages", []))
        self.acknowledged: dict[str, set[int]] = {peer: set() for peer in self.peers}
        self.set_timer("gossip", RETRY_MS)

    def describe(self) -> dict[str, int]:
        return {"messages": len(self.messages)}

    def learn(self, messages: list[int]) -> None:
        self.messages.update(messages)
        self.persist("messages", sorted(self.messages))

    def on_topology(self, request: Message) -> None:
        self.reply(request)

    def on_broadcast(self, request: Message) -> None:
        self.learn([request.body["message"]])
        self.reply(request)

    def on_read(self, request: Message) -> None:
        self.reply(request, messages=sorted(self.messages))

    def on_gossip_timer(self) -> None:
        for peer in self.peers:
            if missing := self.messages - self.acknowledged[peer]:
                self.send(peer, {"type": "gossip", "messages": sorted(missing)})
        self.set_timer("gossip", RETRY_MS)

    def on_gossip(self, message: Message) -> None:
        self.learn(message.body["messages"])
        self.send(message.src, {"type": "gossip_ok", "messages": message.body["messages"]})

    def on_gossip_ok(self, message: Message) -> None:
        self.acknowledged[message.src].update(message.body["messages"])


if __name__ == "__main__":
    run(Broadcast)
