"""`up` and `load` over sweeps and on several hosts: hosts_test.py PROGRAM [unittest options].

The hosts are namespaces with a real sshd each. Those tests are skipped without root or without sshd.
"""

import csv
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
import unittest.mock
from contextlib import suppress
from pathlib import Path
from xml.etree import ElementTree

sys.dont_write_bytecode = True
ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "bench"))
import namespace_hosts
from store_cluster import wait_until

PROGRAM = Path(sys.argv.pop(1)).resolve()
BRACHA = ROOT / "examples/bracha.json"
STORE = {
    "protocol": "raft",
    "n": 3,
    "t": 1,
    "load": {"rate": 50, "sessions": 2, "warm_up": 0, "seconds": 0.5},
    "deploy": {"tick_ms": 1},
}
BRIEFLY = {"simulated": True, "warm_up": 0, "seconds": 0.1, "max_steps": 100_000}


def processes_in(folder):
    """The ids and command lines of the nodes, agents and load generators that use this folder."""
    found = {}
    for file in Path("/proc").glob("[0-9]*/cmdline"):
        with suppress(OSError):
            words = file.read_text().split("\0")
            if words[1:2] in (["node"], ["agent"]) and str(folder) in " ".join(words):
                found[int(file.parent.name)] = words
    return found


def nodes_in(folder):
    return [pid for pid, words in processes_in(folder).items() if words[1] == "node"]


def children_of(process):
    """In the order in which they were started."""
    return [int(pid) for pid in Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().split()]


class ControllerTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.out = self.folder / "out"

    def wrap(self, command):
        return command

    def start(self, verb, experiment, *options):
        if isinstance(experiment, dict):
            (self.folder / "experiment.json").write_text(json.dumps(experiment))
            experiment = self.folder / "experiment.json"
        command = self.wrap([PROGRAM, verb, experiment, "--out", self.out, *options])
        process = self.enterContext(subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
        self.addCleanup(process.kill)
        return process

    def finish(self, process, status=0):
        out, err = process.communicate(timeout=900)  # a checkout may build a part first
        self.assertEqual(process.returncode, status, out + err)
        return out + err

    def run_verb(self, *words, status=0):
        return self.finish(self.start(*words), status)

    def result(self):
        return json.loads((self.out / "sweep.json").read_text())

    def table(self, name):
        return list(csv.DictReader((self.out / name).read_text().splitlines()))


class OnThisMachine(ControllerTest):
    def test_a_sweep_of_loads_is_drawn_with_intervals(self):
        rates = {"sweep": [50, 200]}
        named = {"sweep": [{"pre_vote": True}], "as": ["=<b>&"]}
        said = self.run_verb("load", STORE | {"load": STORE["load"] | {"rate": rates, "runs": 2}, "parameters": named})
        self.assertLess(said.index("point 2 of 2, run 1"), said.index("point 1 of 2, run 2"))
        rows = self.table("sweep.csv")
        self.assertEqual([(row["load/rate"], row["runs"]) for row in rows], [("50", "2"), ("200", "2")])
        for row in rows:
            self.assertEqual((row["linearizability"], row["parameters"]), ("holds", "'=<b>&"))
            self.assertGreaterEqual(float(row["latency_ms_p99_low"]), 0)
            # The quantiles of two runs may fall into one bucket, but their means are exact.
            self.assertLess(float(row["latency_ms_mean_low"]), float(row["latency_ms_mean_high"]))
        figure = ElementTree.parse(self.out / "latency_p99.svg")
        self.assertEqual(len(figure.find("{*}polyline").get("points").split()), 2)
        self.assertIn("=<b>&", [text.text for text in figure.findall("{*}text")])
        self.assertNotIn("<b>", (self.out / "sweep.html").read_text())
        nodes = self.table("nodes.csv")
        self.assertEqual([row["node"] for row in nodes], ["0", "1", "2", "load"] * 4)
        self.assertTrue(all(float(row["cpu_seconds"]) > 0 and float(row["bytes_in"]) > 0 for row in nodes))

    def test_overload_shows_in_the_notes_the_timeline_and_the_curve(self):
        slow = STORE | {  # a request crosses four links, so two sessions complete at most 50 per second
            "network": {"scheduler": "events", "latency": {"type": "uniform", "min": 10, "max": 10}},
            "deploy": {"tick_ms": 1, "shape": True},
        }
        said = self.run_verb("load", slow, "--seconds=1", "--set", 'load/rate={"sweep": [150, 0]}')
        for text in (said, (self.out / "sweep.html").read_text()):
            self.assertEqual(text.count("overloaded or unavailable"), 1)
        timeline = self.result()["points"][0]["runs"][0]["timeline"]
        self.assertGreater(max(row.get("latency_ms_p50", 0) for row in timeline), 200)
        curve = ElementTree.parse(self.out / "latency_p50.svg").find("{*}polyline").get("points").split()
        closed, overloaded = (float(point.split(",")[1]) for point in curve)
        self.assertLess(overloaded, closed, "the curve rises")
        self.assertIn("are totals", self.run_verb("load", STORE, "--rate=0", "--runs=2"))

    def test_sessions_follow_the_rate_and_generators_share_it(self):
        self.run_verb("load", STORE | {"load": {"rate": 900, "warm_up": 0, "seconds": 1}}, "--generators=3")
        metrics = self.result()["metrics"]
        self.assertEqual(metrics["sessions"], 900)
        self.assertAlmostEqual(metrics["operations"], 900, delta=200)
        self.assertEqual([row["node"] for row in self.table("nodes.csv")][3:], ["load", "load-1", "load-2"])

    def test_saturation_is_found_and_its_cause_named(self):
        store = STORE | {"protocol": "pbft", "n": 4, "load": BRIEFLY | {"mix": "0:1:0", "value_bytes": 1000}}
        store["parameters"] = {"request_ticks": 50000, "status_ticks": 50000, "retry_ticks": 50000}
        store["parameters"]["checkpoint_interval"] = 1000  # so that no replica falls out of the window
        store["parameters"]["batch_requests"] = 1
        links = {"scheduler": "events", "latency": 10}
        for kind, most, more in [
            ("link", 100, {"network": links | {"bandwidth": {"bytes": 400}}}),  # the primary sends a value four times
            ("CPU", 100, {"network": links, "crypto": {"sign": 0, "verify": 2.5}}),  # a request and three votes
            ("generator", 40, {"network": links, "load": store["load"] | {"sessions": 2}}),  # five links per request
        ]:
            self.run_verb("load", store | more, "--saturate", "--rate=30")
            (found,) = self.result()["saturation"]
            self.assertEqual(found["bottleneck"]["kind"], kind)
            self.assertTrue(0.6 * most < found["served"] < 1.15 * most, found)
            self.assertIn("overloaded", (self.out / "latency_p50.svg").read_text())

    def simulated(self, protocol, parameters, load, **more):
        """The only point. Links take 10 ms, and nobody times out."""
        timeout = {"pbft": "request_ticks", "hotstuff": "view_ticks"}.get(protocol, "timeout_ticks")
        store = STORE | {"protocol": protocol, "n": 4, "load": BRIEFLY | load}
        store["parameters"] = dict.fromkeys((timeout, "status_ticks", "retry_ticks"), 10**6) | parameters
        self.run_verb("load", store | {"network": {"scheduler": "events", "latency": 10}} | more)
        return self.result()["points"][0]

    def test_under_overload_all_clients_wait_alike(self):
        long = {"block_requests": 8, "checkpoint_bytes": 512}  # a block holds one value
        for protocol, parameters in [
            ("pbft", {"batch_requests": 4, "pipeline": 1}),
            ("pbft", {"batch_requests": 4, "pipeline": 2, "last_client_first": True}),
            ("hotstuff", {"block_requests": 4}),
            ("hotstuff", long),
            ("tendermint", {"block_requests": 4}),
        ]:
            with self.subTest(protocol=protocol, **parameters):
                metrics = self.simulated(protocol, parameters, {"sessions": 64, "value_bytes": 128})["metrics"]
                fair = 1000 * 64 / metrics["operations_per_second"]  # by Little's law
                self.assertAlmostEqual(metrics["latency_ms_p50"] / fair, 1, delta=0.15)
                self.assertLess(metrics["latency_ms_p99"], 1.5 * fair)

    def test_bursts_of_answers_do_not_raise_the_throughput(self):
        metrics = self.simulated("pbft", {"checkpoint_interval": 1000, "batch_requests": 1}, {"sessions": 250})["metrics"]
        self.assertAlmostEqual(metrics["operations_per_second"], 250 / 0.05, delta=25)  # five links per request

    def test_a_simulated_store_serves_no_more_than_it_can(self):
        for rate, overloaded in ((900, 0), (1100, 1)):  # 30 requests in 30 ms
            point = self.simulated("pbft", {"batch_requests": 30, "pipeline": 1}, {"rate": rate, "sessions": 500})
            self.assertEqual(point["metrics"]["overloaded"], overloaded)

    def test_a_full_link_is_told_from_a_busy_disk(self):
        load = {"sessions": 64, "mix": "0:1:0", "value_bytes": 1000}
        for kind, width, parameters in [
            ("link", 400, {"batch_requests": 1}),
            ("batch", 40000, {"batch_requests": 1, "pipeline": 1}),
            ("disk", 40000, {}),
        ]:
            network = {"scheduler": "events", "latency": 1, "bandwidth": {"bytes": width}}
            parameters.setdefault("checkpoint_interval", 1000)
            point = self.simulated("pbft", parameters, load, network=network, processing={"sync": 40})
            self.assertEqual(point["runs"][0]["bottleneck"]["kind"], kind)

    def test_a_module_of_the_user_runs_beside_built_in_ones(self):
        own = ["--source", shutil.copy(PROGRAM.parent / "modules/raft.so", self.folder / "own.so")]
        self.run_verb("load", STORE | {"protocol": {"sweep": ["raft", "pbft"]}, "n": 4}, *own)
        others = STORE | {"protocol": {"sweep": ["hotstuff", "pbft"]}, "n": 4}
        self.assertIn("the protocol of --source", self.run_verb("load", others, *own, status=2))

    def test_finished_runs_are_resumed_once(self):
        sweep = STORE | {"load": STORE["load"] | {"seconds": {"sweep": [0.2, 300]}}}
        for number in (signal.SIGINT, signal.SIGKILL):
            process = self.start("load", sweep)
            self.assertRegex(process.stdout.readline(), "point 1 of 2.*" + "kept" * (number == signal.SIGKILL))
            wait_until(lambda: nodes_in(self.folder), "the second point starts")
            process.send_signal(number)
            self.finish(process, 3 if number == signal.SIGINT else -number)
            wait_until(lambda: not processes_in(self.folder), "the nodes end")
        self.assertEqual(len(self.result()["points"]), 1)
        sweep["load"]["seconds"]["sweep"][1] = 0.3  # only now may it end before a signal comes
        self.assertEqual(self.run_verb("load", sweep).count("kept from before"), 1)
        self.assertNotIn("kept from before", self.run_verb("load", sweep, "--only", "0.2"))

    def test_ctrl_c_gives_up_a_silent_host(self):
        process = self.start("load", STORE, "--seconds=300")
        wait_until(lambda: len(nodes_in(self.folder)) == 3, "the nodes start", 900)
        os.kill(children_of(process)[0], signal.SIGSTOP)
        process.send_signal(signal.SIGINT)
        self.assertIn("host localhost: no answer for 7 seconds", self.finish(process, 2))
        wait_until(lambda: not processes_in(self.folder), "the nodes end")

    def test_a_violation_leaves_a_counterexample(self):
        experiment = json.loads(BRACHA.read_text())
        del experiment["verify"]
        experiment["parameters"] |= {"echo_quorum": 1, "delivery_quorum": {"sweep": [1]}}
        experiment["network"] = {"partitions": [{"from_tick": 0, "until_tick": 10**6, "groups": [[0], [1], [2]]}]}
        experiment["deploy"] = {"seconds": 60, "shape": True}
        self.assertRegex(self.run_verb("up", experiment, status=1), "agreement +violated")
        self.assertRegex(self.run_verb("replay", self.out / "up.trace.jsonl", status=1), "agreement +violated")

    def test_the_prediction_covers_measured_and_larger_sizes(self):
        crashes = {"sweep": [[], [{"process": 0, "at_tick": 100}]], "as": ["calm", "crash"]}
        rate = "--rate=50.5"  # the rates that are added for n = 9 are whole, so none equals it
        said = self.run_verb("load", STORE | {"faults": {"crashes": crashes}}, rate, "--predict", "--predict-n", "9")
        self.assertRegex(said, r"calm, n = 3, t = 1, sessions = 2, rate 50\.5: predicted .*, measured .* \([+-]\d+%\)")
        for text in ("t = 4, sessions = 2, rate 50.5: ", "closed loop: ", "not predicted (1 of 2)", "prediction.csv"):
            self.assertIn(text, said)
        self.assertIn("not predicted (1 of 2)", (self.out / "sweep.html").read_text())
        rows = self.table("prediction.csv")
        self.assertEqual([row["n"] for row in rows], ["3", "9", "9", "9", "9", "9"])
        self.assertEqual([bool(row["measured_latency_ms_p50"]) for row in rows], [True] + [False] * 5)
        self.assertTrue(all(float(row["predicted_operations_per_second"]) > 0 for row in rows))
        self.assertIn("n = 9, predicted", (self.out / "prediction-0.svg").read_text())

    def test_with_little_bandwidth_a_simulated_dag_outruns_a_leader(self):
        settings = ["--set", "load/sessions=32", "--set", "network/bandwidth/bytes=300"]
        self.run_verb("load", ROOT / "examples/deploy/baselines.json", "--only", "10 simulated", *settings)
        *leaders, dag = [point["metrics"]["operations_per_second"] for point in self.result()["points"]]
        self.assertEqual(len(leaders), 3)
        self.assertLess(leaders[0], 300_000 / (9 * 1000))  # PBFT's primary sends each value to nine replicas
        self.assertGreater(dag, max(leaders))

    def test_a_simulated_store_that_stalls_is_undecided(self):
        cut = {"groups": [[0], [1], [2]], "from_tick": 5000, "until_tick": 10**8}
        store = {**STORE, "load": {"rate": 50}, "network": {"partitions": [cut]}}
        self.assertIn("stalled", self.run_verb("load", store, "--set", "load/simulated=true", status=3))

    def test_bad_input_is_refused_before_any_login(self):
        (self.folder / "hosts").write_bytes(b"\xef\xbb\xbf# none\rlocalhost \r\nlocalhost; true\n")
        for options, text in [
            (["--hosts=-oProxyCommand=true"], "--hosts: expected [USER@]HOST"),
            (["--hosts=localhost=127.0.0.1:99999"], 'a port from 1 to 65535, found "127.0.0.1:99999"'),
            (["--hosts-file", self.folder / "hosts"], "hosts: line 3: expected"),
            (["--set", "load/mix=0:0:0"], "/load/mix: expected a share above 0"),
            (["--set", 'load/rate={"sweep": [1, -1]}'], "(where load/rate = -1)"),
            (["--predict", "--predict-n=2", "--set", "parameters/vote_quorum=3"], "--predict-n: with n = 2"),
            (["--set", "load/simulated=true", "--set", "load/max_steps=0"], "/load/max_steps: expected"),
            (["--hosts-folder=~other/runs"], "--hosts-folder: expected ~/"),
            (["--hosts=n[3-1]"], "expected a range"),
            (["--hosts-folder=a\nb"], "--hosts-folder: expected no line break"),
            (["--launcher=mpirun"], "--launcher: expected --hosts"),
            (["--generators=3"], "no more generators than sessions"),
            (["--history", self.folder / "history"], "--history: expected a single run"),
        ]:
            self.assertIn(text, self.run_verb("load", STORE, *options, status=2))
        self.assertFalse((self.out / "hosts").exists())

    def test_hosts_of_an_experiment_are_not_logged_in_to(self):
        hosts = json.dumps([f"127.0.0.1:{port}" for port in range(1, 5)])
        said = self.run_verb("up", BRACHA, "--set", f"deploy/hosts={hosts}", "--set", 'seed={"sweep": [1]}')
        self.assertIn("/deploy/hosts is for --ssh", said)
        self.assertEqual([file.name for file in (self.out / "hosts").iterdir()], ["0-localhost.err"])


@unittest.skipUnless(namespace_hosts.is_possible(), "needs root, namespaces, iproute2 and sshd")
class OnHosts(ControllerTest):
    @classmethod
    def setUpClass(cls):
        cls.rig = cls.enterClassContext(namespace_hosts.NamespaceHosts(4, hidden=PROGRAM.parent))
        cls.hosts = "--hosts=" + ",".join(cls.rig.names)

    def wrap(self, command):
        return self.rig.beside(["env", "OMPI_ALLOW_RUN_AS_ROOT=1", "OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1", *command])

    def refusal(self, *options):
        lines = self.run_verb("up", BRACHA, "--quiet", *options, status=2).splitlines()
        self.assertEqual(len(lines), 1, lines)
        return lines[0]

    def test_three_protocols_with_a_leader_crash(self):
        experiment = json.loads((ROOT / "examples/deploy/compare.json").read_text())
        experiment["load"] = {"rate": 50, "sessions": 2, "warm_up": 0, "seconds": 2.5}
        experiment["deploy"]["kills"] = [{"on_output": "LeaderElected", "after_ms": 400, "restart_after_ms": 300}]
        self.run_verb("load", experiment, self.hosts)
        self.assertEqual([row["kind"] for row in self.table("faults.csv")], ["crash", "restart"] * 3)
        for row in self.table("faults.csv"):
            self.assertEqual(row["host"], "host" + row["process"])
            self.assertGreaterEqual(float(row["happened"]), float(row["planned"]))
        self.assertEqual(len(ElementTree.parse(self.out / "latency_p50.svg").findall("{*}polyline")), 3)
        self.assertEqual([row["node"] for row in self.table("nodes.csv")], ["0", "1", "2", "3", "load"] * 3)
        self.assertIn("crash of", (self.out / "runs/0-0/timeline.svg").read_text())
        self.assertFalse(list(self.out.rglob("*.key")))

    def test_the_whole_plan_is_injected_and_checked_across_clocks(self):
        experiment = {
            "protocol": "raft",
            "n": 3,
            "t": 1,
            "parameters": {"clients": 2, "operations": 30},
            "network": {"partitions": [{"from_tick": 0, "until_tick": 700, "groups": [[0], [1], [2]]}]},
            "faults": {
                "crashes": [{"process": 1, "at_tick": 800, "restart_at_tick": 1000}],
                "pauses": [{"process": 2, "from_tick": 900, "until_tick": 1100}],
            },
            "deploy": {"tick_ms": 1, "seconds": 120, "shape": True},
        }
        self.run_verb("up", experiment, self.hosts)
        result = self.result()
        self.assertLessEqual({"clients_linearizable", "conforms to raft_election.ta"},
                             {verdict["property"] for verdict in result["verdicts"]})  # fmt: skip
        self.assertGreater(result["metrics"]["shaped_lost"], 0)
        run = result["points"][0]["runs"][0]
        self.assertCountEqual([fault["kind"] for fault in run["faults"]],
                              ["partition", "partition healed", "crash", "restart", "pause", "resume"])  # fmt: skip
        self.assertTrue(all(fault["happened"] >= fault["planned"] and fault["error"] > 0 for fault in run["faults"]))
        for index, clock in enumerate(run["clocks"]):
            self.assertLessEqual(abs(clock["offset"] - namespace_hosts.uptime_offset(index)), clock["error"])

    def test_a_byzantine_primary_behind_a_latency_matrix(self):
        experiment = json.loads((ROOT / "examples/pbft.json").read_text())
        del experiment["verify"]
        (self.folder / "matrix.csv").write_text("1,30\n30,1\n")  # the hosts cannot read this folder
        experiment["network"] = {"scheduler": "events", "latency": {"type": "regions", "file": "matrix.csv"}}
        experiment["parameters"]["operations"] = 3
        experiment["deploy"] = {"tick_ms": 1, "seconds": 120, "shape": True}
        self.run_verb("up", experiment, self.hosts)
        self.assertGreater(self.result()["metrics"]["latency_ms_p50"], 60)  # every quorum spans both regions
        self.assertEqual([row["kind"] for row in self.table("faults.csv")], ["Byzantine (protocol)"])

    def test_a_module_of_the_user_is_shipped(self):
        shutil.copy(PROGRAM.parent / "modules/bracha.so", self.folder / "own.so")
        self.run_verb("up", BRACHA, "--source", self.folder / "own.so", "--hosts=host0,host1")
        self.assertEqual([row["host"] for row in self.table("nodes.csv")], ["host0", "host1"] * 2)

    def test_a_quantas_document(self):
        document = json.loads((ROOT / "examples/quantas/raft.json").read_text())
        document["experiments"] = document["experiments"][:1]
        self.run_verb("up", document, self.hosts, "--runs=1", "--seconds=2")
        self.assertIn("quantas", self.result()["points"][0])

    @unittest.skipUnless(shutil.which("mpirun"), "needs mpirun")
    def test_through_mpirun(self):
        # The first mpirun loses the race for Open MPI's folder, as it may on a machine that has never run one.
        (self.folder / "mpirun").write_text(
            f'#!/bin/sh\nmkdir "$0.lost" 2>/dev/null || exec {shutil.which("mpirun")} "$@"\n'
            "printf '%s\\n' ------ 'A call to mkdir was unable to create the desired directory:' ------ >&2; exit 1\n")
        (self.folder / "mpirun").chmod(0o755)
        self.enterContext(unittest.mock.patch.dict(os.environ, PATH=f"{self.folder}:{os.environ['PATH']}"))
        said = self.run_verb("up", BRACHA, "--hosts=host0,host1", "--launcher=mpirun", "--hosts-folder=by mpirun")
        self.assertTrue((self.folder / "mpirun.lost").exists())
        self.assertNotIn(" 0.0 MB were shipped", said)
        self.assertIn(" 0.0 MB were shipped", self.run_verb("up", BRACHA, "--hosts=host1", "--hosts-folder=by mpirun"))

    def test_each_host_has_its_own_keys_and_nothing_outlives_the_controller(self):
        for victim in ("controller", "connection"):
            process = self.start("load", STORE, self.hosts, "--seconds=300")
            wait_until(lambda: len(nodes_in(self.rig.folder)) == 3, "the nodes start", 900)
            keys = [sorted(key.stem for key in self.rig.home(name).rglob("*.key")) for name in self.rig.names]
            self.assertEqual(keys, [["0"], ["1"], ["2"], ["3", "4"]])
            os.kill(nodes_in(self.rig.folder)[0], signal.SIGSTOP)
            if victim == "controller":
                process.kill()
            else:
                os.kill(children_of(process)[1], signal.SIGKILL)
                self.assertIn("host host1: the connection was lost", self.finish(process, 2))
            wait_until(lambda: not processes_in(self.rig.folder), "the nodes end")
            wait_until(lambda: not list(self.rig.folder.glob("host*/.cache/parley/hosts/run-*")), "their folders go")

    def test_a_fault_of_a_host_is_one_line_with_its_name(self):
        rig = self.rig
        rig.shell("hub", "ip route add unreachable 10.78.0.200")
        self.assertRegex(self.refusal("--hosts=10.78.0.200"), "host 10.78.0.200: cannot start .*No route to host")
        self.assertRegex(self.refusal("--hosts=10.78.0.1"), "host 10.78.0.1: .*Host key verification failed")
        rig.spawn([*rig.enter("host1"), sys.executable, "-uc", LISTEN])
        self.assertRegex(self.refusal("--hosts=host0,host1=host1:7000"), "host host1: cannot listen on host1:7000")
        small = rig.folder / "home/small"
        rig.shell("host2", f"mkdir {small}; mount -t tmpfs -o size=64k small {small}")
        self.assertRegex(self.refusal("--hosts=host2", "--hosts-folder=small"), "host host2: .*No space left")
        rig.shell("host3", "ip route add unreachable 10.78.0.1")
        self.addCleanup(rig.shell, "host3", "ip route del unreachable 10.78.0.1")
        self.assertRegex(self.refusal("--hosts=host0,host3"), "host host0: host3 cannot reach it at 10.78.0.1:")

    def test_other_code_is_refused(self):
        self.run_verb("up", BRACHA, "--hosts=host0", "--hosts-folder=altered")
        module = (PROGRAM.parent / "modules/bracha.so").read_bytes()
        for file in (self.rig.home("host0") / "altered/files").iterdir():
            if file.read_bytes() == module:
                file.write_bytes(module + b"\0")
        self.assertIn("host0: it runs another modules/bracha.so", self.refusal("--hosts=host0", "--hosts-folder=altered"))


LISTEN = "import socket; held = socket.create_server(('', 7000)); print(); input()"

if __name__ == "__main__":
    unittest.main(verbosity=2)  # says why a test is skipped
