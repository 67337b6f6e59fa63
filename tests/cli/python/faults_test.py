"""Faults in combination, on protocols whose answers are known."""

import unittest

from python_case import Case

# p0 tells the others once. If one correct receiver hears it, all must.
RUMOUR = """\
from parley import *
@message
class News:
    value: int
class Totality(Monitor):
    informed: set[Id]
    def observe(self, who: Id, output: int): self.informed.add(who)
    @eventually
    def totality(self):
        receivers = set(self.correct) - {0}
        return not self.informed & receivers or receivers <= self.informed
class Rumour(Node):
    monitor = Totality
    whispers: Parameter[bool] = False
    def on_start(self):
        if self.id == 0: self.send(1, News(1)) if self.whispers else self.broadcast(News(1))
    def on_news(self, sender, news: News):
        if sender == 0: self.emit(1)
"""

# It fails if its timer of 100 ticks takes `limit` ticks by its clock.
STOPWATCH = """\
from parley import *
@message
class Unused:
    value: int
class Punctual(Monitor):
    is_late: bool = False
    def observe(self, who: Id, output: bool): self.is_late |= output
    @always
    def punctual(self): return not self.is_late
class Stopwatch(Node):
    monitor = Punctual
    limit: Parameter[int] = 0
    began: int = 0
    def on_start(self): self.began = self.now(); self.set_timer(100)
    def on_timer(self): self.emit(self.now() - self.began >= self.limit)
    def on_unused(self, sender, unused: Unused): pass
"""

# It fails if the second part is missing and all later ones still have consecutive numbers.
STREAM = """\
from parley import *
@message
class Part:
    number: int
    text: str
class Complete(Monitor):
    has_gap: bool = False
    def observe(self, who: Id, output: bool): self.has_gap |= output
    @always
    def complete(self): return not self.has_gap
class Stream(Node):
    monitor = Complete
    texts: list[str]
    def on_start(self):
        if self.id == 0:
            for number, text in enumerate("abcdefg"): self.send(1, Part(1000 + number, text * 8))
    def on_part(self, sender, part: Part):
        if part.number != 1000 + len(self.texts): return
        self.texts.append(part.text)
        self.emit(self.texts == [text * 8 for text in "acdefg"])
"""

# p0 must propose the value that three signed reports name, if they name one. `distinct` checks their signers.
REPORTS = """\
from parley import *
from parley.problems import *
@message
class Report:
    lock: str | None
@message
class Proposal:
    value: str
    reports: tuple[Signed[Report], ...]
class Reports(Node):
    monitor = Agreement[str]
    distinct: Parameter[bool] = False
    heard: dict[Id, Signed[Report]]
    def on_start(self):
        self.emit("locked")
        if self.id != 0: self.send(0, self.sign(Report("locked")))
    def on_report(self, sender, report: Signed[Report]):
        self.heard[report.signer] = report
        if len(self.heard) == 3:
            self.broadcast(Proposal("locked", tuple(self.heard[id] for id in sorted(self.heard))))
    def on_proposal(self, sender, proposal: Proposal):
        counted = {one.signer for one in proposal.reports} if self.distinct else proposal.reports
        if len(counted) == 3 and all(one.body.lock in (None, proposal.value) for one in proposal.reports):
            self.emit(proposal.value)
"""

# It fails if it starts very late, and ticks while it is up.
SLEEPER = f"""\
{STOPWATCH.split("class Stopwatch")[0]}
class Sleeper(Node):
    monitor = Punctual
    ticks: int = 0
    def on_start(self): self.emit(self.now() > 10**9); self.set_timer(10)
    def on_timer(self):
        self.ticks += 1; self.set_timer(10)
        if self.ticks == 20_000: open("ticked_long", "w").close()
    def on_unused(self, sender, unused: Unused): pass
"""


class Faults(Case):
    def test_gossip_covers_a_broadcast_from_before_the_corruption(self):
        self.write("rumour.py", RUMOUR)
        attack = {"gossip": True, "corruption": "adaptive", "pin": ["all"]}
        self.write("e.json", {"protocol": "rumour", "n": 4, "t": 1, "attack": attack})
        steps = "experiment e.json\ndeliver p0 -> p1\nstop p0\n"
        self.write("withdrawn.scenario", steps + "drop p0 -> p2,p3\n")
        self.parley(0, "test withdrawn.scenario --source rumour.py")
        self.parley(1, "test withdrawn.scenario --source rumour.py --set attack/gossip=false")
        self.write("private.scenario", steps + "set parameters/whispers=true\n")
        self.parley(1, "test private.scenario --source rumour.py")
        for settings in ("network/fifo=true", "attack/timing=timed --set network/synchrony/delta=5"):
            self.parley(0, f"attack e.json --source rumour.py --budget 300 --set {settings}")

    def write_stopwatch(self):
        self.write("stopwatch.py", STOPWATCH)
        self.write("e.json", {"protocol": "stopwatch", "n": 1, "t": 0, "attack": {"timing": "timed", "pause": 30}})

    def test_pauses_count_in_the_order_of_time(self):
        self.write_stopwatch()
        self.write("a.scenario", "experiment e.json\npause p0 150 1\npause p0 10 29\nrun 200\n")
        for status, limit in ((1, 129), (0, 130)):
            self.parley(status, f"test a.scenario --source stopwatch.py --set parameters/limit={limit}")

    def test_the_search_for_a_protocol_with_clocks_fires_timers(self):
        self.write_stopwatch()
        self.parley(1, "explore e.json --source stopwatch.py")

    def test_corruption_after_an_event_that_never_comes_decides_nothing(self):
        top = """
            class Watch(Agreement[int]):
                @sometimes
                def ready(self): return {}
        """
        attack = {"verb": "attack --budget 20", "n": 4, "t": 1, "attack": {"corrupt_after": "ready"}}
        attack |= {"members": "monitor = Watch", "properties": ["agreement"]}
        self.pings(0, top=top.format(True), **attack)
        self.pings(3, "nobody was corrupted", top=top.format(False), **attack)

    def test_a_message_is_left_out_and_the_next_renumbered(self):
        self.write("stream.py", STREAM)
        self.write("e.json", {"protocol": "stream", "n": 2, "t": 1, "network": {"fifo": True}})
        self.parley(1, "attack e.json --source stream.py --budget 3000")

    def test_a_rejected_proposal_gets_another_certificate(self):
        self.write("reports.py", REPORTS)
        self.write("e.json", {"protocol": "reports", "n": 4, "t": 1, "attack": {"pin": ["all"]}})
        self.parley(1, "attack e.json --source reports.py --budget 1000")
        self.parley(0, "attack e.json --source reports.py --budget 300 --set parameters/distinct=true")

    def test_shrinking_does_not_fill_a_long_outage_with_timers(self):
        self.write("sleeper.py", SLEEPER)
        self.write("e.json", {"protocol": "sleeper", "n": 1, "t": 0, "attack": {"timing": "timed", "crashes": 4}})
        self.parley(1, "attack e.json --source sleeper.py --budget 300")
        self.assertFalse((self.folder / "ticked_long").exists())


unittest.main()
