"""A proof of the symbolic build stands only if the ordinary build does the same: builds_test.py PROGRAM."""

import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "python"))
from python_case import Case

SOURCE = Path(__file__).resolve().parent / "two_faced"
# Each flawed way, with the occasion that the note must name.
WAYS = {
    "quorum": "after (Echo|Announce)",
    "value": "after (Echo|Announce)",
    "failure": "after (Echo|Announce)",
    "receiver": "after Announce|at the start",
    "timer": "after Retry",
    "start": "at the start",
    "last_stage": "after Ready",
    "bounds": "after (Echo|Announce)",
    "large_n": "after (Echo|Announce)",
    "late_timer": "after Retry",
    "beside_unfollowed": "on agreement",
    "monitor": "on agreement",
    "progress": "on validity",
}


class Builds(Case):
    def verify(self, status, way, options=""):
        return set(self.parley(status, f"verify '{SOURCE}' --set parameters/way={way} {options}").values())

    def test_equal_builds_are_proved(self):
        self.assertEqual(self.verify(0, "none"), {"holds"})

    def test_no_flaw_of_the_ordinary_build_alone_is_proved(self):
        for way, occasion in WAYS.items():
            with self.subTest(way):
                name = "validity" if way == "progress" else "agreement"
                self.assertEqual(self.verify(3, way, f"--spec {name}"), {"unknown"})
                self.assertRegex(self.said, rf"two_faced.hpp:\d+: .* differ at n = \d+, t = [3-8], ({occasion})")

    def test_the_builds_are_compared_at_sizes_that_have_the_sender(self):
        self.assertEqual(self.verify(3, "quorum", "--set n=61 --set t=20 --set parameters/sender=60"), {"unknown"})
        self.assertIn("the ordinary one differ", self.said)

    def test_the_flaw_is_real(self):
        self.parley(1, f"attack --source '{SOURCE}' --set n=10 --set t=3 --set parameters/way=monitor", "agreement")


if __name__ == "__main__":
    unittest.main(verbosity=2)
