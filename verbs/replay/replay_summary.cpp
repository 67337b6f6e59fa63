#include "verbs/replay/replay_summary.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <string>
#include <vector>

#include "checker/history/linearizability.hpp"
#include "experiment/evidence.hpp"
#include "experiment/scope.hpp"
#include "modules/instance.hpp"
#include "verbs/core/missed_faults.hpp"
#include "verbs/replay/client_clocks.hpp"

namespace parley::verbs {

namespace {

// Whether some message arrived before it was sent: then the hosts of a cluster have clocks of their own.
bool clocks_differ(const world::Trace& trace) {
  std::map<std::uint32_t, std::vector<std::uint64_t>> sent_at;  // ticks, by process and sequence
  for (const world::TraceStep& step : trace.steps) {
    std::vector<std::uint64_t>& ticks = sent_at[step.process];
    ticks.insert(ticks.end(), step.sends.size() + step.sent, step.tick);
  }
  return std::any_of(trace.steps.begin(), trace.steps.end(), [&](const world::TraceStep& step) {
    const std::vector<std::uint64_t>& ticks = sent_at[step.from];
    return step.kind == world::EventKind::kDeliver && step.sequence < ticks.size() && step.tick < ticks[step.sequence];
  });
}

void judge_clients(const world::Trace& trace, const history::RegisterHistory& seen, VerbResult& result) {
  constexpr std::uint64_t kMostSteps = 1'000'000;
  const bool differ = trace.engine == "node" && clocks_differ(trace);
  const Verdict verdict = differ ? check_across_clocks(trace, seen, kMostSteps)
                                 : history::check_linearizability(history::Registers{}, seen, kMostSteps).verdict;
  if (differ && verdict == Verdict::kUnknown) {
    result.verdicts.push_back({"clients_linearizable", Verdict::kUnknown, result.seconds,
                               "the hosts' clocks differ, and the order of operations depends on by how much"});
    return;
  }
  result.verdicts.push_back({"clients_linearizable", verdict, result.seconds,
                             fmt::format("{} operations as the clients saw them", seen.size())});
  experiment::require_evidence(
      {"clients_linearizable", PropertyKind::kAlways, {}, "an answered operation"},
      std::ranges::any_of(seen, [](const auto& operation) { return operation.result.has_value(); }),
      result.verdicts.back());
  result.metrics["client_operations"] = static_cast<double>(seen.size());
}

// An invariant may be false for a single step, so one that missed some steps has not been shown to hold.
void withhold_sampled(const Experiment& experiment, std::span<const PropertyInfo> properties,
                      const world::ReplayResult& found, VerbResult& result) {
  for (std::size_t index = 0; index < properties.size(); ++index) {
    const std::string name(properties[index].name);
    const auto verdict = std::ranges::find(result.verdicts, name, &PropertyVerdict::property);
    if (!found.sampled.contains(index) || verdict == result.verdicts.end() || verdict->verdict != Verdict::kHolds)
      continue;
    verdict->verdict = Verdict::kUnknown;
    verdict->note = fmt::format("the states are too large to check {} of the {} steps; it holds at the others",
                                found.uninspected, found.step);
    if (experiment.properties.empty()) experiment::set_aside(name, result);
    experiment::add_scope({{}, {}, {{"invariants", "invariants at only some steps of a long run"}}}, result);
  }
}

}  // namespace

VerbResult summarise(const Experiment& experiment, std::span<const PropertyInfo> properties, const world::Trace& trace,
                     const Replayed& replayed, std::chrono::steady_clock::time_point begin) {
  const world::ReplayResult& found = replayed.found;
  VerbResult result;
  result.verb = "replay";
  result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  for (std::size_t index = 0; index < properties.size(); ++index) {
    if (!modules::is_wanted(experiment, properties[index].name)) continue;
    const Verdict verdict = modules::judge_replay(properties[index], index, found, trace);
    result.verdicts.push_back({std::string(properties[index].name), verdict, result.seconds,
                               verdict == Verdict::kUnknown ? "not yet fulfilled where the trace ends" : ""});
    if (verdict == Verdict::kHolds && properties[index].kind == PropertyKind::kEventuallyAlways && !trace.loop_from)
      result.verdicts.back().note = "where the trace ends, which does not show that it stays so";
    experiment::require_evidence(properties[index], found.tested.contains(index), result.verdicts.back());
  }
  withhold_sampled(experiment, properties, found, result);
  if (found.failure)
    result.verdicts.push_back({std::string(kHandlersReturn.name), Verdict::kViolated, result.seconds,
                               fmt::format("at step {} the handler {}", found.step, found.failure->text)});
  result.metrics.insert(found.measures.begin(), found.measures.end());
  result.metrics["steps"] = static_cast<double>(found.step);
  if (replayed.history) judge_clients(trace, *replayed.history, result);
  if (found.agrees()) report_dormant_stops(experiment, trace, found.dormant_stops, result);
  if (!found.agrees())
    result.verdicts.push_back({"replay", Verdict::kViolated, result.seconds,
                               fmt::format("diverges at step {}: {}", found.step, found.explanation)});
  if (found.starved > experiment.explore.losses)
    result.verdicts.push_back({"replay", Verdict::kViolated, result.seconds,
                               fmt::format("the loop leaves {} messages undelivered for ever, expected at most {}",
                                           found.starved, experiment.explore.losses)});
  return result;
}

void keep_real_run(std::string name, world::Trace trace, std::span<const PropertyInfo> properties, VerbResult& result) {
  // The part before a crash may be the counterexample already.
  if (!result.traces.empty()) return result.traces.push_back({std::move(name), std::move(trace), false});
  for (const PropertyVerdict& verdict : result.verdicts) {
    const std::optional<std::size_t> index = world::find_property(properties, verdict.property);
    if (trace.violation.empty() && verdict.verdict == Verdict::kViolated && index &&
        !is_liveness(properties[*index].kind))
      world::set_violation(trace, verdict.property, properties);
  }
  result.traces.push_back(
      {std::move(name), std::move(trace), experiment::exit_status(result) == experiment::kExitViolated});
}

}  // namespace parley::verbs
