#!/usr/bin/env python3
"""Packs a build as a relocatable archive and as a wheel: archive.py BUILD_FOLDER. `tools/release.sh archive` runs it.

Both carry the libraries that Parley links, with their licences, except the C library (decision 35).
"""

import argparse
import platform
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import tomllib

SOURCE = Path(__file__).resolve().parents[1]
# The compiler need not be the distribution's, so its runtimes may belong to no package.
COMPILER_RUNTIMES = {"libgcc_s.so.1", "libstdc++.so.6"}
LAUNCHER = '''"""Starts the program that this wheel holds."""

import os
import signal
import sys


def main() -> None:
    program = os.path.join(os.path.dirname(__file__), "lib/parley/parley")
    os.environ.setdefault("PARLEY_PYTHON", sys.executable)
    for ignored_by_python in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(ignored_by_python, signal.SIG_DFL)
    os.execv(program, [program, *sys.argv[1:]])
'''


def output_of(*command: str | Path) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout.strip()


def is_binary(file: Path) -> bool:
    with file.open("rb") as stream:
        return stream.read(4) == b"\x7fELF"


def package_of(library: Path) -> str:
    # A package may know its file under /lib or under /usr/lib.
    return output_of("dpkg-query", "--search", "*" + str(library.resolve()).removeprefix("/usr")).split(":")[0]


def add_libraries(root: Path) -> None:
    private, licences = root / "lib/parley", root / "share/doc/parley/licences"
    # The preloaded library enters users' programs, and links only the C library.
    ours = [file for file in private.rglob("*") if file.is_file() and is_binary(file) and file.name != "parley-preload"]
    linked = output_of("ldd", *ours)
    if missing := re.findall(r"(\S+) => not found", linked):
        sys.exit(f"archive.py: cannot find {missing[0]}")
    shutil.copytree("/usr/share/common-licenses", licences / "common-licenses")
    (private / "system").mkdir()
    index = ["Libraries in lib/parley/system, each with its Debian package, source package and version:"]
    for library in sorted({Path(path) for path in re.findall(r"=> (/.*) \(", linked)}):
        if library.is_relative_to(root):
            continue
        package = None if library.name in COMPILER_RUNTIMES else package_of(library)
        if package == "libc6":
            continue
        copy = shutil.copy(library, private / "system")
        output_of("strip", "--strip-debug", copy)
        output_of("patchelf", "--set-rpath", "$ORIGIN", copy)
        if package is None:
            index.append(f"{library.name} from GCC: GPL-3 with the GCC Runtime Library Exception 3.1")
            continue
        shutil.copy(f"/usr/share/doc/{package}/copyright", licences / f"{package}.copyright")
        origin = output_of("dpkg-query", "-W", "-f", "${source:Package} ${source:Version}", package)
        index.append(f"{library.name} {package} {origin}")
    for header in ("boost/version.hpp", "nlohmann/json.hpp", "CLI/CLI.hpp", "cadical.hpp"):  # compiled into the program
        package = package_of(Path("/usr/include", header))
        shutil.copy(f"/usr/share/doc/{package}/copyright", licences / f"{package}.copyright")
    (licences / "README").write_text("\n".join(index) + "\n")
    for file in ours:
        # Plugins link each other.
        path = "$ORIGIN:$ORIGIN/system" if file.parent == private else "$ORIGIN:$ORIGIN/..:$ORIGIN/../system"
        output_of("patchelf", "--set-rpath", path, file)


def pack_wheel(root: Path, release: str, out: Path) -> None:
    """Uses up `root`. The wheel has the name of the one without a program, so that pip replaces one by the other."""
    project = tomllib.loads((SOURCE / "python/pyproject.toml").read_text())["project"]
    # The interface's number comes first, so that pip takes this for later than the package without a program. An index
    # would refuse the release as a local version, after a plus sign.
    version = f"{project['version'].partition('.')[0]}.{release}"
    wheel = root.parent / "wheel"
    shutil.copytree(root / "share/parley/python/parley", wheel / "parley")
    shutil.rmtree(root / "bin")  # a wheel holds no links
    for link in filter(Path.is_symlink, list((root / "share/parley").iterdir())):
        kit = link.resolve()
        link.unlink()
        shutil.copytree(kit, link)
    (root.rename(wheel / "parley_program") / "__init__.py").write_text(LAUNCHER)
    info = wheel / f"{project['name'].replace('-', '_')}-{version}.dist-info"
    info.mkdir()
    shutil.copy(SOURCE / "LICENSE", info)
    (info / "entry_points.txt").write_text("[console_scripts]\nparley = parley_program:main\n")
    (info / "METADATA").write_text(
        f"Metadata-Version: 2.1\nName: {project['name']}\nVersion: {version}\nSummary: {project['description']}\n"
        f"Requires-Python: {project['requires-python']}\n"
        "License: Apache-2.0, and those in parley_program/share/doc/parley/licences\n"
    )
    tag = f"py3-none-manylinux_{platform.libc_ver()[1].replace('.', '_')}_{platform.machine()}"
    (info / "WHEEL").write_text(f"Wheel-Version: 1.0\nGenerator: parley\nRoot-Is-Purelib: false\nTag: {tag}\n")
    print(output_of(sys.executable, "-m", "wheel", "pack", wheel, "--dest-dir", out))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    build = parser.parse_args().build.resolve()
    release = output_of(build / "parley", "--version")
    with tempfile.TemporaryDirectory() as scratch:
        root = Path(scratch).resolve() / f"parley-{release}"
        output_of("cmake", "--install", build, "--strip", "--prefix", root)
        add_libraries(root)
        archive = build / f"{root.name}-linux-{platform.machine()}.tar.gz"
        output_of("tar", "--owner=0", "--group=0", "--sort=name", "-C", scratch, "-czf", archive, root.name)
        print(archive)
        pack_wheel(root, release, build)


if __name__ == "__main__":
    main()
