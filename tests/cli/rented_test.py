"""Hosts as they are rented: rented_test.py PROGRAM [unittest options]. They are namespaces, as in hosts_test.py.

Runs "bracha" and "raft".
"""

import re
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
from hosts_test import (
    BRACHA,
    PROGRAM,
    ROOT,
    STORE,
    ControllerTest,
    namespace_hosts,
    wait_until,
)

# isort: split
from distant_hosts import set_apart

CODED = """
from parley import Id, Node, kernels, message
from parley.problems import Agreement

@message
class Fragment:
    data: bytes

class Coded(Node):
    monitor = Agreement[bytes]

    def on_start(self) -> None:
        self.send_all(Fragment(kernels.encode(b"payload", 1, 2)[1]))

    def on_fragment(self, sender: Id, fragment: Fragment) -> None:
        self.emit(fragment.data)
"""


@unittest.skipUnless(namespace_hosts.is_possible(), "needs root, namespaces, iproute2 and sshd")
class Rented(ControllerTest):
    def rent(self, count, sshd_config="", ssh_config=""):
        self.rig = self.enterContext(namespace_hosts.NamespaceHosts(count, PROGRAM.parent, sshd_config))
        with (self.rig.folder / "ssh_config").open("a") as file:
            file.write("HostKeyAlias host\n" + ssh_config)
        return self.rig

    def wrap(self, command):
        return self.rig.beside(command)

    def hosts(self, member):
        return [host[member] for host in self.result()["hosts"]]

    def test_a_host_needs_no_libraries(self):
        rig = self.rent(1)
        for word in subprocess.check_output(["ldd", PROGRAM], text=True).split():
            if any(f"/lib{name}" in word for name in ("sodium", "z3", "mpi", "stdc++", "fmt", "protobuf")):
                rig.shell("host0", f"mount --bind /dev/null {Path(word).resolve()}")
        rig.shell("host0", f"mount --bind /dev/null {shutil.which('gzip')}")
        self.run_verb("load", STORE, "--hosts=host0")
        (self.folder / "coded.py").write_text(CODED)
        self.run_verb("up", self.folder / "coded.py", "--hosts=host0", "--set", "n=1", "--set", "t=0")

    def python_protocol(self):
        """The README's, with its message in a package, and in a folder that the hosts cannot read."""
        code = re.search("```python\n(.*?)```", (ROOT / "README.md").read_text(), re.DOTALL)[1]
        head, rest = code.split("class Broadcast")
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "wire").mkdir()
        (folder / "wire/__init__.py").write_text("")
        (folder / "wire/echoes.py").write_text(head)
        (folder / "echo.py").write_text("from wire.echoes import *\nclass Broadcast" + rest)
        return folder / "echo.py"

    def test_python_on_distant_hosts_is_drawn_beside_its_simulation(self):
        hosts = set_apart(self.rent(4), 0.08)
        self.run_verb("up", self.python_protocol(), "--hosts", hosts, "--set", 'n={"sweep": [4, 5]}')
        for n, point in zip((4, 5), self.result()["points"], strict=True):
            self.assertEqual(point["metrics"]["operations"], n)
            self.assertGreaterEqual(min(point["metrics"][f"{by}latency_ms_p50"] for by in ("", "simulated_")), 40)
        self.assertIn("echo, simulated", (self.out / "latency_p50.svg").read_text())

    def test_a_host_without_python_is_named(self):
        self.rent(1, "SetEnv PARLEY_PYTHON=none\n")
        said = self.run_verb("up", self.python_protocol(), "--hosts", "host0", status=2)
        self.assertRegex(said, "host host0: .*Python 3.11")

    def test_a_compressed_copy_goes_below_the_home_folder_despite_a_remote_command(self):
        rig = self.rent(1, ssh_config="RemoteCommand false\nRequestTTY yes\n")
        said = self.run_verb("up", BRACHA, "--hosts=host0", "--hosts-folder=~/runs")
        stored = sum(file.stat().st_size for file in (rig.home("host0") / "runs/files").iterdir())
        self.assertLess(float(re.search(r"([\d.]+) MB were shipped", said)[1]) * 1e6, 0.6 * stored)

    def test_a_host_that_receives_slowly_is_not_silent(self):
        rig = self.rent(1)
        rig.shell("hub", "tc qdisc add dev host0 root tbf rate 400kbit burst 400k latency 200ms")
        ssh, heard = rig.folder / "bin/ssh", self.folder / "heard"
        ssh.write_text(f"{ssh.read_text().rstrip()} | tee -a {heard}")
        process = self.start("up", BRACHA, "--hosts=host0")
        wait_until(lambda: heard.exists() and "}\n\n\n" in heard.read_text(), "it gives signs of life within one file")
        rig.shell("hub", "tc qdisc del dev host0 root")
        self.finish(process)

    @unittest.skipUnless(shutil.which("nft"), "needs nftables")
    def test_behind_address_translation(self):
        rig = self.rent(2)
        rig.shell("hub", "echo 1 >/proc/sys/net/ipv4/ip_forward; nft add table n; ip route add 10.79.0.0/24 dev lan")
        for hook in ("prerouting", "output", "postrouting"):
            rules = "".join(f"ip daddr 10.79.0.{i} dnat to 10.78.0.{i};" for i in (1, 2))
            rules = "masquerade;" if hook == "postrouting" else rules
            rig.shell("hub", f"nft 'table n {{ chain {hook}_ {{ type nat hook {hook} priority 0; {rules} }}; }}'")
        for name, other in (("host0", 2), ("host1", 1)):
            rig.shell(name, f"ip route add 10.79.0.{other} via 10.78.255.254; ip route add unreachable 10.78.0.{other}")
        self.run_verb("load", STORE, "--hosts=10.79.0.[1-2]", "--generators=2")
        self.assertEqual(self.hosts("address"), ["10.79.0.1", "10.79.0.2"])
        self.assertEqual(self.hosts("listen"), ["10.78.0.1", "10.78.0.2"])
        self.assertEqual([len(row) for row in self.hosts("round_trip_ms")], [2, 2])
        self.assertEqual([row["host"] for row in self.table("nodes.csv")][3:], ["10.79.0.2", "10.79.0.1"])

    def test_a_folder_is_text_under_every_shell(self):
        rig = self.rent(1)
        passwd = (rig.folder / "passwd").read_text()
        folder = "-a\\';touch marker;# $(touch marker) !! \"*:"
        for shell in ("sh", "fish", "tcsh"):
            with self.subTest(shell=shell):
                path = shutil.which(shell) or self.skipTest(f"needs {shell}")
                (rig.folder / "passwd").write_text(passwd.replace("home:/bin/sh", "home:" + path))
                self.run_verb("up", BRACHA, "--hosts=host0", "--hosts-folder=" + folder)
                self.assertEqual([file.name for file in rig.home("host0").glob("[!.]*")], [folder])

    def test_the_host_files_of_other_tools(self):
        self.rent(2, "Port 2200\n", "Host host*\nPort 2200\n")
        file = self.folder / "list"
        inventory = "[a]\nx ansible_host=10.78.0.1 note='a # b'\n10.78.0.[2:2]\n[b]\nx\n[c:children]\na\n"
        inventory += "[all:vars]\nansible_port=22\n[c:vars]\nansible_port = 2200\n"
        for text in ("host0 slots=2 max-slots=4\nhost1:2\n", "host[0-1]\n", inventory):
            file.write_text(text)
            self.run_verb("up", BRACHA, "--hosts-file", file)
            self.assertEqual(self.hosts("hostname"), ["host0", "host1"])
        for text in ("all: host0\n", "host0 ansible_ssh_common_args='-J host1'", "host0 slot=1", "[a:b]"):
            file.write_text(text)
            self.assertIn("list: line 1: expected", self.run_verb("up", BRACHA, "--hosts-file", file, status=2))

    def test_a_jump_host_with_a_banner_and_few_logins_at_once(self):
        (self.folder / "banner").write_text("----------\nWelcome\n----------\n")
        self.rent(2, f"MaxStartups 2\nBanner {self.folder}/banner\n", "Host n*\nHostName host1\nProxyJump host0\n")
        self.assertIn("6 hosts are ready", self.run_verb("up", BRACHA, "--hosts=n[1-3,7-9]"))
        self.assertIn("Permission denied", self.run_verb("up", BRACHA, "--hosts=stranger@host0", status=2))

    def test_runs_are_resumed_only_in_their_setting(self):
        config = self.rent(2).folder / "ssh_config"
        before = config.read_text()
        sweep = STORE | {"load": STORE["load"] | {"seconds": {"sweep": [0.1, 300]}}}
        for host, folder, is_kept in ((0, "a", False), (0, "b", False), (1, "a", False), (0, "a", True)):
            config.write_text(f"{before}HostName host{host}\n")
            process = self.start("load", sweep, "--hosts=alias", "--hosts-folder", folder)
            first = next(line for line in process.stdout if line.startswith("point 1"))
            process.send_signal(signal.SIGINT)
            self.finish(process, 3)
            self.assertEqual("kept from before" in first, is_kept)


if __name__ == "__main__":
    unittest.main(verbosity=2)
