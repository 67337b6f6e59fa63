// What all verbs share: their options, and the beginning of a result.
#include "verbs/command/command.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include "experiment/ranks.hpp"
#include "support/error.hpp"

namespace parley::cli {

VerbResult empty_result(std::string_view verb, std::string file, std::uint64_t seed) {
  VerbResult result;
  result.verb = verb;
  result.file = std::move(file);
  result.seed = seed;
  return result;
}

VerbResult empty_result(const Command& command) {
  return empty_result(command.verb, command.files.front(), command.seed.value_or(1));
}

VerbOptions verb_options(const Command& command, const Experiment& experiment, const std::atomic<bool>& stop) {
  VerbOptions options;
  options.seed = command.seed.value_or(experiment.seed.value_or(1));
  options.threads = command.threads;
  options.timeout_seconds = command.timeout_seconds;
  options.quiet = command.quiet;
  options.progress = !command.quiet && isatty(STDERR_FILENO) != 0;
  options.stop = &stop;
  options.ranks = ranks();
  options.runs = command.runs;
  options.effort = command.effort;
  // Other steps need time too.
  if (!options.effort && !command.runs && !command.verb_has(VerbRow::kCampaign)) options.effort = kDefaultEffort;
  options.conform = command.conform;
  if (!command.engine.empty()) options.engine = command.engine;
  options.symmetry = command.symmetry;
  options.reduction = command.reduction;
  options.partial_order = command.partial_order;
  options.max_states = command.max_states;
  options.max_memory_mib = command.max_memory_mib;
  options.checkpoint = command.checkpoint;
  options.adopt_checkpoint = command.adopt_checkpoint;
  options.spill = command.spill;
  options.walks = command.walks;
  if (!command.liveness.empty()) options.liveness = command.liveness;
  return options;
}

void refuse_missing_links(const ProtocolEntry& entry, const Experiment& experiment) {
  if (entry.takes_topology || experiment.network.topology.is_complete()) return;
  experiment.place()
      .require("topology")
      .require("type")
      .fail(fmt::format("expected complete: {} sends to all processes, and only simulate cuts links", entry.name));
}

}  // namespace parley::cli
