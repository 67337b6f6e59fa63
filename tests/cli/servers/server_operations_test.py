"""Failing disks, asynchronous I/O and changes of members under `parley attack --servers`."""

import json
import re
import subprocess
import unittest

from servers_case import EXAMPLES, FINDING, HAS_NAMESPACES, MODES, Case, fault

PYTHON = "/usr/bin/python3 -S {here}/"
WELL = PYTHON + "ailing.py 0 well"


class Logged(Case):
    def logged(self, pattern):
        return re.findall(pattern, self.read("out/replay.log"))


@unittest.skipUnless(HAS_NAMESPACES, "needs user namespaces")
class Calls(Logged):
    def modelled(self, name, *faults):
        self.describe(start=PYTHON + "file_calls.py " + name, client=WELL)
        self.play(0, "virtual", *faults, workload="set")
        return self.logged("result (.*)")

    def native(self, name):
        """On a small memory disk of its own."""
        script = 'mkdir disk && mount -t tmpfs -o size=2m none disk && cd disk && /usr/bin/python3 ../file_calls.py "$@"'
        words = ["unshare", "-Urm", "sh", "-c", script, "sh", name, "native"]
        return re.findall("result (.*)", subprocess.check_output(words, cwd=self.folder, text=True))

    def test_asynchronous_calls_give_the_results_of_the_kernel(self):
        results = self.native("asynchronous")
        self.assertEqual(self.modelled("asynchronous", fault("reset", wait=2)), results)
        self.assertLessEqual({"1", "2", "3", "EBADF", "EINVAL"}, {line.split()[0] for line in results})

    def test_only_a_completed_sync_is_durable(self):
        self.assertEqual(self.modelled("durable", fault("power", wait=2, amount=2)), ["flag fsync"])

    def test_a_full_disk_gives_the_results_of_the_kernel(self):
        results = self.native("full")
        self.assertEqual(self.modelled("full", fault("full-disk", 2)), results)
        self.assertLessEqual({"ENOSPC", "-28", "900", "3996"}, {line.split()[0] for line in results})

    def test_a_failed_sync_is_reported_once_and_its_pages_are_lost_with_the_cache(self):
        as_on_ext4 = ["EIO None EIO None None", "abcd", "a0cd"]
        self.assertEqual(self.modelled("failed_sync", fault("sync-error", 3)), as_on_ext4)
        self.assertEqual(self.modelled("failed_sync", fault("sync-error", 3, file=2))[1:], ["abcd", "abcd"])
        self.assertEqual(self.modelled("shared_error", fault("sync-error", 3))[0], "EIO None None EIO None")


