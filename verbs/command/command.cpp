// What all verbs share: their options, and the beginning of a result.
#include "verbs/command/command.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include "experiment/ranks.hpp"
#include "support/error.hpp"
#include "verbs/attack/attack_command.hpp"
#include "verbs/core/explore_command.hpp"

namespace parley::verbs {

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
  static_cast<ExploreCommand&>(options) = command.own<ExploreCommand>();
  options.seed = command.seed.value_or(experiment.seed.value_or(1));
  options.threads = command.threads;
  options.timeout_seconds = command.timeout_seconds;
  options.quiet = command.quiet;
  options.progress = !command.quiet && isatty(STDERR_FILENO) != 0;
  options.stop = &stop;
  options.ranks = experiment::ranks();
  options.runs = command.runs;
  options.effort = command.effort;
  // Other steps need time too.
  if (!options.effort && !command.runs && !command.verb_has(VerbRow::kCampaign)) options.effort = kDefaultEffort;
  options.conform = command.own<AttackCommand>().conform;
  if (!command.engine.empty()) options.engine = command.engine;
  options.max_memory_mib = command.max_memory_mib;
  return options;
}

void refuse_missing_links(const ProtocolEntry& entry, const Experiment& experiment) {
  if (entry.takes_topology || experiment.network.topology.is_complete()) return;
  experiment.place()
      .require("topology")
      .require("type")
      .fail(fmt::format("expected complete: {} sends to all processes, and only simulate cuts links", entry.name));
}

}  // namespace parley::verbs
