"""Streamlet, with epochs of one timer each. The parameter `flaw` plants a bug."""

from parley import Digest, Id, Node, Parameter, Signed, digest, message
from parley.problems import ReplicatedLog


@message
class Block:
    epoch: int
    parent: Digest | None
    payload: int


@message
class Vote:
    block: Block


class Replica(Node):
    monitor = ReplicatedLog[Digest]
    resilience = 3
    flaw: Parameter[str] = "none"

    epoch: int
    voted: int
    votes: dict[Block, frozenset[Id]]
    notarized: dict[Digest, Block]
    heights: dict[Digest, int]
    final: int

    def on_start(self) -> None:
        self.on_timer()

    def on_timer(self) -> None:
        self.epoch += 1
        if self.epoch < 12:
            self.set_timer(4)
        if self.epoch % self.n == self.id:
            tip = max(self.heights, key=lambda name: self.heights[name], default=None)
            self.send_all(Block(self.epoch, tip, self.id))

    def height(self, name: Digest | None) -> int:
        return 0 if name is None else self.heights.get(name, -1)

    def on_block(self, sender: Id, block: Block) -> None:
        if block.epoch != self.epoch or sender != block.epoch % self.n:
            return
        if self.voted == self.epoch and self.flaw != "votes_twice":
            return
        longest = max(self.heights.values(), default=0)
        if self.height(block.parent) >= (max(longest - 1, 0) if self.flaw == "one_shorter" else longest):
            self.voted = self.epoch
            self.send_all(self.sign(Vote(block)))

    def on_vote(self, sender: Id, vote: Signed[Vote]) -> None:
        block = vote.body.block
        self.votes[block] = self.votes.get(block, frozenset()) | {vote.signer}
        while ready := [b for b in self.votes if self.is_ready(b)]:
            self.notarize(ready[0])

    def is_ready(self, block: Block) -> bool:
        is_certified = len(self.votes[block]) >= self.n - self.t
        return is_certified and self.height(block.parent) >= 0 and digest(block) not in self.heights

    def notarize(self, block: Block) -> None:
        del self.votes[block]
        self.notarized[digest(block)] = block
        self.heights[digest(block)] = self.height(block.parent) + 1
        chain = [block]
        while chain[0].parent is not None:
            chain.insert(0, self.notarized[chain[0].parent])
        needed = 2 if self.flaw == "two_in_a_row" else 3
        if len(chain) >= needed and (chain[-needed].epoch + needed - 1 == block.epoch or self.flaw == "any_epochs"):
            for index in range(self.final, len(chain) - 1):
                self.emit((index, digest(chain[index])))
            self.final = max(self.final, len(chain) - 1)
