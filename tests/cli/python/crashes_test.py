"""A later crash or restart hides no violation, and makes none: crashes_test.py PROGRAM [unittest options]."""

import collections
import json
import random
import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2]))
from python_case import Case
from sample_size import small_or_whole

# Each process outputs what the parameter `acts` says: triples of a process, a tick and a value.
SCRIPTED = """\
from parley import *

@message
class Act:
    value: int

class Alike(Monitor):
    uniform = {uniform}
    sees_restarted = {sees_restarted}
    values: set[int]

    def observe(self, who: Id, value: int) -> None:
        self.values |= {{value}} - {{0}}

    @always
    def alike(self) -> bool:
        return len(self.values) <= 1

class Scripted(Node):
    monitor = Alike
    acts: Parameter[tuple[int, ...]] = ()

    def on_start(self) -> None:
        self.emit(0)
        now = {now}
        for who, tick, value in zip(self.acts[::3], self.acts[1::3], self.acts[2::3]):
            if who == self.id and tick == now:
                self.emit(value)
            elif who == self.id and tick > now:
                self.set_timer(tick - now, Act(value))

    def on_timer(self, act: Act) -> None:
        self.emit(act.value)

    def on_act(self, sender: Id, act: Act) -> None:
        pass
"""

# p0 holds a lock from its start. A process also takes it if `on_ping` or `on_timer` says so.
LOCK = """\
from parley import *
from parley.problems import MutualExclusion

@message
class Ping:
    hops: int

class Lock(Node):
    monitor = MutualExclusion
    senders: list[Id]

    def on_start(self) -> None:
        self.emit(self.id == {holder})
        {start}

    def on_ping(self, sender: Id, ping: Ping) -> None:
        self.senders.append(sender)
        {ping}

    def on_timer(self) -> None:
        {timer}
"""
# Each process votes at its start. It commits on `enough` votes for yes, which are too few if p0 votes no.
COMMIT = """\
from parley import *
from parley.problems import AtomicCommit, Decided, Voted

@message
class Yes:
    pass

class Commit(Node):
    monitor = AtomicCommit
    refuses: Parameter[bool] = False
    yes: set[Id]

    def on_start(self) -> None:
        votes_yes = self.id > 0 or not self.refuses
        self.emit(Voted(votes_yes))
        if votes_yes:
            self.send_all(Yes())

    def on_yes(self, sender: Id, _: Yes) -> None:
        self.yes.add(sender)
        if len(self.yes) == self.n - self.refuses:
            self.set_timer(50)

    def on_timer(self) -> None:
        self.emit(Decided(True))
"""

# p0 takes the lead at each start, but with `has_clock` it marks that only before tick 9.
RESTARTED = """\
from parley import *

@message
class Ping:
    pass

@message
class Leads:
    pass

class Leaders(Monitor):
    sees_restarted = True
    leaders: set[Id]
    has_repeated: bool

    def observe(self, who: Id, output: Leads | Ping) -> None:
        if output == Leads() and who in self.correct:
            self.has_repeated |= who in self.leaders
            self.leaders.add(who)

    @always
    def once(self) -> bool:
        return not self.has_repeated

class Restarted(Node):
    monitor = Leaders
    has_clock: Parameter[bool] = True
    has_lead: bool

    def on_start(self) -> None:
        self.has_lead = self.id == 0 and (not self.has_clock or self.now() < 9)
        self.emit(Ping() if self.id else Leads())

    def on_ping(self, sender: Id, ping: Ping) -> None:
        pass

    @each_process
    def leads(self) -> bool:
        return self.has_lead or self.id > 0
"""

# p0 stands for a contract.
TRUSTING = """\
from parley import *
from parley.problems import Agreement

@message
class Ping:
    pass

class Party(Node):
    monitor = Agreement[int]

    def on_start(self) -> None:
        self.emit(1)

    def on_ping(self, sender: Id, ping: Ping) -> None:
        pass

class Contract(Party, ids=[0], trusted=True):
    pass

class Other(Party, ids=[1, 2, 3]):
    pass
"""

