// The verb `simulate`: independent seeded runs (runs.hpp) of the simulator.
#pragma once

#include "experiment/engines/instance.hpp"
#include "experiment/engines/runs.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "net/sim/simulation.hpp"

namespace parley::cli {

template <Process P>
VerbResult simulate(const Experiment& experiment, const VerbOptions& verb) {
  using Running = faults::Mixed<P>;
  const faults::MixedConfig<P> config = mixed_config<P>(experiment);
  return make_runs(
      experiment, verb,
      {P::Problem::kProperties, process_count(config), Running::correct(config),
       [&config](const sim::Options& options) { return sim::Simulation<Running>(config, options).run(); }});
}

}  // namespace parley::cli
