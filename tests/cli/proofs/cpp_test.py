"""`verify` on handlers in C++, also against explore and attack: cpp_test.py PROGRAM [unittest options].

The variants are parameters of broadcasts/ and claims/. PARLEY_GENERATED_PROTOCOLS gives the seeds, as in 0:500.
"""

import collections
import json
import os
import random
import shlex
import shutil
import sys
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS), str(TESTS / "cli/python"), str(TESTS.parent / "python")]
from python_case import PARLEY, Case
from real_runs import Automaton
from sample_size import only_whole, small_or_whole

SOURCE = Path(__file__).resolve().parent / "broadcasts"
LINES = (SOURCE / "broadcasts.hpp").read_text().splitlines()
SEEDS = range(*map(int, os.environ.get("PARLEY_GENERATED_PROTOCOLS", small_or_whole("0:0", "0:500")).split(":")))
IS_WHOLE = small_or_whole(False, True)

STYLES = ["first_vote", "last_vote", "by_bit", "by_value", "list", "missing", "split"]
ONE_STAGE = ["agreement", "integrity", "validity"]
FOLLOWED = ["ignores_one", "two_ignores_sender", "low_ids_flip", "waits_for_echo", "delivers_two", "delivers_seven"]
FOLLOWED += ["delivers_behind_bound", "trusts_sender", "stops_after_delivery", "delivers_by_chance"]
FOLLOWED += ["delivers_at_timeout", "replies_to_sender", "forgets_all", "throws"]
SINGLED_OUT = [("delivers_seven", 7), ("delivers_behind_bound", 8), ("delivers_before_ten", 9), ("delivers_largest", 2**64 - 1)]
SINGLED_OUT += [("delivers_in_range", 4)]  # 40 or 41
NEED_SEVERAL = ["delivers_unlike_echo", "delivers_after_three", "delivers_fifth_value"]
COMPUTED = {"residue_of_value": "value % 4", "divided_claim": "value / 20", "high_bit_of_value": "0x10000U"}
# Each slip, with the advice and a part of the line that the note must name.
NOT_FOLLOWED = {
    "remainder_of_id": ("an id is ordered or computed with", "from.value % 7"),
    "id_five": ("singles out process 5", "ProcessId{5}"),
    "order_of_ids": ("an id is ordered", "from < context.self()"),
    "keeps_id": ("an id is kept outside a tally", "> last;"),
    "plain_t": ("becomes a built-in number", "static_cast<int>(config.t)"),
    "real_t": ("becomes a built-in number", "config.t / 2.0"),
    "square_of_t": ("must be linear", "config.t * config.t"),
    "wraps": ("wrap around", "1 - config.t"),
    "overflows": ("may overflow", "0x80000000U"),
    "loop_over_set": ("ProcessSet is looped over", "for_each"),
    "loop_over_table": ("PerProcess is looped over", "vote : state.echoes.said"),
    "loop_to_n": ("a loop runs up to n", "id < config.n"),
    "keeps_count": ("the size of a tally is kept", "Count kept"),
    "claimed_count": ("an integer from a message meets n", "value > config.n"),
    "reads_clock": ("clocks are not followed", "context.now()"),
}
# What comes before the starter's Protocol, a condition under which it then delivers at once, and the advice.
UNSEEN = [
    ("", "*reinterpret_cast<const std::uint32_t*>(&config.t) == 2", "`reinterpret_cast` could get at the bytes"),
    ("", "*(const std::uint32_t*)&from == 5", "a cast in the style of C"),
    ("", "std::bit_cast<std::uint32_t>(from) == 5", "does not compile with symbolic counts"),
    ("", "hash64(from) % 7 == 0 && config.t > 1", "does not compile with symbolic counts"),
    ("", "to_text(config.t) == \"2\"", "`text_of` lies outside"),
    ("", "std::is_integral_v<decltype(config.t)> && config.t > 1", "`is_integral_v` could tell"),
    ("", "std::rand() % 9 == 0 && config.t > 1", "`rand` lies outside"),
    ("bool big(std::uint32_t t) { return t > 1; }\nbool big(auto) { return false; }", "big(config.t)", "another overload"),
    ("", "(config.t > 1 ? config.n : 0) > 1", "give both sides of ?:"),
    ("", "std::format(\"{}\", value) == \"77\"", "`std::format` is not followed"),
    ("", "static_cast<long double>(value) == 77", "`long double` are not seen"),
    ("inline Count add(ProcessSet& set, ProcessId id) { set.insert(id); return set.size(); }", "ProcessSet set; add(set, from) == set.size()", "`add` may change"),
    ("struct Add { ProcessSet set; Count operator()(ProcessId id) { set.insert(id); return set.size(); } };", "std::array<Add, 2> adds; adds[0].set.size() < adds[0](from)", "`adds` may change"),
    ("inline std::uint32_t cached = 0;", "cached > 1", "`cached` is a global"),
]

