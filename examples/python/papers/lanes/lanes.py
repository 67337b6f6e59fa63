"""A one-way channel with lanes, as in Filecoin. The parameter `flaw` plants a bug."""

from parley import Id, Monitor, Node, Parameter, Signed, always, eventually, message

PAYER, PAYEE, CHAIN = range(3)
COIN = 10**9
DEPOSIT = 20 * COIN


@message
class Voucher:
    lane: int
    nonce: int
    amount: int
    not_before: int = 0


@message
class Redeem:
    voucher: Signed[Voucher]


@message
class Settle:
    pass


@message
class Earned:
    total: int


@message
class Collected:
    total: int


class Income(Monitor):
    earned: int
    collected: int | None

    def observe(self, who: Id, output: Earned | Collected) -> None:
        if isinstance(output, Earned):
            self.earned = output.total
        else:
            self.collected = output.total

    @always(tested_by=Collected)
    def no_loss(self) -> bool:
        """A correct payee collects all that it has accepted."""
        return self.collected is None or self.collected >= self.earned

    @eventually(within=200)
    def collection(self) -> bool:
        """The channel is settled."""
        return self.collected is not None


class Actor(Node):
    monitor = Income
    clients: Parameter[int] = 1
    flaw: Parameter[str] = "none"

    best: dict[int, Signed[Voucher]]
    settling: bool

    def validate(self) -> tuple[str, str] | None:
        return None if (self.n, self.clients) == (2, 1) and self.t < 2 else ("n", "must be 2")

    def total(self, without: int | None = None) -> int:
        return sum(v.body.amount for lane, v in self.best.items() if lane != without)

    def on_start(self) -> None:
        if self.id == PAYER:
            for lane, nonce, coins in [(0, 1, 2), (1, 1, 3), (0, 2, 7), (1, 2, 5)]:
                self.send(PAYEE, self.sign(Voucher(lane, nonce, coins * COIN)))
        if self.id != CHAIN:
            self.set_timer((3, 12))

    def on_timer(self) -> None:
        if self.id == CHAIN:
            self.emit(Collected(self.total()))
        else:
            self.send(CHAIN, Settle())

    def is_newer(self, signed: Signed[Voucher]) -> bool:
        v, old = signed.body, self.best.get(signed.body.lane)
        return (
            signed.signer == PAYER and v.lane in (0, 1) and v.amount >= 0 and (old is None or v.nonce > old.body.nonce)
        )

    def on_voucher(self, sender: Id, signed: Signed[Voucher]) -> None:
        v = signed.body
        if (
            self.id != PAYEE
            or self.settling
            or not self.is_newer(signed)
            or (v.not_before and self.flaw != "ignores_lock")
        ):
            return
        total = self.total(without=v.lane) + v.amount
        if total > self.total() and (v.amount if self.flaw == "funds_per_lane" else total) <= DEPOSIT:
            self.best[v.lane] = signed
            self.emit(Earned(total))

    def on_settle(self, sender: Id, m: Settle) -> None:
        if self.settling:
            return
        if self.id == CHAIN:
            self.settling = True
            self.set_timer(10)
            self.send(PAYEE, m)
        elif sender == CHAIN:
            self.settling = True
            for voucher in self.best.values():
                self.send(CHAIN, Redeem(voucher))

    def on_redeem(self, sender: Id, m: Redeem) -> None:
        v = m.voucher.body
        if self.id != CHAIN or (sender != PAYEE and self.flaw != "payer_redeems") or not self.is_newer(m.voucher):
            return
        if v.not_before <= self.now() and self.total(without=v.lane) + v.amount <= DEPOSIT:
            self.best[v.lane] = m.voucher
