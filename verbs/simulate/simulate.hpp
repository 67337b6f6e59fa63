// The verb `simulate`: independent seeded runs (runs.hpp) of the simulator.
#pragma once

#include "experiment/readers/channels/uniform_balances.hpp"
#include "modules/hot_loops.hpp"
#include "modules/instance.hpp"
#include "net/sim/simulation.hpp"
#include "verbs/core/protocol_entry.hpp"
#include "verbs/replay/before_crashes.hpp"
#include "verbs/simulate/runs.hpp"

namespace parley::verbs {

template <Process P>
modules::Simulator fastest_simulator(const Experiment& experiment, const faults::MixedConfig<P>& config) {
  modules::Simulator simulator;
  if constexpr (ErasedProcess<P>) {
    if (const modules::HotLoops* hot = modules::loaded_module(experiment.protocol).hot_loops)
      simulator = hot->make_simulator(config.honest, config.plan);
  }
  if (!simulator) simulator = modules::simulator_of<P>(config.honest, config.plan);
  return simulator;
}

// The same run, but its monitor is told of the faults in this experiment alone.
template <Process P>
sim::RunResult run_again(const Experiment& experiment, sim::Options options) {
  const faults::MixedConfig<P> config = modules::mixed_config<P>(experiment);
  options.correct = faults::Mixed<P>::correct(config);
  options.judged = {};  // this run must last as long as the first one did
  options.min_ticks = sim::kNoLimit;
  options.record_trace = false;
  return fastest_simulator<P>(experiment, config)(options);
}

// The monitor must be told at the start who is faulty, and is told so of all that churn or the plan may take. Those
// that stayed were correct. If the time ran out before a planned crash, its process owes progress like any other.
// After churn, a property is unfulfilled only if it also is with the stayers counted as correct.
template <Process P>
void count_stayers_as_correct(const Experiment& stated, const sim::Options& options, sim::RunResult& run) {
  const auto is_late = [&](const faults::CrashFault& crash) { return crash.at_tick.count > options.max_ticks; };
  const bool has_late_crash = run.ending == sim::Ending::kTime && std::ranges::any_of(stated.faults.crashes, is_late);
  const bool may_be_excused =
      run.ending == sim::Ending::kQuiet && !run.unfulfilled.empty() && run.departed != stated.faults.churned;
  if (!has_late_crash && !may_be_excused) return;
  Experiment experiment = experiment::experiment_of_run(stated, options.seed).value_or(stated);
  experiment.faults.churned = run.departed;
  std::erase_if(experiment.faults.crashes, is_late);
  const sim::RunResult again = run_again<P>(experiment, options);
  run.unfulfilled = has_late_crash ? again.unfulfilled : run.unfulfilled & again.unfulfilled;
  run.witnessed = run.witnessed | again.witnessed;
}

template <Process P>
VerbResult simulate(const Experiment& experiment, const VerbOptions& verb) {
  using Running = faults::Mixed<P>;
  const faults::MixedConfig<P> config = modules::mixed_config<P>(experiment);
  const modules::Simulator usual = fastest_simulator<P>(experiment, config);
  const auto run_once = [&](const sim::Options& options) {
    std::optional<Experiment> drawn = experiment::experiment_of_run(experiment, options.seed);
    if (!drawn) return usual(options);
    const modules::Simulator own = fastest_simulator<P>(*drawn, modules::mixed_config<P>(*drawn));
    drawn.reset();  // the document of a large graph takes more memory than its run
    return own(options);
  };
  const auto simulator = [&](const sim::Options& options) {
    sim::RunResult run = run_once(options);
    count_stayers_as_correct<P>(experiment, options, run);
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

}  // namespace parley::verbs
