"""The kit for C and C++: each planted mistake is found, its correction is quiet, and no other call passes unseen."""

import shutil
import subprocess
import sys
import unittest
from functools import partial
from pathlib import Path

from planted_kinds import PlantedKinds, place_in
from python_case import HERE, PARLEY, Case

sys.path.append(str(Path(__file__).resolve().parents[2]))
from fixed_folder import fixed_folder

place_of = partial(place_in, "cpp_kit")


class Cpp(PlantedKinds, Case):
    protocol, n, program = "probe", 1, "probe"

    @classmethod
    def setUpClass(cls):
        folder = fixed_folder(PARLEY, "cpp_kit")
        configure = ["cmake", "-B", "build", "-G", "Ninja"]  # other tests take the default generator
        for words in ([PARLEY, "new", "probe.cpp"], ["cp", "-r", f"{HERE}/cpp_kit/.", "."], configure):
            subprocess.run(words, cwd=folder, check=True, stdout=subprocess.DEVNULL)
        subprocess.run(["cmake", "--build", "build"], cwd=folder, check=True, stdout=subprocess.DEVNULL)
        cls.programs = folder / "build/adapters"
        (cls.programs / "written").symlink_to("probe")
        for name in ("kernel", "logged"):
            (cls.programs / name).symlink_to("files")
        for name in ("apart", "misspelt"):
            (cls.programs / name).symlink_to("machine")

    def path_of(self, program):
        return self.programs / program

    def test_threads_take_any_order(self):
        held = "held at " + place_of("probe.cc", "held here")
        no_restart = {"crashes": 0}  # which would also lose the vote
        self.finds("agreement", "check_then_vote", held, n=3, properties=["agreement"], attack=no_restart)
        self.finds("handlers_return", "lock_order", "a deadlock")

    def test_a_stall_names_its_blocked_thread(self):
        blocked = f"blocked from here on, a thread at {place_of('probe.cc', 'waits for ever')}"
        self.finds("termination", "lost_signal", blocked, "cause: termination: blocked at")

    def test_a_view_respects_locks(self):
        self.finds("equal", "two_counters")

    def test_every_wait_takes_its_time(self):
        self.assertIn("value: 11111}", self.simulated("clocks"))
        self.run_kind(0, "clocks", attack={"crashes": 0})  # after a restart it would measure, and decide, again

    def test_every_primitive_works_in_every_schedule(self):
        self.assertIn("value: 1324}", self.simulated("primitives"))  # with a thread that spins
        self.run_kind(0, "primitives", fixed=True, n=2)
        self.run_kind(0, "primitives", fixed=True, n=2, program="sanitized", verb="attack --budget 5")

    def test_randomness_is_drawn(self):
        for kind in ("random_device", "rand"):
            self.assertEqual(self.run_kind(1, kind, n=2)["agreement"], "violated")

    def test_threads_switch_after_an_unlock_and_at_locks_of_c11(self):
        self.finds("handlers_return", "after_unlock", "out of order", program="machine")
        self.finds("handlers_return", "c11_lock", "two votes", program="machine")
        self.assertIn("value: 133}", self.simulated("c11_primitives", program="machine"))
        self.run_kind(0, "c11_primitives", program="machine")

    def test_a_thread_that_a_long_handler_wakes_can_be_held(self):
        # Two lucky holds in a row also show it, but only after about 1,500 runs.
        held = "held at " + place_of("machine.cc", "held here")
        self.run_kind(1, "woken_late", "changed meanwhile", held, program="machine", verb="attack --budget 400")
        self.run_kind(0, "woken_late", fixed=True, program="machine", verb="attack --budget 400")

    def test_a_thread_may_spin_until_a_later_step(self):
        for kind in ("spins", "spins_with_lock", "spins_on_clock", "view_spins"):
            self.run_kind(0, kind, program="machine", verb="attack --budget 2")

    def test_a_deadline_is_of_one_clock(self):
        self.finds("termination", "wrong_clock", program="machine")

    def test_nodes_draw_alike_only_from_equal_seeds(self):
        self.run_kind(0, "srand", fixed=True, n=2, program="machine")
        for kind in ("srand", "clock_seed", "pid_seed", "urandom"):
            verdicts = self.run_kind(1, kind, n=2, program="machine", verb="simulate --runs 1")
            self.assertEqual(verdicts["agreement"], "violated", kind)

    def test_each_node_has_its_own_copy_of_named_globals(self):
        self.run_kind(2, "counted", "gave another result when it ran again", n=2, program="machine")
        self.run_kind(0, "counted", n=2, program="apart")
        self.assertEqual(self.run_kind(1, "static_engine", n=2, program="apart")["agreement"], "violated")
        self.run_kind(2, "counted", "so_far, which is no global", program="misspelt")

    def test_a_step_that_differs_names_the_changed_globals(self):
        for kind, program, name in (
            ("counted", "machine", "calls_so_far"),
            ("static_engine", "machine", "engine"),  # and none that was only initialised
            ("global", "sanitized", "global"),
        ):
            self.run_kind(2, kind, f"Protocol::node_globals names them: {name}\n", n=2, program=program)

    def test_every_machine_looks_the_same(self):
        self.assertIn("value: 445}", self.simulated("machine", program="machine"))

    def test_a_rounded_parameter_keeps_the_later_ones(self):
        given = {"kind": "share", "fixed": False, "share": 0.1, "heights": 2}
        self.assertEqual(self.run_kind(1, "", program="machine", parameters=given)["termination"], "violated")

    def test_a_vote_must_be_verified_and_saved(self):
        self.finds("agreement", "unverified_vote", "posing_as", n=4, t=1, properties=["agreement"])
        self.finds("agreement", "forgets_vote", n=3, properties=["agreement"], attack={"crashes": 1})

    def test_a_power_cut_loses_what_was_not_synced(self):
        options = {"program": "files", "n": 3, "t": 1, "properties": ["agreement"], "attack": {"crashes": 2}}
        self.finds("agreement", "unsynced_data", "unsynced Write of vote.new", **options)
        self.finds("agreement", "unsynced_name", "unsynced Rename", **options)
        self.finds("agreement", "unflushed", **options)
        self.finds("handlers_return", "torn", "a torn record", **options)
        self.assertFalse((self.folder / "data").exists())

    def test_files_behave_as_the_kernels_and_stay_off_the_machine(self):
        self.assertRegex(self.simulated("as_the_kernel", program="kernel"), r"value: 2\d\d\d}")
        self.run_kind(2, "overwrites", "probe.json, which belongs to the machine", program="files")

    def test_each_node_writes_new_values(self):
        self.run_kind(0, "client", n=2, program="written", attack={"crashes": 3})

    def test_the_client_races_with_a_handler(self):
        self.finds("handlers_return", "steps_down", "a write while", program="written")

    def test_the_client_does_not_race_with_a_library_without_threads(self):
        self.run_kind(0, "client", n=2, program="logged", attack={"crashes": 3})

    def test_a_quorum_has_distinct_servers_and_one_statement(self):
        self.assertIn("value: 7}", self.simulated("quorum"))

    def test_values_arrive_whole(self):
        self.assertIn(
            r'small: -3, least: -9223372036854775808, most: 18446744073709551615, share: -1.5, colour: 1, text: \"é\", '
            "two: [7, 300], shape: Vote{value: 9}, by_id: {p2: none}, flags: [true]",
            self.simulated("values", n=2),
        )

    def test_protobuf_is_altered_by_field(self):
        self.assertIn(r"span: [5], leading_comments: \"why\", trailing_comments: none", self.simulated("protobuf", n=2))
        self.finds("handlers_return", "protobuf", "span: []", "the assertion", n=3, t=1, properties=["agreement"])

    def test_other_calls_are_refused_by_name(self):
        self.run_kind(2, "socket", "does not control socket", place_of("probe.cc", "a socket"))
        self.run_kind(2, "ofstream", "does not control std::basic_ofstream")
        self.assertFalse((self.folder / "written").exists())
        for kind in ("poll", "pthread_cancel", "system", "fork"):
            self.run_kind(2, kind, "does not control " + kind)
        self.run_kind(2, "global_thread", "a thread that belongs to no node")
        self.run_kind(2, "own_condition", "waits on a thread-local variable", program="machine")
        self.run_kind(2, "timed_view", "reads the clock")
        self.run_kind(2, "undeclared", "send expects", "Vote")
        self.run_kind(2, "global", "gave another result when it ran again")

    def test_a_failure_is_a_finding_with_its_line(self):
        self.run_kind(1, "throws", "std::out_of_range", place_of("probe.cc", "throws here"))
        self.run_kind(1, "null", "Segmentation fault", place_of("library.c", "// null"))
        self.run_kind(1, "exits", "ended its process with status 7")
        self.finds("handlers_return", "recurses", "Segmentation fault")
        texts = ("AddressSanitizer: heap-buffer-overflow", place_of("library.c", "out of bounds"))
        self.finds("handlers_return", "overflows", *texts, program="sanitized")

    def test_a_line_of_a_header_is_in_that_header(self):
        self.run_kind(1, "null_in_header", place_of("shelf.hpp", "null in a header"), program="machine")
        self.assertNotIn("No line coverage", self.said)

    @unittest.skipUnless(shutil.which("gdb"), "needs gdb")
    def test_a_finding_replays_under_gdb(self):
        self.run_kind(1, "null")
        trace = next(self.folder.glob("out/*counterexample.trace.jsonl"))
        self.run_words(0, [PARLEY, "replay", trace, "--source", self.source, "--break", "1"], input="continue\nbt\n")
        self.assertRegex(self.said, rf"(?s)SIGTRAP.*SIGSEGV.*{place_of('library.c', '// null')}")

    def test_a_copied_folder_is_configured_anew(self):
        self.run_words(0, [PARLEY, "new", "echo.cpp"])
        (self.folder / ".parley_build").mkdir()
        (self.folder / ".parley_build/CMakeCache.txt").write_text(f"CMAKE_CACHEFILE_DIR:INTERNAL={self.programs}\n")
        self.parley(0, "attack echo.cpp --budget 5")

    def test_coverage_names_the_lines_that_never_ran(self):
        self.run_kind(0, "overflows", "never reached: ", fixed=True)
        lines = self.result["unreached_lines"]["library.c"]
        self.assertTrue(lines)
        self.assertFalse({int(place_of("library.c", text).split(":")[1]) for text in ("int read_at", "calloc")} & set(lines))


unittest.main()
