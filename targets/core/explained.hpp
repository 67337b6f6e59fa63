// The traces of a result with their explanations. Explaining runs the code again, so it needs the open target.
#pragma once

#include <memory>

#include "explain/explanation.hpp"
#include "verbs/command/command.hpp"

namespace parley::targets {

struct ExplainedTrace {
  const world::Trace* trace = nullptr;
  std::filesystem::path file;
  std::string replay;  // a shell command
  explain::Explanation explanation;
  std::shared_ptr<const world::Trace> copy = {};  // what `trace` points to, if explain_file() made this
};
using ExplainedTraces = std::vector<ExplainedTrace>;

// `files` hold the trace. `property` is the violated one, or empty.
ExplainedTrace explain_file(const Command& command, const world::Trace& trace,
                            const std::vector<std::filesystem::path>& files, const std::string& property);

std::string replay_command(const Command& command, const std::vector<std::filesystem::path>& files);
// Leaves out the traces of real nodes, which have no texts until they are replayed.
ExplainedTraces explain_counterexamples(const Command& command, const VerbResult& result);

}  // namespace parley::targets
