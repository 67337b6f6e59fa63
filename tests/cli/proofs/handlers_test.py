"""`verify` on handlers in Python: handlers_test.py PROGRAM [unittest options]."""

import itertools
import json
import re
import sys
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parents[2]
sys.path += [str(TESTS), str(TESTS / "cli/python")]
from generated import STYLES, broadcast
from python_case import PARLEY, ROOT, Case
from sample_size import small_or_whole
from tiny import FLAWED, RIGHT, tiny
from variants import VARIANTS

HERE = Path(__file__).resolve().parent
STARTER = ROOT / "examples/python/starter/starter.py"
SAMPLE = ("bracha_durable", "bracha", "certified_small", "majority", "counter", "output_at_the_bounds", "length_of_a_generator", "sender == 5")
SAMPLE += ("last_of_a_range", "value_above_n", "constant_among_values", "arithmetic_in_a_range", "two_further_values")
SAMPLE += ("order_of_a_set", "counted_bits", "three_in_three_steps", "three_entries", "three_quorums")
SAMPLE += ("three_by_tuples", "count_of_a_kept_message", "member_under_another_key", "dict_grows_in_its_loop")
BEFORE_QUORUM = "        # Two quorums"

# Each line lets the starter deliver too early, in a way that a careless abstraction would not see.
HIDDEN_FLAWS = [
    ("type(self.n) is int and self.t > 1", "is inspected"),
    ("isinstance(sender, int) and self.t > 1", "is inspected"),
    ("str(self.t) == '2'", "str() is not followed"),
    ("[self.t] == list(map(int, [2])) and list(map(type, [self.t])) == [int]", "map() is not followed"),
    ("sender % 7 == 5", "an id is ordered"),
    ("sender in {5}", "an id is ordered"),
    ("sender == 5", "singles out process 5"),
    ("max(self.echoes) > 5", "looks at its ids"),
    ("self.t * self.t == 4", "must be linear"),
    ("self.t / 49 * 49 < self.t - 1 / 2**60 and self.t > 1", "may round"),
    ("self.t is self.t + 0 and self.t > 1", "`is` compares"),
]
# A monitor's fields, its step, and a property that three different outputs violate.
THREE_OUTPUTS = [
    ("seen: set[int]; k: int", "self.k += self.k < 3 and not any(one == output for one in self.seen); self.seen.add(output)", "self.k < 3"),
    ("said: dict[Id, int]", "self.said[who] = output", "len(self.said) < 3 or max(collections.Counter(self.said.values()).values()) > 1"),
]


def sampled(cases):
    """Each begins with its name."""
    return small_or_whole([case for case in cases if case[0] in SAMPLE], cases)


