#!/usr/bin/env python3
"""Compares the logins of random inventories with Ansible's: inventories_against_ansible.py PROGRAM [COUNT].

Needs ansible-core. Both programs start a stand-in for ssh, which notes its arguments and connects to nothing.
"""

import json
import os
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

HOSTS = ["h1", "h2", "h3", "h4"]
GROUPS = ["a", "b", "c", "d"]
BRACHA = Path(__file__).resolve().parents[1] / "examples/bracha.json"
# It lingers, because Parley gives up all hosts when the first fails.
STAND_IN = '#!/bin/sh\necho "$*" | cut -c 1-600 >>"$0.log"\nsleep 1\nexit 255\n'


def some_variables(rng: random.Random) -> dict[str, str]:
    number = rng.randrange(1000, 9999)
    user = rng.choice([f"u{number}", f"u{number}@corp.example", "{{ inventory_hostname }}x"])
    values = {"user": user, "port": str(number), "host": f"h{number}", "private_key_file": f"/key{number}"}
    odds = {"ansible_": 0.2, "ansible_ssh_": 0.04}
    return {prefix + name: value for name, value in values.items() for prefix in odds if rng.random() < odds[prefix]}


def write_inventory(folder: Path, rng: random.Random) -> Path:
    lines: list[str] = []
    tree: dict[str, object] = {}
    nesting = ["all", *rng.sample(GROUPS, len(GROUPS))]
    for group in rng.sample(nesting, len(nesting)):
        names = rng.sample([*HOSTS, "h[2:3]"], 2)
        hosts = {name + rng.choice(["", "", f":{rng.randrange(100, 999)}"]): some_variables(rng) for name in names}
        children = [child for child in nesting[nesting.index(group) + 1 :] if rng.random() < 0.3]
        variables = some_variables(rng) | rng.choice([dict[str, str](), {"ansible_group_priority": str(rng.randrange(4))}])
        tree[group] = {"hosts": hosts, "children": dict.fromkeys(children), "vars": variables}
        lines.append(f"[{group}]")
        lines += [" ".join([host, *(f"{name}='{text}'" for name, text in own.items())]) for host, own in hosts.items()]
        lines += [f"[{group}:children]", *children, f"[{group}:vars]"]
        lines += [f'{name} = "{text}"' for name, text in variables.items()]
    for stem in [f"group_vars/{group}" for group in nesting] + [f"host_vars/{host}" for host in HOSTS]:
        for ending in rng.sample([".yml", ".yaml", "/1.yml", "/2"], rng.randrange(3)):
            file = folder / (stem + ending)
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text("".join(f'{name}: "{text}"\n' for name, text in some_variables(rng).items()))
    (folder / "ansible.cfg").write_text("[defaults]\n" + rng.choice(["", "remote_user = cfg ; all\nremote_port: 77\n"]))
    file = folder / rng.choice(["hosts", "hosts.yml"])
    file.write_text(json.dumps(tree, indent=1) if file.suffix else "\n".join(lines))
    return file


def logins(folder: Path, command: list[str], patterns: list[str]) -> list[list[list[str]]]:
    log = folder / "ssh.log"
    log.write_text("")
    environment = os.environ | {"PATH": f"{folder}:{os.environ['PATH']}", "HOME": str(folder), "LC_ALL": "C.UTF-8"}
    subprocess.run(command, cwd=folder, env=environment, stdin=subprocess.DEVNULL, capture_output=True, check=False)
    return sorted([re.findall(pattern, line)[:1] for pattern in patterns] for line in log.read_text().splitlines())


def agree(program: Path, seed: int) -> bool:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / "ssh").write_text(STAND_IN)
        (folder / "ssh").chmod(0o755)
        file = str(write_inventory(folder, random.Random(seed)))
        ansible = ["ansible", "all", "-i", file, "-c", "ssh", "-m", "raw", "-a", "true"]
        theirs = logins(folder, ansible, [r"(\S+) true$", r'User="(\S+)"', r"Port=(\d+)", r'IdentityFile="(\S+)"'])
        parley = [str(program), "up", str(BRACHA), "--hosts-file", file]
        ours = logins(folder, parley, [r"(\w+) sh -c", r"(\S+)@\w+ sh -c", r"none -p (\d+)", r" -i (\S+)"])
        if not ours or ours != theirs:
            print(f"seed {seed}:\n  Ansible {theirs}\n  Parley  {ours}")
        return bool(ours) and ours == theirs


if __name__ == "__main__":
    results = [agree(Path(sys.argv[1]).resolve(), seed) for seed in range(int(sys.argv[2]) if sys.argv[2:] else 40)]
    print(f"{sum(results)} of {len(results)} inventories give Ansible's hosts, users, ports and keys")
    sys.exit(not all(results))
