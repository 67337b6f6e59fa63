#include "targets/core/explained.hpp"

#include <cerrno>

#include "modules/sanitizer.hpp"
#include "net/cluster/shell_words.hpp"

namespace parley::targets {
namespace {

std::string as_shell_word(const std::string& path) {
  return cluster::shell_line({path.starts_with('-') ? "./" + path : path});
}

}  // namespace

std::string replay_command(const Command& command, const std::vector<std::filesystem::path>& files) {
  std::string replay = as_shell_word(program_invocation_name) + " replay";
  for (const std::filesystem::path& file : files) replay += " " + as_shell_word(file);
  if (command.verb_has(verbs::VerbRow::kReplays))
    for (const std::string& setting : command.settings) replay += " --set " + cluster::shell_line({setting});
  if (modules::is_sanitizing()) replay += " --sanitize";
  if (!command.source.empty()) replay += " --source " + as_shell_word(command.source);
  if (!command.program.empty()) replay += " " + cluster::shell_line(command.program);
  return replay;
}

ExplainedTrace explain_file(const Command& command, const world::Trace& trace,
                            const std::vector<std::filesystem::path>& files, const std::string& property) {
  const auto copy = std::make_shared<const world::Trace>(trace);
  return {copy.get(), files.front(), replay_command(command, files), explain::explain_trace(*copy, property), copy};
}

ExplainedTraces explain_counterexamples(const Command& command, const VerbResult& result) {
  ExplainedTraces traces;
  for (const experiment::KeptTrace& kept : result.traces)
    if (kept.counterexample && !world::is_terse(kept.trace))
      traces.push_back(explain_file(command, kept.trace, {command.out / kept.name}, kept.trace.violation));
  return traces;
}

}  // namespace parley::targets
