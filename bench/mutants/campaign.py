"""Attacks a changed copy of a built-in protocol with its shipped example."""

import json
import os
import re
import resource
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = os.environ.get("PARLEY", str(ROOT / "build/parley"))


@dataclass(frozen=True)
class Outcome:
    violated: list[str]
    cpu_seconds: float
    judged: list[str]


def child_cpu_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def copy_protocol(name: str, folder: Path, checkout: Path = ROOT) -> Path:
    copy = folder / name
    shutil.rmtree(copy, ignore_errors=True)
    shutil.copytree(next(checkout.glob(f"protocols/*/{name}")), copy)
    return copy


def join_sources(source: Path) -> None:
    """One unit compiles in a fraction of the time."""
    parts = [file.rename(file.with_suffix(".inc")) for file in sorted(source.glob("*.cpp"))]
    (source / "all.cpp").write_text("".join(f'#include "{part.name}"\n' for part in parts))
    # Only the includes of sources and headers are redirected to the copy.
    includes = {line for part in parts for line in part.read_text().splitlines() if line.startswith('#include "')}
    (source / "includes.h").write_text("\n".join(sorted(includes)))


def generic_strategies(name: str) -> list[str]:
    """Arguments that turn the protocol's own attacks off, unless the example lists its strategies anyway."""
    if (
        "strategies"
        in json.loads((ROOT / "examples" / f"{name}.json").read_text()).get("attack", {})
    ):
        return []
    names = "crash mute delay drop_to_some replay equivocate twins clock power_loss mutate fabricate craft censor"
    return [
        "--set",
        "attack/strategies="
        + json.dumps([*names.split(), "mirror", "full_disk", "bit_rot", "wiped_disk", "lost_folder"]),
    ]


def without_invariants(source: Path, judged: list[str]) -> list[str]:
    """Arguments that leave only the end-to-end properties. `one_vote` is judged from outputs, but is as much a hint."""
    text = "".join(file.read_text() for file in source.glob("*.hpp"))
    named = re.findall(r'(?:each_\w+|all_processes|signs_once)<[^>]+>\(\s*"(\w+)"', text)
    hints = {"one_vote", "same_state", "bounded_memory", *named}
    return ["--set", "attack/properties=" + json.dumps([name for name in judged if name not in hints])]


def attack(source: Path, arguments: list[str], environment: dict[str, str]) -> Outcome:
    out = source.parent / "out"
    result = out / "result.json"
    out.mkdir(exist_ok=True)
    result.unlink(missing_ok=True)
    command = [
        PROGRAM,
        "attack",
        str(ROOT / "examples" / f"{source.name}.json"),
        "--quiet",
    ]
    command += [
        "--source",
        str(source),
        "--threads",
        "1",
        "--out",
        str(out),
        "--json",
        str(result),
        *arguments,
    ]
    before = child_cpu_seconds()
    status = subprocess.run(
        command, env={**os.environ, **environment}, check=False
    ).returncode
    if status not in (0, 1, 3):
        raise SystemExit(
            f"exit status {status} with {environment}: {' '.join(command)}"
        )
    if status == 1 and not result.exists():  # a corrupted heap leaves no result
        return Outcome(["handlers_return"], child_cpu_seconds() - before, [])
    verdicts = json.loads(result.read_text())["verdicts"]
    violated = [
        verdict["property"] for verdict in verdicts if verdict["verdict"] == "violated"
    ]
    judged = [verdict["property"] for verdict in verdicts]
    return Outcome(violated, child_cpu_seconds() - before, judged)
