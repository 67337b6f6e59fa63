"""Links, outages and the habits of daemons under `parley attack --servers`."""

import json
import re
import signal
import subprocess
import time
import unittest
from contextlib import suppress
from pathlib import Path

from servers_case import FINDING, HAS_NAMESPACES, MODES, PARLEY, Case, fault

PYTHON = "/usr/bin/python3 -S {here}/"
# It plays its server too. FLAW runs before each update, and may use the node's number and the run's time.
CLIENT = """
import os, sys, time
from parley_client import Refused, run
node, born = int(sys.argv[1]), time.monotonic()
def now(): return time.monotonic() - born
def refuse(): raise Refused
class Client:
    def add(self, element):
        FLAW
        os.mknod(str(element))
    def elements(self): return os.listdir()
    def size(self): return SIZE
run(lambda _: Client())
"""
WORKLOAD = """
from parley_workload import Violation, eventually
READS = {"size"}
def generate(turn): return "add", {"element": turn.number}
def final(history): return [("size", {})]
@eventually
def check_same(history, replies):
    if len({one.result for one in replies}) > 1: raise Violation("sizes differ", *replies)
    assert [one.node for one in replies] == [0, 1]
def check_faults(history):
    [cut] = history.faults
    assert (cut.kind, cut.nodes, cut.others, round(cut.ended - cut.began)) == ("partition", [0], [1], 2)
    assert {cut.overlaps(one) for one in history} == {True, False}
"""


@unittest.skipUnless(HAS_NAMESPACES, "needs user namespaces")
class Scripted(Case):
    def script(self, flaw="pass", size="0", **keys):
        self.write("client.py", CLIENT.replace("FLAW", flaw).replace("SIZE", size))
        self.describe(**{"start": "sleep 5000", "client": PYTHON + "client.py {index}", "workload": "set", "rate": 8} | keys)

    def habit(self, mode, more="", **keys):
        self.script(start=f"{PYTHON}habits.py {mode} {{name}} {more}", **keys)


class Links(Scripted):
    def cut(self, seconds, kind="partition"):
        cut = fault(kind, seconds, nodes=["n1"], wait=1, at_boot=True)
        return self.play(0, "virtual", cut, fault("clock", wait=min(seconds, 130)), nodes=2, rate=0.2, plan={"latency": 0})

    def test_each_connection_has_the_timers_of_linux(self):
        """Data is repeated after 0.2, 0.6, 1.4 s and so on, and a SYN after 1, 2, 3, 4, 5, 7, 11 s."""
        self.habit("timers", "2.5 6.5")
        self.assertEqual(self.cut(7), {"n1 data 8.2", "n0 hasty ETIMEDOUT 5.0", "n0 connect None 9.5", "n0 connect None 8.5"})
        self.habit("timers", "2 370.5")
        self.assertEqual(self.cut(370), {"n1 data 446.6", "n0 hasty ETIMEDOUT 5.0", "n0 connect ETIMEDOUT 129.0",
                                         "n0 connect None 371.5"})

    def test_a_queue_empties_soon_except_in_a_run_that_release_0_6_recorded(self):
        def connected():
            return float(re.search(r"connect None (.*)", self.read("out/replay.log"))[1])

        self.habit("timers", "370.5")
        self.cut(370, "freeze")
        self.assertLess(connected(), 371 + 2.5)
        self.write("old.faults.json", json.dumps(json.loads(self.read("plan.faults.json")) | {"digest": "0"}))
        self.parley(0, "replay old.faults.json")
        self.assertGreater(connected(), 371 + 36)
        self.assertEqual(self.parley(0, "replay out/replay.faults.json --out again")["replay"], "exact")

    def test_the_time_of_a_backoff_is_not_held_against_recovery(self):
        for status, kind, until in ((0, "partition", 20), (1, "partition", 30), (1, "pause", 20)):
            self.script(f"3 < now() < {until} and refuse()", recovery_time=3)
            self.play(status, "virtual", fault(kind, 10), nodes=2)

    def test_each_fault_has_its_effect_and_no_other(self):
        self.habit("numbers", warm_up=1)
        for kind, more, seen in (
            ("clock", {}, ""),
            ("one-way", {"direction": "out"}, "lost stall"),
            ("one-way", {"direction": "in"}, "stall"),
            ("loss", {"amount": 0.5}, "lost stall"),
            ("reorder", {"amount": 0.5}, "late"),
            ("duplicate", {"amount": 0.5}, "copy"),
            ("delay", {"amount": 0.5}, "late stall"),
        ):
            found = self.play(0, "virtual", fault(kind, 3, **more), fault("clock", wait=3), nodes=2)
            self.assertEqual(found, {"n1 " + word for word in seen.split()}, kind)

    def test_a_fault_of_datagrams_counts_only_if_there_are_any(self):
        for keys, counts in (({}, False), ({"start": PYTHON + "habits.py numbers {name}"}, True)):
            self.script(max_faults=1, **keys)
            self.parley(0, "attack --virtual-time --node-count 2 --nemesis reorder --budget 1")
            self.assertEqual("never struck" not in self.said, counts)

    def test_the_default_faults_include_them(self):
        self.script(rate=2)
        struck = self.parley(0, "attack --virtual-time --node-count 2 --threads 1 --budget 16")["scope"]["faults_on"]
        self.assertTrue({"one-way", "loss"} & {one["name"] for one in struck})

    def test_an_action_keeps_its_name(self):
        self.script(actions={"loss": "echo saw mine"})
        self.assertEqual(self.play(0, "virtual", fault("loss")), {"n0 mine"})

    def test_bad_plans(self):
        for bad, place in ((fault("loss", amount=2), "amount"), (fault("kill", direction="in"), "direction")):
            self.play(2, "virtual", bad, nodes=2)
            self.assertIn("/plan/faults/0/" + place, self.said)
        self.play(2, "virtual", plan={"date": "2026-02-30T00:00:00Z"})
        self.assertIn("/plan/date", self.said)


