"""The cause that a campaign prints accepts its bug under another seed, and no other planted bug."""

import json
import shutil
import unittest

from campaign_case import HERE, IDS, Case

FLAWED = "attack flawed.json --source flawed.py --budget 2 --set parameters/bug="
RUST = "thread 'main' panicked at src/{}:\n{}\nnote: run with `RUST_BACKTRACE=1` to display a backtrace"
GO = "panic: {}\n\ngoroutine VALUE [running]:\nlog.Panicf()\n\t/go/log.go:9 +0xVALUE\nmain.f()\n\t/src/{} +0x1\n"
OTHER_GOROUTINES = "\ngoroutine 7 [select]:\nmain.g()\n\t/src/idle.go:VALUE +0x1\n" * 200 + "exit status 2"
JAVA = 'Exception in thread "main" java.lang.AssertionError\n\tat Log.read(Log.java:{})\n\tat Main.main(Main.java:3)'
NODE = "/app/node.js:{}\n  throw new Error('bad');\n\nError: bad\n    at f (/app/node.js:{}:9)\n\nNode.js v18"
REDIS = "=== ASSERTION FAILED ===\n==> {} is not true\n" + "a_counter:VALUE\n" * 300 + "=== BUG REPORT END ==="
JOINED = "\n" + RUST.format("main.rs:5:1", "called `Result::unwrap()` on an `Err` value: Any")
# Pairs of logs that end alike. VALUE differs between two runs of one bug.
CRASHES = [
    (RUST.format("wal.rs:88:14", "torn record VALUE"), RUST.format("wal.rs:88:14", "no space VALUE")),
    (RUST.format("wal.rs:88:14", "None") + JOINED, RUST.format("wal.rs:95:14", "None") + JOINED),
    (GO.format("index VALUE", "a.go:1") + OTHER_GOROUTINES, GO.format("index VALUE", "a.go:2") + OTHER_GOROUTINES),
    (JAVA.format(10), JAVA.format(20)),
    (NODE.format(4, 4), NODE.format(7, 7)),
    (REDIS.format("aof.c:12 'a'"), REDIS.format("rdb.c:12 'b'")),
    ("error: torn record VALUE\nshutting down", "error: missing entry VALUE\nshutting down"),
    ("fatal " + "x" * 200 + " one\nbye", "fatal " + "x" * 200 + " two\nbye"),
    ("", "out of order"),
]
CRASH = "__import__('sys').stderr.write(open(__file__.rpartition('/')[0] + '/words').read()) + 1 and __import__('os')._exit(101)"


class KnownCase(Case):
    def accept(self, line):
        self.write("known", self.parley(1, line)["findings"][0]["cause"])

    def expect(self, is_known, line):
        status = self.start(line + " --known known").wait()
        story = self.read("known") + "\n" + self.read("said")
        self.assertIn(status, (0, 3) if is_known else (1,), story)
        self.assertEqual({one["known"] for one in json.loads(self.read("result"))["findings"]}, {is_known}, story)


class Protocols(KnownCase):
    def setUp(self):
        super().setUp()
        shutil.copy(HERE / "flawed.py", self.folder)
        self.write("flawed.json", '{"protocol": "flawed", "n": 3, "t": 0}')

    def expect_apart(self, *bugs):
        for accepted in bugs:
            self.accept(FLAWED + accepted)
            self.write("flawed.py", "# An edit moves all lines.\n" + self.read("flawed.py"))
            for bug in bugs:
                self.expect(bug == accepted, f"{FLAWED}{bug} --seed 2")

    def test_equal_lines(self):
        self.expect_apart("first_assertion", "second_assertion")

    def test_callers_of_one_assertion(self):
        self.expect_apart("first_caller", "second_caller")

    def test_stalls(self):
        self.expect_apart("nobody_answers", "all_wait", "one_waits")

    def test_a_stall_that_needs_no_loss(self):
        self.accept(FLAWED.replace("--budget 2", "--nemesis loss") + "none")
        self.expect(False, FLAWED + "one_waits")

    def test_a_resumed_finding_is_known_only_with_all_that_it_violates(self):
        source = self.read("flawed.py").replace("Agreement", "Consensus")
        source = source.replace("    heard: set", "    proposals: Parameter[tuple[Id, ...]] = (0,)\n    heard: set")
        self.write("flawed.py", source.replace("self.emit(max(self.heard))", "self.emit(0); self.emit(1)"))
        self.accept(FLAWED + "none")
        self.assertEqual(len(self.journal()["groups"][0]["violated"]), 2)
        self.start(FLAWED + "none --resume --known known").wait()
        self.assertFalse(json.loads(self.read("result"))["findings"][0]["known"], self.read("said"))

    def test_a_loose_line_gets_a_warning(self):
        self.write("known", "handlers_return: threw AssertionError at flawed.py:N in on_hello")
        self.expect(True, FLAWED + "first_assertion")
        self.assertIn("would cover other bugs too", self.read("said"))


class Programs(KnownCase):
    def expect_apart(self, line, pairs):
        for first, second in pairs:
            self.write("words", first.replace("VALUE", "17") + "\n")
            self.accept(line)
            for words in (first, second):
                self.write("words", words.replace("VALUE", "4242") + "\n")
                self.expect(words == first, line + " --seed 2")

    def test_crashes_of_a_node(self):
        self.write("ids.py", self.read("ids.py") + f"    count < 1 or {CRASH}\n")
        self.expect_apart(f"attack --bin ids.py {IDS} --budget 1 --reruns 0", CRASHES)
        self.expect_apart(f"attack --bin ids.py {IDS} --budget 1 --virtual-time", CRASHES[:1])

    def test_assertions_of_a_python_node(self):
        checks = "".join(f"    assert count < 1 or '{name}' not in sys.argv\n" for name in "ab")
        self.write("ids.py", self.read("ids.py") + checks)
        line = f"attack --bin ids.py {IDS} --budget 1 --reruns 0 --arg "
        self.accept(line + "a")
        self.write("ids.py", self.read("ids.py").replace("import json", "\nimport json"))
        self.expect(True, line + "a")
        self.expect(False, line + "b")

    def test_stalls_of_a_node(self):
        refusal = 'body |= {"type": "error", "code": 11, "text": sys.argv[1]} #'
        self.write("ids.py", self.read("ids.py").replace('body["id"] =', refusal))
        line = f"attack --bin ids.py {IDS} --budget 1 --rate 5 --virtual-time --arg "
        self.accept(line + "no-leader")
        self.expect(True, line + "no-leader --seed 2")
        self.expect(False, line + "loading")

    def plant_in_server(self, flaw):
        self.write("server.py", self.read("server.py").replace("log.write(line)", f"{flaw}; log.write(line)"))
        return "attack --servers servers.json --node-count 1 --virtual-time --nemesis kill --budget 1"

    def test_crashes_of_a_server(self):
        self.expect_apart(self.plant_in_server("whole and " + CRASH), CRASHES[1:3])


if __name__ == "__main__":
    unittest.main()
