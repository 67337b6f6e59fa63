#!/usr/bin/env python3
"""Records what the TLA+ tools in PARLEY_TLC make of our modules: record.py FILE [COUNT [LIVE]].

For COUNT random modules, the recording has TLC's count of states, and the lengths of its shortest counterexamples and
deadlocks. It has SANY's trees of the first 60, and TLC's verdicts on LIVE modules with temporal properties.
"""

import hashlib
import json
import lzma
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from xml.etree import ElementTree

import generated
import temporal

HERE = Path(__file__).resolve().parent
TREES = 60
PROPERTIES = [*generated.INVARIANTS, "no_deadlock"]
MODULES_PER_START = 50


def digest(text):
    return hashlib.sha256(text.encode()).hexdigest()[:16]


def java(folder, *words):
    command = [
        "java",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-Xss64m",
        f"-Duser.home={folder}",
    ]
    command += ["-cp", os.environ["PARLEY_TLC"], *words]
    done = subprocess.run(
        command, cwd=folder, capture_output=True, text=True, check=False
    )
    assert done.returncode in (0, 13), done.stdout[-3000:] + done.stderr
    return done.stdout


def shortest_lengths(folder, names, counts):
    """One breadth-first search of all the modules, which prints the first step at which each property fails."""
    lines = [
        "---- MODULE Batch ----",
        "EXTENDS Naturals, TLC",
        "VARIABLES which, steps, v0, v1, v2, v3",
    ]
    lines += [f"{name} == INSTANCE {name}" for name in names]
    lines.append(
        f"ASSUME \\A i \\in 0..{len(names) * len(PROPERTIES)} : TLCSet(i, FALSE)"
    )
    lines.append(
        'Watch(i, holds) == IF TLCGet(i) \\/ holds THEN TRUE ELSE TLCSet(i, TRUE) /\\ PrintT(<<"at", i, steps>>)'
    )

    def each(formula):
        return " \\/ ".join(f'(which = "{name}" /\\ {formula(name)})' for name in names)

    def watches(name):
        formulas = [f"{name}!{one}" for one in generated.INVARIANTS] + [
            f"ENABLED {name}!Next"
        ]
        parts = [
            f"Watch({at}, {one})"
            for at, one in enumerate(formulas, names.index(name) * len(formulas))
        ]
        return " /\\ ".join([*parts, "PrintT(which)"])

    lines.append(f"Init == steps = 0 /\\ ({each('{}!Init'.format)})")
    lines.append(
        f"Next == steps < {generated.STEPS} /\\ steps' = steps + 1 /\\ which' = which /\\ ({each('{}!Next'.format)})"
    )
    (folder / "Batch.tla").write_text(
        "\n".join([*lines, f"Watched == {each(watches)}", "===="])
    )
    (folder / "Batch.cfg").write_text("INIT Init NEXT Next INVARIANT Watched")
    lengths = {name: {} for name in names}
    output = java(folder, "tlc2.TLC", "-deadlock", "Batch")
    counts.update({name: output.count(f'"{name}"') for name in names})
    for index, steps in re.findall(r'<<"at", (\d+), (\d+)>>', output):
        module, which = divmod(int(index), len(PROPERTIES))
        lengths[names[module]][PROPERTIES[which]] = int(steps)
    return lengths


def liveness(folder, seed):
    (folder / f"Temporal{seed}.tla").write_text(temporal.module(seed))
    (folder / f"Temporal{seed}.cfg").write_text(temporal.CONFIG)
    output = java(
        folder,
        "-Xmx100m",
        "tlc2.TLC",
        "-noGenerateSpecTE",
        "-metadir",
        f"meta{seed}",
        f"Temporal{seed}",
    )
    return "No error has been found" in output, int(
        re.findall(r"(\d+) distinct states found", output)[-1]
    )


def own_part(xml, own):
    """Of the standard modules only the names stay, which is all that Parley reads of them."""
    root = ElementTree.parse(xml).getroot()
    for node in root.iter():
        is_foreign = (
            node.tag.endswith("Node")
            and node.tag != "SubstInNode"
            and node.findtext("location/filename") not in {None, *own}
        )
        for child in list(node):
            if child.tag in ("column", "end", "level", "pre-comments") or (
                is_foreign and child.tag not in ("location", "uniquename")
            ):
                node.remove(child)
    return ElementTree.tostring(root, encoding="unicode", xml_declaration=True)


def main():
    count = int(sys.argv[2]) if len(sys.argv) > 2 else 60
    recording = {"lengths": {}, "trees": {}, "counts": {}}
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        (folder / ".tlaplus").mkdir()
        (folder / ".tlaplus/esc.txt").write_text("NO_STATISTICS\n")
        names = [f"Random{seed}" for seed in range(count)]
        for seed, name in enumerate(names):
            (folder / f"{name}.tla").write_text(generated.module(seed))
        files = [folder / f"{name}.tla" for name in names[:TREES]]
        for first in range(0, count, MODULES_PER_START):
            recording["lengths"] |= shortest_lengths(
                folder, names[first : first + MODULES_PER_START], recording["counts"]
            )
        java(folder, HERE / "Export.java", *(file.name for file in files))
        for file in files:
            recording["trees"][digest(file.read_text())] = own_part(
                f"{file}.xml", {one.stem for one in files}
            )
        recording["temporal"] = [
            liveness(folder, seed)
            for seed in range(int(sys.argv[3]) if sys.argv[3:] else 150)
        ]
    Path(sys.argv[1]).write_bytes(
        lzma.compress(json.dumps(recording).encode(), preset=2)
    )


if __name__ == "__main__":
    main()
