#include "deploy/cluster/run_figures.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>

#include "deploy/cluster/operation_times.hpp"
#include "modules/instance.hpp"
#include "net/sim/operation_clock.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::deploy {
namespace {

std::optional<sim::Regions> regions_of(const HostDistances& distances, double tick_ms, bool in_whole_ticks) {
  sim::Regions regions{distances.host_of, {}};
  bool is_distant = false;
  for (const std::vector<double>& from : distances.one_way_ms) {
    std::vector<sim::Latency>& row = regions.latency.emplace_back();
    for (const double milliseconds : from) {
      const double ticks = std::round(milliseconds / tick_ms);
      // A host's round trip to itself is long only while the host is busy.
      const bool is_own = row.size() + 1 == regions.latency.size();
      is_distant = is_distant || (ticks > 0 && !is_own);
      constexpr double kLoopbackMs = 0.01;  // no message takes no time
      row.push_back({.a = in_whole_ticks ? std::max(1.0, ticks) : std::max(kLoopbackMs, milliseconds) / tick_ms});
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

struct TimedOperations {
  sim::OperationClock clock;
  std::vector<OperationTime> times;
  double last_completion = 0;
};

TimedOperations time_operations(const Experiment& experiment, const ErasedConfig& config, const FinishedRun& run,
                                const ClusterTally& tally) {
  using Running = faults::Mixed<Erased>;
  const auto seconds_of = [](std::uint64_t micros) { return static_cast<double>(micros) / 1e6; };
  ProcessSet crashing;
  for (const faults::CrashFault& crash : experiment.faults.crashes) crashing.insert(crash.process);
  TimedOperations all;
  all.clock.ignore_faulty(Running::correct(Running::Config(config, experiment.faults)), crashing);
  std::multimap<std::uint64_t, ProcessId> crashes;
  for (const TimedEvent& event : run.faults)
    if (event.kind.ends_with("crash"))
      crashes.emplace(static_cast<std::uint64_t>(std::max(0.0, event.seconds) * 1e6), ProcessId{event.process});
  auto crash = crashes.begin();
  for (const TimedMark& timed : tally.marks) {
    for (; crash != crashes.end() && crash->first < timed.micros; ++crash)
      all.clock.note_crash(crash->second, crash->first);
    const std::optional<std::uint64_t> latency = all.clock.note(timed.process, timed.mark, timed.micros);
    if (!latency) continue;
    all.last_completion = seconds_of(timed.micros);
    all.times.push_back({std::nullopt, all.last_completion});
    if (timed.mark.kind != problems::OperationMark::Kind::kCommits)
      all.times.back().due = seconds_of(timed.micros - *latency);
  }
  if (run.is_fulfilled) return all;  // what is open has failed, and does not wait
  for (const std::uint64_t since : all.clock.open_since()) all.times.push_back({seconds_of(since), std::nullopt});
  return all;
}

// Those that were given up or are still open. Of a single broadcast or decision, each faultless server owes one.
std::uint64_t failed_operations(const Experiment& experiment, const ErasedConfig& config,
                                const sim::OperationClock& clock) {
  if (problems::operation_rule<Erased>(config) != problems::OperationRule::kOneShot)
    return clock.given_up() + clock.open_since().size();
  ProcessSet owing = ProcessSet::first(experiment.n);
  for (const faults::ByzantineFault& fault : experiment.faults.byzantine) owing.erase(fault.process);
  for (const faults::CrashFault& crash : experiment.faults.crashes) owing.erase(crash.process);
  experiment.faults.churned.for_each([&](ProcessId id) { owing.erase(id); });
  std::uint64_t failed = 0;
  owing.for_each([&](ProcessId id) { failed += clock.has_finished(id) ? 0U : 1U; });
  return failed;
}

}  // namespace

void add_success(double completed, double failed, VerbResult& result) {
  if (completed + failed > 0) result.metrics["completed_percent"] = 100 * completed / (completed + failed);
}

void add_run_figures(const Experiment& experiment, const FinishedRun& run, const ClusterTally& tally,
                     VerbResult& result) {
  for (const auto& [name, value] : tally.counters)
    if (name != "steps") result.metrics[name] += value;  // the replay has counted them
  const ErasedConfig config = modules::honest_config<Erased>(experiment);
  const auto [clock, times, last_completion] = time_operations(experiment, config, run, tally);
  const problems::OperationRule rule = problems::operation_rule<Erased>(config);
  const bool counts_outputs = run.has_length && rule == problems::OperationRule::kNone;
  const double operations = counts_outputs ? result.metrics["outputs"] : static_cast<double>(clock.count());
  const auto failed = static_cast<double>(failed_operations(experiment, config, clock));
  // Once all work is done, the rest of a run is the wait for its verdicts. In any other run, idle time is a stall.
  const double seconds = run.is_fulfilled && failed == 0 && last_completion > 0 ? last_completion : run.seconds;
  result.metrics["operations"] = operations;
  result.metrics["operations_per_second"] = seconds > 0 ? operations / seconds : 0;
  result.metrics["kills"] = run.kills;
  if (rule == problems::OperationRule::kNone) return;
  add_success(operations, failed, result);
  if (failed > 0)
    result.lines.push_back(fmt::format("note: {} of {} operations failed or did not end; the latencies leave them out",
                                       failed, operations + failed));
  result.details["operations"] = describe_operations(times, 0, std::max(run.seconds, last_completion));
  report_stall(result.details["operations"], experiment, run, result);
  if (clock.latencies().empty()) return;
  result.metrics["latency_ms_p50"] = static_cast<double>(clock.quantile(0.5)) / 1000;
  result.metrics["latency_ms_p99"] = static_cast<double>(clock.quantile(0.99)) / 1000;
}

std::optional<Experiment> as_it_ran(Experiment experiment, const FinishedRun& run, const HostDistances& distances) {
  // A simulated load has parts of ticks.
  const std::optional<sim::Regions> regions =
      regions_of(distances, static_cast<double>(experiment.deploy.tick_ms), !run.has_load);
  if (regions.has_value() == experiment.deploy.shape) return std::nullopt;
  if (regions) {
    const sim::Network given = std::exchange(experiment.network, {});
    experiment.network.topology = given.topology;
    experiment.network.scheduler = sim::Scheduler::kEvents;
    experiment.network.regions = regions;
  }
  // The simulation elects its own leader, so a simulated load must choose its own victims too.
  if (run.has_load && !experiment.deploy.kills.empty()) return experiment;
  experiment.faults.crashes = crashes_of(run, experiment);
  experiment.deploy.kills.clear();
  return experiment;
}

void add_simulated_figures(const Experiment& planned, const FinishedRun& run, const HostDistances& distances,
                           const std::atomic<bool>& stop, VerbResult& result) {
  if (run.has_length || !result.metrics.contains("latency_ms_p50")) return;
  std::optional<Experiment> same = as_it_ran(planned, run, distances);
  if (!same) return;
  Experiment& experiment = *same;
  const auto tick_ms = static_cast<double>(experiment.deploy.tick_ms);
  experiment.max_ticks = static_cast<std::uint64_t>(run.seconds * 1000 / tick_ms) + 1;
  experiment.document["until"] = run.is_fulfilled ? "fulfilled" : "time";
  experiment.warm_up_ticks = 0;
  experiment.precision.reset();
  VerbOptions options;
  options.seed = result.seed;
  options.stop = &stop;
  options.runs = 1;
  options.sample_trace = false;
  const VerbResult simulated = verbs::find_protocol(experiment).simulate(experiment, options);
  if (!simulated.metrics.contains("latency_p50")) return;
  result.metrics["simulated_latency_ms_p50"] = simulated.metrics.at("latency_p50") * tick_ms;
  result.metrics["simulated_sent"] = simulated.metrics.at("sent");
}

}  // namespace parley::deploy
