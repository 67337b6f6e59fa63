"""Three small protocols for engines_test.py. A mutant names the guards that never pass, and those that always do.

They share one class because their twin in C++ is to be compiled only once.
"""

from parley import Durable, Id, Nat, Node, Parameter, message
from parley.problems import Agreement

BEAT, PATIENCE, REPAIR = range(3)
BEAT_TICKS, PATIENCE_TICKS = 50, 503


@message
class Ask:
    value: bool


@message
class Answer:
    value: bool


@message
class Tell:
    value: bool


class Mutated(Node):
    monitor = Agreement[bool]
    size: Parameter[Nat] = 3  # keeps a finding from shrinking to another n
    design: Parameter[str] = "vote"
    never: Parameter[tuple[str, ...]] = ()
    always: Parameter[tuple[str, ...]] = ()
    refuser: Parameter[Nat] = 9
    repair_ticks: Parameter[Nat] = 2000
    reads_clock: Parameter[bool] = False

    has_voted: Durable[bool]
    has_decided: bool
    value: bool
    heard: set[Id]
    count: Nat
    leads: bool
    is_ready: bool
    contact: Nat

    def validate(self) -> tuple[str, str] | None:
        return None if self.n == self.size else ("n", "must be the size")

    def when(self, guard: str, condition: bool = True) -> bool:
        return (condition or guard in self.always) and guard not in self.never

    def decide(self, value: bool) -> None:
        if self.when("undecided", not self.has_decided):
            self.has_decided, self.value = True, value
            self.emit(value)

    def announce(self, value: bool) -> None:
        self.decide(value)
        if self.when("announce"):
            self.broadcast(Tell(self.value if self.when("keep_word") else value))

    def counts_to(self, sender: Id, quorum: int) -> bool:
        if self.when("distinct", sender not in self.heard):
            self.heard.add(sender)
            self.count = min(self.count + 1, self.n)
        return self.count >= quorum - (0 if self.when("whole_quorum") else 1)

    def on_start(self) -> None:
        getattr(self, f"start_{self.design}")()

    def on_message(self, sender: Id, said: Ask | Answer | Tell) -> None:
        getattr(self, f"hear_{self.design}")(sender, said)

    def on_timer(self, timer: Nat) -> None:
        getattr(self, f"wake_{self.design}")(timer)

    # p0 and p1 stand for their own values, and every other process has one vote.
    def start_vote(self) -> None:
        if self.id < 2:
            self.broadcast(Ask(self.id == 1))

    def hear_vote(self, sender: Id, said: Ask | Answer | Tell) -> None:
        if isinstance(said, Ask) and self.when("no_rival", self.id >= 2) and self.when("one_vote", not self.has_voted):
            self.has_voted = True
            if self.when("persist"):
                self.persist()
            self.send(sender, Answer(said.value))
        if isinstance(said, Answer) and self.id < 2 and self.counts_to(sender, self.n - 2):
            self.decide(self.id == 1 if self.when("own_value") else said.value)

    # Two-phase commit, in which p0 aborts after a timeout.
    def start_commit(self) -> None:
        if self.id == 0 and self.when("ask"):
            self.broadcast(Ask(True))
        if self.when("timeout", self.id == 0):
            self.set_timer(self.repair_ticks, PATIENCE)

    def hear_commit(self, sender: Id, said: Ask | Answer | Tell) -> None:
        if isinstance(said, Ask):
            self.send(sender, Answer(self.id != self.refuser))
            if self.when("refuse", self.id == self.refuser):
                self.decide(False)
        elif isinstance(said, Tell):
            self.decide(said.value)
        elif self.when("veto", not said.value):
            self.announce(False)
        elif self.counts_to(sender, self.n - 1):
            self.announce(True)

    def wake_commit(self, _timer: Nat) -> None:
        self.announce(False)

    # A follower accepts the value after a first heartbeat, which is an Ask. The leader repeats the value with each
    # heartbeat, and in a rare repair. A follower that hears nothing for long leads too.
    def start_reign(self) -> None:
        self.set_timer(self.repair_ticks, REPAIR)
        self.set_timer(PATIENCE_TICKS, PATIENCE)
        if self.id == 0:
            self.lead()

    def lead(self) -> None:
        self.leads = True
        self.set_timer(BEAT_TICKS, BEAT)
        self.announce(self.when("same_value") or self.id == 0)

    def hear_reign(self, _sender: Id, said: Ask | Answer | Tell) -> None:
        if isinstance(said, Ask):
            self.is_ready = True
            if self.reads_clock:
                self.contact = self.now()
            elif self.when("reset"):
                self.set_timer(PATIENCE_TICKS, PATIENCE)
        elif self.when("ready", self.is_ready):
            self.decide(said.value)

    def wake_reign(self, timer: Nat) -> None:
        if timer == BEAT:
            if self.when("beat"):
                self.set_timer(BEAT_TICKS, BEAT)
            self.broadcast(Ask(True))
            if self.when("repeat"):
                self.announce(self.value)
        elif timer == REPAIR:
            self.set_timer(self.repair_ticks, REPAIR)
            if self.leads and self.when("repair"):
                self.announce(self.value)
        elif not self.leads:
            if self.when("suspect", not self.reads_clock or self.now() >= self.contact + PATIENCE_TICKS):
                self.lead()
            else:
                self.set_timer(PATIENCE_TICKS, PATIENCE)
