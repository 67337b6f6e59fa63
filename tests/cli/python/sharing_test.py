"""Shared and edited values behave as live objects do. The oracle is the same code on a plain object."""

import sys
import unittest
from pathlib import Path

from python_case import Case

sys.path.append(str(Path(__file__).resolve().parents[2]))
from sample_size import small_or_whole

CHANGES = """
import copy, heapq, types

@dataclasses.dataclass
class Cell:
    marks: set[int] = dataclasses.field(default_factory=set)

def fill(s):
    s.log, s.rows, s.seen, s.by, s.low = [], [[0]], set(), {}, {}
    s.cells, s.recent, s.chain = collections.defaultdict(Cell), collections.OrderedDict(), ()

def change(s, seed):
    draw = random.Random(seed).randrange
    for _ in range(3):
        key, x = draw(24), draw(99)
        match draw(22):
            case 0: s.log.append(Ping(x))
            case 1: heapq.heappush(s.log, Ping(x))
            case 2: del s.log[key:key + 2]
            case 3: s.rows.insert(key, [x])
            case 4: s.rows[key % len(s.rows)].append(x)
            case 5: s.seen.add((x, "a"))
            case 6: s.seen ^= {(x, "a"), (key, "a")}
            case 7 | 8: s.by.setdefault(key, []).append(x)
            case 9: s.by[x % 24] = s.by.pop(key, [])
            case 10: dict(s.by).get(key, []).append(x)
            case 11: [one.append(x) for one in list(s.by.values())[key:key + 1]]
            case 12: ({} | s.by).get(key, []).clear(); copy.deepcopy(s.by).get(x % 24, []).clear()
            case 13 | 14: s.cells[key].marks.add(x)
            case 15: copy.copy(s.cells)[key].marks.add(x)
            case 16: s.low[-key] = x
            case 17: s.low.pop(-key, 0)
            case 18: s.recent[key] = x; s.recent.move_to_end(key, x % 2)
            case 19: s.chain = (*s.chain[x < 20:], Ping(x))
            case 20: s.by = {one: s.by[one] for one in s.by if one != key}
            case 21: s.cells[key], s.cells[x % 24] = s.cells[x % 24], s.cells[key]

def shown(s):
    cells = [(key, sorted(cell.marks)) for key, cell in s.cells.items()]
    return repr((s.log, s.rows, sorted(s.seen), s.by, sorted(s.low.items()), cells, s.recent, s.chain))

def live(seeds):
    fill(s := types.SimpleNamespace())
    for seed in seeds: change(s, seed)
    return shown(s)
"""
NODE = """
log: list[Ping]
rows: list[list[int]]
seen: set[tuple[int, str]]
by: dict[int, list[int]]
low: Sorted[dict[int, int]]
cells: collections.defaultdict[int, Cell]
recent: collections.OrderedDict[int, int]
chain: tuple[Ping, ...]
seeds: list[int]
longest: int
def __init__(self): fill(self)
def on_start(self): self.set_timer(1)
def on_timer(self):
    if len(self.seeds) == 200:
        assert shown(self) == live(self.seeds) and list(self.low) == sorted(self.low) and self.longest > 8
        return self.emit(0)
    self.seeds.append(len(self.seeds) * 9 + self.choose(9 if len(self.seeds) > 100 else 1))
    change(self, self.seeds[-1])
    self.longest = max(self.longest, len(self.by))
    self.set_timer(1)
"""


class Sharing(Case):
    def test_runs_that_branch_from_one_state(self):
        self.pings(0, top=CHANGES, members=NODE, n=2, verb=f"simulate --threads 2 --runs {small_or_whole(8, 200)}")

    def test_two_owners_within_a_long_dict_are_refused(self):
        members = "by: dict[int, list[int]]\ndef __init__(self): self.by = {key: [] for key in range(20)}"
        self.pings(2, "is shared", members=members, handler="self.by[3] = self.by[15]", verb="simulate")

    def test_a_monitor_sees_the_process_however_it_looks(self):
        for who in ("who", "(lambda: who)()", "locals()['w' + str('ho')]"):
            top = f"class Nosy(Agreement):\n    def observe(self, who, value: int): self.decisions.add({who})"
            self.pings(1, top=top, members="monitor = Nosy", properties=["agreement"])

    def test_a_handler_sees_the_sender_however_it_looks(self):
        """Two processes send the same message to p0, whose handler reads no field."""
        start = "def on_start(self): self.id and self.send(0, Ping(0))\n"
        given = {"properties": ["agreement"], "verb": "simulate --runs 1"}
        for who in ("sender", "(lambda: sender)()", "locals()['s' + str('ender')]"):
            self.pings(1, members=start, handler=f"self.emit({who})", **given)
        self.pings(1, members=start + "def receive(self, who, message): self.emit(who)", handler="pass", **given)

    def test_an_argument_that_is_read_without_its_name(self):
        """p0 gets equal messages from p1 and p2. Or p1 and p2 give equal outputs."""
        given = {"properties": ["agreement"], "verb": "simulate --runs 1"}
        for top, variables in [
            ("import sys\ndef here(): return sys._getframe(1).f_locals", "here()"),
            ("from builtins import locals as here", "here()"),
            ("here = vars", "here()"),
            ("import inspect", "inspect.getargvalues(inspect.currentframe()).locals"),
        ]:
            with self.subTest(top):
                second = f"list({variables}.values())[1]"
                members = "def on_start(self): self.id and self.send(0, Ping(0))"
                self.pings(1, top=top, members=members, handler=f"self.emit({second})", **given)
                top += "\nclass Nosy(Agreement):"
                top += f"\n    def observe(self, who, value: int): self.decisions.add({second})"
                self.pings(1, top=top, members="monitor = Nosy", **given)

    def test_a_step_that_ignores_the_sender_serves_all_senders(self):
        counts = []
        for handler in ("self.emit(0 * sender)", "self.emit(0)"):
            start = "def on_start(self): self.broadcast(Ping(0))"
            self.pings((0, 3), members=start, handler=handler, verb="attack --budget 5")
            counts.append(self.result["metrics"]["new_calls"])
        self.assertLess(counts[1], counts[0])

    def test_digests_are_those_of_earlier_releases(self):
        text = "(1, {'Ping': [2]}, ('\\\\xe9',), (), ['1', '2'], [\\\"(None, b'a')\\\"])"
        value = "[True, Ping(2), ('\\xe9',), [], {2, 1}, {None: b'a'}]"
        handler = f'assert digest({value}) == hashlib.sha256(b"{text}").digest(); self.emit(0)'
        self.pings(0, top="import hashlib", handler=handler)


unittest.main()
