"""What a campaign convicts, what its scope claims, and how it counts and shares its effort."""

import json
import os
import re
import shutil
import sys
import unittest

from python_case import HERE, Case

BASE = """
from abc import ABC
from parley import Node
class Replica(Node%s):
    def value(self): return 0
"""
DERIVED = """
from common import Replica
from parley import message
from parley.problems import Agreement
@message
class Ping: pass
class Pings(
    Replica,
):
    monitor = Agreement[int]
    def on_start(self): self.broadcast(Ping())
    def on_ping(self, sender, ping: Ping): self.emit(self.value())
"""
VARIANT = """
import pings
class Selfish(pings.Pings):
    def value(self): return self.id
"""


class Search(Case):
    def copy(self, name):
        if not (self.folder / f"{name}.py").exists():
            shutil.copy(HERE / f"drafts/{name}.py", self.folder)

    def draft(self, status, name, *texts, options="", **experiment):
        self.copy(name)
        self.write("draft.json", {"protocol": name, "n": 3, "t": 1} | experiment)
        return self.parley(status, f"attack draft.json --source {name}.py {options}", *texts)

    def limits(self):
        return {one["name"]: one["text"] for one in self.result["scope"]["limits"]}


class Verdicts(Search):
    def elect(self, status, *texts, **experiment):
        self.draft(status, "idle_leader", *texts, options="--budget 100", properties=["termination"], **experiment)

    def test_a_server_that_can_only_stop_may_lead_while_it_runs(self):
        self.elect(0)
        self.assertGreater(self.result["metrics"]["runs_with_power_loss"], 0)
        self.elect(0, n=5, t=2, attack={"strategies": ["power_loss", "full_disk", "bit_rot", "crash"]})

    def test_it_may_not_lead_once_it_has_stopped(self):
        self.copy("idle_leader")
        self.edit("idle_leader.py", "self.heard.clear()", "self.persist()")
        self.elect(1, "termination is violated", attack={"strategies": ["power_loss"]})

    def test_a_server_that_recovers_may_not_mislead_the_others(self):
        self.copy("idle_leader")
        self.edit("idle_leader.py", "self.heard.clear()", "self.heard.clear(); self.starts > 1 or self.persist()")
        self.elect(0, attack={"strategies": ["power_loss"]})
        self.edit("idle_leader.py", "self.emit(min(", "self.emit(1 if self.starts > 1 else min(")
        self.elect(1, "termination is violated", attack={"strategies": ["power_loss"]})

    def test_the_scope_names_only_steps_and_sizes_that_runs_had(self):
        self.elect(0)
        faults, longest = map(int, re.findall(r"\d+", self.limits()["steps"]))
        self.assertTrue(0 < faults <= longest == self.result["metrics"]["longest_run"])
        sizes = {size: int(runs) for runs, size in re.findall(r"(\d+) at \((.*?)\)", self.limits()["sizes"])}
        self.assertEqual((set(sizes), sum(sizes.values())), ({"3, 1", "4, 1"}, 100))
        self.elect(0, attack={"pin": ["n"]})
        self.assertNotIn("sizes", self.limits())

    def test_a_stall_calls_timers_by_their_names(self):
        members = """
            def on_start(self): self.set_timer(1, "poll"); self.set_timer(2, "view-7")
            def on_timer(self, name: str): self.set_timer(2, name)"""
        self.pings(1, "timer poll fires", "timers: poll, view)", members=members, verb="attack --budget 1", n=2)

    def test_an_explanation_shows_no_internal_name(self):
        members = """
            def on_start(self): self.broadcast(Ping(self.id)); self.set_timer(1, "poll")
            def on_timer(self, name: str): self.emit(self.heard)
            heard: int = 1"""
        self.pings(1, "Suspect lines", handler="self.heard = 2", members=members, verb="attack --budget 50")
        self.assertNotIn("basic_string", self.said)
        given = {"members": "monitor = Consensus[int]\nproposals: Parameter[tuple[int, ...]] = (1,)"}
        self.pings(1, "the monitor starts as", verb="attack --budget 1", **given)
        self.assertNotIn("witnessed", self.said)

    def test_a_folder_may_keep_a_base_class_in_its_own_file(self):
        self.write("pings.py", DERIVED)
        self.write("plot.py", "import parley, pings\nraise SystemExit('a script must not be imported')")
        self.write("e.json", {"protocol": "pings", "n": 3, "t": 0})
        for more in ("", ", ABC"):
            self.write("common.py", BASE % more)
            self.parley(0, "attack e.json --source . --budget 5")
        self.write("selfish.py", VARIANT)
        self.parley(0, "attack e.json --source . --budget 5")
        self.write("experiment.json", {"protocol": "selfish", "n": 3, "t": 0})
        self.parley(1, "attack experiment.json --source . --budget 5")
        self.write("other.py", DERIVED)
        self.parley(2, "attack experiment.json --source .", "expected one protocol, found other.py, selfish.py")


