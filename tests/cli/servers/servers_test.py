"""`parley attack --servers`, as a user runs it. The arguments are the program, and a folder that has etcd.

Runs of clusters are skipped where user namespaces are not allowed.
"""

import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
from contextlib import suppress
from pathlib import Path

PARLEY = sys.argv.pop(1)
os.environ["PATH"] = sys.argv.pop(1) + ":" + os.environ["PATH"]
os.environ.pop("PARLEY_EFFORT", None)
HERE = Path(__file__).resolve().parent
EXAMPLES = HERE.parents[2] / "examples" / "servers"
MODES = ("virtual", "real")
FINDING = "out/servers-counterexample.faults.json"
HAS_NAMESPACES = subprocess.run(["unshare", "-Urnpf", "--mount-proc", "true"], check=False).returncode == 0


def fault(kind, seconds=0.1, **more):
    return {"kind": kind, "nodes": ["n0"], "wait": 0.3, "seconds": seconds, **more}


def witness(mode, words=""):
    return f"/usr/bin/python3 {{here}}/witness.py {mode} {{host}} '{{peers:{{host}}}}' {words}"


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run([PARLEY, "new", "--servers", self.folder, "--quiet"], check=True)
        for name in ("witness.py", "socket_calls.py", "ailing.py"):
            shutil.copy(HERE / name, self.folder)
        self.starter = json.loads(self.read("servers.json"))

    def read(self, name):
        return (self.folder / name).read_text()

    def describe(self, beside=None, **keys):
        start = {"start": [self.starter["start"], beside]} if beside else {}
        (self.folder / "servers.json").write_text(json.dumps(self.starter | start | keys))

    def parley(self, status, line, servers="servers.json", launcher=()):
        words = [*launcher, PARLEY, *line.split(), "--json", "result", *(["--servers", servers] if servers else [])]
        done = subprocess.run(words, cwd=self.folder, capture_output=True, text=True, timeout=900, check=False)
        self.said = done.stdout + done.stderr
        self.assertEqual(done.returncode, status, self.said)
        return None if status == 2 else json.loads(self.read("result"))

    def play(self, status, mode, *faults, nodes=1, verb="replay", **settings):
        """Returns what the witnesses saw."""
        plan = {"seed": 1, "latency": 1, "sync_time": 1, "extra_reads": 0, "faults": faults}
        file = {"parley_servers": 1, "time": mode, "settings": {"node_count": nodes, **settings}, "plan": plan}
        (self.folder / "plan.faults.json").write_text(json.dumps(file))
        self.parley(status, verb + " plan.faults.json")
        lines = self.read("out/replay.log").splitlines() if status != 2 and verb == "replay" else []
        return {line.split()[1] + line.split(" saw")[1] for line in lines if " saw " in line}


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
        self.play(2, "virtual", start="true")
        self.assertIn("/settings/start", self.said)
        self.parley(2, "replay plan.faults.json", servers=None)
        self.assertIn("add --servers", self.said)


