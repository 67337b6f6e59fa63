"""The native code changes no reply. The oracle is the pure package, on the same campaigns."""

import os
import sys
import unittest

from python_case import HERE, Case

# Starts Python as Parley asks. It keeps the replies, and a byte for each packet that comes through the socket.
RECORDER = f"""#!{sys.executable}
import os, sys
code, sys.argv = sys.argv[2], ["-c", *sys.argv[3:]]
sys.path[0], sys.dont_write_bytecode = sys.argv[1], True
from parley import _serve
replies, packets = [open(name + os.environ["PYTHONHASHSEED"], "ab", 0) for name in ("replies", "packets")]
def answerer(server, answerer=_serve._answerer):
    answer = answerer(server)
    return lambda request: replies.write(frame := answer(request)) and frame
def read(file, size, read=os.read):
    packets.write(b".")
    return read(file, size)
_serve._answerer, os.read = answerer, read
del __file__
exec(code)
"""
TYPES = """
from typing import Literal, NamedTuple, TypedDict

class Pair(NamedTuple):
    left: Literal["a", "b"]
    right: Nat

class Boxed(NamedTuple):
    items: list[int]

class Plain:
    late: bytes
    early: set[Id]
    def __init__(self): self.early, self.late = set(), b""

class Row(TypedDict):
    cells: list[bool]

@dataclasses.dataclass(slots=True)
class Slotted:
    names: list[str] = dataclasses.field(default_factory=list)

@dataclasses.dataclass
class Nest:
    plain: Plain | None = None
    either: Pair | list[int] | Signed[Ping] | None = None
    ratio: float = 0

@message
class Wide:
    ids: frozenset[Id]
    name: Digest
    number: int
    votes: Certificate[Ping]

def change(s, key, x):
    match x % 22:
        case 0: s.log.insert(key, Pair("ab"[x % 2], x << key * 9))
        case 1: s.log[key:key + 1] = []
        case 2: s.rows.append([-x, True][:key % 3])
        case 3: [row.append(-(1 << 63) + key - 4) for row in s.rows[key:key + 1]]
        case 4 | 5: s.nests[key].either = [Pair("a", x), [x], s.sign(Ping(x)), None][x % 4]
        case 6: s.nests[key].plain = Plain()
        case 7: [one.plain.early.add(key) for one in s.nests.values() if one.plain]
        case 8: s.nests[key].ratio = x / 3
        case 9: s.nests.pop(key, None)
        case 10 | 11: s.seen.add((x, key % 2 == 0))
        case 12: s.seen.discard(min(s.seen, default=None))
        case 13: s.by.setdefault(key, Boxed([])).items.append(x)
        case 14: s.by = dict(reversed(s.by.items()))
        case 15: s.slotted.names.append("\\xe9" * key)
        case 16: s.row["cells"].append(x > 50)
        case 17: s.mixed[1].append(Slotted())
        case 18: s.votes = s.votes.plus(s.sign(Ping(0)))
        case 19: s.queue.append(x); s.counts[key] += 1
        case 20: s.chain = (*s.chain[x < 30:], Ping(x << 60))
        case 21: s.broadcast(Wide(frozenset(range(key)), digest(s.chain), x << key * 8, s.votes))
"""
MEMBERS = """
log: list[Pair]
rows: list[list[int]]
nests: collections.defaultdict[int, Nest]
seen: set[tuple[int, bool]]
by: dict[int, Boxed]
slotted: Slotted
row: Row
mixed: tuple[int, list[Slotted]]
votes: Certificate[Ping]
queue: collections.deque[int]
counts: collections.Counter[int]
chain: tuple[Ping, ...]
last: Wide | None
turns: int
def on_start(self): self.set_timer(1)
def on_wide(self, sender, wide: Wide): self.last = wide
def on_timer(self):
    self.turns += 1
    draw = random.Random(self.turns * 999 + self.choose(999)).randrange
    for _ in range(3): change(self, draw(12), draw(99))
    self.set_timer(1) if self.turns < 120 else self.emit(0)
@each_process
def is_sane(self): return len(self.rows) + len(self.by) >= 0
"""
CALLS = """
@message
class Pair:
    left: int
    right: bytes = b"default"

@message
class Checked:
    value: int
    def __post_init__(self): assert self.value >= 0

def fails(call):
    try: call()
    except (AssertionError, IndexError, RecursionError, TypeError): return True
    return False
"""
CALLERS = """
pair: Pair | None
checked: Checked | None
votes: Certificate[Ping]
def on_start(self):
    self.votes = self.votes.plus(self.sign(body=Ping(0)))
    self.set_timer(ticks=1)
def on_timer(self):
    for data in (bytes(range(256)), b"'", b'"', b"", b"\\\\'"):
        for value in (data, (data,), [None, True, -1 << 63, 1 << 63], Pair(-1, data), (self.votes, "'", 0.5, ())):
            digest(value), digest(value)
    (endless := []).append(endless)
    assert fails(lambda: digest(endless))
    assert Pair(1, b"a") == Pair(1, right=b"a") == Pair(right=b"a", left=1) != Pair(1) == Pair(1, b"default")
    assert fails(lambda: Pair(1, left=1)) and fails(lambda: Pair(1, b"", 2)) and fails(lambda: Checked(-1))
    for _ in range(2):
        assert self.votes and self.votes.body == Ping(0) and self.votes.has(1, of=self.id + 1)
        assert not self.votes.has(of=self.id, quorum=1) and not self.votes.has(1, self.id) and not self.votes.has(2, 3)
    assert not Certificate() and Certificate().has(0, of=0) and fails(lambda: Certificate().body)
    self.send(message=Ping(0), to=self.id)
"""
FALLBACK = "Python ran without Parley's native code"


