"""What a server sees of its network, disk and sandbox under `parley attack --servers`."""

import os
import signal
import socket
import subprocess
import time
import unittest
from contextlib import suppress
from pathlib import Path

from servers_case import HAS_NAMESPACES, MODES, PARLEY, Case, fault, witness


@unittest.skipUnless(HAS_NAMESPACES, "needs user namespaces")
class Model(Case):
    def await_witness(self, beside, **keys):
        """No node serves before its witness watches: in real time on a busy machine, that may outlast any warm-up."""
        server = f"sh -c 'until test -e watching; do sleep 0.05; done; exec {self.starter['start']}'"
        self.describe(start=[server, beside], warm_up=1, **keys)

    def test_socket_calls_give_the_results_of_real_tcp(self):
        mib = int(os.environ.get("TRANSFER_MIB", "16"))
        self.describe(setup=f"/usr/bin/python3 {{here}}/socket_calls.py 200 {mib}")
        results = []
        for mode in MODES:
            self.play(0, mode, fault("reset"), recovery_time=300)
            results.append([line[23:] for line in self.read("out/replay.log").splitlines() if " result " in line])
        self.assertEqual(*results)
        self.assertIn(f"transfer={mib << 20} ", results[0][200])
        self.assertEqual({line.split()[2] for line in results[0][200:-2]}, {"intact=True"})
        self.assertEqual(results[0][-2], "result True ECONNRESET")
        self.assertEqual(results[0][-1], "result True ECONNRESET EPIPE+SIGPIPE EAGAIN True True")
        for error in ("EAGAIN", "EPIPE;", "EPIPE+SIGPIPE", "ENOTCONN", "ECONNREFUSED", "EADDRINUSE"):
            self.assertIn(error, "".join(results[0]))

    def test_each_fault_has_its_effect(self):
        self.await_witness(witness("faults"))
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

    def test_nor_does_a_sync_of_a_folder(self):
        self.describe(witness("late_names"), actions={"go": "touch go"}, file_system="posix")
        faults = fault("go", 0), fault("slow-disk", 3, wait=0), fault("power", wait=0.5)
        seen = {line for seed in range(8) for line in self.play(0, "virtual", *faults, plan={"seed": seed})}
        self.assertEqual({" ".join(sorted(line.split()[2:])) for line in seen}, {"early", "early late"})

    def test_a_large_transfer_reaches_a_slow_reader(self):
        self.describe(witness("transfer"))
        seen = self.play(0, "virtual", fault("pause", wait=15), rate=2)
        self.assertEqual(seen, {"n0 whole 8192 True", "n0 whole 1000003 True"})

    def test_proc_says_when_a_process_started(self):
        self.describe(witness("age"))
        self.assertEqual(self.play(0, "virtual", fault("kill", 9), rate=2), {"n0 False 0", "n0 True 0"})

    def test_the_log_of_calls_leaves_the_run_as_it_is(self):
        self.play(0, "virtual", fault("kill"))
        digest = self.parley(0, "replay plan.faults.json")["digest"]
        logged = self.parley(0, "replay plan.faults.json", launcher=["env", "PARLEY_CALL_LOG=calls"])
        self.assertEqual(logged["digest"], digest)
        for line in (r" n0 \d+ fsync\(0x3, .*\) = 0", r" clients \d+ read\(0x0, .*\) waits"):
            self.assertRegex(self.read("calls"), line)
        self.parley(2, "replay plan.faults.json", launcher=["env", "PARLEY_CALL_LOG=absent/calls"])

    def test_bursts_keep_the_rate(self):
        for burst, is_bunched in ((0, False), (0.5, True)):
            self.play(0, "virtual", fault("reset", wait=10), concurrency=6, plan={"burst": burst})
            lines = self.read("out/replay.log").splitlines()
            times = [float(line.split()[0]) for line in lines if '"msg_id"' in line]
            times = [at for at in times if 1 <= at < 9]
            self.assertAlmostEqual(len(times) / 8, 40, delta=6)
            self.assertEqual(all(at % 0.5 < 0.1 for at in times), is_bunched)

    def test_a_write_with_o_dsync_waits_for_the_disk(self):
        self.describe(witness("write_through"), warm_up=1)
        self.assertEqual(self.play(0, "virtual", fault("slow-disk", 2)), {"n0 slow short", "n0 slow long"})

    @unittest.skipIf([*map(int, os.uname().release.split(".")[:2])] < [6, 6], "tmpfs has no user attributes")
    def test_extended_attributes_survive_a_power_cut(self):
        self.await_witness(witness("attributes"))
        for mode in MODES:
            self.assertEqual(self.play(0, mode, fault("power", wait=1)), {"n0 user.kept b'a\\x00b' b'c'"})

    def test_a_power_cut_keeps_the_old_size_or_the_new(self):
        self.describe(witness("resize"), actions={"go": "touch go"})
        self.assertEqual(self.play(0, "virtual", fault("go", 1), fault("power")), {"n0 sizes 0 100000"})

    def test_times_of_files_follow_the_clock(self):
        self.describe(witness("ages"))
        self.assertEqual(self.play(0, "virtual", fault("power", 3, wait=2)), {"n0 ages 0", "n0 ages 0 5", "n0 touched True"})

    def test_a_pause_interrupts_the_calls_that_a_stop_signal_does(self):
        self.await_witness(witness("interrupted"))
        seen = {"n0 EINTR epoll", "n0 EINTR signal", "n0 EINTR timed", "n0 3 partial"}
        for mode in MODES:
            self.assertEqual(self.play(0, mode, fault("pause", 0.5)), seen)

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
        for mode, seen in (("spin", "n0 locked 0"), ("spin_without_pause", "n0 flag 1"), ("delay", "n0 brief True")):
            self.describe(witness(mode))
            self.assertEqual(self.play(0, "virtual", fault("reset", wait=1)), {seen})

    def test_calls_that_bypass_the_tracer_still_let_others_run(self):
        self.await_witness(witness("pipes"))
        for mode in MODES:
            self.assertEqual(self.play(0, mode, fault("reset", wait=1)), {"n0 read text", "n0 polled"})

    def test_a_loop_on_a_socket_lets_time_pass(self):
        self.describe(witness("loops"))
        seen = {"n0 left poll", "n0 left recv", "n0 left end", "n0 worked True"}
        self.assertEqual(self.play(0, "virtual", fault("reset", wait=1)), seen)

    def test_an_action_can_signal_its_server(self):
        self.await_witness(witness("reload"), actions={"reload": "sh -c 'kill -HUP $(cat pid)'"})
        for mode in MODES:
            self.assertEqual(self.play(0, mode, fault("reload")), {"n0 hangup"})

    def test_signalfd(self):
        self.await_witness(witness("signalfd"))
        for mode in MODES:
            self.assertEqual(self.play(0, mode, fault("reset")), {"n0 signal 14 []"})

    def test_servers_are_confined_and_placeholders_stay_text(self):
        port = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        text = "a b'; $(c) {host}"
        words = f"{port} {self.folder} {{text}} {{{{id}} {{unless-first:x}} '{{each:{{id}} }}'"
        self.await_witness(witness("sandbox", words), variables={"sync": "always", "text": text})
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


unittest.main(verbosity=2)  # says why a test is skipped