@unittest.skipUnless(HAS_NAMESPACES, "needs user namespaces")
class Disks(Logged):
    def store(self, flaw, hosts="{words:{host}}", **keys):
        self.describe(start=PYTHON + "quorum.py server " + flaw, client=PYTHON + "quorum.py client " + hosts,
                      workload="set", rate=10, recovery_time=6, **keys)

    def test_a_server_may_stop_at_an_error_but_not_ignore_it(self):
        for kind in ("full-disk", "sync-error"):
            for flaw, status, said in (("none", 0, "nothing was violated"), ("syncs_again", 1, "durability: "),
                                       ("stays_down", 1, "servers_stay_up: ")):
                self.store(flaw)
                self.play(status, "virtual", fault(kind, 2), fault("kill", wait=2))
                self.assertIn(said, self.said)
                self.assertTrue(self.logged("no space for log|a sync of log fails"))

    def test_a_damaged_node_may_refuse_to_start_but_not_serve_garbage(self):
        for mode in MODES:
            self.store("none", files={"settings": "text"}, warm_up=1)
            self.play(0, mode, fault("damage"), fault("damage", nodes=["n1"]), nodes=3)
            self.assertEqual(self.logged(r"(n.) +process a bit flips in byte \d+ of (.*)"), [("n0", "log")] * 2)
        self.store("trusts_disk", max_faults=1)
        found = self.parley(1, "attack --virtual-time --nemesis damage --budget 1")
        self.assertEqual(found["findings"][0]["cause"], "validity: damage")
        self.assertEqual(json.loads(self.read(FINDING))["parley_servers"], 4)
        self.assertEqual(self.parley(1, f"replay {FINDING}")["replay"], "exact")

    def test_damage_reaches_the_zeros_of_a_number_but_no_unused_space(self):
        setup = "sh -c 'printf 1 > f; truncate -s 64 f; printf 1 >> f'"
        self.describe(setup=setup, start="sleep 1000", client=WELL, workload="set")
        self.play(0, "virtual", *[fault("damage")] * 20, nodes=3, rate=2)
        places = {int(place) for place in self.logged(r"a bit flips in byte (\d+)")}
        self.assertLessEqual(places, {*range(8), 64})
        self.assertTrue(places - {0, 64})

    def test_the_others_must_do_without_a_damaged_or_emptied_node(self):
        self.store("none")
        self.play(0, "virtual", fault("wipe"), fault("power", nodes=["all"]), nodes=3)
        self.store("none", hosts="{first:{host}}")
        for kind, said in (("wipe", "durability: "), ("damage", "recovery: n1")):
            self.play(1, "virtual", fault(kind), nodes=3)
            self.assertIn(said, self.said)

    def test_actions_run_on_a_full_disk(self):
        self.describe(start="sleep 1000", client=WELL, actions={"compact": "mktemp -dp ."}, never={"full": "No space"})
        found = self.parley(1, "attack --virtual-time --node-count 1 --rate 5 --nemesis full-disk,compact --budget 200")
        self.assertEqual(found["findings"][0]["cause"], "never_full: compact, full-disk")

    def test_a_fault_without_an_effect_is_not_counted(self):
        self.store("none", damaged_files="*.wal", max_faults=1)
        self.parley(0, "attack --virtual-time --nemesis damage --budget 1")
        self.assertIn("--nemesis damage never struck", self.said)