class Native(Case):
    def both(self, run):
        """Returns what the first process replied."""
        self.write("recorder", RECORDER)
        (self.folder / "recorder").chmod(0o755)
        self.addCleanup(os.environ.update, PARLEY_PYTHON=sys.executable, PARLEY_PYTHON_NATIVE="")
        found, self.packets = [], []
        for native in ("", "off"):
            os.environ.update(PARLEY_PYTHON=str(self.folder / "recorder"), PARLEY_PYTHON_NATIVE=native)
            run()
            self.assertEqual(FALLBACK in str(self.result), bool(native and self.result.get("verdicts")))
            found.append((self.folder / "replies0").read_bytes())
            self.packets.append((self.folder / "packets0").stat().st_size)
            (self.folder / "replies0").unlink()
            (self.folder / "packets0").unlink()
        self.assertTrue(found[0] == found[1])
        return found[0]

    def test_every_kind_of_value(self):
        replies = self.both(lambda: self.pings(0, top=TYPES, members=MEMBERS, n=2, verb="simulate --runs 2"))
        self.assertGreater(len(replies), 50_000)

    def test_a_campaign_with_byzantine_servers(self):
        self.write("e.json", {"protocol": "autobahn", "n": 4, "t": 1})
        line = f"attack e.json --source '{HERE}/drafts/autobahn.py' --budget 12"
        self.assertGreater(len(self.both(lambda: self.parley(0, line))), 100_000)
        self.assertLess(self.packets[0], self.packets[1], "the native code takes no request from the mailbox")

    def test_frames_that_leave_the_mailbox(self):
        """Some are too large for it, and some come after their receiver has stopped waiting there."""
        handler = """
            self.send(sender, Bulk(bytes([ping.value]) * (15_980 + 5_000 * ping.value)))
            sum(range(3_000_000 if (self.id, sender) == (0, 1) else 0))"""
        members = "def on_bulk(self, sender, bulk: Bulk): self.emit(bulk.data.count(self.id) - 5_000 * self.id)"
        given = {"top": "@message\nclass Bulk: data: bytes", "handler": handler, "members": members}
        self.both(lambda: self.pings(0, verb="simulate --runs 1", **given))

    def test_digests_constructors_and_certificates(self):
        self.both(lambda: self.pings(0, top=CALLS, members=CALLERS, handler="self.emit(0)", verb="simulate --runs 1"))

    def test_a_patched_method_of_the_package_stays_in_force(self):
        for top, handler in [
            ("Node.emit = lambda self, value, emit=Node.emit: emit(self, self.id)", "self.emit(0)"),
            ("Node.receive = lambda self, sender, message: self.emit(sender)", "self.emit(0)"),
            ("Certificate.has = lambda self, quorum, of: True", "self.emit(Certificate().has(1, 3) * sender)"),
        ]:
            with self.subTest(top):
                self.pings(1, "agreement", top=top, handler=handler, properties=["agreement"], verb="simulate --runs 1")

    def test_refusals(self):
        top = "SHARED = []\n@dataclasses.dataclass\nclass Cell:\n    marks: list[int]"
        members = "one: list[int]\ncell: Cell"
        for handler, text in [
            ("self.cell.marks = self.one", "Pings.one: this list is shared"),
            ("self.one = SHARED", "Pings.one: this list is shared"),
            ("SHARED.append(1)", "pings.SHARED, which is hidden"),
            ("Ping.last = sender", "Ping.last, which is hidden"),
            ("self.n += 1", "a parameter must not be assigned"),
            ("self.cell.extra = 1", "Cell.extra is not a declared field"),
            ("self.send(sender, Ping('a'))", "Ping.value: expected an int"),
        ]:
            with self.subTest(handler):
                given = {"handler": "self.cell; " + handler, "members": members, "top": top}
                self.both(lambda text=text, given=given: self.pings(2, text, verb="simulate", **given))

    def test_a_missing_library_is_named_in_the_scope(self):
        self.addCleanup(os.environ.update, PARLEY_PYTHON_NATIVE="")
        os.environ["PARLEY_PYTHON_NATIVE"] = str(self.folder / "missing.so")
        self.pings(0)
        self.assertRegex(str(self.result), FALLBACK + r" \(.*missing.so")


if __name__ == "__main__":
    unittest.main()
