#include "modules/tool.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <fcntl.h>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>

#include "experiment/interrupt.hpp"
#include "support/child_channel.hpp"
#include "support/error.hpp"
#include "support/parallel.hpp"
#include "support/resources.hpp"
#include "support/spawn.hpp"

namespace parley::modules {
namespace {

struct ToolFailure {
  std::string output;
};

std::string read_tool_output(int descriptor, pid_t group, const std::atomic<bool>* stop) {
  constexpr std::size_t kMaxOutput = 1 << 20;
  std::string output;
  const auto passes_on_stop = [&](double /*seconds*/) {
    if (experiment::was_signalled() || (stop != nullptr && stop->load())) kill(-group, SIGTERM);
    return true;
  };
  while (receive_from_child(descriptor, output, passes_on_stop) == Received::kBytes)
    output.resize(std::min(output.size(), kMaxOutput));
  return output;
}

std::string run_tool(const std::vector<std::string>& words) {
  ToolRun run = run_until_stopped(words, nullptr);
  if (experiment::was_signalled()) throw BuildInterrupted();
  if (run.status != 0) throw ToolFailure{std::move(run.output)};
  return std::move(run.output);
}

[[noreturn]] void report_tool_failure(const ToolFailure& failed, const std::string& failure) {
  std::fputs(failed.output.c_str(), stderr);
  throw EnvironmentError(failure + "; the errors are above");
}

}  // namespace

ToolRun run_until_stopped(const std::vector<std::string>& command, const std::atomic<bool>* stop) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0) throw std::system_error(errno, std::generic_category(), "pipe");
  pid_t pid = 0;
  const int error = spawn_process(command, {"/dev/null", ends[1], ends[1]}, pid);
  close(ends[1]);
  ToolRun run{.output = error == 0 ? read_tool_output(ends[0], pid, stop) : ""};
  close(ends[0]);
  if (error != 0)
    throw EnvironmentError("cannot run " + command.front() + ": " + std::generic_category().message(error) +
                           "; install it, or name another compiler in PARLEY_CXX");
  while (waitpid(pid, &run.status, 0) < 0 && errno == EINTR) {
  }
  return run;
}

void run_tools(const std::vector<std::vector<std::string>>& commands, const std::string& failure) {
  run_tools(commands, failure, [](const std::string& output) { return output; });
}

void run_tools(const std::vector<std::vector<std::string>>& commands, const std::string& failure,
               FunctionRef<std::string(const std::string&)> shorten) {
  const experiment::DeadlinePause pause;
  try {
    parallel_for(commands.size(), support::usable_cores(), [&](std::uint64_t index) { run_tool(commands[index]); });
  } catch (const ToolFailure& failed) {
    report_tool_failure({shorten(failed.output)}, failure);
  }
}

std::string tool_output(const std::vector<std::string>& command, const std::string& failure) {
  const experiment::DeadlinePause pause;
  try {
    return run_tool(command);
  } catch (const ToolFailure& failed) {
    report_tool_failure(failed, failure);
  }
}

}  // namespace parley::modules