class Handlers(Case):
    def setUp(self):
        super().setUp()
        self.write("echo.py", STARTER.read_text())

    def deliver_early_if(self, condition):
        self.write("echo.py", STARTER.read_text())
        self.edit("echo.py", ">= quorum:", f">= (1 if {condition} else quorum):")

    def notes(self):
        return {one["property"]: one.get("note", "") for one in self.result["verdicts"]}

    def test_right_variants_are_proved_and_flawed_ones_refuted(self):
        for name, base, flaw, *edits in sampled(VARIANTS):
            with self.subTest(name):
                self.write("variant.py", (STARTER if base == "starter" else HERE / f"protocols/{base}.py").read_text())
                for old, new in zip(edits[::2], edits[1::2]):
                    self.edit("variant.py", old, new)
                only = " --spec agreement" if base == "locked" else ""
                verdicts = self.parley(1 if flaw else 0, "verify variant.py --timeout 600" + only)
                if flaw:
                    self.assertEqual(verdicts[flaw], "violated")
                    self.parley(1, f"test out/verify-{flaw}-counterexample.scenario --source variant.py --strict")
                else:
                    self.assertEqual(self.result["strength"], "proved")

    def test_every_style_of_tally_is_proved(self):
        for style, _ in sampled(STYLES.items()):
            with self.subTest(style):
                self.write("style.py", broadcast(style))
                self.parley(0, "verify style.py")

    def test_tiny_protocols_are_proved_only_if_they_are_right(self):
        for case in sampled(RIGHT + FLAWED):
            name, wanted, members, handler = case
            with self.subTest(name):
                self.write("tiny.py", tiny(members, handler))
                verdicts = self.parley(0 if case in RIGHT else (1, 3), f"verify tiny.py --spec {wanted}")
                self.assertEqual(verdicts[wanted] == "holds", case in RIGHT)
                self.assertLessEqual(set(verdicts), {wanted, "handlers_return"})
                if name != "length_of_a_generator":  # only the runs after a proof show it
                    self.assertNotIn("automaton lacks", self.said)

    def test_a_timer_that_is_set_again_without_end_is_not_relied_on(self):
        cases = list(itertools.product((True, False), (True, False), ("first_ping", "any_ping", "second_ping", "beat")))
        for is_byzantine, has_beats, extends in small_or_whole(cases[::3], cases):
            is_endless = has_beats if extends == "beat" else extends != "first_ping" and (is_byzantine or has_beats)
            with self.subTest(is_byzantine=is_byzantine, has_beats=has_beats, extends=extends):
                self.write("deadline.py", (HERE / "protocols/deadline.py").read_text())
                self.edit("deadline.py", "resilience = 3", f"resilience = 3\n    tolerates_byzantine = {is_byzantine}")
                given = json.dumps({"has_beats": has_beats, "extends": extends})
                self.parley((1, 3) if is_endless else 0, f"verify deadline.py --spec termination --set 'parameters={given}'")
                self.assertNotIn("automaton lacks", self.said)

    def test_ordered_links_are_named_as_ignored(self):
        self.parley(0, "verify echo.py --spec integrity --set network/fifo=true", "/network/fifo had no effect")

    def test_a_violation_has_the_smallest_size(self):
        self.edit("echo.py", "(self.n + self.t) // 2 + 1", "2 * self.t + 1")
        verdicts = self.parley(1, "verify echo.py")
        self.assertEqual(verdicts, {"agreement": "violated", "integrity": "holds", "validity": "holds"})
        self.assertIn("n = 5, t = 1", self.notes()["agreement"])
        self.parley(1, "replay out/verify-agreement-counterexample.trace.jsonl --source echo.py")

    def test_what_is_not_followed_is_never_proved(self):
        for condition, advice in sampled(HIDDEN_FLAWS):
            with self.subTest(condition):
                self.deliver_early_if(condition)
                self.parley((1, 3), "verify echo.py --spec validity")
                self.assertRegex(self.notes()["validity"], rf"^echo.py:37: .*{re.escape(advice)}")

    def test_a_line_that_no_run_reaches_hides_no_flaw(self):
        never = "if value == 1:\n    self.seen.add(sender)\nif len(self.seen) > self.t:\n    str(sender)\n"
        self.write("tiny.py", tiny("seen: set[Id]\non: bool", never + "bad = self.on and len(self.seen) > 4\nself.on |= value == 7"))
        self.assertEqual(self.parley(1, "verify tiny.py --spec quiet", "n = 16, t = 5")["quiet"], "violated")

    def test_a_caught_exception_hides_nothing(self):
        swallow = "        try:\n            [0, 1][self.t]\n        except BaseException:\n            self.emit(0)\n"
        self.edit("echo.py", BEFORE_QUORUM, swallow + BEFORE_QUORUM)
        self.assertNotIn("holds", self.parley(3, "verify echo.py", "`try`").values())

    def test_a_handler_that_throws_is_convicted(self):
        self.edit("echo.py", BEFORE_QUORUM, "        self.echoes[self.id]\n" + BEFORE_QUORUM)
        verdicts = self.parley(1, "verify echo.py", "KeyError")
        self.assertEqual(verdicts["handlers_return"], "violated")
        self.assertNotIn("holds", verdicts.values())

    def test_messages_get_the_integers_that_the_code_tests_for(self):
        self.deliver_early_if("echo.value == 77")
        self.assertEqual(self.parley(1, "verify echo.py", "the integers 0, 1, 2, 77")["agreement"], "violated")

    def test_progress_does_not_follow_from_the_few_integers_that_are_listed(self):
        # Among 5t + 1 echoes of up to five values, one has t + 1. A Byzantine sender can hand out more.
        self.write("echo.py", (HERE / "protocols/plurality.py").read_text())
        self.assertNotEqual(self.parley((1, 3), "verify echo.py --spec termination")["termination"], "holds")
        self.edit("echo.py", "if sender == 0 and", "if sender == 0 and 0 <= announce.value < 3 and")
        self.parley(0, "verify echo.py --spec termination")

    def test_integers_that_may_be_counted_are_refused_with_the_line_and_the_remedy(self):
        for name, code in [("counted_in_a_loop", "for _ in"), ("counted_timers", "set_timer")]:
            with self.subTest(name):
                self.write("tiny.py", text := tiny(*next(case[2:] for case in FLAWED if case[0] == name)))
                self.parley(3, "verify tiny.py --spec quiet")
                line = text[: text.index(code)].count("\n") + 1
                self.assertRegex(self.notes()["quiet"], rf"^tiny.py:{line}: .*several integers.*Literal")

    def test_a_monitor_may_count_processes(self):
        monitor = (
            "class Few(ConsistentBroadcast[int]):\n    @always\n    def few(self) -> bool:\n"
            "        return len(self.receivers) <= 5\n\nclass Broadcast("
        )
        self.edit("echo.py", "class Broadcast(", "from parley import always\n" + monitor)
        self.edit("echo.py", "monitor = ConsistentBroadcast[int]", "monitor = Few")
        self.parley(1, "verify echo.py --spec few", "n = 6")

    def test_a_monitor_may_need_more_integers_than_are_listed(self):
        once = "if value > 1 and not self.done:\n    self.done = True\n    self.emit(value)"
        for members, observe, holds in small_or_whole(THREE_OUTPUTS[:1], THREE_OUTPUTS):
            with self.subTest(observe):
                self.write("tiny.py", tiny("done: bool", once))
                self.edit("tiny.py", "heard: set[Id]\n", "heard: set[Id]\n    " + members + "\n")
                self.edit("tiny.py", "self.heard.add(who)", observe)
                self.edit("tiny.py", "return not self.heard", f"return self.t < 2 or {holds}")
                self.assertEqual(self.parley(1, "verify tiny.py --spec quiet")["quiet"], "violated")

    def test_code_that_cannot_run_is_refused(self):
        self.write("tiny.py", tiny("a: list[int]\nb: list[int]", "self.a = self.b = [0]"))
        self.parley(2, "verify tiny.py --spec quiet", "this list is shared")

    def test_a_property_that_was_not_asked_for_is_not_reported(self):
        self.write("tiny.py", tiny("", "str(sender)"))
        self.assertEqual(self.parley(3, "verify tiny.py --spec quiet"), {"quiet": "unknown"})

    def test_hidden_state_is_not_proved(self):
        self.edit("echo.py", "class Broadcast(", "seen = []\nclass Broadcast(")
        self.edit("echo.py", BEFORE_QUORUM, "        seen.append(0)\n" + BEFORE_QUORUM)
        self.parley(3, "verify echo.py", "hidden state")

    def test_the_scope_the_page_and_the_saved_automaton(self):
        self.parley(0, "verify echo.py --set parameters/value=7", "n > 3t", "the integers 0, 1, 2, 7", "not checked: delivery")
        page = (self.folder / "out/verify-echo.html").read_text()
        links = set(re.findall(r'href="#([\w-]+)"', page))
        self.assertIn("file0-line39", links)  # self.emit(value)
        self.assertLessEqual(links, set(re.findall(r'id="([\w-]+)"', page)))
        self.assertEqual(set(self.parley(0, "verify out/verify-echo.ta").values()), {"holds"})
        self.run_words(0, [PARLEY, "report", "out"])

    def test_options_that_do_not_apply_are_refused(self):
        self.parley(2, "verify echo.py --tightest", "the .ta file")
        self.parley(2, "verify echo.py --spec agrement", "expected one of agreement")


if __name__ == "__main__":
    unittest.main()
