#include "targets/core/target.hpp"

#include <algorithm>

#include "experiment/machine.hpp"
#include "targets/core/require_file.hpp"

namespace parley::targets {

VerbOutcome Target::run(verbs::Listener& listener, const std::atomic<bool>& stop) const {
  const auto verb = std::ranges::find(verbs_, command_.verb, &Verb::name);
  if (verb != verbs_.end()) return verb->run({command_, stop, listener});
  if (!command_.files.empty()) require_file(command_.files.front());  // or else this target is only a guess
  throw InputError(command_.files.empty() ? "command line" : command_.files.front().string(), "",
                   "expected something that " + command_.verb + " takes");
}

const std::filesystem::path& file_to_replay(const Command& command, std::string_view noun) {
  require_file(command.files.front());
  if (!command.settings.empty())
    throw InputError(command.files.front().string(), "", "expected the trace of a protocol with --set");
  if (command.files.size() > 1)
    throw InputError(command.files[1].string(), "", fmt::format("expected one {} at a time", noun));
  return command.files.front();
}

void guard_memory(const VerbCall& call) {
  if (call.listener.owns_program()) experiment::end_when_memory_is_full();
}

void guard_memory_of_steps(const VerbCall& call) {
  guard_memory(call);
  if (call.listener.owns_program()) experiment::fail_steps_that_overallocate();
}

}  // namespace parley::targets
