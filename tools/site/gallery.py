"""Runs the command of each entry in docs/flaws.md, and links the entry to the page of its counterexample."""
import os
import re
import shlex
import subprocess
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

KNOWN_MISS = "The search does not find this"


def counterexample_page(name: str, entry: str, program: Path, checkout: Path) -> str:
    command = re.search(r"^build/parley (.+)", entry.replace("\\\n", " "), re.MULTILINE)
    if not command:
        raise ValueError(f"docs/flaws.md: {name} has no command that starts with build/parley")
    with tempfile.TemporaryDirectory() as folder:
        # The page quotes its command, so the paths are those that a reader would type.
        Path(folder, "examples").symlink_to(checkout / "examples")
        # The search samples, and its threads race, so one campaign may miss a deep flaw.
        for seed in range(1, 5):
            run = subprocess.run(["build/parley", *shlex.split(command[1], comments=True), f"--seed={seed}"],
                                 executable=program, cwd=folder, capture_output=True, text=True, check=False)
            if run.returncode not in (0, 3):
                break
        pages = sorted(Path(folder).glob("out/*.html"))
        if run.returncode != 1 or not pages:
            raise ValueError(f"docs/flaws.md: the command of {name} exits {run.returncode} without a counterexample. "
                             f'If that is expected, write "{KNOWN_MISS}" in the entry.\n{run.stderr}')
        return pages[0].read_text().replace(f"{checkout}/", "")


def link_traces(gallery: Path, program: Path, checkout: Path) -> None:
    """Rewrites `gallery`, a copy of the page, and saves the traces beside it."""
    traces = gallery.parent / "traces"
    traces.mkdir()

    def linked(entry: str) -> str:
        heading = re.match(r"### `(\w+)`", entry)
        if not heading or KNOWN_MISS in " ".join(entry.split()):
            return entry
        name = heading[1]
        (traces / f"{name}.html").write_text(counterexample_page(name, entry, program, checkout))
        return f"{entry}\n[Step through the counterexample](traces/{name}.html)\n\n"

    with ThreadPoolExecutor(int(os.environ.get("JOBS") or len(os.sched_getaffinity(0)))) as pool:
        text = "".join(pool.map(linked, re.split(r"(?m)^(?=##+ )", gallery.read_text())))
    if not any(traces.iterdir()):
        raise ValueError("docs/flaws.md: expected entries with headings such as ### `name`")
    for page in traces.iterdir():
        text = text.replace(f"\n| `{page.stem}`", f"\n| [`{page.stem}`](traces/{page.name})")
    gallery.write_text(text)
