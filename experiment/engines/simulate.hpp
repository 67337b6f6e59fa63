// The verb `simulate`: independent seeded runs (runs.hpp) of the simulator.
#pragma once

#include "experiment/engines/instance.hpp"
#include "experiment/engines/runs.hpp"
#include "experiment/modules/hot_loops.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "net/sim/simulation.hpp"

namespace parley::cli {

template <Process P>
VerbResult simulate(const Experiment& experiment, const VerbOptions& verb) {
  using Running = faults::Mixed<P>;
  const faults::MixedConfig<P> config = mixed_config<P>(experiment);
  Simulator simulator;
  if constexpr (ErasedProcess<P>) {
    if (const HotLoops* hot = loaded_module(experiment.protocol).hot_loops)
      simulator = hot->make_simulator(config.honest, config.plan);
  }
  if (!simulator) simulator = simulator_of<P>(config.honest, config.plan);
  const ProtocolFacts& facts = facts_of<P>(config.honest);
  return make_runs(experiment, verb,
                   {facts.properties, process_count(config), Running::correct(config), simulator, facts.invariants()});
}

}  // namespace parley::cli