# Everybody learns at tick 5 that p0 leads.
ELECTED = """\
from parley import *
from parley.problems import LeaderElection

@message
class Ping:
    pass

class Elected(Node):
    monitor = LeaderElection

    def on_start(self) -> None:
        self.set_timer(5)

    def on_timer(self) -> None:
        self.emit(0)

    def on_ping(self, sender: Id, ping: Ping) -> None:
        pass
"""

LAST_TICK = 12


def is_violated(acts, crashes, is_uniform, sees_restarted):
    """Whether, at some tick, the processes that still count have output two values."""

    def is_up(who, tick):  # a crash comes after the starts
        spans = ((max(one["at_tick"], 1), one.get("restart_at_tick", LAST_TICK + 1)) for one in crashes if one["process"] == who)
        return not any(begin <= tick < end for begin, end in spans)

    end_of_trust = "restart_at_tick" if is_uniform else "at_tick"
    for now in range(LAST_TICK + 1):
        ignored = {one["process"] for one in crashes if max(one.get(end_of_trust, LAST_TICK + 1), 1) <= now}
        ignored = set() if sees_restarted else ignored
        if len({value for who, tick, value in acts if tick <= now and is_up(who, tick) and who not in ignored}) > 1:
            return True
    return False


def draw_crashes(rng):
    crashes = []
    for who in rng.sample(range(3), rng.randint(1, 2)):
        crashes.append({"process": who, "at_tick": (tick := rng.randint(0, 5))})
        if rng.random() < 0.6:
            crashes[-1]["restart_at_tick"] = tick + rng.randint(2, 5)
    return crashes


