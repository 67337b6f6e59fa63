#include "verbs/simulate/runs.hpp"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <fmt/format.h>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "experiment/evidence.hpp"
#include "experiment/readers/channels/uniform_balances.hpp"
#include "experiment/scope.hpp"
#include "modules/instance.hpp"
#include "net/sim/step_watch.hpp"
#include "net/world/replay.hpp"
#include "protocols/core/random.hpp"
#include "support/counted.hpp"
#include "support/parallel.hpp"
#include "verbs/simulate/share_runs.hpp"
#include "verbs/simulate/summary.hpp"
#include "verbs/simulate/whole_time.hpp"

namespace parley::verbs {

namespace {

// Traces hold every state of every step; beyond this size they help nobody.
constexpr std::uint32_t kLargestTraced = 64;  // processes
constexpr std::uint64_t kMostSampleBytes = std::uint64_t{16} << 20;
constexpr std::uint64_t kMostViolationBytes = std::uint64_t{1} << 30;

// Strategies that begin later are waited for, as other planned faults are.
std::uint64_t least_ticks(const Experiment& experiment, const Runnable& runnable) {
  if (lasts_whole_time(experiment, runnable.properties, experiment.document.contains("max_ticks")))
    return sim::kNoLimit;
  std::uint64_t least = 0;
  for (const faults::ByzantineFault& fault : experiment.faults.byzantine)
    if (fault.from_tick.count <= experiment.max_ticks) least = std::max(least, fault.from_tick.count);
  return least;
}

sim::Options run_options(const Experiment& experiment, const Runnable& runnable, std::uint64_t seed,
                         const VerbOptions& verb) {
  sim::Options options = environment_of(experiment);
  options.seed = seed;
  options.correct = runnable.correct;
  options.trusted_until = runnable.trusted_until;
  options.judged = modules::wanted_of(experiment, runnable.properties);
  options.max_ticks = experiment.max_ticks;
  options.min_ticks = least_ticks(experiment, runnable);
  options.warm_up_ticks = experiment.warm_up_ticks;
  options.stop = verb.stop;
  options.inspections = inspections_of(experiment, runnable.processes, seed == verb.seed);
  options.contains_failures = true;
  // In a large instance the simulator's own work between two steps can look like a hang.
  options.may_take_long = runnable.processes > kLargestTraced;
  return options;
}

bool is_stopped(const VerbOptions& verb) {
  return verb.stop != nullptr && verb.stop->load(std::memory_order_relaxed);
}

// The same answer on every rank.
bool are_stopped(const VerbOptions& verb) {
  return verb.ranks == nullptr ? is_stopped(verb) : verb.ranks->any(is_stopped(verb));
}

// Run `index` of an experiment has the seed itself for index 0 and an independent stream for the others.
std::uint64_t run_seed(std::uint64_t seed, std::uint64_t index) {
  return index == 0 ? seed : Rng::stream(seed, index).next();
}

struct TracedRun {
  world::Trace trace;
  bool is_whole = true;  // else it ends before the run does
  PropertySet broken_before_crash = {};
};

TracedRun traced_run(const Experiment& experiment, const Runnable& runnable, sim::Options options,
                     std::uint64_t most_bytes) {
  const std::uint64_t seed = options.seed;
  options.record_trace = true;
  options.most_trace_bytes = most_bytes;
  sim::RunResult result = runnable.run(options);
  TracedRun traced{*std::move(result.trace), result.ending != sim::Ending::kStopped || !result.failure.empty(),
                   result.broken_before_crash};
  world::Trace& trace = traced.trace;
  trace.protocol = experiment.protocol;
  trace.engine = "simulate";
  trace.seed = trace.coins.seed = seed;
  trace.experiment = experiment::experiment_of_run(experiment, seed).value_or(experiment).document;
  for (std::uint32_t id = 0; id < runnable.processes; ++id)
    if (!options.correct.contains(ProcessId{id})) trace.faulty.push_back(id);
  return traced;
}

// The violating run once more, up to the first crash before which the property is broken if that is how it was found.
std::optional<world::Trace> trace_of(const RunTally::Violation& violation, const Experiment& experiment,
                                     const Runnable& runnable, const VerbOptions& verb) {
  sim::Options options = run_options(experiment, runnable, run_seed(verb.seed, violation.run), verb);
  if (!violation.is_before_crash) {
    TracedRun run = traced_run(experiment, runnable, options, kMostViolationBytes);
    if (!run.is_whole) return std::nullopt;
    return std::move(run.trace);
  }
  const std::optional<std::size_t> property = world::find_property(runnable.properties, violation.property);
  for (const std::uint64_t tick : runnable.trusted_until) {
    options.trusted_until = {tick};
    options.max_ticks = std::min(experiment.max_ticks, tick);
    TracedRun run = traced_run(experiment, runnable, options, kMostViolationBytes);
    if (!property || !run.broken_before_crash.contains(*property)) continue;
    runnable.cut_before(run.trace, tick);
    return std::move(run.trace);
  }
  return std::nullopt;
}

// How many runs are made before they are summed up and forgotten.
constexpr std::uint64_t kBatch = 4096;

// The runs from `first` to before `end`, by number; or as many as were begun before the stop flag was set. A worker
// takes the next number; nothing else is shared.
std::vector<sim::RunResult> run_batch(const Experiment& experiment, const Runnable& runnable, std::uint64_t first,
                                      std::uint64_t end, const VerbOptions& verb) {
  std::vector<sim::RunResult> results(end - first);
  // Of several ranks, each makes every so many-th run.
  const std::uint64_t stride = verb.ranks == nullptr ? 1 : verb.ranks->size();
  const std::uint64_t offset = verb.ranks == nullptr ? 0 : verb.ranks->rank();
  const std::uint64_t own = results.size() > offset ? (results.size() - offset + stride - 1) / stride : 0;
  const std::uint64_t first_inspections = inspections_of(experiment, runnable.processes, true);
  const std::uint64_t later_inspections = inspections_of(experiment, runnable.processes, false);
  std::atomic<std::uint64_t> next{0};
  const auto work = [&](unsigned) {
    sim::Options options = run_options(experiment, runnable, verb.seed, verb);
    for (std::uint64_t turn = 0; !is_stopped(verb) && (turn = next++) < own;) {
      const std::uint64_t index = offset + turn * stride;
      options.seed = run_seed(verb.seed, first + index);
      options.inspections = options.seed == verb.seed ? first_inspections : later_inspections;
      results[index] = runnable.run(options);
    }
  };
  fork_join(static_cast<unsigned>(std::min<std::uint64_t>(verb.threads, own)), work);
  const std::uint64_t done = std::min(next.load(), own);
  if (verb.ranks == nullptr) {
    results.resize(done);
  } else {
    share_runs(*verb.ranks, done, results);
  }
  return results;
}

struct AllRuns {
  RunTally tally;
  std::uint64_t planned;  // fewer than asked for when they were precise enough before
};

// Whether the runs are precise enough is asked at numbers of runs that depend on nothing but these numbers.
AllRuns run_all(const Experiment& experiment, const Runnable& runnable, std::uint64_t runs, const VerbOptions& verb) {
  AllRuns all{RunTally(experiment, runnable.properties, runnable.invariants), runs};
  RunTally& tally = all.tally;
  std::uint64_t next_look = experiment.precision ? experiment.precision->least_runs : runs;
  while (tally.runs() < runs && !are_stopped(verb)) {
    const std::uint64_t end = std::min({runs, next_look, tally.runs() + kBatch});
    for (const sim::RunResult& run : run_batch(experiment, runnable, tally.runs(), end, verb)) tally.add(run);
    if (!experiment.precision || tally.runs() < next_look) continue;
    if (tally.is_precise(*experiment.precision)) {
      all.planned = tally.runs();
      break;
    }
    next_look = tally.runs() + std::max<std::uint64_t>(8, tally.runs() / 8);
  }
  return all;
}

world::Scope simulation_scope(const Experiment& experiment, const RunTally& tally, VerbResult& result) {
  const sim::Network& network = experiment.network;
  world::Scope scope;
  const auto add_random = [&](const std::string& name, bool is_planned, const char* metric) {
    const bool has_struck = is_planned && result.metrics.at(metric) > 0;
    scope.fault(name, has_struck, "random " + name, name);
    if (is_planned && !has_struck && !tally.violation())
      experiment::add_missed_faults({fmt::format("/network/{} struck no message", name)}, result);
  };
  if (network.links.empty() || network.loss > 0) add_random("loss", network.loss > 0, "lost");
  if (!network.links.empty()) scope.on.push_back({"links", "the settings of /network/links"});
  add_random("duplication", network.duplication > 0, "duplicated");
  scope.limit("runs", true, counted(tally.runs(), "sampled run") + ", in which no adversary chooses the schedule");
  const std::uint64_t fulfilled = tally.runs_ended_by(sim::Ending::kFulfilled);
  const std::uint64_t late = tally.runs_ended_by(sim::Ending::kTime);
  scope.limit("fulfilled", fulfilled > 0, fmt::format("{} ended as soon as the properties were fulfilled", fulfilled));
  scope.limit("ticks", late > 0, fmt::format("{} ended at max_ticks={}", late, experiment.max_ticks));
  scope.limit("signatures", result.metrics.contains(sim::kForgottenSignatures),
              fmt::format("signs_once looked back only {} signatures", sim::kRecentSignatures));
  return scope;
}

}  // namespace

bool samples_invariants(const Experiment& experiment) {
  return !experiment.document.contains("properties");
}

// The first run is inspected closely, at a cost that does not depend on the number of processes.
std::uint64_t inspections_of(const Experiment& experiment, std::uint32_t processes, bool is_first) {
  constexpr std::uint64_t kFirstRunPairs = 1024;
  if (!samples_invariants(experiment)) return ~std::uint64_t{0};
  return is_first ? 1 + kFirstRunPairs / processes : 1;
}

sim::Options environment_of(const Experiment& experiment) {
  sim::Options options;
  options.network = experiment.network;
  options.crypto = experiment.crypto;
  options.processing = experiment.processing;
  options.churn = experiment.churn;
  options.joins = experiment.joins;
  for (const faults::CrashFault& crash : experiment.faults.crashes) {
    sim::Crash planned{crash.process, crash.at_tick.count, {}};
    if (crash.restart_at_tick) planned.restart_at_tick = crash.restart_at_tick->count;
    options.crashes.push_back(planned);
  }
  for (const faults::PauseFault& pause : experiment.faults.pauses)
    options.pauses.push_back({pause.process, pause.from_tick.count, pause.until_tick.count});
  return options;
}

VerbResult make_runs(const Experiment& experiment, const VerbOptions& verb, const Runnable& runnable) {
  const std::uint64_t runs = verb.runs.value_or(experiment.runs);
  const auto begin = std::chrono::steady_clock::now();
  const AllRuns all = run_all(experiment, runnable, runs, verb);
  const RunTally& tally = all.tally;
  const double seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();

  VerbResult result = tally.result(all.planned, seconds);
  result.seed = verb.seed;
  experiment::add_scope(simulation_scope(experiment, tally, result), result);
  for (PropertyVerdict& verdict : result.verdicts) {
    const std::optional<std::size_t> index = world::find_property(runnable.properties, verdict.property);
    if (index && runnable.invariants.contains(*index) && samples_invariants(experiment))
      verdict.note += ", at sampled steps";
    if (index && runnable.properties[*index].kind == PropertyKind::kEventuallyAlways &&
        tally.runs_ended_by(sim::Ending::kQuiet) < tally.runs())
      experiment::add_scope({{}, {}, {{"settling", "\"eventually always\" is checked only at the end of a run"}}},
                            result);
  }
  if (runnable.processes > kLargestTraced || (verb.ranks != nullptr && verb.ranks->rank() > 0)) return result;
  if (const auto& found = tally.violation()) {
    if (std::optional<world::Trace> trace = trace_of(*found, experiment, runnable, verb)) {
      world::set_violation(*trace, found->property, runnable.properties);
      result.traces.push_back({"simulate-violation.trace.jsonl", *std::move(trace), true});
    }
  }
  if (result.traces.empty() && verb.sample_trace) {
    TracedRun run =
        traced_run(experiment, runnable, run_options(experiment, runnable, verb.seed, verb), kMostSampleBytes);
    if (!run.is_whole && !is_stopped(verb))
      result.lines.push_back(fmt::format("note: the trace has only the first {} steps of its run; all were checked",
                                         run.trace.steps.size()));
    result.traces.push_back({"simulate.trace.jsonl", std::move(run.trace), false});
  }
  return result;
}

}  // namespace parley::verbs
