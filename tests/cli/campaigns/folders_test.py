"""Commands follow one another in one output folder, and none destroys a finding or a measurement."""

import itertools
import json
import shutil
import unittest

from campaign_case import HERE, IDS, QUORUM, Case

SWEEP = 'simulate bracha.json --runs 2 --set n={"sweep":[4,%d]}'
LOAD = 'load store --seconds 0.2 --warm-up 0 --set load/rate={"sweep":[%d]}'
UP = "up flawed.json --source flawed.py --seconds 2 --set parameters/bug="
# Each with the files that it must leave.
COMMANDS = {
    "simulate bracha.json --runs 1": "",
    SWEEP % 5: "sweep.*",
    SWEEP % 6: "sweep.*",
    f"attack bracha {QUORUM}1": "*counterexample*",
    f"explore bracha {QUORUM}1": "*counterexample*",
    "explore bracha --max-states 10": "",
    "check one/history.edn": "*counterexample*",
    "check two/history.edn": "*counterexample*",
    "load --judge one/history.edn": "*counterexample*",
    "load --judge two/history.edn": "*counterexample*",
    f"attack --bin ids.py {IDS} --time-limit 0.2": "history.edn run.html",
    UP + "selfish": "up.trace.jsonl up/node-*",
    UP + "none": "up.trace.jsonl up/node-*",
    LOAD % 20: "*.csv *.svg sweep.* runs/*/*.result runs/*/*.svg",
    LOAD % 30: "*.csv *.svg sweep.* runs/*/*.result runs/*/*.svg",
}


def contents(files):
    return {(file.name, file.read_bytes()) for file in files if file.is_file()}


class OneFolder(Case):
    def setUp(self):
        super().setUp()
        source = (HERE / "flawed.py").read_text()
        self.write("flawed.py", source.replace("max(self.heard)", 'self.id if self.bug == "selfish" else 0'))
        self.write("flawed.json", '{"protocol": "flawed", "n": 2, "t": 0}')
        for value, name in enumerate(("one", "two")):
            (self.folder / name).mkdir()
            calls = itertools.product((("write", value), ("write", 7), ("read", value)), ("invoke", "ok"))
            lines = (f"{{:process 0 :type :{kind} :f :{f} :value {v}}}\n" for (f, v), kind in calls)
            self.write(f"{name}/history.edn", "".join(lines))

    def run_command(self, line):
        self.assertIn(self.start(line).wait(), (0, 1, 3), self.read("said"))

    def test_every_pair(self):
        """Commands whose files have different names share a folder, so that one run follows many of them."""
        folders = []
        for line, patterns in COMMANDS.items():
            self.out.mkdir()
            self.run_command(line)
            precious = set()
            for pattern in patterns.split():
                self.assertTrue(found := contents(self.out.glob(pattern)), f"{line} left no {pattern}")
                precious |= found
            names = {file.name for file in self.out.iterdir()} - {"results"}
            place = next((one for one in folders if not any((one[0] / name).exists() for name in names)), None)
            if place is None:
                folders.append(place := (self.folder / f"before{len(folders)}", set()))
            shutil.copytree(self.out, place[0], dirs_exist_ok=True)
            place[1].update(precious)
            shutil.rmtree(self.out)
        for (before, precious), line in itertools.product(folders, COMMANDS):
            shutil.copytree(before, self.out)
            self.run_command(line)
            self.assertEqual([name for name, _ in precious - contents(self.out.rglob("*"))], [], line)
            shutil.rmtree(self.out)

    def test_a_sweep_stays_until_it_is_in_the_way_and_then_moves_whole(self):
        shutil.unpack_archive(HERE.parents[1] / "stored/data/0.6.0/results.tar.xz", self.folder / "released")
        (self.folder / "released/sweep").rename(self.out)
        shutil.rmtree(self.out / "hosts")
        measured = contents(self.out.rglob("*"))
        for _ in range(2):
            self.parley(0, "simulate bracha.json --runs 1")
        self.assertEqual(json.loads(self.read("out/sweep.json"))["verb"], "load")
        self.assertEqual(list(self.out.glob("earlier/*/*.trace.jsonl")), [], "samples do not pile up")
        self.parley(0, SWEEP % 5)
        (moved,) = self.out.glob("earlier/*/sweep.json")
        self.assertEqual(contents(moved.parent.rglob("*")), measured)


if __name__ == "__main__":
    unittest.main()
