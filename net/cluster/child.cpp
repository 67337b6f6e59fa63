#include "net/cluster/child.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>
#include <utility>

#include "support/error.hpp"
#include "support/spawn.hpp"

namespace parley::cluster {

namespace {

[[noreturn]] void refuse(const char* what, int error) {
  throw EnvironmentError(std::string("cannot start a process: ") + what + ": " + std::strerror(error));
}

}  // namespace

Child::Child(const std::vector<std::string>& arguments, const std::vector<std::string>& runner,
             const std::filesystem::path& errors) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) refuse("pipe", errno);
  std::error_code unknown;
  const std::string self = std::filesystem::read_symlink("/proc/self/exe", unknown).string();
  std::vector<std::string> words = runner;
  words.push_back(runner.empty() ? "parley" : self);
  words.insert(words.end(), arguments.begin(), arguments.end());
  const char* program = runner.empty() ? "/proc/self/exe" : runner.front().c_str();
  const int error = spawn_process(words, {.output = ends[1], .errors = errors.string(), .program = program}, pid_);
  close(ends[1]);
  if (error != 0) {
    close(ends[0]);
    refuse("spawn", error);
  }
  output_ = ends[0];
  fcntl(output_, F_SETFL, O_NONBLOCK);
}

Child::Child(Child&& other) noexcept
    : pid_(std::exchange(other.pid_, -1)),
      output_(std::exchange(other.output_, -1)),
      partial_(std::move(other.partial_)),
      status_(other.status_),
      cpu_seconds_(other.cpu_seconds_) {}

Child::~Child() {
  end();
  if (output_ >= 0) close(output_);
}

std::vector<std::string> Child::read_lines() {
  std::vector<std::string> lines;
  std::array<char, 4096> buffer{};
  while (output_ >= 0) {
    const ssize_t got = read(output_, buffer.data(), buffer.size());
    if (got > 0) {
      partial_.append(buffer.data(), static_cast<std::size_t>(got));
      continue;
    }
    if (got == 0) {
      close(output_);
      output_ = -1;
    }
    break;
  }
  std::size_t from = 0;
  for (std::size_t to = 0; (to = partial_.find('\n', from)) != std::string::npos; from = to + 1)
    lines.push_back(partial_.substr(from, to - from));
  partial_.erase(0, from);
  return lines;
}

void Child::send_signal(int signal) const {
  if (pid_ > 0 && !status_) kill(pid_, signal);
}

void Child::reap(int options) {
  int raw = 0;
  rusage usage{};
  if (status_ || pid_ <= 0 || wait4(pid_, &raw, options, &usage) != pid_) return;
  status_ = WIFSIGNALED(raw) ? 128 + WTERMSIG(raw) : WEXITSTATUS(raw);
  for (const timeval& time : {usage.ru_utime, usage.ru_stime})
    cpu_seconds_ += static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
}

std::optional<int> Child::poll_exit() {
  reap(WNOHANG);
  return status_;
}

void Child::end() {
  send_signal(SIGKILL);
  reap(0);
}

}  // namespace parley::cluster
