"""Generated protocols have the same verdicts and state counts in Python as in C++. PARLEY_PROTOCOLS sets how many."""

import collections
import os
import random
import sys
import unittest
from pathlib import Path

from python_case import HERE, Case
from ruled_protocols import draw_experiment, draw_rules, python_of

sys.path.append(str(Path(__file__).resolve().parents[2]))
from sample_size import small_or_whole


class Oracle(Case):
    def test_python_agrees_with_cpp(self):
        seen, states = collections.Counter(), []
        for seed in range(int(os.environ.get("PARLEY_PROTOCOLS", small_or_whole("12", "25")))):
            draws = random.Random(seed)
            rules, experiment = draw_rules(draws), draw_experiment(draws)
            self.write("ruled.py", python_of(rules))
            expected = self.explore(experiment | {"parameters": {"rules": rules}}, HERE / "ruled")
            with self.subTest(seed=seed):
                self.assertEqual(self.explore(experiment, "ruled.py"), expected, experiment)
            seen.update(expected[0].values())
            states.append(expected[1])
        print(dict(seen), "states:", sum(states), "largest:", max(states))
        self.assertGreater(min(seen["holds"], seen["violated"]), len(states) / 5)
        self.assertGreater(max(states), 100)


unittest.main()
