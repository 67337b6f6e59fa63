"""C++ as its users write it: calls of the system, Protobuf, and mistakes. Usage: library_use_test.py PARLEY [CLASS]"""

import json
import shutil
import socket
import subprocess
import sys
import tarfile
import tempfile
import unittest
from pathlib import Path

DATA = Path(__file__).resolve().parent
PARLEY = Path(sys.argv.pop(1)).resolve()


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def parley(self, status, words, *texts):
        done = subprocess.run([PARLEY, *words.split()], cwd=self.folder, capture_output=True, text=True, check=False)
        said = " ".join((done.stdout + done.stderr).split())
        self.assertEqual(done.returncode, status, f"{words}\n{done.stdout}{done.stderr}")
        for text in texts:
            self.assertIn(text, said, words)
        return said

    def write(self, *changes):
        """The protocol is a template, because it breaks the rules of the project's own code on purpose."""
        shutil.copytree(DATA / "impure", self.folder / "impure")
        text = (DATA / "impure/impure.hpp.in").read_text()
        for old, new in changes:
            self.assertIn(old, text)
            text = text.replace(old, new, 1)
        (self.folder / "impure/impure.hpp").write_text(text)


class SystemCalls(Case):
    def setUp(self):
        super().setUp()
        self.write()

    def search(self, status, verb, source, *texts):
        budget = "--budget 300" if verb == "attack" else ""
        return self.parley(status, f"{verb} impure --threads 1 {budget} --set parameters/source={source}", *texts)

    def test_a_bug_behind_the_clock_or_a_draw_is_found_and_repeats(self):
        clocks = ("steady_clock", "system_clock", "time", "time_of_day", "timespec")
        for source in (*clocks, "rand", "device", "sodium", "in_initial"):
            self.search(1, "explore", source, "violated (one_holder)")
            self.search(1, "attack", source, "violated (one_holder)")
            self.parley(1, "test out/attack-counterexample.scenario --source impure", "one_holder is violated")

    def test_a_verdict_is_exhaustive_only_without_draws(self):
        self.search(0, "explore", "none", "holds (exhaustive)", "trusted to use no globals, files or environment")
        self.search(0, "explore", "seeded", "holds (exhaustive)")
        self.search(0, "explore", "harmless", "holds (bounded)", "only a few results of getrandom")
        self.search(0, "attack", "harmless")

    def test_the_scope_names_what_parley_cannot_supply(self):
        self.search(0, "explore", "file", "but one opens the file no-such-file")
        self.search(0, "attack", "variable", "but one reads the variable NO_SUCH_VARIABLE")
        self.search(2, "explore", "global", "a handler is not deterministic")

    def test_a_simulation_draws_from_its_seed(self):
        runs = [self.parley(1, "simulate impure --runs 20 --seed 5 --set parameters/source=sodium") for _ in range(2)]
        self.assertEqual(*(said.split("trace_hash")[1].split()[0] for said in runs))

    def test_a_real_run_gets_the_systems_answers_and_replays(self):
        for source in ("system_clock", "harmless"):
            self.parley(0, f"up impure --set deploy/seconds=1 --set parameters/lease=1000 --set parameters/source={source}")

    def test_a_duration_names_its_unit(self):
        self.parley(2, "simulate impure --set parameters/lease=50ms", "expected a whole number of seconds")


class Protobuf(Case):
    def test_a_schema_in_the_folder_gives_messages_that_the_adversary_edits(self):
        (self.folder / "wire").symlink_to(DATA / "wire")
        self.parley(0, "attack wire --threads 1 --budget 300")
        for verb in ("attack wire --budget 3000", "explore wire"):
            self.parley(1, f"{verb} --threads 1 --set parameters/trusts_round=true", "Envelope{round: ", "Value{text: ")
        self.parley(1, "test out/attack-counterexample.scenario --source wire", "integrity is violated")
        self.parley(0, "up wire --set deploy/seconds=1")

    def test_a_log_of_release_0_8_opens_and_then_survives_a_changed_schema(self):
        with tarfile.open(DATA.parents[1] / "stored/data/0.8.0/protobuf.tar.xz") as archive:
            archive.extractall(self.folder)
        cluster = json.loads((self.folder / "cluster.json").read_text())
        with socket.create_server(("127.0.0.1", 0)) as free:
            cluster["nodes"][0]["address"] = f"127.0.0.1:{free.getsockname()[1]}"
        (self.folder / "cluster.json").write_text(json.dumps(cluster))
        node = "node --source visits --cluster cluster.json --id 0 --out run --seconds 1"
        self.parley(0, node, "output 2")
        schema = self.folder / "visits/visits.proto"
        schema.write_text(schema.read_text().replace("uint64 starts = 1;", "uint64 limit = 2; uint64 starts = 1; string note = 3;"))
        self.parley(0, node, "output 3")

    def test_generated_classes_may_lie_in_a_static_library(self):
        shutil.copytree(DATA / "wire", self.folder / "wire")
        library = self.folder / "library"
        library.mkdir()
        (self.folder / "wire/wire.proto").rename(library / "wire.proto")
        build = "protoc --cpp_out=. wire.proto && c++ -c -fPIC wire.pb.cc && ar rcs libwire.a wire.pb.o"
        subprocess.run(build, shell=True, cwd=library, check=True)
        (self.folder / "wire/parley_build.json").write_text('{"includes": ["../library"], "libraries": ["../library/libwire.a"]}')
        self.parley(1, "attack wire --threads 1 --budget 3000 --set parameters/trusts_round=true", "Envelope{round: ")


class Mistakes(Case):
    def test_one_compile_names_every_refused_field(self):
        fields = "std::unique_ptr<Ask> pending; std::unordered_map<int, int> seen; double share; double rate;"
        self.write(("bool is_careless = false;", "bool is_careless = false; " + fields),
                   ("#include <random>", "#include <memory>\n#include <random>\n#include <unordered_map>"))
        said = self.parley(2, "simulate impure", "must not hold a smart pointer", "an unordered container")
        for name in ("pending", "seen", "share", "rate"):
            self.assertEqual(said.count(f"the field {name} of State is refused"), 1, said)
        self.assertEqual(said.count("floating-point"), 2, said)

    def test_a_type_that_is_no_message(self):
        self.write(("context.send({0}, Ask{})", "context.send({0}, OneHolder{})"))
        said = self.parley(2, "simulate impure", "impure.hpp:", "OneHolder is refused", "must be a Message")
        self.assertNotIn("std::variant", said)

    def test_a_missing_library(self):
        self.write()
        (self.folder / "impure/parley_build.json").unlink()
        self.parley(2, "simulate impure", "nothing defines randombytes_uniform", "parley_build.json")

    def test_a_hosted_program_is_no_maelstrom_node(self):
        for text, kind in (("tolerates_byzantine", "a built protocol"), ("", "goes after --source")):
            (self.folder / "program").write_text(f"#!/bin/sh\n# {text}\n")
            (self.folder / "program").chmod(0o755)
            self.parley(2, "synthesize program", kind)


unittest.main()
