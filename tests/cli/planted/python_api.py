"""The testing API on experiment.json, for the matrix."""

import json
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "python"))

from parley import testing

experiment = json.loads(Path("experiment.json").read_text())
attacked = testing.attack("planted.py", **experiment | {"runs": 300})
explored = testing.explore("planted.py", **experiment)
assert attacked.status == explored.status
assert (attacked.strength, explored.strength) == (("sampled", "exhaustive") if explored else (None, None))
sys.exit(explored.status)
