"""The bugs of bench/mutants/reported.py still fit the protocols' sources. Nothing is compiled."""

import re
import sys
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "bench/mutants"))
sys.path.insert(0, str(ROOT / "bench"))

from reported import DATA, Edit, group_of, read_bugs, seeded_copy
from search import all_targets, chance_of_drop


class ReportedBugs(unittest.TestCase):
    def setUp(self) -> None:
        self.bugs = read_bugs()
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_every_edit_applies(self) -> None:
        for bug in self.bugs:
            source = seeded_copy(bug.protocol, self.bugs, self.folder)
            text = "".join(file.read_text() for file in source.iterdir())
            self.assertEqual(
                text.count(f"MUTANT({bug.number})"), len(bug.edits), bug.name
            )

    def test_the_search_benchmark_has_its_inputs(self) -> None:
        for target in all_targets(self.folder):
            self.assertTrue(target.experiment.is_file(), target.name)
            text = "".join(file.read_text() for file in target.source.glob("*.*"))
            self.assertEqual(f"MUTANT({target.switch})" in text, target.switch > 0, target.name)

    def test_a_drop_has_the_chance_of_the_exact_test(self) -> None:
        self.assertAlmostEqual(chance_of_drop(4, 0, 4), 1 / 70)
        self.assertAlmostEqual(chance_of_drop(3, 1, 4), 17 / 70)

    def test_a_stale_or_ambiguous_edit_is_refused(self) -> None:
        bug = self.bugs[0]
        for old in ("no such code", "return"):
            stale = replace(bug, edits=(Edit(bug.edits[0].file, old, "BUG"),))
            with self.assertRaisesRegex(ValueError, bug.name):
                seeded_copy(bug.protocol, [stale], self.folder)

    def test_every_bug_has_its_scenario(self) -> None:
        self.assertCountEqual(
            DATA.glob("*.scenario"), [bug.scenario for bug in self.bugs]
        )
        for bug in self.bugs:
            self.assertIn(f"expect {bug.harms}\n", bug.scenario.read_text())

    def test_the_page_has_the_same_groups(self) -> None:
        page = (ROOT / "docs/reported-bugs.md").read_text()
        for group in ("held-out", "open"):
            table = page.split(f"## The {group} ten")[1].split("\n## ")[0]
            self.assertCountEqual(
                re.findall(r"^\| \[`(\w+)`\]\((\S+)\)", table, re.MULTILINE),
                [
                    (bug.name, bug.report)
                    for bug in self.bugs
                    if group_of(bug, self.bugs) == group
                ],
            )


if __name__ == "__main__":
    unittest.main()
