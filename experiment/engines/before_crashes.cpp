#include "experiment/engines/before_crashes.hpp"

#include <fmt/format.h>

#include "experiment/engines/instance.hpp"
#include "experiment/engines/replay_summary.hpp"
#include "experiment/engines/scope.hpp"

namespace parley::cli {
namespace {

// A process with durable state stays correct through a planned restart.
bool makes_faulty(const faults::CrashFault& crash, bool has_durable) {
  return !crash.restart_at_tick || !has_durable;
}

// A process for each tick, the latest first.
std::map<std::uint64_t, std::uint32_t, std::greater<>> planned_crashes(const Experiment& experiment, bool has_durable) {
  std::map<std::uint64_t, std::uint32_t, std::greater<>> crashed;
  for (const faults::CrashFault& crash : experiment.faults.crashes)
    if (crash.at_tick.count > 1 && makes_faulty(crash, has_durable)) crashed[crash.at_tick.count] = crash.process.value;
  return crashed;
}

// Those that the monitor ignores, and those that it hears without counting them as correct.
ProcessSet crashing_in(const Experiment& experiment, const world::Trace& trace) {
  ProcessSet crashing = experiment.faults.churned;
  for (const std::uint32_t process : trace.faulty) crashing.insert(ProcessId{process});
  for (const faults::CrashFault& crash : experiment.faults.crashes)
    if (makes_faulty(crash, find_protocol(experiment).has_durable)) crashing.insert(crash.process);
  for (const faults::ByzantineFault& fault : experiment.faults.byzantine) crashing.erase(fault.process);
  return crashing;
}

// Whether a crash after so many steps is known to have come no earlier.
bool is_dated(const world::Trace& trace, std::size_t steps) {
  return trace.dates_crashes || (steps < trace.steps.size() && trace.steps[steps].is_stop);
}

// How many steps the run has before this process crashes; 0 if it took none. It may have been idle for long by then,
// and a planned crash may never have come.
std::size_t end_of_life(const world::Trace& trace, std::uint32_t process, bool survives_restarts) {
  std::size_t after_last_step = 0;
  std::size_t crash = 0;
  for (std::size_t at = 0; at < trace.steps.size(); ++at) {
    if (trace.steps[at].process != process) continue;
    if (trace.steps[at].kind != world::EventKind::kCrash) {
      after_last_step = at + 1;
      crash = trace.steps.size();
    } else if (after_last_step > 0) {
      crash = at;
      if (!survives_restarts) break;
    }
  }
  return is_dated(trace, crash) ? crash : after_last_step;
}

// Returns whether it has added a violation.
bool add_broken_safety(const Experiment& experiment, const VerbResult& earlier, std::uint32_t process,
                       VerbResult& result) {
  const std::span<const PropertyInfo> properties = find_protocol(experiment).properties;
  bool has_added = false;
  for (const PropertyVerdict& found : earlier.verdicts) {
    const auto property = std::ranges::find(properties, found.property, &PropertyInfo::name);
    const auto verdict = std::ranges::find(result.verdicts, found.property, &PropertyVerdict::property);
    if (found.verdict != Verdict::kViolated || property == properties.end() ||
        property->kind != PropertyKind::kAlways || verdict == result.verdicts.end() ||
        verdict->verdict == Verdict::kViolated)
      continue;
    *verdict = {found.property, Verdict::kViolated, verdict->seconds, fmt::format("before p{} crashed", process)};
    has_added = true;
  }
  return has_added;
}

void erase_listed_crashes(nlohmann::json& document, FunctionRef<bool(const nlohmann::json&)> is_erased) {
  if (document.contains("faults") && document["faults"].contains("crashes"))
    std::erase_if(document["faults"]["crashes"].get_ref<nlohmann::json::array_t&>(), is_erased);
}

void name_limits_of_crashes(const Experiment& experiment, std::size_t crashes, bool are_dated, VerbResult& result) {
  name_never_correct(experiment, true, result);
  name_unjudged(crashes, result);
  world::Scope scope;
  scope.limit("churn", experiment.churn.has_value(),
              find_protocol(experiment).has_durable ? "a process counts as correct only until it first leaves"
                                                    : "what a process has output counts only until it first leaves");
  scope.limit("last_step", !are_dated, "a process that crashes is judged only up to its last step");
  if (!scope.limits.empty()) add_scope(scope, result);
}

}  // namespace

void name_unjudged(std::size_t crashes, VerbResult& result) {
  if (crashes <= kJudgedCrashes) return;
  world::Scope scope;
  scope.limit("before_crashes", true,
              fmt::format("outputs of processes that crash were judged only up to crash number {}", kJudgedCrashes));
  add_scope(scope, result);
}

void name_never_correct(const Experiment& experiment, bool has_kills, VerbResult& result) {
  const bool restarts =
      std::ranges::any_of(experiment.faults.crashes, [](const auto& one) { return one.restart_at_tick.has_value(); }) ||
      (has_kills &&
       std::ranges::any_of(experiment.deploy.kills, [](const Kill& one) { return one.restart_after_ms.has_value(); }));
  world::Scope scope;
  scope.limit("crash_strategy", std::ranges::any_of(experiment.faults.byzantine, faults::only_stops),
              "a server with the strategy crash never counts as correct");
  scope.limit("forgetful", restarts && !find_protocol(experiment).has_durable,
              "without durable state, a process is faulty once it restarts, and its outputs are no longer judged");
  if (!scope.limits.empty()) add_scope(scope, result);
}

void judge_before_crashes(const Experiment& experiment, const world::Trace& trace,
                          VerbResult (*replay)(const Experiment&, const world::Trace&), VerbResult& result) {
  if (trace.engine != "node") return;
  const ProtocolEntry& entry = find_protocol(experiment);
  std::multimap<std::size_t, std::uint32_t, std::greater<>> crashed;
  std::vector<std::uint32_t> stayed_up;
  crashing_in(experiment, trace).for_each([&](ProcessId process) {
    const bool survives_restarts = entry.has_durable && !experiment.faults.churned.contains(process);
    const std::size_t end = end_of_life(trace, process.value, survives_restarts);
    if (end == 0) return;
    if (trace.dates_crashes && end == trace.steps.size()) return stayed_up.push_back(process.value);
    crashed.emplace(end, process.value);
  });
  if (crashed.empty() && stayed_up.empty()) return name_limits_of_crashes(experiment, 0, true, result);
  Experiment earlier = experiment;
  world::Trace prefix = trace;
  const auto count_as_correct = [&](std::uint32_t process) {
    std::erase(prefix.faulty, process);
    std::erase_if(earlier.faults.crashes, [&](const auto& crash) { return crash.process.value == process; });
    earlier.faults.churned.erase(ProcessId{process});
    erase_listed_crashes(prefix.experiment, [&](const auto& crash) { return crash.at("process") == process; });
  };
  // Only this form of the run explains the violation.
  const auto keep_prefix = [&] {
    if (result.traces.empty() && !experiment.churn)
      keep_real_run("before-crash.trace.jsonl", prefix, entry.properties, result);
  };
  std::ranges::for_each(stayed_up, count_as_correct);
  const bool has_recorded_violation = !std::exchange(prefix.violation, {}).empty();  // it may show only earlier
  if (has_recorded_violation || !stayed_up.empty()) result = replay(earlier, prefix);
  if (!stayed_up.empty() && exit_status(result) == kExitViolated) keep_prefix();
  const bool are_dated = std::ranges::all_of(crashed, [&](const auto& crash) { return is_dated(trace, crash.first); });
  name_limits_of_crashes(experiment, crashed.size(), are_dated, result);
  std::size_t number = crashed.size();
  for (const auto& [end, process] : crashed) {
    prefix.steps.resize(end);
    count_as_correct(process);
    if (number-- <= kJudgedCrashes && add_broken_safety(experiment, replay(earlier, prefix), process, result))
      keep_prefix();
  }
}

std::vector<std::uint64_t> judged_crash_ticks(const Experiment& experiment, bool has_durable) {
  std::vector<std::uint64_t> ticks;
  if (experiment.only_measures) return ticks;
  const auto crashed = planned_crashes(experiment, has_durable);
  std::size_t number = crashed.size();
  for (const auto& [tick, process] : crashed)
    if (number-- <= kJudgedCrashes) ticks.push_back(tick);
  return ticks;
}

void simulate_before_crashes(const Experiment& experiment, VerbOptions verb,
                             VerbResult (*simulate)(const Experiment&, const VerbOptions&), VerbResult& result) {
  const ProtocolEntry& entry = find_protocol(experiment);
  if (experiment.only_measures) return;
  name_never_correct(experiment, false, result);
  const char* const churned =
      entry.has_durable ? kChurnedAreNotCorrect : "outputs of processes under churn are not judged";
  if (experiment.churn) add_scope({{}, {}, {{"churn", churned}}}, result);
  const auto crashed = planned_crashes(experiment, entry.has_durable);
  name_unjudged(crashed.size(), result);
  Experiment earlier = experiment;
  earlier.precision.reset();
  earlier.properties.clear();
  for (const PropertyVerdict& verdict : result.verdicts)
    if (verdict.note.starts_with(kBrokenBeforeCrash)) earlier.properties.push_back(verdict.property);
  verb.runs = static_cast<std::uint64_t>(result.metrics.at("runs"));
  verb.sample_trace = false;
  for (const std::uint64_t tick : judged_crash_ticks(experiment, entry.has_durable)) {
    if (earlier.properties.empty() || exit_status(result) == kExitViolated) return;
    const std::uint32_t process = crashed.at(tick);
    std::erase_if(earlier.faults.crashes, [tick](const auto& crash) { return crash.at_tick.count >= tick; });
    erase_listed_crashes(earlier.document,
                         [tick](const auto& crash) { return crash.value("at_tick", std::uint64_t{0}) >= tick; });
    earlier.max_ticks = std::min(experiment.max_ticks, tick - 1);
    // A pause of no length keeps the run going until then.
    earlier.faults.pauses.push_back({ProcessId{process}, Ticks{earlier.max_ticks}, Ticks{earlier.max_ticks}});
    VerbResult found = simulate(earlier, verb);
    if (add_broken_safety(experiment, found, process, result)) result.traces = std::move(found.traces);
  }
}

}  // namespace parley::cli
