"""How builds and tests share the machine: cmake/Tests.cmake in a small project, tools/in_fixed_folder.sh and
tools/memory.sh."""

import os
import subprocess
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROJECT = """
cmake_minimum_required(VERSION 4.4)
project(mock NONE)
enable_testing()
include(cmake/Parley.cmake)
include(cmake/Tests.cmake)
foreach(name plain1 plain2 plain3 clock1 clock2 sleeper1 sleeper2 alone)
  parley_add_test(${name} COMMAND bash ${PROJECT_SOURCE_DIR}/test.sh ${name} NEEDS none)
endforeach()
parley_schedule_tests(ALONE alone REAL_TIME clock. ASLEEP sleeper.)
"""
# A test stays until $TOGETHER have started, so the overlap does not depend on the machine's speed.
TEST = """
echo "start $1 $(nice)" >>events
while sleep 0.1; (($(grep -c start events) < TOGETHER)); do ((SECONDS < 60)) || exit 1; done
echo "end $1 0" >>events
"""
SHARES = '{"version": {"major": 1, "minor": 0}, "local": [{"share": [{"id": "0", "slots": 2}]}]}'


class Scheduling(unittest.TestCase):
    def run_tests(self, pattern, together, has_shares=True):
        """Returns the most tests that ran at once in four slots, and by how much each test was nicer."""
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name in ("cmake", "tools"):
            (folder / name).symlink_to(ROOT / name)
        (folder / "CMakeLists.txt").write_text(PROJECT)
        (folder / "test.sh").write_text(TEST)
        environment = {"PATH": os.environ["PATH"], "TOGETHER": str(together)}
        (folder / "shares.json").write_text(SHARES)
        shares = f"--resource-spec-file {folder}/shares.json" if has_shares else ""
        for command in ("cmake -B build -G Ninja", f"ctest --test-dir build -j4 -R {pattern} {shares}"):
            subprocess.run(command.split(), cwd=folder, env=environment, check=True)
        running, most, nicer = 0, 0, {}
        for event, name, niceness in map(str.split, (folder / "build/events").read_text().splitlines()):
            running += 1 if event == "start" else -1
            most = max(most, running)
            nicer.setdefault(name, int(niceness) - os.nice(0))
        return most, nicer

    def test_real_time_tests_take_turns(self):
        self.assertEqual(self.run_tests("clock", 1), (1, {"clock1": 0, "clock2": 0}))

    def test_other_tests_fill_their_shares_and_yield_to_a_real_time_test(self):
        yielding = dict.fromkeys(("plain1", "plain2", "plain3"), min(5, 19 - os.nice(0)))
        self.assertEqual(self.run_tests("clock1|plain", 3), (3, {"clock1": 0} | yielding))

    def test_sleepers_take_turns_and_need_no_share(self):
        self.assertEqual(self.run_tests("sleeper", 1)[0], 1)
        self.assertEqual(self.run_tests("clock1|sleeper1|plain[12]", 4)[0], 4)

    def test_nothing_runs_beside_a_test_that_runs_alone(self):
        for other in ("plain1", "clock1"):
            most, nicer = self.run_tests(f"alone|{other}", 1)
            self.assertEqual((most, list(nicer), nicer["alone"]), (1, ["alone", other], 0))

    def test_without_shares_every_test_keeps_its_priority(self):
        self.assertEqual(self.run_tests("plain", 3, has_shares=False), (3, {"plain1": 0, "plain2": 0, "plain3": 0}))


class FixedFolder(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        self.words = [ROOT / "tools/in_fixed_folder.sh", self.folder / "fixed"]

    def run_in(self, clone, *words):
        (self.folder / clone / "build").mkdir(parents=True)
        for name in (clone, "build/stale"):
            (self.folder / clone / name).touch()
        done = subprocess.run([*self.words, *words], cwd=self.folder / clone, capture_output=True, text=True, check=False)
        return done.returncode, done.stdout.split()

    def test_only_the_caches_outlast_a_run(self):
        self.assertEqual(self.run_in("one", "sh", "-c", "touch left build/left build/cache/kept; exit 7")[0], 7)
        self.assertEqual(
            self.run_in("two", "sh", "-c", "pwd; find -L . -type f | sort"),
            (0, [f"{self.folder}/fixed/checkout", "./build/cache/kept", "./two"]),
        )

    def test_a_second_run_at_once_stays_where_it_is(self):
        self.assertEqual(self.run_in("one", "env", "-C", self.folder, *self.words, "pwd"), (0, [str(self.folder)]))


class Memory(unittest.TestCase):
    def test_a_containers_limit_counts_if_it_is_less(self):
        within = ["unshare", "--map-root-user", "--mount"]
        if subprocess.run([*within, "mount", "--version"], check=False).returncode != 0:
            self.skipTest("needs user namespaces and mount")
        machine = int(Path("/proc/meminfo").read_text().split()[1]) >> 10
        script = 'mount -t tmpfs none /sys/fs && mkdir -p /sys/fs/cgroup/memory && echo $2 >/sys/fs/cgroup/$1 && "$0"'
        for file, limit, expected in (
            ("memory.max", 100 << 20, 100),
            ("memory.max", "max", machine),
            ("memory/memory.limit_in_bytes", 200 << 20, 200),
            ("memory/memory.limit_in_bytes", 2**63 - 4096, machine),
        ):
            words = [*within, "sh", "-c", script, ROOT / "tools/memory.sh", file, str(limit)]
            self.assertEqual(int(subprocess.check_output(words)), expected)


unittest.main(verbosity=2)
