#include <algorithm>

#include "experiment/interrupt.hpp"
#include "experiment/machine.hpp"
#include "experiment/ranks.hpp"
#include "verbs/attack/attack_control.hpp"
#include "verbs/attack/attack_summary.hpp"

namespace parley::verbs {

faults::CampaignOptions attack_options(const Experiment& experiment, const VerbOptions& verb) {
  const experiment::AttackSection& section = experiment.attack;
  faults::CampaignOptions options;
  options.seed = verb.seed;
  options.runs = verb.runs.value_or(UINT64_MAX / 2);
  if (verb.control != nullptr) {
    options.effort = verb.effort.value_or(0);
    options.planned_seconds = verb.control->seconds;
    options.clock = verb.control->clock;
    options.overtime_seconds = verb.control->overtime_seconds;
  } else if (!verb.runs && !verb.effort && verb.timeout_seconds > 0) {
    // The rest is for shrinking and for the report.
    options.planned_seconds = 0.9 * std::max(1e-3, experiment::seconds_left().value_or(verb.timeout_seconds));
  } else if (!verb.runs || verb.effort) {
    options.effort = verb.effort.value_or(kDefaultEffort);
  }
  options.peers = verb.ranks;
  options.threads = verb.threads;
  options.guided = section.twins_scenes == 0;
  options.faulty = section.faulty.value_or(experiment.t);
  options.faulty_clients = section.faulty_clients;
  options.strategies = section.strategies;
  options.restarts = section.crashes;
  options.network.loss = section.loss;
  options.network.duplication = section.duplication;
  options.properties = experiment.properties;
  options.max_steps = section.max_steps;
  options.scenes = options.adaptive = section.scenes;
  options.network.reordering = !experiment.network.fifo;
  options.timed = section.timed;
  options.drift = section.drift;
  if (const auto& synchrony = experiment.network.synchrony) {
    options.delta = synchrony->delta;
    options.gst = synchrony->gst;
  }
  options.narrow_links = section.narrow_links;
  options.odds = section.odds;
  options.bounds = section.bounds;
  options.clock_offset = section.clock_offset;
  options.extensions = section.extensions;
  options.clock_drift = section.clock_drift;
  options.twins_scenes = section.twins_scenes;
  options.max_seconds = verb.timeout_seconds;
  options.stop = verb.stop;
  options.max_bytes = verb.max_memory_mib ? *verb.max_memory_mib << 20 : experiment::memory_bytes() / 2;
  if (options.max_bytes != 0) options.world_bytes = std::min(options.world_bytes, options.max_bytes / 8);
  return options;
}

}  // namespace parley::verbs
