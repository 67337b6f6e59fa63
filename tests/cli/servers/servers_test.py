"""The verdicts and errors of `parley attack --servers`, as a user runs it."""

import json
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path

from servers_case import (
    EXAMPLES,
    FINDING,
    HAS_NAMESPACES,
    HERE,
    PARLEY,
    Case,
    fault,
    witness,
)

sys.path.append(str(Path(__file__).resolve().parents[2]))
from sample_size import small_or_whole

PACE = small_or_whole("--threads 1 --rate 15", "--threads 2")


class BadInput(Case):
    def test_descriptions(self):
        for keys, error in (
            ({"strat": ""}, "/strat"),
            ({"start": "true {hots}"}, "/start: expected a variable"),
            ({"start": ["true {each:{host}"]}, "/start/0: expected a closing brace"),
            ({"client": "true 'a"}, "/client: expected a closing quote"),
            ({"start": "./missing"}, "cannot run"),
            ({"files": {"a/../../b": ""}}, "within the node's folder"),
            ({"files": {"a": "", "a/b": ""}}, "clash with the file a"),
            ({"files": {"./a/b": "", "a": ""}}, "clash with the file a/b"),
            ({"files": {"./a": "", "a": ""}}, "clash with the file a"),
            ({"files": {"a" * 256: ""}}, "at most 255 bytes"),
            ({"workload": "absent.py"}, "/workload: cannot open"),
            ({"never": {"a": "("}}, "/never/a: expected a regular expression"),
            ({"sometimes": {"a": r"\d"}}, r"which has no \d"),
            ({"roles": {"a": ["n3"]}}, "/roles/a/0"),
            ({"start": "true {if-a:b}"}, "description's roles, found a"),
            ({"spares": 1}, "a join command"),
            ({"join": "true", "start": "{unless-joiner:true}"}, "/start: expected a command"),
            ({"upgrade": {"other": ""}}, "/upgrade/other"),
            ({"upgrade": {"sync": "./missing"}, "variables": {"sync": "true"}, "start": "{sync}"}, "cannot run"),
            ({"max_fault_seconds": 0}, "/max_fault_seconds"),
            ({"quorum": 4}, "/quorum: expected at most"),
            ({"max_outage": 5, "workload": "lock"}, "/max_outage: expected a workload other than lock"),
            ({"file_system": "ext4"}, "/file_system"),
            ({"actions": {"kill": "true"}}, "/actions/kill"),
            ({"environment": {"A": "{host}"}}, "the same value on each node"),
        ):
            self.describe(**keys)
            self.parley(2, "attack")
            self.assertIn(error, self.said)

    def test_options(self):
        for options, error in (
            ("--nemesis twins", "--nemesis: expected partition"),
            ("--nemesis clock", "expected --virtual-time"),
            ("--nemesis full-disk", "expected --virtual-time"),
            ("--nemesis damage --node-count 2", "at least three nodes"),
            ("--nemesis leave", "the key leave"),
            ("--nemesis loss --node-count 1", "at least two nodes"),
            ("--max-outage 0", "--max-outage: expected"),
            ("-w echo", "--workload"),
            ("--set other=1", "variables (sync)"),
            ("--concurrency 2", "--concurrency: expected at least one client"),
            ("--topology line", "requires --bin"),
        ):
            self.parley(2, "attack " + options)
            self.assertIn(error, self.said)

    def test_a_finding_names_no_command(self):
        self.play(2, "virtual", fault("true"))
        self.assertIn("/plan/faults/0/kind", self.said)
        self.play(2, "virtual", workload="client.py")
        self.assertIn("/settings/workload", self.said)
        self.play(2, "virtual", start="true")
        self.assertIn("/settings/start", self.said)
        self.parley(2, "replay plan.faults.json", servers=None)
        self.assertIn("add --servers", self.said)