class Effort(Search):
    def counts(self, options, **more):
        self.write("e.json", {"protocol": "kraft", "n": 3, "t": 1, "attack": {"loss": True, "crashes": 2}})
        self.parley(0, f"attack e.json --source '{HERE}/drafts/kraft.py' --effort 0.3 {options}", **more)
        self.assertIn("effort", self.limits())
        return [self.result["metrics"][name] for name in ("runs", "steps", "new_calls", "effort")]

    def test_a_slower_interpreter_and_more_threads_make_the_same_runs(self):
        self.write("slower", f'#!/bin/sh\nexec "{sys.executable}" -X dev "$@"\n')
        (self.folder / "slower").chmod(0o755)
        usual = self.counts("")
        self.assertEqual(self.counts("", env=os.environ | {"PARLEY_PYTHON": str(self.folder / "slower")}), usual)
        self.assertEqual(self.counts("--threads 3"), usual)
        self.assertNotEqual(self.counts("--seed 2"), usual)

    def test_a_shallow_pass_names_the_effort_that_makes_it_fair(self):
        self.pings(0, "; shallow, a fair search takes --effort", verb="attack --budget 400")
        self.pings(0, verb=f"attack --budget 5000 --effort {self.result['fair_effort']}")
        self.assertNotIn("shallow", self.said)
        self.pings(1, handler="self.emit(self.id)", verb="attack --budget 400")
        self.assertNotIn("shallow", self.said)


