// The verb `explore`: every schedule of the instance, its Byzantine processes unconstrained; or one schedule, step by
// step by hand.
#pragma once

#include <memory>

#include "checker/explore/explore.hpp"
#include "checker/explore/protocol_walk.hpp"
#include "modules/instance.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/explore/choose_search.hpp"
#include "verbs/explore/explore_summary.hpp"

namespace parley::verbs {

template <Process P>
VerbResult explore(const Experiment& experiment, const VerbOptions& verb) {
  static_cast<void>(
      modules::mixed_config<P>(experiment));  // the fault plan must make sense, though explore needs but its names
  const Experiment explored = experiment.explored();
  return explore_instance(explored, verb, erase_config<P>(modules::honest_config<P>(explored)));
}

template <Process P>
std::unique_ptr<explore::Walk> walk(const Experiment& experiment, const VerbOptions& verb) {
  static_cast<void>(modules::mixed_config<P>(experiment));
  const Experiment explored = experiment.explored();
  refuse_timed_or_fifo(explored);
  const ErasedConfig config = erase_config<P>(modules::honest_config<P>(explored));
  return explore::walk_erased(config, explore_options(explored, verb, config.table().facts.properties));
}

}  // namespace parley::verbs
