// `replay --break`.
#include <csignal>
#include <fmt/format.h>
#include <fstream>
#include <unistd.h>

#include "experiment/settings.hpp"
#include "experiment/traces/causality.hpp"
#include "explain/code/code.hpp"
#include "modules/installation.hpp"
#include "modules/loaded.hpp"
#include "support/error.hpp"
#include "targets/protocol/verbs.hpp"
#include "verbs/core/hosted.hpp"
#include "verbs/replay/read_traces.hpp"

namespace parley::targets {
namespace {

bool has_debugger() {
  std::ifstream status("/proc/self/status");
  for (std::string word; status >> word;)
    if (word == "TracerPid:") return status >> word && word != "0";
  return false;
}

std::string handler_of(world::EventKind kind) {
  if (kind == world::EventKind::kStart || kind == world::EventKind::kRestart) return "on_start";
  return kind == world::EventKind::kTimer ? "on_timer" : "on_message";
}

[[noreturn]] void restart_in_gdb(char** argv, const std::string& handler) {
  std::vector<std::string> words{"gdb",    "-q",
                                 "-ex",    "run",
                                 "-ex",    "tbreak " + handler,
                                 "-ex",    "continue",
                                 "--args", std::filesystem::read_symlink("/proc/self/exe")};
  while (*++argv != nullptr) words.emplace_back(*argv);
  std::vector<char*> arguments(words.size() + 1);
  std::ranges::transform(words, arguments.begin(), [](std::string& word) { return word.data(); });
  execvp("gdb", arguments.data());
  throw EnvironmentError("--break cannot start gdb; install it, or run this command in another debugger");
}

}  // namespace

int replay_to_breakpoint(const Command& command, std::size_t step, char** argv) {
  const std::string file = command.files.front();
  world::Trace trace = verbs::read_traces(command.files).trace;
  for (const std::string& setting : command.settings) experiment::apply_setting(trace.experiment, setting);
  const Experiment experiment = verbs::experiment_of(trace, file);
  verbs::find_protocol(experiment);
  if (const std::size_t count = traces::step_count(trace); step >= count)
    throw InputError(file, "", fmt::format("--break expects a step below {}, found {}", count, step));
  const world::EventKind kind = traces::step_at(trace, step).kind;
  if (kind == world::EventKind::kCrash)
    throw InputError(file, "", fmt::format("--break expects a step with a handler; step {} is a crash", step));
  sigset_t none;  // a debugger needs Ctrl-C
  sigemptyset(&none);
  pthread_sigmask(SIG_SETMASK, &none, nullptr);
  const verbs::HostedProtocol* hosted = verbs::hosted_protocol();
  if (hosted == nullptr && !has_debugger()) restart_in_gdb(argv, handler_of(kind));
  explain::run_to_breakpoint(experiment, trace, step, [&] {
    if (hosted != nullptr) return hosted->debug_next_step();
    modules::note_build(fmt::format("step {} is the next call of {}", step, handler_of(kind)));
    raise(SIGTRAP);
  });
  return experiment::kExitUndecided;
}

}  // namespace parley::targets
