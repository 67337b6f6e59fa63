"""PlusCal algorithms, without Java: pluscal_test.py PROGRAM [unittest options]."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from algorithms import ALGORITHMS, module_of

PROGRAM = Path(sys.argv.pop(1)).resolve()
BANK = """(* --algorithm Bank
variables balance = 1;
process Teller \\in {1, 2}
begin
Pay:
  if balance > 0 then
    balance := balance - 1;
  end if;
end process;
end algorithm; *)
Solvent == balance >= 0"""


class AlgorithmTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)
        self.file = self.folder / "M.tla"

    def write(self, body, config="SPECIFICATION Spec"):
        self.file.write_text(module_of(body))
        (self.folder / "M.cfg").write_text(config)

    def edit(self, old, new):
        text = self.file.read_text()
        self.assertIn(old, text)
        self.file.write_text(text.replace(old, new, 1))

    def run_verb(self, words, status, *texts):
        done = subprocess.run(
            [PROGRAM, *words.split(), "--json", "result.json"],
            cwd=self.folder,
            env=os.environ | {"PARLEY_TLC": "", "PARLEY_TLA_PARSER": ""},
            capture_output=True,
            text=True,
            check=False,
            timeout=600,
        )
        output = done.stdout + done.stderr
        self.assertEqual(done.returncode, status, output)
        for text in texts:
            self.assertIn(text, output)
        return output

    def explore(self, options, status, *texts):
        return self.run_verb(f"explore M.tla --threads 1 {options}", status, *texts)

    def result(self):
        return json.loads((self.folder / "result.json").read_text())


class AgainstTlc(AlgorithmTest):
    def test_verdicts_and_counts(self):
        for name, (body, config, states, violated) in ALGORITHMS.items():
            with self.subTest(name):
                self.write(body, f"SPECIFICATION Spec {config}")
                self.explore("", 1 if violated else 0)
                verdicts = self.result()["verdicts"]
                found = [v["property"] for v in verdicts if v["verdict"] == "violated"]
                self.assertEqual(found, violated.split())
                if states is not None:
                    self.assertEqual(self.result()["metrics"]["states"], states)


class StoredTranslation(AlgorithmTest):
    def setUp(self):
        super().setUp()
        self.write(BANK, "SPECIFICATION Spec INVARIANT Solvent")

    def test_the_file_changes_only_if_asked(self):
        before = self.file.read_text()
        self.explore("", 0)
        self.assertEqual(self.file.read_text(), before)
        self.explore("--write-translation", 0, "wrote the translation")
        written = self.file.read_text()
        start, rest = written.split("\\* BEGIN TRANSLATION\n")
        self.assertEqual(start + rest.split("\\* END TRANSLATION\n")[1], before)
        self.assertNotIn("translation", self.explore("--write-translation", 0))
        self.assertEqual(self.file.read_text(), written)
        self.explore("--stored-translation", 0, "reach 4 states")

    def test_writing_keeps_line_ends_and_links(self):
        real = self.folder / "real"
        real.write_bytes(self.file.read_bytes().replace(b"\n", b"\r\n"))
        self.file.unlink()
        self.file.symlink_to(real)
        self.explore("--write-translation", 0)
        self.assertTrue(self.file.is_symlink())
        self.assertIn(b"BEGIN TRANSLATION\r\n", real.read_bytes())
        self.assertNotIn(b"\n", real.read_bytes().replace(b"\r\n", b""))

    def test_an_edited_algorithm_is_checked_as_it_stands(self):
        self.explore("--write-translation", 0)
        self.edit("if balance > 0", "if balance >= 0")
        stale = self.file.read_text()
        for verb in ("explore", "verify", "simulate"):
            self.run_verb(f"{verb} M.tla", 1, "differs from the algorithm in Pay")
        self.assertEqual(self.file.read_text(), stale)
        self.explore("--stored-translation", 0)
        self.explore("--write-translation", 1)
        self.explore("--stored-translation", 1)

    def test_a_definition_among_the_stored_lines_is_explained(self):
        self.explore("--write-translation", 0)
        self.edit("\\* END TRANSLATION", "Added == balance < 9\n\\* END TRANSLATION")
        self.explore("--inv Added", 2, "found Added", "--stored-translation")
        self.explore("--inv Added --stored-translation", 0)

    def test_also_in_a_module_that_is_extended(self):
        self.explore("--write-translation", 0)
        self.edit("if balance > 0", "if balance >= 0")
        (self.folder / "MC.tla").write_text("---- MODULE MC ----\nEXTENDS M\n====\n")
        self.run_verb("explore MC.tla --config M.cfg", 1, "M.tla: the stored")

    def test_lost_fairness_is_noticed(self):
        self.write(
            BANK.replace("--algorithm", "--fair algorithm"),
            "SPECIFICATION Spec PROPERTY Termination",
        )
        self.explore("--write-translation", 0)
        self.edit("--fair algorithm", "--algorithm")
        self.explore("", 1, "differs from the algorithm in Spec")

    def test_a_stored_run_remembers_which_text_was_checked(self):
        self.explore("--write-translation", 0)
        self.edit("IF balance > 0", "IF balance >= 0")
        self.explore("", 0, "differs from the algorithm in Pay")
        self.explore("--stored-translation", 1)
        self.run_verb("replay out/M-Solvent.itf.json", 1)


class Findings(AlgorithmTest):
    def test_a_run_of_several_verdicts_is_printed_once_under_the_violated_one(self):
        self.write(BANK.replace("if balance > 0 then", "assert balance > 0; if TRUE then"))
        output = self.explore("--inv Solvent", 1, "Solvent unknown", "  the same steps as for assertions\n")
        self.assertEqual(output.count("first state"), 1)
        self.assertRegex(output, "assertions violated .*\n  first state")

    def test_a_campaign_warns_beside_a_violation_too(self):
        self.write(BANK.replace("balance > 0 then", "TRUE then") + "\nTrivial == 1 = 1")
        self.run_verb("attack M.tla --threads 1 --budget 20 --inv Solvent,Trivial", 1, "Trivial mentions no variable")

    def test_they_name_labels_and_lines_of_the_file(self):
        self.write(BANK.replace(">", ">=", 1), "SPECIFICATION Spec INVARIANT Solvent")
        self.explore("", 1, "Solvent (M.tla:13)", "step 2: Pay, self = ")
        self.edit("balance - 1", "<<0>>[balance]")
        self.explore("", 3, "an undefined term at M.tla:9")
        self.edit("balance := <<0>>[balance]", "assert balance = 2")
        self.explore("", 1, "assertions violated", "M.tla:9")

    def test_no_configuration_is_needed(self):
        self.write("(* --algorithm A { variable x; { await x = 1 } } *)")
        (self.folder / "M.cfg").unlink()
        self.explore("", 1, "no_deadlock violated")

    def test_simulate_can_leave_out_the_search_for_loops(self):
        self.write(BANK, "SPECIFICATION Spec PROPERTY Termination")
        self.run_verb("simulate M.tla --runs 5", 1, "Termination violated")
        self.run_verb("simulate M.tla --runs 5 --liveness off", 3, "not checked")

    def test_prose_is_no_algorithm(self):
        body = "VARIABLE x\nSpec == x = 0 /\\ [][x' = x]_x\n(* No --algorithm here. *)"
        self.write(body)
        self.assertNotIn("PlusCal", self.explore("", 0))

    def test_an_algorithm_may_follow_prose(self):
        self.write("(* A draft: --algorithm A { variable x; { assert x = 1 } } *)")
        self.explore("", 1, "assertions violated")

    def test_mistakes_have_their_place(self):
        for statements, column, expectation in (
            ("a: x := 1 y := 2", 11, "expected `;`, found y"),
            ("a: x := 1; x := 2", 12, "expected a label on this statement"),
            ("a: skip; while (x < 1) skip", 10, "expected a label on this statement"),
            ("a: with (i \\in {1}) b: skip", 21, "expected no label within `with`"),
            ("a: with (y = 1) x := y", 10, "expected a new name after `with`"),
            ("a: goto b", 9, "expected a label of this process"),
            ("a: skip; a: skip", 10, "expected a new name, found a second label a"),
            ("a: z := 1", 4, "expected a variable of the algorithm, found z"),
            ("a: call P()", 9, "expected a procedure, found P"),
            ("a: return", 4, "expected `return` only in a procedure"),
            ("a: x := (1 + 2", 16, "expected `)`, found }"),
            ("a: x := 1 + ;", 9, "cannot parse this expression as TLA+: expected an"),
            ("a: x := 1 + unknown", 13, "expected"),
        ):
            with self.subTest(statements):
                self.write(
                    f"(* --algorithm A {{ variables x, y; {{\n{statements} }} }} *)"
                )
                self.explore("", 2, f"M.tla: line 4, column {column}: {expectation}")


if __name__ == "__main__":
    unittest.main()