class Shares(Search):
    def test_the_systematic_search_finds_a_rare_order_of_timeouts(self):
        given = {"parameters": {"flaw": "forgets_vote"}, "attack": {"pin": ["all"]}, "properties": ["one_leader"]}
        given["attack"]["without"] = ["bad_rounds", "partitions", "continuations", "drills"]  # so that others miss it
        self.draft(1, "kraft", "one_leader is violated", options="--effort 7", **given)
        self.assertIn("2 departures", self.limits()["systematic"])
        self.parley(1, "test out/attack-counterexample.scenario --source kraft.py --strict", "one_leader is violated")

    def test_a_tour_explores_timeouts_unless_their_durations_matter(self):
        self.copy("kraft")
        given = {"protocol": "kraft", "n": 3, "t": 1, "properties": ["one_leader"], "explore": {"faulty": 0}, "runs": 1}
        line = "tour tour.json --source kraft.py --set deploy/seconds=1 --set parameters/flaw="
        self.write("tour.json", given | {"attack": {"strategies": ["crash"], "max_steps": 1, "pin": ["all"]}})
        self.assertEqual(self.parley(1, line + "forgets_vote --effort 5")["explore.one_leader"], "violated")
        self.parley((0, 3), line + "none --effort 0.1", "a second search had up to 2 timeouts")
        self.parley((0, 3), line + "none --effort 0.1 --set attack/timing=timed")
        self.assertNotIn("a second search", self.said)

    def test_the_second_size_raises_t_unless_that_is_pinned(self):
        given = {"handler": "self.emit(self.id if self.t > 1 else 0)", "verb": "attack --effort 4", "t": 1}
        given |= {"members": "tolerates_byzantine, resilience = False, 2", "properties": ["agreement"]}
        self.pings(1, "has raised t to 2", "its configuration: n=5 t=2", "of up to 2 of 5 servers", **given)
        self.pings(0, "ended by --effort 4", attack={"pin": ["t"]}, **given)

    def test_the_scope_covers_the_runs_of_every_share(self):
        members = "tolerates_byzantine, resilience = False, 2"
        members += "\ndef on_start(self): self.broadcast(Ping(0)); self.set_timer(1)\ndef on_timer(self): pass"
        self.pings(0, "at (5, 2)", members=members, verb="attack --effort 4", t=1, properties=["agreement"])
        self.assertTrue(self.limits()["steps"].endswith(f" {self.result['metrics']['longest_run']:.0f}"))

    def drill(self, status, flaw, *texts, name="autobahn"):
        given = json.loads((HERE / f"drafts/{name}.json").read_text()) | {"parameters": {"flaw": flaw}}
        odds = {"drills": {"beside": 1}, "run": {"fresh_run": 1}}
        given["attack"] = given.get("attack", {}) | {"odds": odds, "pin": ["all"]}
        self.draft(status, name, *texts, options=f"--budget {5000 if status else 30}", **given)

    def test_a_drill_brings_back_an_abandoned_attempt(self):
        self.drill(1, "two_in_a_row", "agreement is violated", name="streamlet")
        self.drill(0, "none", name="streamlet")

    def test_a_drill_overturns_a_decision_with_an_older_certificate(self):
        self.drill(1, "older_unlocks", "agreement is violated", "a made-up Proposal", name="basic_hotstuff")
        self.parley(1, "test out/attack-counterexample.scenario --source basic_hotstuff.py --strict")
        self.drill(0, "none", name="basic_hotstuff")

    def test_a_drill_crashes_between_two_writes_where_nobody_lies(self):
        self.drill(1, "epoch_before_history", "agreement is violated", name="zab")
        self.drill(0, "none", name="zab")

    def test_a_drill_loses_a_decision_and_a_further_leader(self):
        self.drill(1, "drops_lock", "agreement is violated")
        self.assertRegex(self.said, r"(?s)Key steps:.*timer.*view.*Suspect lines:")
        self.drill(0, "none")

    def test_a_drill_keeps_up_an_equivocation_through_a_view_change(self):
        self.drill(1, "tie_to_proposal", "agreement is violated", "a made-up Prepare")
        self.parley(1, "test out/attack-counterexample.scenario --source autobahn.py --strict", "agreement is violated")

    def test_a_drill_restarts_all_correct_servers_at_once(self):
        # Each counts its own vote only when it first casts it.
        members = """
            resilience = 3
            has_voted: Durable[bool]
            votes: set[Id]
            def on_start(self): self.set_timer(5)
            def on_timer(self):
                if not self.has_voted or RECOUNTS: self.votes.add(self.id)
                self.has_voted = True
                self.persist(); self.broadcast(Ping(0)); self.set_timer(5)"""
        top = """
            RECOUNTS = %s
            class Done(Monitor):
                has_quorum: bool
                def observe(self, who, value: int): self.has_quorum = True
                @eventually
                def progress(self): return self.has_quorum"""
        odds = {"drills": {"beside": 1, "blackout": 1}, "run": {"fresh_run": 1}}
        given = {"n": 4, "t": 1, "attack": {"crashes": 3, "odds": odds, "pin": ["all"]}, "verb": "attack --budget 40"}
        given["handler"] = "self.votes.add(sender); len(self.votes) < 3 or self.emit(0)"
        given["members"] = members + "\n            monitor = Done"
        self.pings(1, "progress is violated", top=top % False, **given)
        self.pings(0, top=top % True, **given)

    def test_restarts_aim_only_at_steps_that_speak_before_they_write(self):
        def attack(status, order, chance):
            handler = f"if not self.has_voted: self.has_voted = True; {order}"
            members = "has_voted: Durable[bool]\nmonitor = Once"
            top = """
                class Once(Monitor):
                    seen: list[Id]
                    def observe(self, who, vote: int): self.seen.append(who)
                    @always
                    def once(self): return len(set(self.seen)) == len(self.seen)"""
            others = {"levels": {"crash": [0] * 4}, "profile": {"crash_after_send": 0}}
            odds = others | {"crashes": {"cut_a_start": 0, "late_write": chance}}
            given = {"handler": handler, "members": members, "top": top, "attack": {"crashes": 1, "odds": odds}}
            self.pings(status, verb="attack --budget 200", **given)
            return self.result["metrics"]["steps"]

        attack(1, "self.emit(0); self.persist()", 0.25)
        attack(0, "self.emit(0); self.persist()", 0)
        self.assertEqual(*(attack(0, "self.persist(); self.emit(0)", chance) for chance in (0, 1)))


if __name__ == "__main__":
    unittest.main()
