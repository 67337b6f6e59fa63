"""What campaigns do alike on all routes, tried on the cheapest: known findings, folders, ranks and mistakes."""

import json
import os
import shutil
import subprocess
import unittest

from campaign_case import ENDLESS, HERE, IDS, Case

BROKEN = "attack bracha.json --set attack/faulty=2"


def causes(result):
    return [(one["cause"], one["count"]) for one in result["findings"]]


class Sweeps(Case):
    def test_a_pass_names_the_point_that_a_finding_ended(self):
        line = 'attack bracha.json --budget 100 --set properties=["totality","integrity"]'
        verdicts = self.parley(1, line + ' --set attack/faulty={"sweep":[1,2]}')["verdicts"]
        note = next(one["note"] for one in verdicts if one["property"] == "integrity")
        self.assertRegex(note, "where attack/faulty = 2: .*the campaign ended at its finding")

    def test_a_pass_keeps_all_its_limits(self):
        line = 'attack bracha.json --budget 100 --set attack/faulty={"sweep":[1,2,3]}'
        verdicts = self.parley(1, line + ' --set properties={"sweep":[["totality"],["totality","integrity"]]}')
        note = next(one["note"] for one in verdicts["verdicts"] if one["property"] == "integrity")
        self.assertRegex(note, "^at every point that tested it, but where .*; a finding ended 1 other point too$")


class Resuming(Case):
    def test_a_changed_library_or_module_is_noticed(self):
        self.write("main.c", "#include <unistd.h>\nint answer(void);\nint main() { return answer() + execl(\"ids.py\", \"ids\", NULL); }")

        def build(answer):
            self.write("answer.c", f"int answer(void) {{ return {answer}; }}")
            subprocess.run(["cc", "-shared", "-fPIC", "answer.c", "-o", "libanswer.so"], cwd=self.folder, check=True)

        build(1)
        subprocess.run(["cc", "main.c", "-L.", "-lanswer", f"-Wl,-rpath,{self.folder}", "-o", "node"], cwd=self.folder, check=True)
        (self.folder / "ids.py").chmod(0o755)
        for program, change in (("./node", lambda: build(2)), ("ids.py", lambda: self.write("helper.py", "X = 1"))):
            line = f"attack --bin {program} {IDS} --time-limit 0.3 --reruns 0 --budget 1"
            self.parley(0, line)
            self.parley(0, line + " --resume")
            change()
            self.parley(2, line + " --resume")
            self.assertIn("a library that it loads is not the same", self.said)


class Findings(Case):
    def test_a_shrunk_run_that_grew_says_why(self):
        seen = set()
        for seed in range(1, 200):
            line = f"attack bracha.json --set parameters/ready_support=4 --budget 5000 --seed {seed}"
            metrics = self.parley(1, line)["metrics"]
            has_grown = metrics["shrunk_events"] > metrics["recorded_events"]
            self.assertEqual(f"of its {metrics['shrunk_events']:.0f} steps only let it finish" in self.said, has_grown)
            seen.add(has_grown)
            if len(seen) == 2:
                break
        self.assertEqual(seen, {True, False})

    def test_a_stall_of_nodes_counts_the_answers_to_their_clients(self):
        node = self.read("stepped_ids.py")
        self.write("stepped_ids.py", node.replace("self.reply(", "self.count > 1 or self.reply("))
        self.parley(1, "attack --bin stepped_ids.py -w unique-ids --node-count 1 --concurrency 1 --budget 1")
        self.assertRegex(self.said, r"c1 sends \d+ requests and receives 1 answer\n")
        self.assertNotRegex(self.said, r"\bnet\b|never asks")


