"""One vocabulary on every verb, and an answer to each plausible mistake."""

import json
import unittest

from input_case import Case


class Words(Case):
    def setUp(self):
        super().setUp()
        self.shell(0, "parley new echo.py && parley new vote.ta && parley new Vote.tla && parley new . --language python")

    def result(self, statuses, line):
        return json.loads(self.shell(statuses, f"parley {line} --json -"))

    def scope(self, line, part):
        return "; ".join(item["text"] for item in self.result((0, 1, 3), line)["scope"][part])

    def test_code_alone_runs_at_the_smallest_size_with_a_fault(self):
        for options, size in (("", "4, t = 1"), ("--set t=2", "7, t = 2"), ("--nodes 5", "5, t = 1")):
            self.assertIn("n = " + size, self.scope("simulate echo.py " + options, "limits"))
        sweep = """--set t=2 'network/loss={"sweep": [0, 0.01]}' --runs 1"""
        self.shell((0, 1, 3), "parley simulate echo.py " + sweep, "n = 7, t = 2")
        self.edit("echo.py", "resilience = 3", "resilience = 5")
        self.assertIn("n = 6, t = 1", self.scope("simulate --source echo.py", "limits"))

    def test_code_runs_only_if_it_is_named(self):
        self.edit("echo.py", "class Broadcast", "open('ran', 'w').close()\nclass Broadcast")
        for line in ("attack experiment.json", "test .", "test equivocation.scenario", "conform echo.py", "report ."):
            self.shell(2, "parley " + line)
        self.shell(0, "parley attack echo.py --help && test ! -e ran")
        self.shell(0, "parley simulate experiment.json echo.py --runs 1 && test -e ran")

    def test_json_in_utf16_reads_like_utf8(self):
        experiment = {"protocol": "bracha", "n": 4, "t": 1, "network": {"scheduler": "events", "loss": 0.5}}
        (self.folder / "narrow.json").write_text(json.dumps(experiment))
        (self.folder / "wide.json").write_text(json.dumps(experiment, indent=2), "utf-16", newline="\r\n")
        narrow, wide = (self.result((0, 1, 3), f"simulate {name}.json --nemesis loss") for name in ("narrow", "wide"))
        self.assertEqual(wide["metrics"]["messages"], narrow["metrics"]["messages"])
        self.shell(0, "parley simulate bracha --out run")
        (self.folder / "wide.trace.jsonl").write_text((self.folder / "run/simulate.trace.jsonl").read_text(), "utf-16")
        self.shell(2, "parley replay wide.trace.jsonl", "found UTF-16")

    def test_a_fault_has_one_name(self):
        for verb in ("attack --budget 20", "explore --max-states 500", "simulate --runs 20"):
            for fault, text in (("loss", "los"), ("duplicate", "duplicat"), ("kill", "restart|planned crash")):
                self.assertNotRegex(self.scope(f"{verb} echo.py", "faults_on"), text)
                self.assertRegex(self.scope(f"{verb} echo.py --nemesis {fault}", "faults_on"), text)
        self.assertIn("duplicat", self.scope("up echo.py --nemesis duplicate", "faults_on"))

    def test_a_duration_has_one_name_and_units(self):
        for verb in ("attack --budget 5", "explore", "simulate", "up"):
            minutes, seconds = (0.05, 3) if verb == "up" else (2, 120)  # a real run lasts that long
            for words in (f"--time-limit {minutes}m", f"--seconds {seconds}"):
                self.result(0, f"{verb} echo.py {words}")
        self.result(3, "simulate bracha --runs 1000000000 --time-limit 200ms")

    def test_a_file_may_follow_any_option(self):
        self.result(0, "simulate --set runs=1 seed=2 bracha")
        self.assertEqual(len(self.result(0, "verify --spec agreement vote.ta")["verdicts"]), 1)

    def test_a_number_of_nodes_is_no_name(self):
        self.result(0, "attack node.py -w broadcast --nodes 2 --budget 2")
        self.assertEqual({log.stem for log in self.folder.glob("out/nodes/*")}, {"n0", "n1"})

    def test_standard_output_takes_json_and_junit(self):
        self.shell(0, "echo kept >log; parley verify vote.ta --json - --junit j.xml >>log; cat log", "kept\n{")
        self.assertTrue(self.shell(0, "parley verify vote.ta --junit -").startswith("<?xml"))
        self.assertFalse((self.folder / "-").exists())

    def test_help_is_for_the_kind_of_file(self):
        for file, own, other in (("echo.py", "--conform", "--workload"), ("node.py", "--workload", "--invariant")):
            self.assertNotIn(other, self.shell(0, f"parley attack {file} --help", own))

    def test_a_further_fault_hides_no_bug(self):
        self.edit("echo.py", "// 2 + 1", "// 2")
        self.result(1, """explore echo.py --set 'properties=["agreement"]' --nemesis kill --max-states 20000""")
        self.result(3, """explore echo.py --set 'attack/strategies=["equivocate"]' --require exhaustive""")

    def test_options_without_a_use_stay_accepted(self):
        self.result(0, "up echo.py --threads 1")
        self.result(0, "replay out/up.trace.jsonl --source echo.py --seed 1")

    def test_json_as_a_flag_overwrites_no_input(self):
        self.shell(0, "parley new a.edn && cp a.edn b.edn && cp experiment.json kept")
        self.shell(2, "parley check --json a.edn b.edn", "is a history")
        self.shell(2, "parley simulate --json experiment.json echo.py", "is an experiment")
        (self.folder / "a.json").write_text('[{"process": 0, "type": "invoke", "f": "read", "value": null}]')
        self.shell(2, "parley check --json a.json b.edn", "is a history")
        self.shell(2, "parley explore Vote.tla --json Vote.cfg", "is a configuration")
        self.shell(0, "cmp a.edn b.edn && cmp experiment.json kept")
        for sizes in ("4", '{"sweep": [4, 5]}', "4"):
            self.shell(0, f"parley simulate echo.py --runs 1 --set 'n={sizes}' --json result.json")

    def test_a_stray_file_does_not_replace_a_verdict(self):
        self.shell(0, "mkdir out && touch out/notes.json && parley tour vote.ta", "notes.json")
        self.edit("vote.ta", "== n - t", "== n - t - 1")
        self.shell(1, "parley tour vote.ta")

    def test_a_mended_specification_leaves_no_current_finding(self):
        self.shell(1, "sed -i.good 's/2 + 1/2/' Vote.tla && parley attack Vote.tla --budget 500")
        self.shell(0, "mv Vote.tla.good Vote.tla && parley attack Vote.tla --budget 5")
        self.assertEqual([one.parent.name for one in self.folder.glob("out/**/*.itf.json")], ["1"])

    def test_an_option_without_effect_is_named(self):
        network = {"scheduler": "events", "latency": {"type": "constant", "ticks": 5}}
        (self.folder / "e.json").write_text(json.dumps({"protocol": "bracha", "n": 4, "t": 1, "network": network}))
        self.shell(0, "parley simulate e.json --nemesis reorder", "adds no uneven delays")
        self.shell(2, "parley attack node.py --from none.scenario --nemesis kill", "--nemesis has no effect")

    def test_mistakes(self):
        for line, answer in (
            ("echo.py", "try: parley attack echo.py"),
            ("attack echo.py -n 7", "--set n=7"),
            ("attack echo.py --loss", "--nemesis loss"),
            ("attack echo.py --symmetry", "it is for explore"),
            ("attack echo.py --efort 3", "--effort"),
            ("attack echo.py --invariant agreement", "for a protocol in Python"),
            ("attack echo.py --set n=3", "at least 4"),
            ("attack echo.py --set parameters/senders=1", "sender"),
            ("attack --bin echo.py", "try: parley attack echo.py"),
            ("attack experiment.json --source node.py", "is a Maelstrom node"),
            ("attack Vote.tla --nemesis loss", "for a TLA+ specification"),
            ("simulate echo.py --nemesis partition", "network/partitions"),
            ("explore echo.py --time-limit soon", "seconds"),
            ("test equivocation.scenario echo.py", "--source"),
            ("tour vote.ta echo.py", "one thing to check"),
            ("tour vote.ta --source echo.py", "one thing to check"),
            ("attack echo.py echo.py", "one thing to check"),
            ("attack echo.py n=7", "--set n=7"),
            ("attack echo.py --nemesis loss kill", "commas"),
            ("attack echo.py --set value=2", "parameters/value"),
            ("attack echo.py --time-limit 1sec", "ms, s, m or h"),
            ("attack echo.py --set n=7 --nodes 4", "either"),
            ("attack echo.py --junit echo.py", "is an input"),
            ("new mine --language python; parley attack mine -w broadcast", "try: parley attack mine/node.py"),
            ("new store/servers.json; parley attack store", "try: parley attack store/servers.json"),
            ("attack Vote.txt; echo x >Vote.txt; parley attack Vote.txt", "list --kinds"),
            ("explore Vote.cfg", "try: parley verify Vote.tla"),
            ("up echo.py --hosts", "value is missing"),
            ("up echo.py --hosts one two", "commas"),
            ("up echo.py --set 'n={sweep:[4,7]}'", "in quotes"),
            ("up echo.py --duration 2", "--time-limit"),
            ("simulate echo.py --set n=4 parameters/sender=4", "0 to 3"),
            ("verify Vote.tla --set Voters=a Voters=b", "braces"),
            ("verify Vote.tla --set Values=a,b", "{a, b}"),
            ("verify vote.ta --set n=3", "leave out --set"),
            ("attack --bin 'python3 node.py' -w broadcast", "--arg"),
            ("attack --bin node.py --efort 1", "written for --workload broadcast"),
            ("conform echo.py", "takes a recorded run"),
            ("test test_echo.py", "pytest"),
            ("attack echo", "echo.py?"),
            ("attack ehco.py", "mean echo.py?"),
            ("attack echo.py::Broadcast", "mean echo.py?"),
            ("verify vot.ta", "mean vote.ta?"),
            ("attack ./...", "no pattern"),
            ("run echo.py", "try: parley attack echo.py"),
            ("verify Vote.cfg", "try: parley verify Vote.tla"),
            ("list; echo x >a.cpp; parley attack a.cpp", "C++, name its .hpp file"),
            ("simulate bracha; parley replay out", "try: parley replay out/simulate.trace.jsonl"),
            ("verify Vote.tla -workers 4", "it has --threads"),
            ("attack echo.py -k agreement", "--set 'properties="),
            ("verify vote.ta --property agreement", "it has --spec"),
            ("new paxos.java", ".py"),
            ("new other.py --language python", "leave it out"),
        ):
            with self.subTest(line):
                self.shell(2, "parley " + line, answer)


unittest.main(verbosity=2)
