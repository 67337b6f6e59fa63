"""Hidden state, nondeterminism and forged signatures never get a verdict. A failing handler is a finding."""

import unittest

from python_case import Case

AGAIN = "gave another result"
COUNTER = """
    def counter():
        count = 0
        def bump():
            nonlocal count
            count += 1
        return bump
    bump = counter()"""
CELL = "@dataclasses.dataclass{}\nclass Cell:\n    value: int = 0\n"

# The report, a handler, members of the node, and globals. Most change no output, so no repetition would show them.
HIDDEN = {
    "global": ("pings.count, which is hidden", "global count; count += 1", "", "count = 0"),
    "nested global": ("pings.SEEN", "SEEN['by'][0].add(sender)", "", "SEEN = {'by': (set(),)}"),
    "class attribute": ("Pings.votes", "self.votes.append(sender)", "votes = []", ""),
    "field through its class": ("use self.count", "Pings.count += 1", "count: int = 0", ""),
    "undeclared field": ("Pings.last: this is not a declared", "self.last = sender", "", ""),
    "undeclared inner field": ("Cell.more", "self.cell.more = 1", "cell: Cell", CELL.format("")),
    "in place of another": ("Cell.b", "self.c = Cell(); self.c.b = 1", "c: Cell", "class Cell:\n    a: int = 0"),
    "replaced class attribute": ("Ping.last", "Ping.last = sender", "", "Ping.last = -1"),
    "replaced attribute": ("CELL.value", "CELL.value += 1", "", CELL.format("") + "CELL = Cell()"),
    "default argument": ("default argument", "self.note()", "def note(self, seen=[]): seen.append(1)", ""),
    "closure": ("count in the closure", "bump()", "", COUNTER),
    "function attribute": ("note.last", "note.last = sender", "", "def note(): pass"),
    "object with slots": ("CELL.value", "CELL.value += 1", "", CELL.format("(slots=True)") + "CELL = Cell()"),
    "another module": ("os.last", "os.last = sender", "", ""),
    "iterator": ("global count has state", "take()", "", "take = itertools.count().__next__"),
    "cache": ("the cache of", "box(1).append(1)", "", "@functools.cache\ndef box(key): return []"),
    "shared between fields": ("is shared", "self.a = self.b", "a: list[int]\nb: list[int]", ""),
    "shared between elements": ("is shared", "self.a = [set()] * 2", "a: list[set[int]]", ""),
    "shared with a global": ("is shared", "self.a = EMPTY", "a: list[int]", "EMPTY = []"),
    "frozen value": (AGAIN, "object.__setattr__(self.last, 'value', 7)", "last: Ping", ""),
    "parameter": ("Pings.n: a parameter", "self.n -= 1", "", ""),
    "reflection": ("vars()", "vars(self).get('a')", "a: int", ""),
    "invariant": ("must not change", "pass", "a: int\n@each_process\ndef ok(self): self.a += 1; return True", ""),
    "file": ("calls open", "open('state', 'a').write('x')", "", ""),
    "environment": ("os.putenv", "os.environ['LAST'] = 'x'", "", ""),
    "thread": ("Thread.start", "threading.Thread(target=int).start()", "", "import threading"),
    "rare draw": ("random.random", "if random.random() < 1e-9: self.emit(1)", "", ""),
    "swallowed refusal": ("time.time", "try: time.time()\nexcept BaseException: pass", "", ""),
    "time of day": (AGAIN, "self.a = str(datetime.datetime.now())", "a: str", "import datetime"),
    "order of a set": (AGAIN, "self.a = ''.join(set('abcdefghijk'))", "a: str", ""),
    "draw on import": (AGAIN, "self.a = SALT", "a: int", "SALT = random.getrandbits(60)"),
}

VOTES = "def on_vote(self, sender, vote: Signed[Ping]): pass"


