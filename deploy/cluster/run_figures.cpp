#include "deploy/cluster/run_figures.hpp"

#include <algorithm>
#include <cmath>

#include "experiment/engines/instance.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "net/sim/operation_clock.hpp"

namespace parley::cli {
namespace {

std::optional<sim::Regions> regions_of(const HostDistances& distances, double tick_ms) {
  sim::Regions regions{distances.host_of, {}};
  bool is_distant = false;
  for (const std::vector<double>& from : distances.one_way_ms) {
    std::vector<sim::Latency>& row = regions.latency.emplace_back();
    for (const double milliseconds : from) {
      const double ticks = std::round(milliseconds / tick_ms);
      is_distant = is_distant || ticks > 0;
      row.push_back({.a = std::max(1.0, ticks)});
    }
  }
  return is_distant ? std::optional(regions) : std::nullopt;
}

// An entry of deploy/kills chooses its process and its time during the run, and a disk may not fail at all.
std::vector<faults::CrashFault> crashes_of(const FinishedRun& run, const Experiment& experiment) {
  std::vector<faults::CrashFault> crashes;
  for (const TimedEvent& event : run.faults) {
    const ProcessId process{event.process};
    const Ticks tick{static_cast<std::uint64_t>(std::max(0.0, event.seconds) * 1000) / experiment.deploy.tick_ms};
    if (experiment.faults.churned.contains(process)) continue;
    for (faults::CrashFault& crash : crashes)
      if (event.kind == "restart" && crash.process == process && !crash.restart_at_tick)
        crash.restart_at_tick = Ticks{std::max(tick.count, crash.at_tick.count + 1)};
    if (event.kind.ends_with("crash")) crashes.push_back({process, tick, {}});
  }
  return crashes;
}

}  // namespace

void add_run_figures(const Experiment& experiment, const FinishedRun& run, const ClusterTally& tally,
                     VerbResult& result) {
  using Running = faults::Mixed<Erased>;
  for (const auto& [name, value] : tally.counters)
    if (name != "steps") result.metrics[name] += value;  // the replay has counted them
  ProcessSet crashing;
  for (const faults::CrashFault& crash : experiment.faults.crashes) crashing.insert(crash.process);
  const ErasedConfig config = honest_config<Erased>(experiment);
  sim::OperationClock clock;
  clock.ignore_faulty(Running::correct(Running::Config(config, experiment.faults)), crashing);
  std::multimap<std::uint64_t, ProcessId> crashes;
  for (const TimedEvent& event : run.faults)
    if (event.kind.ends_with("crash"))
      crashes.emplace(static_cast<std::uint64_t>(std::max(0.0, event.seconds) * 1e6), ProcessId{event.process});
  double seconds = run.seconds;
  auto crash = crashes.begin();
  for (const TimedMark& timed : tally.marks) {
    for (; crash != crashes.end() && crash->first < timed.micros; ++crash)
      clock.note_crash(crash->second, crash->first);
    if (clock.note(timed.process, timed.mark, timed.micros) && !run.has_length)
      seconds = static_cast<double>(timed.micros) / 1e6;
  }
  const bool counts_outputs =
      run.has_length && problems::operation_rule<Erased>(config) == problems::OperationRule::kNone;
  const double operations = counts_outputs ? result.metrics["outputs"] : static_cast<double>(clock.count());
  result.metrics["operations"] = operations;
  result.metrics["operations_per_second"] = seconds > 0 ? operations / seconds : 0;
  result.metrics["kills"] = run.kills;
  if (clock.count() == 0) return;
  result.metrics["latency_ms_p50"] = static_cast<double>(clock.quantile(0.5)) / 1000;
  result.metrics["latency_ms_p99"] = static_cast<double>(clock.quantile(0.99)) / 1000;
}

void add_simulated_figures(Experiment experiment, const FinishedRun& run, const HostDistances& distances,
                           const std::atomic<bool>& stop, VerbResult& result) {
  const auto tick_ms = static_cast<double>(experiment.deploy.tick_ms);
  const std::optional<sim::Regions> regions = regions_of(distances, tick_ms);
  if (run.has_length || !result.metrics.contains("latency_ms_p50") || regions.has_value() == experiment.deploy.shape)
    return;
  if (regions) {
    const sim::Network given = std::exchange(experiment.network, {});
    experiment.network.topology = given.topology;
    experiment.network.scheduler = sim::Scheduler::kEvents;
    experiment.network.regions = regions;
  }
  experiment.faults.crashes = crashes_of(run, experiment);
  experiment.max_ticks = static_cast<std::uint64_t>(run.seconds * 1000 / tick_ms) + 1;
  experiment.warm_up_ticks = 0;
  experiment.precision.reset();
  VerbOptions options;
  options.seed = result.seed;
  options.stop = &stop;
  options.runs = 1;
  options.sample_trace = false;
  const VerbResult simulated = find_protocol(experiment).simulate(experiment, options);
  if (!simulated.metrics.contains("latency_p50")) return;
  result.metrics["simulated_latency_ms_p50"] = simulated.metrics.at("latency_p50") * tick_ms;
  result.metrics["simulated_sent"] = simulated.metrics.at("sent");
}

}  // namespace parley::cli
