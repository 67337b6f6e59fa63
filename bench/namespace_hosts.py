#!/usr/bin/env python3
"""Hosts for `parley up --hosts` on one machine: namespace_hosts.py COUNT COMMAND... Needs root. Tests use it too.

Each of host0, host1, ... has its own network, home folder, boot time and sshd, and one account without privileges. The
command runs beside them, with an ssh that knows their keys. Nothing outside a temporary folder is changed.
"""

import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from contextlib import AbstractContextManager, ExitStack
from pathlib import Path

USER = "parley-guest"
USER_ID = 61234
SSHD = "/usr/sbin/sshd"
DIES_WITH_PARENT = ["setpriv", "--pdeathsig", "KILL"]


def uptime_offset(index: int) -> int:
    """The seconds by which a host's steady clock is ahead of this machine's."""
    return 1000 * (index * 3 % 5 + 1)


def is_possible() -> bool:
    if not all(shutil.which(tool) for tool in (SSHD, "ssh", "ip", "unshare", "nsenter", "setpriv")):
        return False
    probe = ["unshare", "--net", "--mount", "--time", "--fork", "ip", "link", "add", "probe", "type", "bridge"]
    return subprocess.run(probe, capture_output=True, check=False).returncode == 0


class NamespaceHosts(AbstractContextManager["NamespaceHosts"]):
    """`hidden` is a folder that the hosts do not see, such as the build's."""

    def __init__(self, count: int, hidden: Path | None = None, sshd_config: str = "") -> None:
        self.names = [f"host{index}" for index in range(count)]
        self.pids: dict[str, int] = {}
        with ExitStack() as self.stack:
            self.folder = Path(self.stack.enter_context(tempfile.TemporaryDirectory(prefix="parley-hosts-")))
            self.write_files(sshd_config)
            self.add_machine("hub")
            self.shell("hub", "ip link add lan type bridge; ip addr add 10.78.255.254/16 dev lan; ip link set lan up")
            for index, name in enumerate(self.names):
                self.add_host(name, index, hidden)
            self.stack = self.stack.pop_all()

    def __exit__(self, *_: object) -> None:
        self.stack.close()

    @staticmethod
    def address(index: int) -> str:
        return f"10.78.{index // 250}.{index % 250 + 1}"

    def home(self, name: str) -> Path:
        return self.folder / name

    def enter(self, name: str) -> list[str]:
        return ["nsenter", f"--target={self.pids[name]}", "--net", "--mount", "--uts", f"--wd={Path.cwd()}"]

    def shell(self, name: str, script: str) -> None:
        subprocess.run([*self.enter(name), "sh", "-ec", script], check=True)

    def beside(self, command: Sequence[object]) -> list[str]:
        """The command, on the hosts' network."""
        return [*self.enter("hub"), "env", f"PATH={self.folder / 'bin'}:{os.environ['PATH']}", *map(str, command)]

    def write_files(self, sshd_config: str) -> None:
        folder = self.folder
        folder.chmod(0o755)
        for name in ("bin", "home"):
            (folder / name).mkdir()
        for key in ("host_key", "user_key"):
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder / key], check=True)
        os.chown(folder / "user_key", USER_ID, USER_ID)
        hosts = "".join(f"{self.address(index)} {name}\n" for index, name in enumerate(self.names))
        files = {
            "passwd": Path("/etc/passwd").read_text() + f"{USER}:*:{USER_ID}:{USER_ID}::{folder / 'home'}:/bin/sh\n",
            "hosts": "127.0.0.1 localhost\n10.78.255.254 hub\n" + hosts,
            "known_hosts": "host* " + (folder / "host_key.pub").read_text(),
            "ssh_config": f"User {USER}\nIdentityFile {folder}/user_key\nUserKnownHostsFile {folder}/known_hosts\n"
            "KexAlgorithms curve25519-sha256\n",
            "sshd_config": f"HostKey {folder}/host_key\nAuthorizedKeysFile {folder}/user_key.pub\nStrictModes no\n"
            "PidFile none\nAddressFamily inet\nPasswordAuthentication no\n" + sshd_config,
            "bin/ssh": f'#!/bin/sh\nexec {shutil.which("ssh")} -F {shlex.quote(str(folder))}/ssh_config "$@"\n',
        }
        for name, text in files.items():
            (folder / name).write_text(text)
            (folder / name).chmod(0o755)

    def spawn(self, command: list[str]) -> subprocess.Popen[bytes]:
        """Waits for its first line."""
        process = self.stack.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        self.stack.callback(process.kill)
        if process.stdout is None or not process.stdout.readline():
            raise OSError(f"{shlex.join(command)} failed")
        return process

    def add_machine(self, name: str) -> None:
        self.pids[name] = self.spawn(["unshare", "--net", "--mount", "--uts", "sh", "-c", "echo; exec cat"]).pid
        self.home(name).mkdir()
        os.chown(self.home(name), USER_ID, USER_ID)
        self.shell(
            name,
            f"cd {shlex.quote(str(self.folder))}; hostname {name}; ip link set lo up; mount --bind {name} home;"
            "mount --bind passwd /etc/passwd; mount --bind hosts /etc/hosts; mount -t tmpfs -o mode=755 run /run;"
            "mkdir /run/sshd",
        )

    def add_host(self, name: str, index: int, hidden: Path | None) -> None:
        self.add_machine(name)
        self.shell(
            "hub",
            f"ip link add {name} type veth peer name eth0 netns {self.pids[name]}; ip link set {name} master lan up",
        )
        self.shell(name, f"ip addr add {self.address(index)}/16 dev eth0; ip link set eth0 up")
        if hidden:
            self.shell(name, f"mount -t tmpfs hidden {shlex.quote(str(hidden))}")
        clock = ["unshare", "--time", f"--monotonic={uptime_offset(index)}", "--pid", "--kill-child"]
        # Its first line says that it listens. Nobody reads the rest, which must not fill the pipe.
        server = f"{SSHD} -D -e -f {shlex.quote(str(self.folder))}/sshd_config 2>&1 | (head -n 1; cat >/dev/null)"
        self.spawn([*self.enter(name), *DIES_WITH_PARENT, *clock, "sh", "-c", server])


if __name__ == "__main__":
    with NamespaceHosts(int(sys.argv[1])) as rig:
        os.environ["PARLEY_HOSTS"] = ",".join(rig.names)
        status = subprocess.run(rig.beside(sys.argv[2:]), check=False).returncode
    sys.exit(status)
