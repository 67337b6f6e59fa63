"""tools/setup.sh on made-up systems. The package tools are mocks that record what they are asked to do."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

SOURCE = Path(__file__).resolve().parents[2]
REAL = ("bash", "sh", "sed", "awk", "grep", "env", "mkdir", "xargs", "cat", "rm", "cp", "id", "flock", "sort")
# Has every package but those in the file `absent`.
DPKG_QUERY = 'shift 3; for name; do grep -qxF "$name" absent || echo "installed $name"; done'
# The package `newer` conflicts with the user's `older`.
APT_GET = """
case "$*" in
  install*--simulate*newer*) echo "Remv older [1]" ;;
  install*--simulate*) ;;
  install*) echo "$*" >>installed ;;
  download*) : >"$2.deb" ;;
esac"""
CONDA = 'echo "$*" >>created; while [ "$1" != --prefix ]; do shift; done; mkdir -p "$2"'


class Setup(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "tools").mkdir()
        (self.folder / "bin").mkdir()
        for name in ("tools/setup.sh", "tools/tla_grammar.sh", "environment.yml"):
            shutil.copy(SOURCE / name, self.folder / name)
        for tool in REAL:
            (self.folder / "bin" / tool).symlink_to(shutil.which(tool))

    def mock(self, name, script):
        (self.folder / "bin" / name).write_text(f"#!/bin/sh\n{script}\n")
        (self.folder / "bin" / name).chmod(0o755)

    def debian(self, *absent):
        (self.folder / "absent").write_text("\n".join(absent))
        self.mock("dpkg-query", DPKG_QUERY)
        self.mock("apt-get", APT_GET)
        self.mock("dpkg-deb", "mkdir -p usr/include")
        self.mock("sudo", '[ "$1" = -n ] || exec "$@"')

    def call(self, status, commands):
        words = ["bash", "-c", f"set -euo pipefail; source tools/setup.sh; {commands}"]
        path = {"PATH": str(self.folder / "bin")}
        done = subprocess.run(words, cwd=self.folder, env=path, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stderr)
        return done.stdout + done.stderr

    def test_a_package_that_would_displace_the_users_is_unpacked(self):
        self.debian("newer", "harmless")
        said = self.call(0, "parley_apt_beside newer harmless")
        self.assertIn("would remove: older", said)
        self.assertIn("installing with apt-get, with their dependencies: harmless", said)
        self.assertRegex((self.folder / "installed").read_text(), r"\Ainstall .*--no-remove .* harmless\n\Z")
        self.assertTrue((self.folder / "build/unpacked/usr/include").is_dir())
        self.assertEqual(self.call(0, "parley_missing newer"), "")

    def test_a_missing_grammar_stops_the_set_up(self):
        self.debian("npm")
        self.mock("apt-get", "exit 100")
        self.assertIn("grammar of TLA+, which needs npm", self.call(2, "parley_install_grammar"))

    def test_without_apt_and_conda_it_names_what_is_missing_and_the_way_to_get_it(self):
        self.assertRegex(self.call(2, "parley_install"), r"missing: g\+\+ cmake .* no apt.* micromamba")

    def test_an_old_distribution_is_left_alone(self):
        self.debian("ninja-build")
        self.mock("apt-cache", "echo '  Candidate: 3.22.1'")
        self.mock("dpkg", "exit 1")
        self.assertIn("too old", self.call(2, "parley_install"))
        self.assertFalse((self.folder / "installed").exists())

    def test_tools_count_from_their_least_release(self):
        for compiler, cmake, outdated in (
            ("(Debian 12.2.0-14) 12.2.0", "3.25.1", "g++\ncmake\n"),
            ("(GCC) 15.9.0", "4.4.0", "g++\n"),
            ("(conda-forge gcc 16.2.0-7) 16.2.0", "4.3.4", "cmake\n"),
            ("(GCC) 16.0.1", "4.10.0", ""),
        ):
            self.mock("g++", f"echo 'g++ {compiler}'")
            self.mock("cmake", f"echo 'cmake version {cmake}'")
            self.assertEqual(self.call(0, "parley_outdated_tools"), outdated)

    def test_current_tools_need_none_from_the_distribution(self):
        self.debian("ninja-build", "g++", "cmake")
        self.mock("g++", "echo 'g++ (GCC) 16.2.0'")
        self.mock("cmake", "echo 'cmake version 4.4.4'")
        self.call(0, "parley_missing_boost() { :; }; parley_install")
        self.assertRegex((self.folder / "installed").read_text(), r"=120 ninja-build\n\Z")

    def test_an_old_compiler_is_replaced_from_conda_although_all_packages_are_there(self):
        self.debian()
        self.mock("g++", "echo 'g++ (Debian 12.2.0-14) 12.2.0'")
        self.mock("mamba", CONDA)
        said = self.call(0, 'parley_install; echo "${parley_environment[@]}"')
        self.assertIn("apt offers no g++ 16", said)
        self.assertIn("build/environment/bin/g++", said)

    def test_only_a_build_folder_of_an_old_compiler_is_configured_afresh(self):
        record = self.folder / "build/CMakeFiles/3.25.1/CMakeCXXCompiler.cmake"
        record.parent.mkdir(parents=True)
        for release, is_kept in (("16.2.0", True), ("12.2.0", False)):
            record.write_text(f'set(CMAKE_CXX_COMPILER_VERSION "{release}")\n')
            (self.folder / "build/CMakeCache.txt").touch()
            self.call(0, "parley_forget_old_compiler")
            self.assertEqual((self.folder / "build/CMakeCache.txt").exists(), is_kept)

    def test_the_environment_is_made_once_for_each_list_of_packages(self):
        self.mock("mamba", CONDA)
        for edit, creations in (("", 1), ("", 1), ("  - one-more\n", 2)):
            with (self.folder / "environment.yml").open("a") as packages:
                packages.write(edit)
            said = self.call(0, 'parley_install; echo "${parley_environment[@]}"')
            self.assertIn("build/environment/bin/g++", said)
            self.assertEqual(len((self.folder / "created").read_text().splitlines()), creations)

    def test_a_build_keeps_the_program_from_building_in_the_same_tree(self):
        self.mock("ninja", "flock --nonblock build/modules/lock sh -c : || echo locked")
        stubs = "parley_configure() { :; }; parley_jobs() { echo 1; }"
        self.assertEqual(self.call(0, f"{stubs}; parley_build parley"), "locked\n")


unittest.main()
