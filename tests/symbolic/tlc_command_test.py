"""parley tlc: tlc_command_test.py PROGRAM [unittest options].

The statuses, message codes and counts are those that TLC gives on the same inputs, except for what Parley refuses.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from itertools import pairwise
from pathlib import Path

PROGRAM = Path(sys.argv.pop(1)).resolve()
MODULE = r"""---- MODULE M ----
EXTENDS Integers, TLC
VARIABLES x, f
Init == x \in {0, 1} /\ f = [k \in {"a b"} |-> <<{1}, [r |-> 2]>>]
Inc(k) == x < 3 /\ x' = x + k /\ UNCHANGED f
Reset == x >= 3 /\ x' = 1 /\ UNCHANGED f
Never == x < 0 /\ x' = 0 /\ UNCHANGED f
Up == \E k \in {1, 2} : Inc(k)
Next == (\E k \in {1, 2} : Inc(k)) \/ Reset \/ Never
Spec == Init /\ [][Next]_<<x, f>> /\ WF_x(Next)
Unfair == Init /\ [][Next]_<<x, f>>
Small == x < 3
Positive == x > 0
AlwaysSmall == []Small
Grows == [][x' > x]_x
Settles == <>[](x = 3)
Rises == <>(x > 2)
Partial == <<TRUE, TRUE>>[x + 1]
PartialAtOnce == <<TRUE>>[x]
PartialStep == x' = <<2, 2>>[x + 1] /\ UNCHANGED f
Asserting == Up /\ Assert(x < 2, "large")
Empty == x \in {} /\ f = 0
Stays == [](x = 2 => [](x > 1))  Nobody == \A k \in {} : <>(x = k)  Nay == 1 > 2  Void == Spec /\ Nay
====
"""
SPEC = "SPECIFICATION Spec "
# The configuration, the options, the status, and the code of a message.
OUTCOMES = [
    (SPEC + "PROPERTY Rises", "-workers 2", 0, 2193),
    ("INIT Init NEXT Up", "", 11, 2114),
    ("INIT Init NEXT Up", "-continue", 11, 2114),
    ("INIT Init NEXT Up", "-deadlock", 0, 2193),
    ("INIT Init NEXT Up CHECK_DEADLOCK FALSE", "", 0, 2193),
    ("INIT Empty NEXT Up", "", 0, 2193),
    (SPEC + "INVARIANT Small", "", 12, 2110),
    (SPEC + "INVARIANT Small", "-coverage 1", 12, 2110),
    (SPEC + "INVARIANT Positive", "", 12, 2107),
    (SPEC + "PROPERTY AlwaysSmall", "", 12, 2110),
    (SPEC + "PROPERTY Positive", "", 13, 2108),
    (SPEC + "PROPERTY Grows", "", 13, 2112),
    (SPEC + "PROPERTY Grows", "-continue", 0, 2112),
    (SPEC + "PROPERTY Settles", "", 13, 2122),
    (SPEC + "PROPERTY Settles", "-coverage 1", 13, 2122),
    ("SPECIFICATION Unfair PROPERTY Rises", "", 13, 2218),
    ("SPECIFICATION Unfair PROPERTY Stays", "", 12, 2116),
    (SPEC + "PROPERTY Stays", "", 13, 2116),
    (SPEC + "PROPERTY Nobody", "", 77, 2253),
    (SPEC + "PROPERTY Up", "", 151, 2186),
    ("SPECIFICATION Void", "", 151, 2237),
    ("INIT Init NEXT Asserting", "", 14, 2132),
    ("INIT Init NEXT PartialStep", "", 75, 2121),
    (SPEC + "INVARIANT PartialAtOnce", "", 75, 2186),
    (SPEC + "INVARIANT Partial", "", 76, 2111),
    (SPEC + "INVARIANT Missing", "", 151, 2186),
    (SPEC + "NEXT Up", "", 151, 2186),
    (SPEC + "CONSTRAINT Up", "", 151, 2186),
    (SPEC + "VIEW Up", "", 151, 2186),
    (SPEC + "VIEW Small Positive", "", 151, 2186),
    (SPEC + "CONSTANT Small <- Positive Small = TRUE INVARIANT Small", "", 12, 2107),
    ("SPECIFICATON Spec", "", 255, 2186),
    (SPEC, "-config missing", 255, 2186),
    (SPEC, "-simulate num=3 -depth 5", 0, 2210),
    (SPEC + "INVARIANT Small", "-simulate -seed 7", 12, 2110),
    ("INIT Init NEXT Up", "-simulate num=1", 11, 2114),
    (SPEC + "PROPERTY Settles", "-simulate num=9", 13, 2122),
    (SPEC + "PROPERTY Rises", "-simulate num=9", 0, 2210),
]


class CommandTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        (self.folder / "M.tla").write_text(MODULE)

    def tlc(self, config, options, status, *texts):
        (self.folder / "M.cfg").write_text(config)
        done = subprocess.run(
            [PROGRAM, "tlc", "M", *options.split()],
            cwd=self.folder,
            env=os.environ | {"PARLEY_TLC": "", "PARLEY_TLA_PARSER": ""},
            capture_output=True,
            text=True,
            check=False,
            timeout=600,
        )
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        for text in texts:
            self.assertIn(text, done.stdout)
        return done.stdout

    def messages(self, config, options, status):
        output = self.tlc(config, options + " -tool", status)
        form = r"@!@!@STARTMSG (\d+):\d @!@!@\n(.*?)\n@!@!@ENDMSG \1 @!@!@\n"
        found = re.findall(form, output, re.DOTALL)
        self.assertEqual(2 * len(found), output.count("MSG "))
        return [(int(code), text) for code, text in found]


class Outcomes(CommandTest):
    def test_statuses_and_codes(self):
        for config, options, status, code in OUTCOMES:
            with self.subTest(config=config, options=options):
                codes = [one for one, _ in self.messages(config, options, status)]
                self.assertIn(code, codes)
                self.assertEqual(2193 in codes, code == 2193)
                self.assertEqual(codes[-1], 2186)

    def test_a_missing_specification_is_no_pass(self):
        (self.folder / "M.tla").write_text("---- MODULE M ----\nOne == 1\n====\n")
        self.tlc(SPEC, "", 151, "found Spec")

    def test_counts(self):
        counts = "10 states generated, 5 distinct states found, 0 states left on queue."
        for options in ("", "-continue"):
            self.tlc(SPEC, options, 0, counts, "2 distinct states gen", "search is 3.")
        self.assertEqual(len(list(self.folder.iterdir())), 2)

    def test_a_lasso(self):
        messages = self.messages(SPEC + "PROPERTY Settles", "", 13)
        states = [text for code, text in messages if code == 2217]
        values = [int(re.search(r"/\\ x = (\d)", text)[1]) for text in states]
        place = r"line [56], col 1 to line [56], col \d+ of module M"
        back = re.match(rf"(\d): Back to state: <.* {place}>", dict(messages)[2122])
        values.append(values[int(back[1]) - 1])
        for before, after in pairwise(values):
            self.assertIn(after, (before + 1, before + 2) if before < 3 else (1,))

    def add(self, text):
        (self.folder / "M.tla").write_text(MODULE.replace("====", text + "\n===="))

    def test_assumptions(self):
        self.add("ASSUME 1 > 2")
        self.tlc(SPEC, "", 10, "Assumption line 24 of module M is false.")
        self.add("ASSUME <<TRUE>>[2]")
        self.tlc(SPEC, "", 10, "Evaluating assumption line 24 of module M failed.")

    def test_postconditions(self):
        for formula, status in (("distinct = 5", 0), ("distinct = 4", 10), ("no", 10)):
            self.add(f'Post == TLCGet("stats").{formula}')
            for options in ("", "-coverage 1"):
                self.tlc(SPEC + "POSTCONDITION Post", options, status)

    def test_aliases_and_printing(self):
        self.add(
            'Twice == [y |-> 2 * x]\nLoud == x = 0 /\\ f = 0 /\\ PrintT("begun")\n'
            "Noisy == Next /\\ PrintT(<<x, x'>>)"
        )
        self.tlc(SPEC + "INVARIANT Small ALIAS Twice", "", 12, "\ny = 6\n")
        for options in ("", "-coverage 1"):
            output = self.tlc("INIT Loud NEXT Noisy", options, 0)
            self.assertEqual((output.count("begun"), output.count("<<2, 4>>")), (1, 1))

    def test_registers_exclude_a_second_evaluation(self):
        self.add("ASSUME TLCSet(1, 0)\nCounting == Next /\\ TLCSet(1, TLCGet(1) + 1)")
        counts = "10 states generated, 5 distinct"
        self.tlc("INIT Init NEXT Counting", "-coverage 1", 0, "have no effect", counts)

    def test_a_tautology_beside_another_property_gets_a_warning(self):
        self.tlc(SPEC + "PROPERTY Nobody Rises", "", 0, "Nobody at M.tla:23 is true of any")

    def test_what_is_not_checked_is_no_success(self):
        self.add("Hidden == \\EE y : [](y = x)")
        self.tlc(SPEC + "PROPERTY Hidden", "", 77, "Hidden is unknown")


class Options(CommandTest):
    def test_continue_reports_each_state(self):
        output = self.tlc(SPEC + "INVARIANT Small", "-continue", 0, "5 distinct")
        self.assertEqual(output.count("Invariant Small is violated."), 2)
        self.assertNotIn("No error", output)

    def test_coverage(self):
        output = self.tlc(SPEC, "-coverage 1", 0)
        self.assertEqual(
            re.findall(r"<(\w+) line (\d+),.*>: (.*)", output),
            [
                ("Init", "4", "2:2"),
                ("Inc", "5", "3:6"),
                ("Reset", "6", "0:2"),
                ("Never", "7", "0:0"),
            ],
        )

    def test_dumps(self):
        self.tlc(SPEC, "-dump all", 0)
        listed = re.findall(r"x = (\d)", (self.folder / "all.dump").read_text())
        self.assertEqual(sorted(listed), list("01234"))
        self.tlc(SPEC, "-dump dot,actionlabels,colorize all", 0)
        graph = (self.folder / "all.dot").read_text()
        self.assertIn(r"(\"a b\" :> ", graph)
        x = dict(re.findall(r"^(\d+) \[.*x = (\d)", graph, re.MULTILINE))
        edges = re.findall(r'(\d+) -> (\d+) \[label="(\w+)"', graph)
        self.assertEqual(
            " ".join(sorted(x[start] + name + x[end] for start, end, name in edges)),
            "0Inc1 0Inc2 1Inc2 1Inc3 2Inc3 2Inc4 3Reset1 4Reset1",
        )
        self.tlc(SPEC, "-dump M.cfg/all", 255, "cannot write the states")

    def test_traces(self):
        options = "-dumpTrace json t.json -dumpTrace tla T.tla -difftrace"
        output = self.tlc(SPEC + "INVARIANT Small", options, 12)
        self.assertEqual(output.count("f = "), 1)
        trace = json.loads((self.folder / "t.json").read_text())["counterexample"]
        f = {"a b": [[1], {"r": 2}]}
        self.assertEqual(trace["state"], [[1, {"x": 1, "f": f}], [2, {"x": 3, "f": f}]])
        [(start, action, end)] = trace["action"]
        self.assertEqual([start, end], trace["state"])
        self.assertEqual((action["name"], action["context"]), ("Inc", {"k": 2}))
        reader = "EXTENDS T, Integers, TLC\nASSUME {s[2].x : s \\in CounterExample.state} = {1, 3}"
        (self.folder / "M.tla").write_text(
            re.sub("EXTENDS.*", lambda _: reader, MODULE)
        )
        self.assertNotIn("assumption", self.tlc(SPEC, "", 0))

    def test_those_that_are_not_honoured_are_named(self):
        for words in ("-dfid 3", "-recover x", "-bogus", "-workers 0", "-config", "N"):
            self.tlc(SPEC, words, 1, f"Error: command line: {words.split()[0]}: ")
        self.tlc(SPEC, "-simulate file=x", 1, "cannot honour file=x")
        self.tlc(SPEC, "-simulate -dump x", 1, "-dump: Parley cannot honour")
        self.tlc(SPEC, "-checkpoint 5", 0, "Warning: -checkpoint has no effect")
        self.assertNotIn("Warning", self.tlc(SPEC, "-checkpoint 5 -nowarning", 0))

    def test_a_configuration_within_the_module(self):
        self.tlc(SPEC, "-config M.tla", 255, "expected a .cfg file, or a module with")
        for name, status, text in (("Small", 12, "violated"), ("No", 151, "line 27")):
            part = f"---- CONFIG M ----\n{SPEC}\nINVARIANT {name}\n====\nprose"
            (self.folder / "M.tla").write_text(MODULE + part)
            self.tlc(SPEC, "-config M.tla", status, text)

    def test_those_of_the_editor(self):
        options = "-tool -modelcheck -config M.cfg -fp 3 -dumptrace tlc t.tlc"
        self.tlc(SPEC, options, 0, f"Parsing file {self.folder.resolve()}/M.tla\n")
        self.tlc(SPEC + "INVARIANT Small", options, 12, "-dumpTrace tlc has no effect")


class SyntaxErrors(CommandTest):
    def test_they_have_a_column_and_an_expectation(self):
        for text, line, column, expectation in (
            ("A == (1 + 2\nB == 3", 3, 1, "`)`, found B"),
            ("A == {1, 2]", 2, 11, "`}`, found ]"),
            ("A == 1 + * 2", 2, 10, "an expression, found *"),
            ("A == 1 +\nB == 3", 3, 1, "an expression, found the definition of B"),
            ("A == IF TRUE THEN 1\nB == 3", 3, 1, "`ELSE`, found B"),
            ("A == \\E x \\in {1} TRUE", 2, 19, "`:`, found TRUE"),
            ("A == 1\nB = 2", 3, 3, "`==`, found ="),
            ("A == LET b == 1", 3, 1, "`IN`, found ===="),
            ("A == 1)", 2, 7, "an operator, a definition or `====`, found )"),
            ('A == "é" = (* c *) )', 2, 20, "an expression, found )"),
            ("VARIABLE 1", 2, 10, "a name, found 1"),
        ):
            with self.subTest(text):
                (self.folder / "M.tla").write_text(
                    f"---- MODULE M ----\n{text}\n====\n"
                )
                place = f"at line {line}, column {column} in M.tla"
                self.tlc(SPEC, "", 150, f"expected {expectation} {place}")


if __name__ == "__main__":
    unittest.main()