class KnownFindings(Case):
    def test_only_a_new_one_fails(self):
        line = BROKEN + ' --set properties=["agreement","validity"] --effort 1'
        found = [cause for cause, _ in causes(self.parley(1, line + " --keep-going"))]
        self.assertEqual({cause.split(":")[0] for cause in found}, {"agreement", "validity"})
        self.write("known", "\ufeff# ours\r\n agreement : a faulty process ,Ready # why\r\n\r\ncause: validity\r\ngone: X")
        result = self.parley(0, line + " --known known")
        self.assertEqual({(one["verdict"], one["reason"]) for one in result["verdicts"]}, {("violated", "known")})
        self.assertIn("did not occur: gone: X", self.said)
        for text in ("validity", "validity\nagreement: restart"):
            self.write("known", text)
            fresh = [one for one in self.parley(1, line + " --known known")["findings"] if not one["known"]]
            self.assertEqual([one["property"] for one in fresh], ["agreement"])

    def test_a_known_crash_covers_no_other(self):
        node = self.read("ids.py")
        self.write("known", "handlers_return: exited with status 1, KeyError: N")
        for mode in ("--reruns 0", "--virtual-time"):
            for failure, status in (("{}[count]", 3), ("1 / 0", 1)):
                self.write("ids.py", f"{node}    count < 1 or {failure}\n")
                self.parley(status, f"attack --bin ids.py {IDS} {mode} --budget 1 --known known")

    def test_a_known_fault_in_the_same_run_hides_no_new_bug(self):
        """The server loses writes in a power cut while the file `old` exists, and else is confused by a pause."""
        bugs = """
import threading, time
def watch():
    while True:
        began = time.monotonic()
        time.sleep(0.05)
        if time.monotonic() - began > 0.1: values.update(dict.fromkeys(range(99), -1))
if Path(__file__).with_name("old").exists(): sync = "never"
else: threading.Thread(target=watch, daemon=True).start()
"""
        start, last = self.read("server.py").rstrip().rsplit("\n\n", 1)
        self.write("server.py", start + bugs + last)
        self.write("servers.json", self.read("servers.json").replace('"max_faults": 1', '"max_faults": 3'))
        self.write("known", "linearizability: power")
        self.write("old", "")
        line = "attack --servers servers.json --node-count 1 --virtual-time --nemesis power,pause --known known --budget 1"
        self.parley(0, line + " --seed 7")
        (self.folder / "old").unlink()
        found = causes(self.parley(1, line + " --seed 8 --resume"))  # a power cut, and then a pause
        self.assertEqual(found, [("linearizability: power", 1), ("linearizability: pause", 1)])

    def test_they_excuse_no_interrupt(self):
        self.write("known", "agreement")
        self.parley(3, f'{BROKEN} --set properties=["agreement"] --known known {ENDLESS} --timeout 1')

    def test_a_bad_list_is_refused(self):
        self.write("known", 'agreement\n{"property": "validity"}')
        self.parley(2, BROKEN + " --known known")
        self.assertIn("known: line 2: expected PROPERTY", self.said)


class Folders(Case):
    def test_a_resumed_search_has_new_seeds(self):
        line = "attack bracha.json --budget 100 --resume"
        first = self.parley(0, line)["metrics"]
        both = self.parley(0, line)["metrics"]
        self.assertEqual(both["runs"], 200)
        self.assertNotIn(both["steps"], (first["steps"], 2 * first["steps"]))
        self.parley(2, line + ' --set n={"sweep":[4,5]}')

    def test_a_deleted_example_is_saved_again(self):
        line = BROKEN + ' --set properties=["agreement"] --budget 300 --keep-going --resume'
        file = self.folder / self.parley(1, line)["findings"][0]["files"][0]
        file.unlink()
        self.parley(1, line)
        self.assertTrue(file.exists())

    def test_the_users_own_files_stay(self):
        names = ("history.edn", "run.html", "attack-my-counterexample.scenario")
        for name in (*names, "campaign.html"):
            self.write(name, "mine")
        self.parley(0, "attack bracha.json --budget 50 --out .")
        self.assertEqual({self.read(name) for name in (*names, "earlier/1/campaign.html")}, {"mine"})

    @unittest.skipUnless(shutil.which("chromium"), "needs the package chromium")
    def test_a_browser_shows_a_cause_as_text(self):
        self.write("ids.py", self.read("ids.py") + "    count < 2 or sys.exit('<b>bold</b>')\n")
        self.parley(1, f"attack --bin ids.py {IDS} --reruns 0")
        words = ["chromium", "--headless", "--disable-background-networking", "--disable-component-update"]
        words += ["--no-sandbox"] * (os.geteuid() == 0) + [f"--user-data-dir={self.folder}/profile", "--dump-dom"]
        page = subprocess.run([*words, (self.out / "campaign.html").as_uri()], capture_output=True, check=True).stdout
        self.assertIn(b"<code>handlers_return: &lt;b&gt;bold&lt;/b&gt;, exited with status 1</code>", page)
        self.assertIn(b"<svg", page)

    def test_a_journal_names_no_file_elsewhere(self):
        self.parley(1, BROKEN)
        journal = self.journal()
        journal["groups"][0]["stem"] = "../x"
        for text, error in ((json.dumps(journal), "/groups/0/stem"), ("{", "line"), ('{"parley_campaign": 2}', "newer")):
            self.write("out/campaign.journal", text)
            self.parley(2, BROKEN + " --resume")
            self.assertIn(error, self.said)

    def test_two_campaigns_do_not_share_one(self):
        first = self.start("attack bracha.json " + ENDLESS)
        self.wait_until(first, lambda: self.journal()["total"]["runs"] > 0)
        self.assertIn("out/beside-", self.parley(1, BROKEN)["findings"][0]["files"][0])
        self.parley(2, "attack bracha.json --resume")

    def test_other_verbs_keep_their_counterexamples_too(self):
        self.parley(1, "explore bracha --set parameters/delivery_quorum=1")
        found = {file.name: file.read_text() for file in self.out.glob("*counterexample*")}
        self.parley(3, "explore bracha --max-states 10")
        self.assertEqual({file.name: file.read_text() for file in self.out.glob("earlier/1/*")}, found)
        self.parley(2, "test out")

    def test_an_undecided_run_is_kept(self):
        node = (HERE.parent / "foreign/data/plain_node.py").read_text()
        self.write("ids.py", node.replace('"write", "cas")', '"write")'))
        result = self.parley(3, "attack --bin ids.py --arg lin-kv --time-limit 0.2 --recovery-time 1 --concurrency 100")
        self.parley(3, f"replay {result['undecided'][0]['files'][0]} --bin ids.py --arg lin-kv")
        self.assertIn("no cas succeeded", self.said)


