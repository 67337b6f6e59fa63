#include "net/foreign/reaper.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>
#include <vector>

#include "support/error.hpp"

namespace parley::foreign {
namespace {

// Runs after fork() in a program with threads, so it must not allocate.
[[noreturn]] void reap_at_end_of(int input, std::vector<pid_t>& groups) {
  constexpr int kInheritedDescriptors = 1024;
  setpgid(0, 0);
  dup2(input, STDIN_FILENO);
  for (int descriptor = 1; descriptor < kInheritedDescriptors; ++descriptor) close(descriptor);
  pid_t word = 0;
  while (TEMP_FAILURE_RETRY(read(STDIN_FILENO, &word, sizeof word)) > 0) {
    const auto slot = std::find(groups.begin(), groups.end(), word > 0 ? 0 : -word);
    if (slot != groups.end()) *slot = std::max(word, 0);
  }
  for (const pid_t group : groups)
    if (group > 0) kill(-group, SIGKILL);
  _exit(0);
}

}  // namespace

Reaper::Reaper() {
  constexpr std::size_t kMaxGroups = 1 << 17;  // more than threads times nodes
  std::vector<pid_t> groups(kMaxGroups);
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) == 0) pid_ = fork();
  if (pid_ < 0) throw EnvironmentError("cannot start a process: " + std::generic_category().message(errno));
  if (pid_ == 0) {
    close(ends[1]);
    reap_at_end_of(ends[0], groups);
  }
  close(ends[0]);
  pipe_ = ends[1];
}

Reaper::~Reaper() {
  close(pipe_);
  TEMP_FAILURE_RETRY(waitpid(pid_, nullptr, 0));
}

void Reaper::send(pid_t word) const {
  TEMP_FAILURE_RETRY(write(pipe_, &word, sizeof word));
}

}  // namespace parley::foreign