@unittest.skipUnless(HAS_NAMESPACES, "needs user namespaces")
class Members(Logged):
    def cluster(self, script, **keys):
        self.describe(start=f"sh -c '{script}; sleep 1000 & wait'", client=WELL, workload="set", rate=10, **keys)

    def test_placeholders_follow_roles_and_members(self):
        self.cluster("echo is {each:{name}} {each-big:{name}} {if-big:big} {if-joiner:new} $(ls; cat f); touch old",
                     roles={"big": ["n0", "n3"]}, spares=1, files={"f": "{count}"}, setup="touch s",
                     join="echo is added by {first:{name}}", leave="echo is removed by {each:{name}}")
        self.play(0, "virtual", fault("leave"), fault("leave"), fault("join", nodes=["n3"]), fault("join"),
                  fault("wipe", nodes=["n1"]), nodes=4)
        self.assertEqual([" ".join(line) for line in self.logged(r"(n.) +(?:log|client) +is (.*)")], [
            "n0 n0,n1,n2 n0 big f s 3", "n1 n0,n1,n2 n0 f s 3", "n2 n0,n1,n2 n0 f s 3", "n0 removed by n1,n2",
            "n3 n1,n2,n3 n3 big new f s 3", "n3 added by n1", "n0 n1,n2,n3,n0 n3,n0 big new f s 4", "n0 added by n1",
            "n1 removed by n2,n3,n0", "n1 n2,n3,n0,n1 n3,n0 new f s 4", "n1 added by n2"])
        self.assertIn("leave is left out", self.said)

    def test_a_joiner_must_come_up(self):
        for status, script, join, said in ((3, "true", "false", "did not succeed within 30 s"),
                                           (1, "{if-joiner:exit 1}{unless-joiner:true}", "true", "sh of n1 exited")):
            self.cluster(script, spares=1, join=join)
            self.play(status, "virtual", fault("join"), nodes=2)
            self.assertIn(said, self.said)
        self.describe(start="sleep 1000", client=PYTHON + "ailing.py {index} well absent", spares=1, join="true")
        for status, kind in ((0, "reset"), (1, "join")):
            self.play(status, "virtual", fault(kind), nodes=2, workload="set", rate=10, recovery_time=3)

    def test_an_upgrade_stops_one_node_at_a_time(self):
        versions = {"variables": {"version": "1", "next": "2"}, "upgrade": {"version": "{next}"}}
        self.cluster('trap "echo is stopping; exit" TERM; echo is {version}; test {version} != 3 || exit', **versions)
        for mode in reversed(MODES):
            self.play(0, mode, fault("upgrade", nodes=["all"]), nodes=2)
            lines = [" ".join(line) for line in self.logged("(n.) +log +is ([^1].*)")]
            self.assertCountEqual(lines, ["n0 stopping", "n0 2", "n1 stopping", "n1 2"])
        self.assertEqual(lines, ["n0 stopping", "n0 2", "n1 stopping", "n1 2"])
        self.parley(1, "replay plan.faults.json --set next=3")

    def test_an_upgrade_reaches_the_environment_and_the_files(self):
        versions = {"variables": {"v": "1"}, "upgrade": {"v": "2"}}
        self.cluster("echo is $PYTHONPATH $(cat f)", environment={"PYTHONPATH": "{v}"}, files={"f": "{v}"}, **versions)
        self.play(0, "virtual", fault("upgrade"), fault("power", nodes=["all"], wait=2), nodes=2)
        for node, seen in (("n0", "122"), ("n1", "11")):
            self.assertEqual(self.logged(node + " +log +is (.*)"), [f"{v}:/run/parley/python {v}" for v in seen])
        self.cluster("true", setup="touch {v}", **versions)
        self.play(2, "virtual", fault("upgrade"))
        self.assertIn("setup does not run again", self.said)

    def test_a_server_that_is_stopped_must_not_crash(self):
        for status, handler in ((0, "-"), (0, "exit 1"), (1, "kill -ABRT $$"), (1, "exit 139"), (1, "exit 2")):
            self.cluster(f'trap "{handler}" TERM', upgrade={})
            self.play(status, "virtual", fault("upgrade"))

    def test_damage_that_found_no_file_excuses_nothing(self):
        self.cluster("mkdir once || exit", damaged_files="*.wal")
        self.play(1, "virtual", fault("damage"), nodes=3)
        self.assertIn("servers_stay_up: ", self.said)

    def test_a_disk_error_excuses_only_a_prompt_exit(self):
        for status, delay, kind in ((0, 5, "reset"), (1, 15, "reset"), (0, 5, "pause")):
            self.cluster(f"sleep 2; mkdir d || ! sleep {delay} || exit")
            meanwhile = fault(kind, 20) if kind == "pause" else fault(kind, wait=20)
            self.play(status, "virtual", fault("full-disk", 3), meanwhile)

    def test_only_a_minority_is_wiped_and_gets_back_every_kind_of_file(self):
        self.cluster("test -p d/p -a a -ef b -a -L c || exit", join="true", leave="true",
                     setup=["mkdir d", "mkfifo d/p", "touch a", "ln a b", "ln -s d c"])
        self.play(0, "virtual", *(fault("wipe", nodes=[name]) for name in ("n0", "n1", "n2")), nodes=3)
        self.assertEqual(set(re.findall("wipe (n.)", self.said)), {"n0"})

    def test_an_action_keeps_its_name(self):
        self.cluster("true", actions={"wipe": "echo my own"})
        self.play(0, "virtual", fault("wipe"))
        self.assertTrue(self.logged("log +my own"))

    def test_etcd_replaces_a_member(self):
        for file in EXAMPLES.glob("etcd_*"):
            self.write(file.name, file.read_text())
        self.write("servers.json", self.read("etcd_members.json"))
        self.play(0, "virtual", fault("join"), fault("leave"), nodes=4, rate=5)
        self.assertTrue(self.logged("n3 +reply") and self.logged("removed member"))


unittest.main(verbosity=2)
