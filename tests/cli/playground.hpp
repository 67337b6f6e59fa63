// Runs the shell commands of a documentation page and compares each exit status with the documented one.
//
// A command must exit 0 unless its last line ends in one of these comments:
//   # exit N           it must exit N
//   # slow[, exit N]   it gets a time limit, so it may also end undecided (3); but a documented violation must be found
//   # until Ctrl-C     the same, for a server
#pragma once

#include <cstdlib>
#include <filesystem>
#include <regex>
#include <sstream>
#include <string>

#include "tests/cli/temp_folder.hpp"
#include "tests/source_dir.hpp"

namespace parley::cli {

// Sets `expected` and `slow` around each command that has a status comment.
inline std::string with_expected_statuses(const std::string& script) {
  static const std::regex marker(R"(\s# (?:(slow|until Ctrl-C)\b(?:, exit (\d+))?|exit (\d+)))");
  std::ostringstream result;
  std::string command;
  std::istringstream lines(script);
  for (std::string line; std::getline(lines, line);) {
    command += line + "\n";
    if (line.ends_with('\\')) continue;
    if (std::smatch found; std::regex_search(line, found, marker)) {
      const std::string status = found.str(2) + found.str(3);
      const bool limited = found[1].matched && status != "1";
      result << "expected=" << (status.empty() ? "0" : status) << " slow=" << (limited ? "yes" : "") << "\n"
             << command << "expect_status $? 'a marked command'\nexpected=0 slow=\n";
    } else {
      result << command;
    }
    command.clear();
  }
  return result.str() + command;
}

// A scratch folder that looks like a checkout after ./run, with `parley` on the PATH.
class Playground {
 public:
  explicit Playground(const std::string& slow_seconds = "120") {
    for (const char* part : {"examples", "models"})
      std::filesystem::create_symlink(std::filesystem::path(source_dir()) / part, folder_.path() / part);
    std::filesystem::create_directory(folder_.path() / "build");
    add_program("expect_status", R"(
[ "$1" -eq "$expected" ] || [ "$slow$1" = yes3 ] ||
  echo "exit $1, documented $expected: $2" >>"$playground/failures.txt"
)");
    // The wrapper also sees statuses that the shell drops: those of background jobs and of pipelines.
    // The tests lower the default effort, but a documented violation is promised at the reader's.
    add_program("parley", "limit=" + slow_seconds + R"(
[ $expected != 1 ] || unset PARLEY_EFFORT
timeout 300 ')" PARLEY_PROGRAM R"(' "$@" ${slow:+--timeout $limit}
status=$?
expect_status $status "parley $*"
exit $status
)");
  }

  // Returns a line for each unexpected status; empty if the script ran as documented.
  std::string failures_of(const std::string& script) const {
    const std::string prologue = R"(
export playground=$PWD PATH=$PWD/build:$PATH XDG_CACHE_HOME=$PWD/cache expected=0 slow=
trap 'expect_status $? "$BASH_COMMAND"' ERR
)";
    folder_.write("script.sh", prologue + with_expected_statuses(script) + "wait\n");
    // NOLINTNEXTLINE(concurrency-mt-unsafe): the tests run on one thread
    const int status = std::system(("cd '" + folder_.path().string() + "' && bash script.sh >output.txt 2>&1").c_str());
    return read_text(folder_.path() / "failures.txt") + (status == 0 ? "" : "the script ended early\n");
  }

  std::string output() const { return read_text(folder_.path() / "output.txt"); }

 private:
  void add_program(const std::string& name, const std::string& body) const {
    std::filesystem::permissions(folder_.write("build/" + name, "#!/bin/sh\n" + body),
                                 std::filesystem::perms::owner_all);
  }

  TempFolder folder_;
};

}  // namespace parley::cli
