"""Declares all that is optional. The parameter `kind` says what a process decides."""

from parley import (
    CoinShare,
    CoinShares,
    CommonCoinName,
    Monitor,
    Node,
    Operation,
    Parameter,
    Stake,
    Topology,
    always,
    message,
)


@message
class Say:
    word: str
    amount: int


class Decisions(Monitor):
    values: set[int]

    def observe(self, who, value: int):
        self.values |= {value} - {-1}

    @always
    def agreement(self):
        return len(self.values) <= 1

    def measures(self):
        return {"decided": sum(self.values)}

    @staticmethod
    def operation_of(value):
        return Operation(0, value >= 0)


class Declared(Node):
    monitor = Decisions
    resilience = 2
    kind: Parameter[str]
    stake: Parameter[Stake]
    links: Parameter[Topology]
    shares: CoinShares
    count: int

    def fallible(self):
        return range(1, self.n)

    def within_bounds(self):
        return self.count < 4

    def alphabet(self, domain):
        return [Say("", 123456789), *domain.seen(CommonCoinName)]

    def on_start(self):
        if self.kind == "coin":
            self.send_all(self.sign(CommonCoinName(0, 1)))
        elif self.kind == "degree":
            self.emit(-1)
            self.emit(len(self.links[self.id]))
        elif self.kind == "counts":
            self.send(self.id, Say("hello", 1))
        else:
            self.emit(0)
            self.broadcast(Say("hello", 1))

    def on_share(self, sender, share: CoinShare):
        if self.kind == "coin" and share.body == CommonCoinName(0, 1):
            self.shares = self.shares.plus(share)
            if (coin := self.toss_coin(share.body, self.shares)) is not None:
                self.emit(coin)

    def on_say(self, sender, say: Say):
        if self.kind == "counts":
            self.count += 1
            self.send(self.id, say)
        if (
            (self.kind == f"trusts_{sender}" and say.amount != 1)
            or (self.kind == "word" and say.word == "sesame")
            or (self.kind == "amount" and say.amount == 123456789)
        ):
            self.emit(1)