class Ranks(Case):
    @unittest.skipUnless(shutil.which("mpirun"), "needs mpirun")
    def test_they_find_what_one_process_finds(self):
        launcher = ["mpirun", "--allow-run-as-root", "--oversubscribe", "-n", "2"]
        servers = "attack --servers servers.json --virtual-time --node-count 1 --nemesis pause,power --set sync=never"
        for line in (BROKEN + " --budget 30", servers + " --budget 4"):
            found = []
            for words in ((), launcher):
                self.parley(1, line + " --keep-going", words)
                found.append(causes(self.parley(1, line + " --keep-going --resume", words)))
            self.assertEqual(*found)


class Words(Case):
    def test_a_terminal_shows_progress(self):
        terminal = ["python3", "-c", "import pty, sys; pty.spawn(sys.argv[1:])"]
        self.parley(0, "attack bracha.json --time-limit 2.5", terminal)
        self.assertRegex(self.said, r"\d+ runs? in .* per second, 0 findings; \d+ % left")

    def test_a_terminal_names_the_usual_limits_and_prints_the_others(self):
        terminal = ["python3", "-c", "import pty, sys; pty.spawn(sys.argv[1:])"]
        line = "attack bracha.json --budget 200 --set attack/odds/lies/longest_flood=9"
        self.parley(0, line, terminal)
        self.assertRegex(self.said, r"usual limits \(see --scope\): Byzantine values")
        self.assertIn("attack/odds or attack/without has changed the search", self.said)
        self.assertNotIn("lists grow little", self.said)
        for words, wrapper in ((line + " --scope", terminal), (line, [])):
            self.parley(0, words, wrapper)
            self.assertIn("lists grow little", self.said)
            self.assertNotIn("usual limits", self.said)

    def test_a_protocol_takes_the_words_of_programs(self):
        self.start("attack bracha --runs 50 --nemesis kill,loss").wait()
        on = {item["name"] for item in json.loads(self.read("result"))["scope"]["faults_on"]}
        self.assertLessEqual({"restarts", "loss"}, on)
        self.write("e.json", '{"protocol": "bracha", "n": 4, "t": 1, "attack": {"crashes": 9}}')
        self.start("attack e.json --runs 1 --nemesis kill").wait()
        self.assertIn("up to 9 per run", self.read("said"))

    def test_mistakes_get_the_right_command(self):
        shutil.copy(HERE.parents[2] / "examples/histories/stale_read.edn", self.folder)
        for line, answer in (
            ("explore servers.json", "parley attack servers.json"),
            ("attack --servers bracha.json", "parley attack bracha.json"),
            ("attack ids.py", "parley attack ids.py --workload unique-ids"),
            ("attack start.scenario", "parley test start.scenario"),
            ("replay start.scenario", "parley test start.scenario"),
            ("test bracha.json", "parley attack bracha.json"),
            ("replay stale_read.edn", "parley check stale_read.edn"),
            ("attack bracha.json --set attack.loss=true", "attack/loss=true"),
            ("attack bracha.json --nemesis slow-disk", "needs --servers"),
            ("attack --resume", "whole command"),
        ):
            self.parley(2, line)
            self.assertIn(answer, self.said)

    def test_a_stray_word_gets_a_warning(self):
        line = f"attack --bin ids.py {IDS} --time-limit 0.2 --nemesis none "
        self.parley(0, line + "kill virtual-time")
        self.assertIn("kill is not injected", self.said)
        self.assertIn("not taken as the option --virtual-time", self.said)
        self.parley(0, line + "other --arg kill")
        self.assertNotIn("warning", self.said)

    def test_only_a_timed_finding_shows_times(self):
        self.parley(1, BROKEN)
        self.assertNotIn("at tick", self.said)
        self.parley(1, BROKEN + " --set attack/timing=timed")
        self.assertRegex(self.said, r"step \d+ +at tick \d+, p")

    def test_an_invoked_read_needs_no_result(self):
        events = [("invoke", "[:append 3 1]"), ("ok", "[:append 3 1]"), ("invoke", "[:r 3]")]
        for read, status in (("[:r 3 [1]]", 0), ("[:r 3 [2]]", 1), ("[:r 3]", 2)):
            lines = (f"{{:type :{kind} :f :txn :process 0 :value [{step}]}}\n" for kind, step in [*events, ("ok", read)])
            self.write("h.edn", "".join(lines))
            self.parley(status, "check h.edn")


unittest.main(verbosity=2)
