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

// The monitor must be told at the start who is faulty, and is told so of all that churn may take. Those that stayed
// were correct, so a property is unfulfilled only if it also is in the same run with them counted as correct.
template <Process P>
void count_stayers_as_correct(Experiment experiment, sim::Options options, sim::RunResult& run) {
  experiment.faults.churned = run.departed;
  const faults::MixedConfig<P> config = mixed_config<P>(experiment);
  options.correct = faults::Mixed<P>::correct(config);
  options.judged = {};  // this run must last as long as the first one did
  options.min_ticks = sim::kNoLimit;
  options.record_trace = false;
  const sim::RunResult again = fastest_simulator<P>(experiment, config)(options);
  run.unfulfilled = run.unfulfilled & again.unfulfilled;
  run.witnessed = run.witnessed | again.witnessed;
}

template <Process P>
VerbResult simulate(const Experiment& experiment, const VerbOptions& verb) {
  using Running = faults::Mixed<P>;
  const faults::MixedConfig<P> config = mixed_config<P>(experiment);
  const Simulator usual = fastest_simulator<P>(experiment, config);
  const auto run_once = [&](const sim::Options& options) {
    std::optional<Experiment> drawn = experiment_of_run(experiment, options.seed);
    if (!drawn) return usual(options);
    const Simulator own = fastest_simulator<P>(*drawn, mixed_config<P>(*drawn));
    drawn.reset();  // the document of a large graph takes more memory than its run
    return own(options);
  };
  const auto simulator = [&](const sim::Options& options) {
    sim::RunResult run = run_once(options);
    if (run.ending == sim::Ending::kQuiet && !run.unfulfilled.empty() && run.departed != config.plan.churned)
      count_stayers_as_correct<P>(experiment_of_run(experiment, options.seed).value_or(experiment), options, run);
    return run;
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