CLAIMS = SOURCE.with_name("claims")


def claims_to_leader(*values):
    return [f"send p10 -> p0 Claim{{value: {value}}}" for value in values]


def claims_to_each(values):
    return [f"send p10 -> p{who} Claim{{value: {value}}}" for who, value in enumerate(values)]


# Each flawed way of claims.hpp, with the steps in which one Byzantine process of eleven shows its flaw.
UNSAFE_WAYS = {
    "after_own_message": ["run", *claims_to_leader(77)],
    "after_timer": ["send p10 -> p0 Next{}", "fire p0", *claims_to_leader(77)],
    "after_four_values": claims_to_leader(0, 1, 2, 123456789),
    "in_table": claims_to_leader(5),
    "in_mask": claims_to_leader(10),
    "in_classes": claims_to_leader(2),
    "by_difference": claims_to_leader(20, 120),
    "in_clamp": claims_to_leader(2),
    "by_remainder": claims_to_leader(4),
    "flag_below_bound": claims_to_leader(4096),
    "in_monitor": claims_to_each([0, 77]),
    "counts_in_monitor": claims_to_each(range(4)),
    "counts_slots": claims_to_leader(*range(7)),
    "fills_array": claims_to_leader(*range(7)),
    "fills_table": claims_to_leader(*range(10)),
    "fills_table_on_repeat": claims_to_leader(*sorted(2 * list(range(10)))),
    "fills_table_later": claims_to_leader(0, *range(10)),
    "fills_table_downwards": claims_to_leader(*range(10, 0, -1)),
    "evicts": claims_to_leader(*range(10), 0),
    "counts_in_batches": claims_to_leader(*range(10)),
    "counts_in_clamp": claims_to_leader(*range(201)),
    "counts_outputs": claims_to_leader(*range(5)),
    "counts_timers": claims_to_leader(*range(5)) + ["fire p0"] * 5,
}
UNSAFE_WAYS |= dict.fromkeys(["equal_arrays", "real_number", "for_leader"], claims_to_leader(77))
UNSAFE_WAYS |= dict.fromkeys(["among_bytes", "in_text", "equal_texts", "in_hash_set", "in_flat_set", "in_bitset"], claims_to_leader(77))
UNSAFE_WAYS |= dict.fromkeys(["overflows", "turns_negative"], claims_to_leader(2**64 - 1))
UNSAFE_WAYS |= dict.fromkeys(
    ["counts_in_count", "counts_up_to_limit", "counts_in_helper", "counts_in_switch", "adds_tallies"], claims_to_leader(*range(9))
)
STUCK_WAYS = dict.fromkeys(["no_matches", "no_share", "none_in_pairs", "all_dissent"], claims_to_each(range(10)))


def generated(seed):
    """The parameters of a protocol, and whether it stands Byzantine processes."""
    rng = random.Random(seed)

    def either(right, wrong, odds):
        return rng.choice(wrong if rng.random() < odds else right)

    def stage():
        slips = either([FOLLOWED], [sorted(NOT_FOLLOWED)], 0.25)
        return {"style": either(styles, ["repeated"], 0.05), "slip": either(["none"], slips, 0.2)}

    is_byzantine, has_readies = either([True], [False], 0.15), either([False], [True], 1 / 3)
    # Two stages with a map or a list take minutes.
    styles = [style for style in STYLES if not has_readies or style not in ("by_value", "list")]
    wrong_quorums = ["half_of_n_and_t", "all_but_t_and_one", "over_all_but_t", "exactly_all_but_t", "majority"]
    return is_byzantine, {
        "resilience": 3 if is_byzantine else rng.choice([2, 3]),
        "has_readies": has_readies,
        "echoes": stage(),
        "readies": stage(),
        "echo_quorum": either(["over_half_of_n_and_t", "doubled", "all_but_t"], [*wrong_quorums, "over_two_t", "three"], 0.3),
        "amplify": either(["over_t"], ["t", "two", "over_t_and_one"], 0.15),
        "accept": either(["over_two_t", "all_but_t"], ["two_t", "over_t"], 0.15),
        "echoes_anybody": either([False], [True], 0.04),
        "echoes_again": either([False], [True], 0.04),
        "delivers_again": either([False], [True], 0.04),
    }