@unittest.skipUnless(HAS_NAMESPACES, "needs user namespaces")
class Model(Case):
    def test_socket_calls_give_the_results_of_real_tcp(self):
        self.describe(setup="/usr/bin/python3 {here}/socket_calls.py 200")
        results = []
        for mode in MODES:
            self.play(0, mode, fault("reset"), recovery_time=300)
            results.append([line[23:] for line in self.read("out/replay.log").splitlines() if " result " in line])
        self.assertEqual(*results)
        self.assertEqual(results[0][200:], ["result True ECONNRESET"])
        for error in ("EAGAIN", "EPIPE", "ENOTCONN", "ECONNREFUSED", "EADDRINUSE"):
            self.assertIn(error, "".join(results[0]))

    def test_each_fault_has_its_effect(self):
        self.describe(witness("faults"), warm_up=1)
        silence = {f"n{node} slow {way}" for node in (0, 1) for way in ("tcp", "udp")}
        for kind, seen in (
            ("partition", silence),
            ("delay", silence),
            ("reset", {"n0 reset", "n1 reset"}),
            ("slow-disk", {"n0 slow sync"}),
            ("clock", {"n0 jump"}),
        ):
            self.assertEqual(self.play(0, "virtual", fault(kind, 2, amount=2), nodes=2), seen)
            if kind != "clock":  # a busy machine may add to it
                self.assertLessEqual(seen, self.play(0, "real", fault(kind, 2, amount=2), fault("delay", 2), nodes=2))
        for mode, kind in (("virtual", "pause"), ("virtual", "freeze"), ("real", "pause")):
            self.assertLessEqual({"n0 slow sleep", "n1 slow udp"}, self.play(0, mode, fault(kind, 2), nodes=2))

    def test_a_power_cut_loses_only_what_was_not_synced(self):
        self.describe(witness("disk"), actions={"go": "touch go"})
        for mode in MODES:
            for kind, seen in (("power", "n0 lost plain"), ("kill", "n0 lost")):
                self.assertEqual(self.play(0, mode, fault("go", 2), fault(kind)), {seen})

    def test_a_sync_does_not_cover_what_is_written_while_it_lasts(self):
        self.describe(witness("overtaking"), actions={"go": "touch go"})
        for mode in MODES:
            faults = fault("go", 0), fault("slow-disk", 3, wait=0), fault("power", wait=1)
            self.assertEqual(self.play(0, mode, *faults), {"n0 kept early"})

    def test_a_write_with_o_dsync_waits_for_the_disk(self):
        self.describe(witness("write_through"), warm_up=1)
        self.assertEqual(self.play(0, "virtual", fault("slow-disk", 2)), {"n0 slow short", "n0 slow long"})

    @unittest.skipIf([*map(int, os.uname().release.split(".")[:2])] < [6, 6], "tmpfs has no user attributes")
    def test_extended_attributes_survive_a_power_cut(self):
        self.describe(witness("attributes"))
        for mode in MODES:
            self.assertEqual(self.play(0, mode, fault("power", wait=1)), {"n0 user.kept b'a\\x00b'"})

    def test_a_partition_of_all_cuts_every_link(self):
        self.describe(witness("faults"), warm_up=1)
        self.assertIn("n1 slow tcp", self.play(0, "virtual", fault("partition", 2, nodes=["all"]), nodes=2))

    def test_boot_strikes_any_node(self):
        self.describe("{unless-first:" + witness("crash") + "}", node_count=2, rate=5)
        self.parley(1, "attack --virtual-time --nemesis boot --budget 20 --threads 1")
        self.assertIn("power n1", self.said)

    def test_shared_memory_belongs_to_a_node_and_needs_power(self):
        self.describe(witness("memory"))
        for kind, seen in (("kill", "n0 again segment"), ("power", "n0 again")):
            self.assertEqual(self.play(0, "virtual", fault(kind), nodes=2), {"n0 first", "n1 first", seen})

    def test_files_that_a_power_cut_spares_are_mentioned(self):
        for mode in ("temporary", "session"):
            self.describe(witness(mode, self.folder))
            self.play(0, "virtual", fault("power"))
            self.assertEqual("files in /tmp" in self.said, mode == "temporary")

    def test_servers_stay_in_our_session_so_that_nice_applies(self):
        self.describe(witness("session"))
        self.assertEqual(self.play(0, "virtual", fault("reset")), {"n0 session 0"})

    def test_pythonpath_adds_to_ours(self):
        files = {"lib/own.py": "import parley_client", "li": ""}
        self.describe(files=files, environment={"PYTHONPATH": "lib"}, setup="/usr/bin/python3 -c 'import own'")
        self.play(0, "virtual", fault("reset"))

    def test_a_spinning_thread_lets_others_run(self):
        for mode, seen in (("spin", "n0 locked 0"), ("spin_without_pause", "n0 flag 1")):
            self.describe(witness(mode))
            self.assertEqual(self.play(0, "virtual", fault("reset", wait=1)), {seen})

    def test_calls_that_bypass_the_tracer_still_let_others_run(self):
        self.describe(witness("pipes"))
        for mode in MODES:
            self.assertEqual(self.play(0, mode, fault("reset", wait=1)), {"n0 read text", "n0 polled"})

    def test_an_action_can_signal_its_server(self):
        self.describe(witness("reload"), actions={"reload": "sh -c 'kill -HUP $(cat pid)'"}, warm_up=1)
        for mode in MODES:
            self.assertEqual(self.play(0, mode, fault("reload")), {"n0 hangup"})

    def test_signalfd(self):
        self.describe(witness("signalfd"))
        for mode in MODES:
            self.assertEqual(self.play(0, mode, fault("reset")), {"n0 signal 14 []"})

    def test_servers_are_confined_and_placeholders_stay_text(self):
        port = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        text = "a b'; $(c) {host}"
        words = f"{port} {self.folder} {{text}} {{{{id}} {{unless-first:x}} '{{each:{{id}} }}'"
        self.describe(witness("sandbox", words), variables={"sync": "always", "text": text})
        seen = {"n0 connect ECONNREFUSED", "n0 interfaces eth0 lo", "n0 writable False name True"}
        for mode in MODES:
            self.assertEqual(self.play(0, mode, fault("reset")), {*seen, f"n0 words {[text, '{id}', '1 ']}"})

    def test_nothing_survives(self):
        def await_count(is_right):
            for _ in range(1200):
                count = 0
                for file in Path("/proc").glob("[0-9]*/cmdline"):
                    with suppress(OSError):
                        count += self.folder.name.encode() in file.read_bytes()
                if is_right(count):
                    return
                time.sleep(0.05)
            self.fail(f"{count} processes")

        self.describe(witness("daemon", self.folder.name), nemesis=[])
        for options in ([], ["--virtual-time"]):
            for how in (signal.SIGINT, signal.SIGKILL):
                words = [PARLEY, "attack", "--servers", "servers.json", "--threads", "1", "--quiet", *options]
                with subprocess.Popen(words, cwd=self.folder) as process:
                    await_count(lambda count: count >= 8)
                    process.send_signal(how)
                await_count(lambda count: count == 0)

    def test_a_restriction_is_named(self):
        limit = 'echo 0 >/proc/sys/user/max_user_namespaces && exec "$@"'  # of the new namespace only
        self.parley(2, "attack", launcher=["unshare", "-Ur", "sh", "-c", limit, "sh"])
        self.assertIn("sysctl user.max_user_namespaces", self.said)