class Crashes(Case):
    def check(self, status, name, crashes, verb="simulate", trace="simulate-violation", **experiment):
        self.write("e.json", {"protocol": name, "n": 4, "t": 3, "faults": {"crashes": crashes}} | experiment)
        self.parley(status, f"{verb} e.json --source {name}.py")
        if status == 1:
            self.parley(1, f"replay out/{trace}.trace.jsonl --source {name}.py --out replayed")

    def scripted(self, status, acts, crashes, is_uniform=False, sees_restarted=False, **options):
        now = "0" if "deploy" in options else "self.now()"  # a real node's clock does not begin at 0
        self.write("scripted.py", SCRIPTED.format(uniform=is_uniform, sees_restarted=sees_restarted, now=now))
        self.check(status, "scripted", crashes, parameters={"acts": [part for act in acts for part in act]}, **options)

    def lock(self, status, crash_tick, holder=0, start="pass", ping="pass", timer="pass", **experiment):
        self.write("lock.py", LOCK.format(holder=holder, start=start, ping=ping, timer=timer))
        for crashes in ([], [{"process": 0, "at_tick": crash_tick}]):
            self.check(status, "lock", crashes, until="time", **experiment)

    def test_verdicts_follow_a_formula(self):
        seen = collections.Counter()
        for seed in range(small_or_whole(21, 300)):
            rng = random.Random(seed)
            crashes, monitor = draw_crashes(rng), [(False, False), (True, False), (False, True)][seed % 3]
            acts = [(crashes[0]["process"], max(0, crashes[0]["at_tick"] - rng.randint(0, 2)), 1), (3, rng.randint(0, 7), 2)]
            expected = is_violated(acts, crashes, *monitor)
            seen[monitor, expected] += 1
            with self.subTest(acts=acts, crashes=crashes, monitor=monitor):
                self.scripted(int(expected), acts, crashes, *monitor, max_ticks=LAST_TICK)
        self.assertEqual(len(seen), 6, seen)

    def test_the_starts_come_before_any_crash(self):
        for tick, experiment in [(0, {}), (1, {}), (0, {"processing": {"send": 0.25}})]:
            self.scripted(1, [(0, 0, 1), (1, 0, 2)], [{"process": 0, "at_tick": tick}], **experiment)

    def test_a_uniform_monitor_hears_a_real_node_until_it_restarts(self):
        crashes = [{"process": 0, "at_tick": 70, "restart_at_tick": 160}]
        real = {"verb": "up --time-limit 3", "trace": "before-crash", "deploy": {"tick_ms": 10}}
        self.scripted(1, [(0, 2, 1), (1, 110, 2)], crashes, True, **real)
        self.scripted(0, [(0, 2, 1), (1, 240, 2)], crashes, True, **real)
        self.scripted(1, [(0, 2, 1), (1, 110, 2)], [crashes[0] | {"restart_at_tick": 9000}], True, **real)

    def test_an_election_with_durable_state_ignores_a_faulty_leader(self):
        mute = {"byzantine": [{"process": 1, "strategies": [{"type": "mute"}]}]}
        self.write("elected.py", ELECTED.replace("self.emit(0)", "self.emit(int(self.id == 1))").replace("= LeaderElection", "= LeaderElection\n    term: Durable[int]"))
        self.check(0, "elected", [], faults=mute)
        self.check(1, "elected", [])

    def test_a_broadcast_with_durable_state_ignores_a_faulty_delivery(self):
        fields = "= ReliableBroadcast\n    term: Durable[int]\n    sender: Parameter[Id] = 0\n    value: Parameter[int] = 0"
        self.write("elected.py", ELECTED.replace("self.emit(0)", "self.emit(int(self.id == 1))").replace("= LeaderElection", fields).replace("LeaderElection", "ReliableBroadcast"))
        self.check(0, "elected", [], faults={"byzantine": [{"process": 1, "strategies": [{"type": "mute"}]}]})
        self.check(0, "elected", [], faults={"byzantine": [{"process": 1, "strategies": [{"type": "mute"}], "from_tick": 9}]})
        self.assertIn("does not count as correct before their from_tick", self.said)
        self.check(0, "elected", [{"process": 1, "at_tick": 2}])
        self.check(1, "elected", [{"process": 1, "at_tick": 9}])

    def test_a_process_whose_crash_is_planned_after_the_end_owes_progress(self):
        for silent, status in [(3, 3), (4, 0)]:
            self.write("elected.py", ELECTED.replace("self.emit(0)", f"self.id == {silent} or self.emit(0)"))
            self.check(status, "elected", [{"process": 3, "at_tick": 5000}], max_ticks=500)
            self.parley(status, "replay out/simulate.trace.jsonl --source elected.py")

    def test_a_final_kill_is_recorded_beside_a_planned_crash_that_never_comes(self):
        self.write("restarted.py", RESTARTED.replace("has_lead: bool", "has_lead: bool\n    term: Durable[int]"))
        deploy = {"tick_ms": 10, "kills": [{"on_output": "Leads", "after_ms": 100}]}
        self.check(3, "restarted", [{"process": 0, "at_tick": 500, "restart_at_tick": 520}], "up --time-limit 1", deploy=deploy, properties=["once"])
        with open(self.folder / "out/up.trace.jsonl") as trace:
            self.assertEqual(json.loads(trace.readline())["experiment"]["faults"]["crashes"][1:], [{"process": 0, "at_tick": 521}])

    def test_a_kill_leaves_a_share_of_churn_as_it_was(self):
        self.write("restarted.py", RESTARTED.replace("Ping() if self.id else Leads()", "Leads() if self.id == 1 else Ping()"))
        deploy = {"tick_ms": 10, "kills": [{"on_output": "Leads", "after_ms": 100}]}
        self.check(0, "restarted", [], "up --time-limit 1", deploy=deploy, churn={"share": 0.5, "lifetime": 9000}, properties=["once"])
        with open(self.folder / "out/up.trace.jsonl") as trace:
            self.assertFalse(json.loads(trace.readline())["experiment"].get("faults", {}).get("crashes"))

    def test_a_commit_may_rest_on_the_vote_of_a_process_that_has_restarted(self):
        self.write("commit.py", COMMIT)
        restart = [{"process": 0, "at_tick": 20, "restart_at_tick": 30}]
        real = {"verb": "up --time-limit 2", "trace": "up", "deploy": {"tick_ms": 10}}
        churn = {"churn": {"processes": [0], "lifetime": 20}, "until": "time"}
        for crashes, options in [(restart, {}), ([], churn), (restart, real)]:
            for refuses in (False, True):
                with self.subTest(options=options, refuses=refuses):
                    self.check(int(refuses), "commit", crashes, parameters={"refuses": refuses}, **options)

    def test_a_process_that_crashes_later_tests_a_safety_property(self):
        self.write("lock.py", LOCK.replace("self.emit(self.id == {holder})", "").format(start="self.id == 0 and self.emit(True)", ping="pass", timer="pass"))
        self.check(0, "lock", [{"process": 0, "at_tick": 50}], properties=["exclusion"])
        self.parley(0, "replay out/simulate.trace.jsonl --source lock.py")
        self.check(0, "lock", [{"process": 0, "at_tick": 50}], "up --time-limit 2", properties=["exclusion"], deploy={"tick_ms": 10})

    def test_a_process_that_is_killed_and_restarted_is_faulty_although_it_is_seen(self):
        self.write("restarted.py", RESTARTED)
        self.check(0, "restarted", [{"process": 0, "at_tick": 5, "restart_at_tick": 9}], until="time", max_ticks=150)
        kills = [{"on_output": "Leads", "after_ms": 200, "restart_after_ms": 100}]
        self.check(0, "restarted", [], "up --time-limit 3", deploy={"tick_ms": 10, "kills": kills}, parameters={"has_clock": False})
        self.parley(0, "replay out/up.trace.jsonl --source restarted.py")
        self.parley(0, f"replay {' '.join(f'out/up/node-{who}.trace.jsonl' for who in range(4))} --source restarted.py")

    def test_such_a_restart_is_recorded_before_a_planned_stop(self):
        self.write("restarted.py", RESTARTED)
        kills = [{"on_output": "Leads", "after_ms": 100, "restart_after_ms": 100}]
        self.write("e.json", {"protocol": "restarted", "n": 2, "t": 1, "properties": ["once"], "deploy": {"tick_ms": 10, "kills": kills}, "faults": {"crashes": [{"process": 0, "at_tick": 300}]}})
        self.parley(0, "up e.json --source restarted.py --time-limit 3.5")
        with open(self.folder / "out/up.trace.jsonl") as trace:
            crashes = json.loads(trace.readline())["experiment"]["faults"]["crashes"]
        self.assertEqual(["restart_at_tick" in crash for crash in crashes], [True, False])

    def test_an_invariant_sees_such_a_process_until_its_crash(self):
        self.write("restarted.py", RESTARTED.replace("return self.has_lead or", "return not self.has_lead or"))
        self.check(1, "restarted", [{"process": 0, "at_tick": 5, "restart_at_tick": 9}], until="time", max_ticks=150)

    def test_a_run_waits_for_those_that_churn_has_taken(self):
        churn = {"processes": [0], "lifetime": 5, "downtime": 40}
        self.scripted(1, [(0, 45, 1), (1, 1, 2)], [], sees_restarted=True, churn=churn, until="time", max_ticks=600)

    def test_a_process_that_churn_never_takes_may_lead(self):
        self.write("elected.py", ELECTED)
        for lifetime, status in [(5000, 0), (2, 1)]:
            self.check(status, "elected", [], churn={"processes": [0], "lifetime": lifetime}, properties=["termination"])
            self.assertEqual("/churn took no process" in self.said, status == 0, self.said)

    def test_a_leader_that_stays_does_not_excuse_a_later_loss_of_it(self):
        doubts = ELECTED.replace("self.emit(0)", "self.emit(0 if self.now() == 5 else None)\n        if self.now() == 5:\n            self.set_timer(20)")
        self.write("elected.py", doubts)
        self.check(1, "elected", [], churn={"processes": [0], "lifetime": 5000}, properties=["termination"])

    def test_a_replay_keeps_a_liveness_violation_beside_an_untested_property(self):
        self.write("commit.py", COMMIT.replace("self.n - self.refuses", "self.n + 1"))
        self.check(1, "commit", [{"process": 0, "at_tick": 5}])

    def test_the_part_before_a_crash_may_end_while_a_killed_node_is_down(self):
        kills = [{"on_output": "Leads", "after_ms": 100, "restart_after_ms": 1500}]
        late = RESTARTED.replace("sees_restarted = True", "").replace("self.emit(Ping() if self.id else Leads())", "self.emit(Ping() if self.id else Leads()); self.set_timer(60)")
        self.write("restarted.py", late.replace("    def on_ping", "    def on_timer(self) -> None:\n        for _ in range(2 * (self.id == 1)):\n            self.emit(Leads())\n\n    def on_ping"))
        options = {"deploy": {"tick_ms": 10, "kills": kills}, "parameters": {"has_clock": False}}
        self.check(1, "restarted", [{"process": 1, "at_tick": 120}], "up --time-limit 3", "before-crash", **options)

    def test_the_trace_before_a_crash_has_its_own_violation(self):
        never_three = "\n    @always\n    def never_three(self) -> bool:\n        return 3 not in self.values\n\nclass Scripted"
        self.write("two.py", SCRIPTED.format(uniform=False, sees_restarted=False, now="0").replace("\nclass Scripted", never_three))
        options = {"parameters": {"acts": [0, 2, 3, 1, 120, 1, 2, 120, 2]}, "deploy": {"tick_ms": 10}}
        self.check(1, "two", [{"process": 0, "at_tick": 70}], "up --time-limit 3", "before-crash", **options)
        self.assertEqual({one["property"]: one["verdict"] for one in self.result["verdicts"]}, {"alike": "holds", "never_three": "violated"})

    def test_the_verdict_says_if_the_plan_crashes_a_trusted_process(self):
        self.write("trusting.py", TRUSTING)
        for process in (0, 1):
            self.check(0, "trusting", [{"process": process, "at_tick": 5}])
            self.assertEqual("the protocol trusts" in self.said, process == 0, self.said)

    def test_one_process_does_not_use_up_the_judged_crashes(self):
        crashes = [{"process": 0, "at_tick": tick, "restart_at_tick": tick + 1} for tick in range(2, 22, 2)]
        self.scripted(1, [(1, 30, 1), (2, 30, 2)], [*crashes, {"process": 1, "at_tick": 31}])

    def test_the_trace_keeps_those_that_a_share_of_churn_has_chosen(self):
        churn = {"share": 0.34, "lifetime": 1, "downtime": 1}
        self.scripted(1, [(5, 2, 1), (0, 3, 2)], [{"process": 5, "at_tick": 9}], n=6, t=5, churn=churn)

    def test_the_trace_has_the_same_order_of_deliveries(self):
        ping = "self.id in (1, 2) and ping.hops == 0 and self.broadcast(Ping(1)); "
        ping += "self.id == 3 and self.senders == [1, 2, 1] and self.emit(True)"
        self.lock(1, 10, start="self.id in (1, 2) and self.broadcast(Ping(0))", ping=ping)

    def test_the_trace_has_the_last_part_of_a_tick(self):
        self.lock(1, 2, start="self.id == 0 and self.send(1, Ping(0))", ping="self.emit(True)", processing={"send": 0.25})

    def test_no_timer_overtakes_a_message_that_waits_until_the_crash(self):
        start = "self.set_timer(10) if self.id == 0 else self.send(0, Ping(0))"
        self.lock(0, 20, holder=1, start=start, timer="self.emit(len(self.senders) < 3)", processing={"receive": 30})


if __name__ == "__main__":
    unittest.main(verbosity=2)