class Cpp(Case):
    def verify(self, status, *texts, source=SOURCE, properties=None, seconds=600, **parameters):
        parameters = {"has_readies": False} | parameters
        properties = properties or ONE_STAGE + ["totality"] * parameters["has_readies"]
        self.experiment = {"protocol": "broadcasts", "n": 4, "t": 1, "parameters": parameters, "properties": properties}
        options = [f"--set=parameters={json.dumps(parameters)}", *(f"--spec={name}" for name in properties)]
        verdicts = self.parley(status, shlex.join(["verify", str(source), f"--timeout={seconds}", *options]), *texts)
        self.assertNotRegex(self.said, "automaton lacks|ordinary one differ")  # the runs after a proof must not cover up for it
        return verdicts

    def notes(self):
        return {one["property"]: one.get("note", "") for one in self.result["verdicts"]}

    def test_every_style_of_tally_is_proved(self):
        for style in small_or_whole(["first_vote", "by_value", "missing"], STYLES):
            with self.subTest(style):
                self.verify(0, "holds (proved)", "every t >= 1 and n > 3t", "up to a million", echoes={"style": style})
                self.assertRegex(self.notes()["agreement"], "with the integers 0, 1, 2; a flaw in how a table [^;]*$")  # of the slips

    def test_a_flaw_that_needs_several_unlisted_integers_is_found(self):
        self.verify(0, "0, 1, 2, 3", properties=["agreement"], echoes={"slip": "ignores_small"})
        self.verify(1, properties=["agreement"], echoes={"slip": "ignores_small"}, echo_quorum="over_two_t")
        for slip in small_or_whole(["delivers_unlike_echo"], NEED_SEVERAL):
            with self.subTest(slip):
                self.verify(1, "by a run of the code at n = 7", properties=["agreement"], echoes={"slip": slip})

    def test_code_that_counts_different_integers_is_unknown(self):
        for slip in ["more_values_than_t", "delivers_twentieth_value"]:
            with self.subTest(slip):
                self.verify(3, "counts the different integers", properties=["agreement"], echoes={"slip": slip})

    @only_whole
    def test_progress_does_not_follow_from_the_number_of_listed_integers(self):
        """With n > 4t, one of three values has t + 1 echoes of correct processes, but none of four need have."""
        self.run_words(0, [PARLEY, "new", "demo"])
        self.edit("demo/demo.hpp", "(config.n + config.t) / 2 + 1", "config.t + 1")
        self.edit("demo/demo.hpp", "config.t, 3)", "config.t, 5)")
        self.edit("demo/demo.hpp", "  context.broadcast(Echo{value});", "  context.broadcast(Echo{value});\n    context.emit({value, true});")
        self.edit("demo/properties.hpp", "  Value value = 0;", "  Value value = 0;\n  bool is_echo = false;")
        self.edit("demo/properties.hpp", "    if (!first)", "    if (output.is_echo) return void(silent.erase(who));\n    if (!first)")
        self.edit("demo/properties.hpp", "  PropertySet violations;", "  ProcessSet silent;\n  PropertySet violations;")
        self.edit("demo/properties.hpp", "sent && !waiting.empty()", "silent.empty() && !waiting.empty()")
        self.edit("demo/demo.hpp", "properties.waiting =", "properties.silent = properties.waiting =")
        self.assertNotEqual(self.parley((1, 3), "verify demo --spec validity --set n=6")["validity"], "holds")

    def verify_way(self, status, way, name="safety", source=CLAIMS):
        verdict = self.parley(status, f"verify '{source}' --spec {name} --set n=6 --set parameters/way={way} --timeout 600")[name]
        self.assertNotRegex(self.said, "automaton lacks|ordinary one differ")
        return verdict

    def show_flaw(self, way, steps, name="safety", source=CLAIMS):
        head = ["set protocol=claims", "set n=11", "set t=2", f"set parameters/way={way}", f'set properties=["{name}"]']
        self.write("flaw.scenario", "\n".join([*head, "byzantine p10", *steps, ""]))
        self.parley(1, f"test flaw.scenario --source '{source}'", "violated")

    def test_no_flaw_is_proved_that_needs_other_integers(self):
        sample = ["after_own_message", "in_table", "in_classes", "in_clamp", "by_difference", "by_remainder", "flag_below_bound", "in_text", "fills_table", "fills_table_on_repeat", "evicts", "overflows", "counts_in_helper", "counts_in_monitor", "adds_tallies", "no_matches"]
        for way in small_or_whole(sample, UNSAFE_WAYS | STUCK_WAYS):
            with self.subTest(way):
                name = "progress" if way in STUCK_WAYS else "safety"
                self.assertNotEqual(self.verify_way((1, 3), way, name), "holds")
                if IS_WHOLE:
                    self.show_flaw(way, (UNSAFE_WAYS | STUCK_WAYS)[way], name)

    def test_code_that_only_keeps_integers_is_proved(self):
        for way in ["keeps_set", "checks_index", "searches_list", "sorts_list", "adds_first_votes"]:
            with self.subTest(way):
                self.verify_way(0, way)
                self.assertNotIn("needs more integers", self.said)
                self.assertIn("a table or a mask treats other integers", self.said)  # those of the other ways

    def test_the_verdict_says_if_the_choice_of_integers_is_in_doubt(self):
        for way in small_or_whole(["keeps_largest", "keeps_by_round"], ["keeps_largest", "keeps_by_round", "after_many_steps"]):
            with self.subTest(way):
                self.verify_way(0, way)
                self.assertIn("a flaw that needs more integers may be missed", self.notes()["safety"])

    @only_whole
    def test_a_negative_index_is_covered(self):
        signed = shutil.copytree(CLAIMS, self.folder / "signed")
        self.edit("signed/claims.hpp", "Value = std::uint64_t", "Value = std::int32_t")
        self.assertNotEqual(self.verify_way(1, "as_index", source=signed), "holds")
        self.show_flaw("as_index", claims_to_leader(-1), source=signed)
        self.verify_way(0, "checks_index", source=signed)

    def test_a_high_id_in_the_parameters_does_not_raise_the_resilience(self):
        self.parley((0, 3), f"verify '{SOURCE}' --spec integrity --set n=50 --set t=16 --set parameters/has_readies=false --set parameters/sender=49", "n > 3t")

    def test_a_flaw_beyond_the_smallest_size_is_shown_by_a_run_of_the_code(self):
        self.verify(1, "by a run of the code at n = 5, t = 1", properties=["agreement"], echo_quorum="over_two_t")
        self.parley(1, f"test out/verify-agreement-counterexample.scenario --source '{SOURCE}'")
        self.assertIn("context.emit(Output{value})", (self.folder / "out/verify-broadcasts.html").read_text())

    def test_an_integer_that_the_code_singles_out_is_covered(self):
        for slip, value in small_or_whole([("delivers_seven", 7)], SINGLED_OUT):
            with self.subTest(slip):
                self.verify(1, properties=["integrity"], echoes={"style": "by_bit", "slip": slip})
                self.assertIn(f"value: {value}", (self.folder / "out/verify-integrity-counterexample.scenario").read_text())

    def test_a_tally_is_not_followed_after_a_move(self):
        verdicts = self.verify((1, 3), properties=["integrity"], echoes={"style": "by_bit", "slip": "uses_moved_set"})
        self.assertNotEqual(verdicts["integrity"], "holds")

    def test_what_is_not_followed_is_never_proved_and_the_note_names_its_line(self):
        for slip in small_or_whole(["remainder_of_id", "plain_t", "keeps_id"], NOT_FOLLOWED):
            with self.subTest(slip):
                advice, code = NOT_FOLLOWED[slip]
                verdicts = self.verify((1, 3), properties=["integrity", "agreement"], echoes={"style": "by_bit", "slip": slip})
                self.assertNotIn("holds", verdicts.values())
                line = next(number for number, text in enumerate(LINES, 1) if code in text)
                for name in (name for name, verdict in verdicts.items() if verdict == "unknown"):
                    self.assertRegex(self.notes()[name], f"broadcasts.hpp:{line}: .*{advice}")

    def test_a_number_that_is_computed_from_a_message_may_not_meet_n(self):
        self.verify(3, "an integer from a message meets n", properties=["integrity"], echoes={"style": "by_bit", "slip": "doubled_claim"})

    def test_a_number_that_is_computed_from_a_message_is_not_followed(self):
        for slip in small_or_whole(["residue_of_value", "divided_claim"], COMPUTED):
            with self.subTest(slip):
                line = next(number for number, text in enumerate(LINES, 1) if COMPUTED[slip] in text)
                self.verify(3, properties=["integrity"], echoes={"style": "by_bit", "slip": slip})
                self.assertRegex(self.notes()["integrity"], f"broadcasts.hpp:{line}: an integer from a message")
        if IS_WHOLE:
            self.verify(3, "more than 6 integers", properties=["integrity"], echoes={"style": "by_bit", "slip": "low_byte_of_value"})

    @only_whole
    def test_what_gets_past_the_symbolic_types_is_unknown(self):
        self.run_words(0, [PARLEY, "new", "demo"])
        starter = (self.folder / "demo/demo.hpp").read_text().replace("#include <optional>", "#include <format>\n#include <optional>")
        for before, condition, advice in UNSEEN:
            with self.subTest(condition):
                self.write("demo/demo.hpp", starter)
                self.edit("demo/demo.hpp", "struct Protocol {", before + "\nstruct Protocol {")
                self.edit("demo/demo.hpp", "    if (state.echoes[from]) return;", f"    if ({condition}) context.emit({{value}});\n" "    if (state.echoes[from]) return;")
                self.assertEqual(set(self.parley(3, "verify demo", advice).values()), {"unknown"})
        self.write("demo/demo.hpp", starter.replace("Count n", "std::uint32_t n"))
        self.parley(3, "verify demo", "declare both n and t as Count")

    @only_whole
    def test_a_division_by_zero_is_seen_although_its_quotient_is_dropped(self):
        self.run_words(0, [PARLEY, "new", "demo"])
        first = "    if (state.echoes[from]) return;"
        self.edit("demo/demo.hpp", first, '    context.log("{}", 1000 / (config.value - value + 700));\n' + first)
        self.assertNotIn("holds", self.parley((1, 3), "verify demo").values())

    @only_whole
    def test_synchronous_rounds_are_refused(self):
        self.run_words(0, [PARLEY, "new", "demo"])
        name = "  static constexpr std::string_view kName"
        self.edit("demo/demo.hpp", name, "  static constexpr bool kSynchronous = true;\n" + name)
        self.parley(2, "verify demo", "without synchronous rounds")

    @only_whole
    def test_a_standard_monitor_with_a_loop_and_a_threshold_in_the_state(self):
        line = f"verify '{SOURCE.with_name('unanimous')}' --set parameters/"
        self.parley(0, line + "extra=0", "n > 2t", "the integers -1, 0, 1 in messages")
        self.assertEqual(self.parley(1, line + "extra=1"), {"agreement": "holds", "validity": "holds", "termination": "violated"})
        self.assertEqual(self.parley(1, line + "least=2", "at n = 5, t = 2")["validity"], "violated")

    @only_whole
    def test_a_standard_monitor_with_durable_state(self):
        shutil.copytree(SOURCE.with_name("logged"), self.folder / "logged")
        line = "verify logged --spec agreement --spec integrity --spec validity --set parameters/"
        self.parley(0, line + "least=0", "up to t servers Byzantine")
        self.assertEqual(self.parley(1, line + "least=2")["agreement"], "violated")
        self.assertNotEqual(self.parley((1, 3), line + "moves_log=true")["agreement"], "holds")
        self.assertNotRegex(self.said, "automaton lacks|ordinary one differ")
        self.assertNotEqual(self.parley((1, 3), line + "least=2 --set parameters/names_correct=false")["agreement"], "holds")
        self.edit("logged/logged.hpp", "kStandsLiars = true", "kStandsLiars = false")
        self.parley(0, line + "least=0", "up to t crashes")
        self.parley(0, "verify logged --spec agreement --set parameters/names_correct=false")
        self.assertEqual(self.parley(1, line + "least=4")["validity"], "violated")

    def search_for_violation(self, source, proved, is_byzantine):
        resilience = self.experiment["parameters"]["resilience"]
        faults = "--set explore/faulty=1" if is_byzantine else ""  # by default, a second search has crashes
        searches = [("explore", 1, f"--partial-order --max-states 3000 {faults}")]
        for verb, t, options in [*searches, ("attack", 1, "--budget 200"), ("attack", 2, "--budget 50")]:
            self.write("e.json", self.experiment | {"n": resilience * t + 1, "t": t, "properties": proved})
            verdicts = self.parley((0, 1, 3), f"{verb} e.json --source '{source}' {options}")
            self.assertNotIn("violated", verdicts.values(), self.said)

    def count_moves_of_a_run(self, source, automaton, t, seed, is_byzantine):
        """Each step of a simulated run must be one of the automaton."""
        n, faulty = 3 * t + 1 + seed % 2, random.Random(seed).sample(range(3 * t + 1), t if is_byzantine else 0)
        self.write("e.json", self.experiment | {
            "n": n,
            "t": t,
            "network": {"scheduler": "events", "latency": {"type": "uniform", "min": 1, "max": 20}},
            "faults": {"byzantine": [{"process": who, "strategies": [{"type": "equivocate"}]} for who in faulty]},
        })
        for old in (self.folder / "run").glob("*.trace.jsonl"):
            old.unlink()
        self.parley((0, 1, 3), f"simulate e.json --source '{source}' --runs 1 --seed {seed} --out run")
        steps = [json.loads(line) for line in min((self.folder / "run").glob("*.trace.jsonl")).read_text().splitlines()]
        states, sent, outputs, moves = {}, collections.defaultdict(set), collections.defaultdict(list), 0
        for who in set(range(n)) - set(faulty):
            role = (f"p{who}" if who in automaton.names else "a process") + ", before its start"
            states[who] = {(at, frozenset()) for at, one in automaton.locations.items() if one[0] == role}
        parameters = automaton.parameters(n, t, faulty)
        for step in (step for step in steps if step.get("process") in states):
            who = step["process"]
            sent[who] |= {send["text"] for send in step.get("sends", ())}
            for output in step.get("outputs", ()):
                outputs[who] += [output] * (outputs[who].count(output) < 2)
            shared = collections.Counter(name for one in states.values() for name in min(one, key=lambda state: state[0])[1])
            values, before = collections.defaultdict(int, {**shared, **parameters}), states[who]
            states[who] = automaton.after(before, values, sent[who], outputs[who])
            self.assertTrue(states[who], f"p{who} of {n} cannot get from {before} to {sent[who]} and {outputs[who]}")
            moves += not before & states[who]
        return moves

    @unittest.skipUnless(SEEDS, "not in the sample")
    def test_nothing_is_proved_that_another_engine_refutes(self):
        crashing = shutil.copytree(SOURCE, self.folder / "crashing")
        self.edit("crashing/broadcasts.hpp", "kStandsLiars = true", "kStandsLiars = false")
        seen = collections.Counter()
        for seed in SEEDS:
            is_byzantine, parameters = generated(seed)
            source = SOURCE if is_byzantine else crashing
            with self.subTest(seed=seed, parameters=parameters):
                (model := self.folder / "out/verify-broadcasts.ta").unlink(missing_ok=True)
                verdicts = self.verify((0, 1, 3), source=source, seconds=30, **parameters)
                self.assertNotIn("automaton lacks", self.said)
                seen[self.result["verdict"]] += 1
                # Its locations do not say all that was sent, so no run can be laid beside it.
                is_condensed = "local_states" in self.result["metrics"]
                seen.update(f"property {one}" for one in verdicts.values())
                notes = {note for name, note in self.notes().items() if verdicts[name] == "unknown"}
                print(seed, self.result["verdict"], round(self.result["seconds"], 1), *notes, flush=True)
                if proved := [name for name, verdict in verdicts.items() if verdict == "holds"]:
                    self.search_for_violation(source, proved, is_byzantine)
                if model.exists() and not is_condensed and "handlers_return" not in (text := model.read_text()):
                    seen["moves"] += self.count_moves_of_a_run(source, Automaton(text), 1 + seed % 3 // 2, seed, is_byzantine)
        print(dict(seen))
        self.assertTrue(seen["property holds"] and seen["property violated"] and seen["moves"], seen)


if __name__ == "__main__":
    unittest.main(verbosity=2)