class Outages(Scripted):
    def test_the_length_is_measured_drawn_and_bounded(self):
        for flaw in ("refuse()", "time.sleep(END - now())", "time.sleep(5000)"):
            for status, length in ((0, 4), (1, 6)):
                self.script(f"3 < now() < END and {flaw}".replace("END", str(3 + length)), max_outage=5, rate=20)
                self.play(status, "virtual", fault("pause", 10), nodes=3)
                [drawn] = re.findall(r">([\d.]+) s outage", self.read("out/replay.html"))
                self.assertIn(f"longest outage: pause {drawn} s", self.said)
                self.assertEqual(set(re.findall("(n.) request", self.evidence("replay"))), {"n1", "n2"} if status else set())
                if "5000" not in flaw:  # callers wait once many requests are lost
                    self.assertAlmostEqual(float(drawn), length, delta=0.5)

    def test_only_the_time_of_a_healthy_quorum_counts(self):
        self.script("3 < now() < 11 and refuse()", max_outage=5)
        for status, faults, settings in (
            (0, [fault("pause", 10, nodes=["n0", "n1"])], {}),
            (1, [fault("pause", 1, nodes=["n0", "n1"], wait=2)], {}),
            (0, [fault("pause", 10)], {"quorum": 3}),
            (0, [fault("pause", 6), fault("pause", 6, nodes=["n1"])], {}),
            (0, [fault("partition", 10, nodes=["all"])], {}),
            (1, [fault("partition", 10, nodes=["n0", "n1"])], {}),
        ):
            self.play(status, "virtual", *faults, nodes=3, **settings)

    def test_a_member_counts_until_it_has_left(self):
        for status, seconds in ((0, 12), (1, 0)):
            self.script("3 < now() < 11 and refuse()", max_outage=5, leave=f"sleep {seconds}")
            self.play(status, "virtual", fault("leave", 0, nodes=["n3"]), fault("pause", 10), nodes=4)

    def test_a_fault_lasts_until_its_command_has_succeeded(self):
        check = "def check_long(history): assert 5 < history.faults[0].ended - history.faults[0].began < 6"
        self.write("own.py", WORKLOAD.partition("@eventually")[0] + check)
        self.script(workload="own.py", leave="sleep 5")
        self.play(0, "virtual", fault("leave", 0, nodes=["n3"]), nodes=4)

    def test_an_outage_counts_before_and_after_the_faults(self):
        for begins, faults, plan in (
            (2, [fault("pause")], {"preload": 300}),
            (13, [], {}),
            (3.2, [fault("pause", 2)], {}),
            (9, [fault("partition", 6)], {}),
        ):
            for status, length in ((0, 4), (1, 7)):
                self.script(f"{begins} < now() < {begins + length} and refuse()", max_outage=5)
                self.play(status, "virtual", *faults, nodes=3, plan=plan)
                self.assertEqual("bounded_outage: no update" in self.said, bool(status))

    def test_an_outage_counts_after_the_final_reads(self):
        self.write("own.py", WORKLOAD)
        for status, ends in ((0, 18), (1, 24)):
            flaw = f"time.sleep(0.001); 10 < now() < {ends} and refuse()"
            self.script(flaw, "node * (now() < 14)", workload="own.py", max_outage=5)
            self.play(status, "virtual", fault("partition", 2), nodes=2)

    def test_a_long_round_does_not_shorten_the_time_to_agree(self):
        self.write("own.py", WORKLOAD.replace("{})]", "{})] * 12").replace("[0, 1]", "[0] * 12 + [1] * 12"))
        for status, agrees in ((0, 14.5), (1, 25)):
            self.script(size=f"node * (now() < {agrees})", workload="own.py", recovery_time=10)
            self.play(status, "virtual", fault("partition", 2), nodes=2)

    def test_rare_requests_and_followers_that_refuse_neither_convict_nor_acquit(self):
        for status, flaw in ((0, "node != 2"), (1, "node != 2 or 60 < now() < 65")):
            self.script(f"({flaw}) and refuse()", max_outage=3, rate=0.3)
            self.play(status, "virtual", fault("pause", 70), nodes=3)

    def test_a_campaign_outlasts_the_bound(self):
        """The starter has no failover."""
        line = "attack --virtual-time --rate 5 --threads 1 --budget 1 --max-outage 8"
        self.describe(start=self.starter["start"].replace("{first:{host}}", "10.77.0.3"))
        self.assertEqual(self.parley(1, line)["findings"][0]["cause"], "bounded_outage: slow-disk")
        self.assertEqual(self.parley(1, f"replay {FINDING}")["replay"], "exact")
        for longest, said in ((3600, "slow-disk outlasted"), (7, "no fault outlasted")):
            self.script(max_fault_seconds=longest)
            self.parley(0, line)
            self.assertIn(said, self.said)
            self.assertIn("slow-disk 0.0 s", self.said)

    def test_checks_see_the_faults_and_may_wait_for_every_node(self):
        self.write("own.py", WORKLOAD)
        for status, size, said in ((0, "node * (now() < 10)", "nothing was violated"), (1, "node", "same: sizes differ"),
                                   (3, "node and now() > 6 and refuse() or node", "not every node kept answering")):
            self.script(size=size, workload="own.py", recovery_time=10)
            self.play(status, "virtual", fault("partition", 2), nodes=2)
            self.assertIn(said, self.said)