@unittest.skipUnless(HAS_NAMESPACES, "needs user namespaces")
class Verdicts(Case):
    def test_a_correct_server_holds_however_runs_are_spread(self):
        line = f"attack --virtual-time {small_or_whole('--budget 3 --rate 5 --node-count 2', '--budget 5 --rate 15')} --threads "
        digest = self.parley(0, line + "1")["digest"]
        self.assertEqual(self.parley(0, line + "3")["digest"], digest)
        if shutil.which("mpirun"):
            launcher = ["mpirun", "--allow-run-as-root", "--oversubscribe", "-n", "2"]
            self.assertEqual(self.parley(0, line + "1", launcher=launcher)["digest"], digest)

    def test_a_finding_shrinks_replays_and_becomes_a_test(self):
        found = self.parley(1, f"attack --virtual-time --node-count 1 --budget 30 {PACE} --set sync=never")
        self.assertEqual([one["kind"] for one in json.loads(self.read(FINDING))["plan"]["faults"]], ["power"])
        self.assertEqual(found["metrics"]["shrunk_faults"], 1)
        violated = next(one for one in found["verdicts"] if one["verdict"] == "violated")
        self.assertIn(f"{violated['property']}: {violated['note']}\n", found["explanations"][0]["text"])
        named = re.findall(r"\] (c\d+) (read|write)", self.said)
        self.assertEqual(re.findall(r'request (c\d+) .*"type":"(\w+)"', self.evidence()), named)
        self.assertTrue(named)
        for part in ("power n0", "starting with 0 keys", "write_ok"):
            self.assertIn(part, self.read("out/servers-counterexample.html"))
        self.parley(1, "check out/servers-counterexample.history.edn", servers=None)
        self.assertEqual(self.parley(1, f"replay {FINDING} --set sync=never")["replay"], "exact")
        self.parley(3, f"replay {FINDING}")
        self.assertIn("the description has changed", self.said)
        self.parley(1, f"test {FINDING} --threads 2 --set sync=never")
        self.assertEqual(self.parley(0, f"test {FINDING} --budget 3")["metrics"]["runs"], 3)

    def test_the_starter_and_a_finding_of_release_0_5_still_work(self):
        shutil.unpack_archive(HERE.parents[1] / "stored/data/0.5.0/servers.tar.xz", self.folder)
        self.parley(1, "test finding.faults.json --threads 1 --set sync=never")
        self.assertIn("linearizability: ", self.said)
        self.parley(0, "test finding.faults.json --threads 1 --budget 3")

    def test_the_starter_and_a_run_of_release_0_6_still_work(self):
        shutil.unpack_archive(HERE.parents[1] / "stored/data/0.6.0/stored.tar.xz", self.folder / "stored")
        shutil.copytree(self.folder / "stored/servers", self.folder, dirs_exist_ok=True)
        self.assertEqual(self.parley(0, "test run.faults.json --threads 1 --budget 1")["metrics"]["runs"], 1)

    def test_the_starter_and_a_finding_of_release_0_7_still_work(self):
        shutil.unpack_archive(HERE.parents[1] / "stored/data/0.7.0/stored.tar.xz", self.folder / "stored")
        shutil.copytree(self.folder / "stored/servers", self.folder, dirs_exist_ok=True)
        self.parley(1, "test finding.faults.json --threads 1 --set sync=never")
        self.assertIn("linearizability: ", self.said)

    def test_only_a_posix_file_system_needs_the_sync_of_a_folder(self):
        line = "attack --virtual-time --node-count 1 --nemesis power --threads 1 --rate 15 --budget "
        self.describe(file_system="posix")
        self.parley(0, line + small_or_whole("4", "8"))
        self.assertNotIn("sync of a folder", self.said)
        server = self.folder / "server.py"
        server.write_text(server.read_text().replace('os.fsync(os.open(".", os.O_RDONLY))', ""))
        self.describe()
        self.parley(0, line + "4")
        self.assertIn("sync of a folder", self.said)
        self.describe(file_system="posix")
        self.parley(1, line + "30")

    def test_a_kill_falls_between_two_writes(self):
        server, line = self.folder / "server.py", f"attack --virtual-time --node-count 1 --nemesis kill {PACE}"
        correct = server.read_text()
        for second, status in (("log.write(line)", 0), ("log.truncate(0); log.write(whole)", 1)):
            text = correct.replace("log.write(line)", f"whole += line; {second}")
            server.write_text(text.replace("    key, *written =", "    global whole\n    key, *written ="))
            self.parley(status, f"{line} --budget {12 if status else small_or_whole(3, 12)}")
        self.assertIn("just before a write", self.said)

    def test_sets_and_locks(self):
        methods = """
    def add(self, element):
        self.write(element, 1)
        added.append(element)
    def elements(self): return [element for element in added if self.read(element)]
    def acquire(self, owner):
        with turn: return not self.read(0) and not self.write(0, owner)
    def release(self, owner):
        with turn: self.read(0) == owner and self.write(0, 0)
added, turn = [], __import__("threading").Lock()
run(Client)"""
        (self.folder / "client.py").write_text(self.read("client.py").replace("run(Client)", methods))
        self.describe(max_faults=small_or_whole(1, 3))
        for workload, broken in (("set", "durability: "), ("lock", "mutual_exclusion: ")):
            line = f"attack --virtual-time --node-count 1 --nemesis power {PACE} -w {workload} --budget "
            self.parley(0, line + small_or_whole("2", "5"))
            self.parley(1, line + "30 --set sync=never")
            self.assertIn(broken, self.said)
            self.assertRegex(self.evidence(), "(?s)add_ok.*read_ok|acquire_ok.*acquire_ok")
            self.parley(1, "check out/servers-counterexample.history.edn", servers=None)

    def test_the_other_workloads(self):
        methods = """
    def append(self, key, value):
        values = [*(self.read(key) or []), value]
        self.write(key, values)
        return len(values) - 1
    def generate(self):
        with turn: return {"id": self.append(0, 0)}
    def send(self, key, msg):
        with turn: return {"offset": self.append(key, msg)}
    def poll(self, offsets):
        return {"msgs": {key: list(enumerate(self.read(key) or []))[at:] for key, at in offsets.items()}}
    def commit_offsets(self, offsets): committed.update(offsets)
    def list_committed_offsets(self, keys): return {"offsets": {key: committed[key] for key in committed.keys() & keys}}
    def txn(self, txn):
        with turn:
            lists = self.read(0) or {}
            for step in txn:
                values = lists.setdefault(str(step[1]), [])
                if step[0] == "r": step[2] = list(values)
                else: values.append(step[2])
            self.write(0, lists)
        return {"txn": txn}
committed, turn = {}, __import__("threading").Lock()
run(Client)"""
        (self.folder / "client.py").write_text(self.read("client.py").replace("run(Client)", methods))
        self.describe(max_faults=small_or_whole(1, 3))
        for workload in ("unique-ids", "kafka", "txn-list-append"):
            line = f"attack --virtual-time --node-count 1 --nemesis power {PACE} -w {workload} --budget "
            self.parley(0, line + small_or_whole("2", "4"))
            self.parley(1, line + "30 --set sync=never")
            self.assertIn("_ok", self.evidence())

    def test_a_server_that_cannot_restart_is_a_finding(self):
        for mode, is_supervised in (("real", False), ("virtual", False), ("virtual", True)):
            self.describe(witness("crash"), supervised=is_supervised)
            self.play(1, mode, fault("kill"))
            self.assertIn("exited with status 1\n  cannot recover", self.said)
            self.assertRegex(self.evidence("replay"), "^.* exited with status 1$")
        self.describe(witness("crash_once"), supervised=True)
        self.play(0, "virtual", fault("kill"))

    def test_only_exits_after_the_faults_count_against_a_supervised_server(self):
        self.describe(witness("slow_start"), supervised=True, actions={"go": "touch go"})
        self.play(0, "virtual", fault("go", 0), warm_up=6)
        self.describe(witness("crash"), supervised=True)
        self.play(3, "virtual", fault("kill"), recovery_time=1)
        self.assertIn("had just exited", self.said)

    def test_gaps_are_not_blamed_on_the_server(self):
        for mode, reason in (("unmodelled", "io_uring"), ("ipv6", "of the sandbox"), ("uncontrolled", "seed differ"),
                             ("uncontrolled_send", "n0: sends 37 bytes to n0:7100")):
            self.describe(witness(mode))
            self.play(3, "virtual", fault("kill"), verb="test --budget 1")
            self.assertIn(reason, self.said)

    def test_a_file_that_nobody_reads_may_differ(self):
        self.describe(witness("uncontrolled_file"))
        self.play(0, "virtual", fault("kill"), verb="test --budget 1")
        self.assertIn("only in their files, first n0:{data}/identity", self.said)
        self.assertEqual(self.parley(0, "replay out/test-run.faults.json")["replay"], "exact")

    def test_only_what_the_sandbox_has_newly_refused_excuses_an_exit(self):
        for mode in ("real", "virtual"):
            self.describe(witness("read_only"))
            self.play(3, mode, fault("kill"))
            self.assertIn("a write to /var/", self.said)
            self.describe(witness("grumble"))
            self.play(1, mode, fault("kill"))

    def test_a_crash_under_load_and_a_hang_are_shrunk_findings(self):
        server, line = self.folder / "server.py", "attack --virtual-time --node-count 1 --nemesis kill --budget 2"
        correct = server.read_text()
        for flaw, cause in (
            ("log.tell() > 100 and os.abort()", "servers_stay_up: starting with N keys, was killed by signal 6"),
            ("whole and __import__('time').sleep(1000)", 'recovery: error "TimeoutError: timed out", kill'),
        ):
            server.write_text(correct.replace("log.write(line)", f"{flaw}; log.write(line)"))
            found = self.parley(1, line + " --recovery-time 5 --threads 1")
            self.assertEqual(found["findings"][0]["cause"], cause)
            self.assertLessEqual(found["metrics"]["shrunk_faults"], 1)
            (struck,) = found["scope"]["faults_on"]
            self.assertEqual(struck["text"].endswith(", needed by no finding)"), not cause.endswith("kill"))

    def test_some_fault_outlasts_a_timeout_of_30_seconds(self):
        line = "attack --virtual-time --node-count 1 --nemesis pause --rate 5 --threads 1 --budget 6"
        self.describe(witness("lease"))
        self.parley(1, line)
        [long] = json.loads(self.read(FINDING))["plan"]["faults"]
        self.assertTrue(29 < long["seconds"] < 60, long)
        self.describe(witness("lease"), max_fault_seconds=20, max_faults=1)
        self.assertEqual(self.parley(0, line)["metrics"]["faults"], 6)
        self.assertIn("faults of up to 20 s", self.said)

    def test_the_first_long_fault_cuts_off_the_busiest_node(self):
        python = "/usr/bin/python3 -S {here}/"
        self.describe(start=python + "heartbeat.py {name}", client=python + "ailing.py 0 well", workload="set", rate=2, max_faults=1)
        for seed in small_or_whole([1], [1, 2]):
            self.parley(1, f"attack --virtual-time --nemesis partition,reset --threads 1 --budget 6 --seed {seed}")
            self.assertIn("partition n1 (the busiest sender) from n0, n2 for", self.said)

    def test_some_run_has_thousands_of_requests(self):
        self.describe(start="sleep 1000", client="/usr/bin/python3 -S {here}/ailing.py 0 full")
        self.parley(1, "attack --virtual-time --node-count 1 --nemesis reset --recovery-time 3 --threads 1 --budget 12")
        finding = json.loads(self.read(FINDING))
        self.assertEqual((finding["parley_servers"], finding["plan"]["faults"]), (4, []))
        self.assertLess(finding["plan"]["preload"], 2048)
        self.assertEqual(self.parley(1, f"replay {FINDING}")["replay"], "exact")

    def test_an_operation_that_never_succeeds_is_no_pass(self):
        line = "attack --virtual-time --node-count 1 --nemesis pause --budget 1"
        self.parley(0, line)
        self.assertIn("cas not supported", self.said)
        method = "    def cas(self, *_): raise ValueError('no such command')\nrun(Client)"
        (self.folder / "client.py").write_text(self.read("client.py").replace("run(Client)", method))
        self.parley(3, line)
        self.assertRegex(self.said, "no cas succeeded.*no such command")

    def test_a_cluster_that_never_works_is_bad_input(self):
        for keys, error in (
            ({"start": "true"}, "must stay in the foreground"),
            ({"setup": "false"}, "false of n0 exited with status 1"),
            ({"client": "false"}, "the client false"),
            ({"client": "cat"}, "answers no open request"),
        ):
            self.describe(**keys)
            self.parley(2, "attack --virtual-time --threads 1")
            self.assertIn(error, self.said)

    def test_a_sanitized_program_fails_only_for_its_errors(self):
        self.write("tool.cpp", "int main(int n, char**) { int* p = new int[2]{}; n = p[n]; delete[] p; return n; }")
        subprocess.run(["c++", "-fsanitize=address", "tool.cpp", "-o", "tool"], cwd=self.folder, check=True)
        self.describe(setup="{here}/tool")
        self.play(0, "virtual")
        self.describe("/bin/sh -c 'sleep 1; exec {here}/tool overflow'")
        self.play(1, "virtual", fault("pause", wait=2))
        self.assertIn("heap-buffer-overflow", self.read("out/replay.log"))

    def test_our_own_store(self):
        line = f"attack --virtual-time --budget 1 --rate 10 --max-outage 4 --set parley={PARLEY}"
        self.parley(0, line, EXAMPLES / "parley.json")
        self.assertIn("slow-disk outlasted", self.said)

    def test_etcd(self):
        etcd, line = EXAMPLES / "etcd.json", "attack --virtual-time --threads 1 "
        self.parley(0, line + "--budget 1 --nemesis kill --rate 10", etcd)
        self.parley(0, "attack --budget 1 --nemesis defragment --rate 10", etcd)
        self.parley(1, line + "--budget 10 --nemesis partition --set reads=serializable", etcd)
        self.assertEqual(self.parley(1, f"replay {FINDING} --set reads=serializable", etcd)["replay"], "exact")