@unittest.skipUnless(HAS_NAMESPACES, "needs user namespaces")
class Verdicts(Case):
    def test_a_correct_server_holds_however_runs_are_spread(self):
        line = "attack --virtual-time --budget 5 --rate 15 --threads "
        digest = self.parley(0, line + "1")["digest"]
        self.assertEqual(self.parley(0, line + "3")["digest"], digest)
        if shutil.which("mpirun"):
            launcher = ["mpirun", "--allow-run-as-root", "--oversubscribe", "-n", "2"]
            self.assertEqual(self.parley(0, line + "1", launcher=launcher)["digest"], digest)

    def test_a_finding_shrinks_replays_and_becomes_a_test(self):
        found = self.parley(1, "attack --virtual-time --node-count 1 --budget 30 --threads 2 --set sync=never")
        self.assertEqual([one["kind"] for one in json.loads(self.read(FINDING))["plan"]["faults"]], ["power"])
        self.assertEqual(found["metrics"]["shrunk_faults"], 1)
        for part in ("power n0", "starting with 0 keys", "write_ok"):
            self.assertIn(part, self.read("out/servers-counterexample.html"))
        self.parley(1, "check out/servers-counterexample.history.edn", servers=None)
        self.assertEqual(self.parley(1, f"replay {FINDING} --set sync=never")["replay"], "exact")
        self.parley(3, f"replay {FINDING}")
        self.assertIn("the description has changed", self.said)
        self.parley(1, f"test {FINDING} --threads 2 --set sync=never")
        self.assertEqual(self.parley(0, f"test {FINDING} --budget 8")["metrics"]["runs"], 8)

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
        for workload, broken in (("set", "durability: "), ("lock", "mutual_exclusion: ")):
            line = f"attack --virtual-time --node-count 1 --nemesis power --threads 2 -w {workload} --budget "
            self.parley(0, line + "5")
            self.parley(1, line + "30 --set sync=never")
            self.assertIn(broken, self.said)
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
        for workload in ("unique-ids", "kafka", "txn-list-append"):
            line = f"attack --virtual-time --node-count 1 --nemesis power --threads 2 -w {workload} --budget "
            self.parley(0, line + "4")
            self.parley(1, line + "30 --set sync=never")

    def test_a_server_that_cannot_restart_is_a_finding(self):
        for mode, is_supervised in (("real", False), ("virtual", False), ("virtual", True)):
            self.describe(witness("crash"), supervised=is_supervised)
            self.play(1, mode, fault("kill"))
            self.assertIn("exited with status 1\n  cannot recover", self.said)
        self.describe(witness("crash_once"), supervised=True)
        self.play(0, "virtual", fault("kill"))

    def test_only_exits_after_the_faults_count_against_a_supervised_server(self):
        self.describe(witness("slow_start"), supervised=True, actions={"go": "touch go"})
        self.play(0, "virtual", fault("go", 0), warm_up=6)
        self.describe(witness("crash"), supervised=True)
        self.play(3, "virtual", fault("kill"), recovery_time=1)
        self.assertIn("had just exited", self.said)

    def test_gaps_are_not_blamed_on_the_server(self):
        for mode, reason in (("unmodelled", "io_setup"), ("full", "of the sandbox"), ("uncontrolled", "seed differ")):
            self.describe(witness(mode))
            self.play(3, "virtual", fault("kill"), verb="test --budget 1")
            self.assertIn(reason, self.said)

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

    def test_etcd(self):
        etcd, line = EXAMPLES / "etcd.json", "attack --virtual-time --threads 1 "
        self.parley(0, line + "--budget 1 --nemesis kill", etcd)
        self.parley(0, "attack --budget 1 --nemesis defragment", etcd)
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
            self.ail(3, "read-only", workload=workload)
            self.assertRegex(self.said, "recovery: no (update|acquire) succeeded")

    def test_a_node_that_never_serves_excuses_no_other(self):
        self.ail(0, "well well absent", workload="set")
        self.assertIn("n2 did not serve before the faults", self.said)
        self.ail(3, "well silent absent", workload="set")
        self.assertIn("n1 served nothing", self.said)

    def test_a_node_that_serves_only_in_real_time_is_a_gap(self):
        for status, ailment in ((0, "absent"), (3, "untraceable")):
            self.describe(start="sleep 1000", client=f"/usr/bin/python3 -S {{here}}/ailing.py {{index}} well {ailment}")
            self.parley(status, "attack --virtual-time --node-count 2 -w set --rate 8 --budget 1 --nemesis reset")
        self.assertIn("2 nodes serve in real time but only 1 here", self.said)

    def test_a_node_must_serve_after_a_fault_at_boot(self):
        self.ail(3, "absent well well", fault("power", at_boot=True), workload="set")
        self.assertIn("n0 served nothing", self.said)

    def test_another_leader_may_take_over(self):
        self.ail(0, "silent late", workload="set")
        self.assertIn("recovery asked for only one", self.said)

    def test_a_whole_set_elsewhere_excuses_no_node(self):
        self.ail(0, "well lagging", workload="set")
        self.ail(3, "forgetful lagging", workload="set")
        self.assertIn("every read at n0 lacked", self.said)


unittest.main(verbosity=2)  # says why a test is skipped