class Habits(Scripted):
    def test_addresses_give_the_results_of_the_kernel(self):
        self.script(setup=PYTHON + "habits.py addresses n0")
        virtual, real = (self.play(0, mode, fault("reset")) for mode in MODES)
        self.assertEqual(virtual, real)
        for part in ("EADDRINUSE", "ECONNREFUSED", "ENODEV", r"\nM\x00\x01"):
            self.assertIn(part, "".join(virtual))

    def test_each_node_has_its_own_run_folder(self):
        self.habit("run_folder")
        for kind, seen in (("kill", "n0 folder lock parley pid"), ("power", "n0 folder lock parley")):
            self.assertEqual(self.play(0, "virtual", fault(kind), nodes=2), {"n0 lock parley", "n1 lock parley", seen})

    def test_a_run_begins_today_and_its_replay_on_the_same_day(self):
        self.habit("date")
        began = int(time.time())
        self.parley(0, "attack --virtual-time --node-count 1 --nemesis reset --budget 1", launcher=["env", "PARLEY_DATE="])
        date, *ages = map(int, re.search("saw (.*)", self.read("out/servers-run.log"))[1].split())
        self.assertTrue(began <= date <= time.time() + 24 * 3600, date)
        self.assertEqual(ages, [0, 60])
        self.assertIn(time.strftime("PARLEY_DATE=%F", time.gmtime(date)), self.read("out/campaign.html"))
        self.assertEqual(self.parley(0, "replay out/servers-run.faults.json")["replay"], "exact")

    def test_an_interrupted_start_keeps_its_log(self):
        def has_started():
            for file in Path("/proc").glob("[0-9]*/cmdline"):
                with suppress(OSError):
                    if file.read_bytes().endswith(b"\0" + self.folder.name.encode() + b"\0"):
                        return True
            return False

        self.script(setup=["echo waiting for {name}", f"sh -c 'sleep 5000; true' {self.folder.name}"], recovery_time=900)
        words = [PARLEY, "attack", "--servers", "servers.json", "--threads", "1", "--quiet"]
        with subprocess.Popen(words, cwd=self.folder) as process:
            while process.poll() is None and not has_started():
                time.sleep(0.05)
            process.send_signal(signal.SIGINT)
        self.assertEqual(process.returncode, 3)
        self.assertRegex(self.read("out/servers-run.log"), "log +waiting for n0")


unittest.main(verbosity=2)