class Soundness(Case):
    def test_the_plain_protocol_holds_and_says_what_it_trusts(self):
        self.pings(0, "trusts determinism (each step ran twice)")

    def test_hidden_state_is_reported(self):
        for kind, (report, handler, members, top) in HIDDEN.items():
            with self.subTest(kind):
                self.pings(2, report, handler=handler + "\nself.emit(0)", members=members, top=top)

    def test_every_verb_reports_it(self):
        for verb in ("attack --threads 2", "simulate --threads 2", "explore --threads 2", "tour"):
            with self.subTest(verb):
                self.pings(2, AGAIN, handler="self.a = os.getpid(); self.emit(0)", members="a: int", verb=verb)

    def test_harmless_use_of_the_library_is_not_reported(self):
        self.pings(
            0,
            top="import copy, logging, re\nfrom typing import *\nLOG = logging.getLogger()\nSIZES = {1: [2]}",
            handler="""
                   import fractions
                   LOG.warning("%s", re.match("a", "a") and copy.deepcopy(ping))
                   print(random.Random(sender).random(), SIZES[1])
                   self.emit(0)""",
        )

    def test_the_order_of_a_dict_is_state(self):
        handler = """
            if ping.value >= 0:
                self.heard[sender] = True
                if len(self.heard) == 2: self.send(self.id, Ping(-1))
            else:
                self.emit(list(self.heard) == sorted(self.heard))"""
        self.assertEqual(self.pings(1, handler=handler, members="heard: dict[Id, bool]")["agreement"], "violated")
        self.pings(0, handler=handler, members="heard: Sorted[dict[Id, bool]]")

    def test_a_finding_must_recur_in_a_fresh_process(self):
        self.pings(
            2,
            "in a fresh process",
            handler="self.emit(sender if STARTS <= 2 else 0)",
            top="with open('starts', 'a') as file: STARTS = file.write('x') and file.tell()",
        )

    def test_no_signature_is_forged(self):
        self.pings(2, "only Node.sign", members=VOTES, handler="dataclasses.replace(self.sign(ping), signer=sender)")
        # It never reads its id, so the step of p0 is remembered for p1.
        self.pings(
            2,
            "signature of p0 that it has not received",
            members=VOTES
            + """
def on_start(self):
    vote = object.__new__(Signed)
    vars(vote).update(body=Ping(1), signer=0, signature=b"")
    self.broadcast(vote)""",
        )

    def test_a_forged_signature_is_found_among_received_ones(self):
        members = """
            rows: list[tuple[Signed[Ping], ...]]
            def on_start(self):
                for value in range(3): self.broadcast(self.sign(Ping(value)))
            def on_vote(self, sender, vote: Signed[Ping]):
                if len(self.rows) < 5: return self.rows.append((vote, vote))
                other = object.__new__(Signed)
                vars(other).update(body=Ping({}), signer=sender, signature=b"")
                {}
                self.emit(0)"""
        for change in (
            "self.rows.insert(2, (vote, other))",
            "self.rows[3] = (self.rows[3][0], other)",
            "self.rows = [*reversed(self.rows), (other,)]",
        ):
            with self.subTest(change):
                self.pings(2, "that it has not received", members=members.format(7, change), verb="simulate --runs 1")
                self.pings(0, members=members.format("vote.body.value", change), verb="simulate --runs 1")

    def test_a_failing_handler_is_a_finding(self):
        for handler, *texts in [
            ("{}[sender]", "threw KeyError", "pings.py:14 in on_ping: {}[sender]"),
            ("while True: pass", "did not return", "traceback: pings.py:14"),
            ("os._exit(7)", "ended its process with status 7"),
            ("self.emit(int(1e999))", "OverflowError"),
            ("self.send(3, ping)", "no process 3"),
            ("bytearray(3 << 30)", "MemoryError"),
        ]:
            with self.subTest(handler):
                verdicts = self.pings(1, *texts, handler=handler, verb="attack --budget 5")
                self.assertEqual(verdicts["handlers_return"], "violated")
        self.assertEqual(self.pings(1, handler="assert sender < 2")["handlers_return"], "violated")

    def test_a_broken_declaration_is_named(self):
        for report, given in [
            (
                "Pings.cell: Cell.value: complex is not",
                {"members": "cell: Cell", "top": "@message\nclass Cell: value: complex"},
            ),
            ("contains itself", {"members": "cell: Cell", "top": "@message\nclass Cell: next: 'list[Cell]'"}),
            ("Pings.a: expected an int", {"members": "a: int", "handler": "self.a = 'x'"}),
            ("Ping.value: expected an int", {"handler": "self.broadcast(Ping(None))"}),
            ("Pings.on_pong: annotate", {"members": "def on_pong(self, sender, pong): pass"}),
            ("without async or yield", {"handler": "yield"}),
            ("needs the handler on_timer", {"handler": "self.set_timer(1)"}),
            ("found @always", {"members": "@always\ndef ok(self): return False"}),
            ("True or False", {"members": "@each_process\ndef ok(self): pass"}),
            ("another property is named agreement", {"members": "@each_process\ndef agreement(self): return True"}),
            ("Pings.value: a parameter has", {"members": "monitor = ReliableBroadcast\nvalue = 5"}),
            ("line 14", {"handler": "if"}),
            ("/parameters/size", {"members": "size: Parameter[Nat]", "parameters": {"size": -1}}),
            ("must be odd", {"members": "def validate(self): return 't', 'must be odd'"}),
        ]:
            with self.subTest(report):
                self.pings(2, report, **given)


class Meaning(Case):
    """A protocol does what its text says."""

    def test_an_empty_dataclass_is_made_by_its_constructor(self):
        verdicts = self.pings(
            1,
            top=CELL.format("") + "    def __post_init__(self): self.value = 1",
            members="cells: collections.defaultdict[int, Cell]",
            handler="self.emit(self.cells[0].value * self.id)",
        )
        self.assertEqual(verdicts["agreement"], "violated")

    def test_send_all_handles_a_copy(self):
        self.pings(
            0,
            top="@message\nclass Batch: values: list[int]",
            members="queue: list[int]\n"
            "def on_batch(self, sender, batch: Batch): self.queue.clear(); self.emit(len(batch.values))",
            handler="self.queue = [1]; self.send_all(Batch(self.queue))",
            n=2,
        )

    def test_a_backoff_needs_no_cap(self):
        self.pings(
            0,
            members="view: int\ndef on_timer(self): self.view += 1; self.set_timer(2**self.view)",
            handler="self.emit(0); self.set_timer(1)",
            verb="attack --budget 10",
        )

    def test_a_parameter_keeps_the_default_of_the_monitor(self):
        for declared, size in (("", 3), (" = 0", 0)):
            self.pings(
                0,
                top="class Sized(Agreement[int]): size: Parameter[int] = 3",
                members="monitor = Sized\nsize: Parameter[int]" + declared,
                handler=f"assert self.size == {size}; self.emit(0)",
            )

    def test_a_range_holds_members_of_an_enum(self):
        self.pings(
            1,
            top="class Colour(enum.Enum): RED = 0; DARK_BLUE = 1",
            members="colour: Parameter[Colour]\nranges = {'colour': list(Colour)}",
            handler="self.emit(self.colour.value * self.id)",
            verb="attack --budget 50",
        )

    def test_no_declaration_is_ignored(self):
        self.pings(2, "Pings.clients: annotate", members="clients = 1")
        self.pings(2, "has one kind", members="@eventually\n@always\ndef ok(self): return True")
        self.pings(2, "options by name", members="@eventually(500)\ndef ok(self): return True")


unittest.main()
