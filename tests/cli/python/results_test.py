"""The strength and scope of results, and what was asked for and did not happen."""

import json
import unittest
from xml.etree import ElementTree

from python_case import ROOT, Case

STARTER = (ROOT / "examples/python/starter/starter.py").read_text()
SMALL_QUORUM = ("// 2 + 1", "// 2")
ECHO = "echo.json --source echo.py"
WAITS_FOR_ALL = "self.heard.add(sender)\nif len(self.heard) == 2: self.emit(0)"


class Results(Case):
    def setUp(self):
        super().setUp()
        self.write("echo.py", STARTER)
        self.write("echo.json", {"protocol": "echo", "n": 4, "t": 1})

    def scope(self, part):
        return {item["name"] for item in self.result["scope"][part]}

    def ending(self):
        return self.said.partition("\nverdict: ")[2]

    def test_explore_keeps_its_figures_and_then_tries_the_faults_of_t(self):
        self.edit("echo.py", *SMALL_QUORUM)
        self.assertEqual(self.parley(1, f"explore {ECHO}")["agreement"], "violated")
        states = self.result["metrics"]["states"]
        self.assertIn("byzantine", self.scope("faults_on"))
        for none in ("explore/faulty=0", "explore/crashes=0", "faults={}", "faults/byzantine=[]", "attack/faulty=0"):
            self.parley(0, f"explore {ECHO} --set {none}")
            self.assertEqual(self.result["metrics"]["states"], states)
            self.assertIn("byzantine", self.scope("faults_off"))

    def test_a_larger_size_is_suggested_until_one_is_set(self):
        self.parley(0, "simulate echo.py --runs 1", "with n = 4, t = 1; --set n=7 --set t=2 chooses another size\n")
        self.parley(0, "simulate echo.py --runs 1 --set n=7 --set t=2", "with n = 7, t = 2\n")

    def test_a_protocol_for_crashes_gets_crashes(self):
        protocol = {"members": "tolerates_byzantine = False\nheard: set[Id]", "t": 1}
        self.assertEqual(self.pings(1, handler=WAITS_FOR_ALL, **protocol)["termination"], "violated")
        self.pings(0, "holds (exhaustive)", handler="assert ping.value == sender\nself.emit(0)", **protocol)
        self.assertEqual({"stops", "byzantine"} & self.scope("faults_on"), {"stops"})

    def test_faults_that_were_not_searched_in_full_leave_a_bounded_verdict(self):
        self.parley(0, f"explore {ECHO} --require exhaustive")
        for option in (f"--max-states {self.result['metrics']['states'] + 1:.0f}", "--set attack/gossip=true"):
            self.parley(0, f"explore {ECHO} {option}", "holds (bounded)")
            self.assertIn("explore/faulty=1", self.ending())

    def test_more_sets_than_the_second_search_takes(self):
        self.write("one.py", STARTER.partition("class Broadcast")[0] + ONLY_THE_LAST_IS_TRUSTED)
        for size, status, text in ((25, 1, "violated"), (26, 0, "holds (bounded)")):
            self.write("one.json", {"protocol": "one", "n": size, "t": 1})
            self.parley(status, "explore one.json --source one.py", "verdict: " + text)

    def test_a_timer_that_may_not_fire_leaves_a_bounded_verdict(self):
        protocol = {"handler": "self.emit(0)\nself.set_timer(5)", "members": "def on_timer(self): pass"}
        self.pings(0, "holds (bounded)", properties=["agreement"], **protocol)
        self.pings(0, "holds (exhaustive)", properties=["agreement"], explore={"timer_firings": 2}, **protocol)

    def test_require_refuses_exactly_the_weaker_passes(self):
        strengths = ["sampled", "bounded", "exhaustive", "proved"]
        for verb, earned in (("simulate", "sampled"), ("attack --budget 20", "sampled"), ("explore", "exhaustive")):
            for asked in strengths:
                is_weak = strengths.index(earned) < strengths.index(asked)
                verdicts = self.pings(3 if is_weak else 0, verb=f"{verb} --require {asked} --junit junit")
                self.assertEqual((verdicts["agreement"], "required_strength" in verdicts), ("holds", is_weak))
                report = ElementTree.parse(self.folder / "junit")
                self.assertEqual(len(report.findall(".//failure")), is_weak)
                self.assertIn("faults off: ", report.findtext("testsuite/system-out"))
        self.pings(1, handler="self.emit(ping.value)", verb="simulate --require proved")
        self.pings(2, "exhaustive", verb="simulate --require all")

    def test_an_adversary_that_cannot_speak_tests_nothing(self):
        self.edit("echo.py", "Announce(self.value)", "Announce(7)")
        self.edit("echo.py", "if sender == self.sender and", "if announce.value == 7 and sender == self.sender and")
        line = f"explore {ECHO} --set parameters/value=7 --set explore/faulty=1"
        self.parley(0, line, "holds (bounded)", "no acceptable Announce")
        self.edit(
            "echo.py", "        value = self.echoes", "        if echo.value != 7: return\n        value = self.echoes"
        )
        for links in ("", "--set network/fifo=true"):
            self.assertEqual(self.parley(3, f"{line} {links}", "could say nothing")["agreement"], "unknown")
        self.parley(0, line + " --set explore/values=[7]", "holds (exhaustive)")

    def test_a_byzantine_process_to_which_nobody_ever_listens_is_tested(self):
        byzantine = {"byzantine": [{"process": 2, "strategies": [{"type": "mute"}]}]}
        self.pings(0, "holds (exhaustive)", handler="if sender != 2: self.emit(0)", t=1, faults=byzantine)
        self.assertIn("unheard", self.scope("limits"))

    def test_a_setting_that_the_verb_does_not_read_is_named_at_the_end(self):
        for verb, unread, read in (
            ("explore", "attack/loss=true", "network/fifo=true"),
            ("attack --budget 9", "network/loss=0.1", "attack/crashes=0"),
            ("simulate", "explore/crashes=1", "runs=2"),
        ):
            self.pings(0, verb=f"{verb} --set {unread} --set {read} --seed 1")
            (line,) = self.result["ignored_settings"]
            self.assertIn(unread.partition("=")[0], line)
            self.assertIn(line, self.ending())

    def test_the_scope_lists_what_happened(self):
        for tick, part in ((0, "faults_on"), (1_000_000, "faults_off")):
            self.pings(0, verb="simulate", t=1, faults={"crashes": [{"process": 2, "at_tick": tick}]})
            self.assertIn("crashes", self.scope(part))
            self.assertEqual("did not happen" in self.ending(), tick > 0)
        self.pings(0, verb="simulate", network={"loss": 1e-9})
        self.assertIn("/network/loss struck no message", self.ending())
        self.pings(0, verb="up --set deploy/seconds=600", network={"loss": 0.5})
        self.assertIn("/network/loss had no effect", self.ending())

    def test_a_short_campaign_does_not_advise_against_a_longer_one(self):
        self.parley(0, f"attack {ECHO} --budget 300", "next: search longer")

    def test_a_pass_says_when_no_altered_message_got_through(self):
        for check, is_disarmed in (("digest(note.value, note.seal) == digest(1, 77)", True), ("note.seal > 0", False)):
            self.write("sealed.py", SEALED.replace("CHECK", check))
            self.parley(0, "attack sealed.py --budget 100")
            self.assertEqual("no altered message got past" in self.ending().partition("faults on")[0], is_disarmed)

    def test_several_problems_get_a_line_each(self):
        self.edit("echo.py", "monitor =", "monitr =")
        self.parley(2, "attack echo.py", "2 problems:\n  ")

    def test_report_shows_a_finding_whose_result_is_gone(self):
        self.edit("echo.py", *SMALL_QUORUM)
        self.parley(1, f"explore {ECHO} --out out/nested")
        self.parley(0, f"simulate {ECHO}")
        self.parley(0, "report out --note '<b>planted'", "finding: nested/explore-agreement-counterexample")
        opening = (self.folder / "out/index.html").read_text().partition(">Findings<")[0]
        self.assertRegex(opening, r"(?s)<p>&lt;b&gt;planted</p>.*A run that violates agreement.*<svg")

    def test_a_private_field_has_its_written_name(self):
        self.write("echo.py", STARTER.replace(*SMALL_QUORUM).replace("delivered", "__delivered"))
        self.parley(1, f"explore {ECHO}", " __delivered: false -> true")
        self.assertNotIn("_Broadcast__", self.said)

    def test_a_result_of_another_command_moves_aside(self):
        for seed in (1, 2, 2):
            self.parley(0, f"simulate {ECHO} --seed {seed}")
        seeds = [json.loads(file.read_text())["seed"] for file in (self.folder / "out").rglob("simulate-*.json")]
        self.assertEqual(sorted(seeds), [1, 2])


SEALED = """
from parley import Id, Node, message
from parley.problems import Agreement
def digest(value, seal):
    return pow(value * 2**32 + seal, 65537, 2**61 - 1)
@message
class Note:
    value: int
    seal: int
class Sealed(Node):
    monitor = Agreement[int]
    resilience = 3
    heard: dict[Id, int]
    def on_start(self):
        self.send_all(Note(1, 77))
        self.emit(0)
    def on_note(self, sender, note: Note):
        if CHECK:
            self.heard.setdefault(sender, note.value)
"""

ONLY_THE_LAST_IS_TRUSTED = """
from parley.problems import Agreement
class One(Node):
    monitor = Agreement[int]
    def on_start(self):
        self.emit(0)
    def on_echo(self, sender, echo: Echo):
        if sender == self.n - 1:
            self.emit(echo.value)
"""

if __name__ == "__main__":
    unittest.main()