@unittest.skipUnless(HAS_NAMESPACES, "needs user namespaces")
class Recovery(Case):
    def ail(self, status, ailments, *faults, **settings):
        start = f"/usr/bin/python3 -S {{here}}/ailing.py {{index}} {ailments}"
        self.describe(start="sleep 1000", client=start)
        faults = faults or [fault("kill", wait=8)]
        self.play(status, "virtual", *faults, nodes=len(ailments.split()), rate=8, recovery_time=8, **settings)

    def test_reads_alone_are_no_recovery(self):
        for workload in ("lin-kv", "set", "lock", "txn-rw-register"):
            self.ail(0, "well", workload=workload)
            self.ail(1, "read-only", workload=workload)
            self.assertRegex(self.said, "recovery: no (update|acquire) succeeded")

    def test_a_node_that_never_serves_excuses_no_other(self):
        self.ail(0, "well well absent", workload="set")
        self.assertIn("n2 did not serve before the faults", self.said)
        self.ail(1, "well silent absent", workload="set")
        self.assertIn("n1 served nothing", self.said)
        self.assertIn("n1 request", self.evidence("replay"))

    def test_a_node_that_serves_only_in_real_time_is_a_gap(self):
        for status, ailment in ((0, "absent"), (3, "untraceable")):
            self.describe(start="sleep 1000", client=f"/usr/bin/python3 -S {{here}}/ailing.py {{index}} well {ailment}")
            self.parley(status, "attack --virtual-time --node-count 2 -w set --rate 8 --budget 1 --nemesis reset")
        self.assertIn("2 nodes serve in real time but only 1 here", self.said)

    def test_a_node_must_serve_after_a_fault_at_boot(self):
        self.ail(1, "absent well well", fault("power", at_boot=True), workload="set")
        self.assertIn("n0 served nothing", self.said)

    def test_nodes_are_asked_whatever_the_load(self):
        for rate, burst in ((0.5, 0), (40, 10)):
            self.play(0, "virtual", fault("kill"), rate=rate, recovery_time=2, plan={"burst": burst})

    def test_another_leader_may_take_over(self):
        self.ail(0, "silent late", workload="set")
        self.assertIn("recovery asked for only one", self.said)

    def test_a_whole_set_elsewhere_excuses_no_node(self):
        self.ail(0, "well lagging", workload="set")
        self.ail(3, "forgetful lagging", workload="set")
        self.assertIn("every read at n0 lacked", self.said)


unittest.main(verbosity=2)  # says why a test is skipped
