// The verb `simulate`: independent seeded runs (runs.hpp) of the simulator.
#pragma once

#include "experiment/engines/before_crashes.hpp"
#include "experiment/engines/instance.hpp"
#include "experiment/engines/runs.hpp"
#include "experiment/modules/hot_loops.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "experiment/readers/channels/uniform_balances.hpp"
#include "net/sim/simulation.hpp"

namespace parley::cli {

template <Process P>
Simulator fastest_simulator(const Experiment& experiment, const faults::MixedConfig<P>& config) {
  Simulator simulator;
  if constexpr (ErasedProcess<P>) {
    if (const HotLoops* hot = loaded_module(experiment.protocol).hot_loops)
      simulator = hot->make_simulator(config.honest, config.plan);
  }
  if (!simulator) simulator = simulator_of<P>(config.honest, config.plan);
  return simulator;
}

template <Process P>
VerbResult simulate(const Experiment& experiment, const VerbOptions& verb) {
  using Running = faults::Mixed<P>;
  const faults::MixedConfig<P> config = mixed_config<P>(experiment);
  const Simulator usual = fastest_simulator<P>(experiment, config);
  const auto simulator = [&](const sim::Options& options) {
    std::optional<Experiment> drawn = experiment_of_run(experiment, options.seed);
    if (!drawn) return usual(options);
    const Simulator own = fastest_simulator<P>(*drawn, mixed_config<P>(*drawn));
    drawn.reset();  // the document of a large graph takes more memory than its run
    return own(options);
  };
  const ProtocolFacts& facts = facts_of<P>(config.honest);
  const auto cut = [&](world::Trace& trace, std::uint64_t tick) {
    const faults::FaultPlan plan = Running::plan_before(config, tick);
    cut_before(experiment, plan, Running::correct_under(config, plan), tick, trace);
  };
  return make_runs(experiment, verb,
                   {facts.properties, process_count(config), Running::correct(config), simulator, facts.invariants(),
                    trusted_ticks(experiment, facts), cut});
}

}  // namespace parley::cli
