#include "deploy/cluster/ended_nodes.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <ranges>

#include "deploy/cluster/final_kills.hpp"
#include "verbs/replay/before_crashes.hpp"

namespace parley::deploy {
namespace {

VerbResult replay_with_crashes(const Experiment& experiment, world::Trace trace, std::span<const verbs::NodeEnd> ends) {
  for (const verbs::NodeEnd& end : std::views::reverse(ends)) {
    world::TraceStep crash;
    crash.kind = world::EventKind::kCrash;
    crash.process = end.process;
    crash.tick = trace.steps[end.steps].tick;
    trace.steps.insert(trace.steps.begin() + static_cast<std::ptrdiff_t>(end.steps), std::move(crash));
  }
  // The plan only says who is faulty. The steps say from when.
  for (const verbs::NodeEnd& end : ends) record_final_kills({{end.process, 1}}, experiment, trace);
  trace.dates_crashes = true;
  return verbs::find_protocol(experiment).replay(with_recorded_faults(experiment, trace), trace);
}

bool is_unsafe(const Experiment& experiment, const PropertyVerdict& verdict) {
  const std::span<const PropertyInfo> properties = verbs::find_protocol(experiment).properties;
  const auto property = std::ranges::find(properties, verdict.property, &PropertyInfo::name);
  return verdict.verdict == Verdict::kViolated && property != properties.end() && !is_liveness(property->kind);
}

void doubt(std::uint32_t killed, PropertyVerdict& verdict) {
  verdict.verdict = Verdict::kUnknown;
  verdict.note = fmt::format(
      "violated unless a node was dead soon after its last step; the trace of p{} does not say when it ended", killed);
}

void excuse_ended(const Experiment& experiment, const verbs::FoundTrace& found, VerbResult& result) {
  const auto needs_excuse = [&](const PropertyVerdict& verdict) { return is_unsafe(experiment, verdict); };
  if (found.ends.empty() || std::ranges::none_of(result.verdicts, needs_excuse)) return;
  const std::span<const verbs::NodeEnd> ends =
      std::span(found.ends).first(std::min(found.ends.size(), verbs::kJudgedCrashes));
  const VerbResult crashed = replay_with_crashes(experiment, found.trace, ends);
  if (std::ranges::count(crashed.verdicts, "replay", &PropertyVerdict::property) > 0) return;
  const auto killed = std::ranges::find(ends, false, &verbs::NodeEnd::is_recorded);
  for (PropertyVerdict& verdict : result.verdicts) {
    const auto other = std::ranges::find(crashed.verdicts, verdict.property, &PropertyVerdict::property);
    if (!needs_excuse(verdict) || other == crashed.verdicts.end() || other->verdict == Verdict::kViolated) continue;
    if (killed != ends.end()) {
      doubt(killed->process, verdict);
      continue;
    }
    verdict = *other;
    if (verdict.verdict == Verdict::kHolds)
      verdict.note = fmt::format("nodes that stopped, first p{}, count as crashed from then on", ends.front().process);
  }
}

// A node that restarts without durable state was judged up to its last step, but may have lived until that restart.
void doubt_restarted(const Experiment& experiment, const world::Trace& trace, VerbResult& result) {
  ProcessSet seen;
  for (auto crash = trace.steps.begin(); crash != trace.steps.end() && seen.size() < verbs::kJudgedCrashes; ++crash) {
    const std::uint32_t process = crash->process;
    if (crash->kind != world::EventKind::kCrash || !seen.insert(ProcessId{process}) || crash->is_stop) continue;
    if (std::ranges::count(experiment.faults.byzantine, ProcessId{process}, &faults::ByzantineFault::process) > 0)
      continue;
    world::Trace alive = trace;
    alive.steps.assign(trace.steps.begin(), crash);
    const auto restart = std::ranges::find(crash + 1, trace.steps.end(), process, &world::TraceStep::process);
    alive.steps.insert(alive.steps.end(), crash + 1, restart);
    alive.failure.reset();
    std::erase(alive.faulty, process);
    for (const PropertyVerdict& found : verbs::find_protocol(experiment).replay(experiment, alive).verdicts) {
      const auto verdict = std::ranges::find(result.verdicts, found.property, &PropertyVerdict::property);
      if (is_unsafe(experiment, found) && verdict != result.verdicts.end() && verdict->verdict == Verdict::kHolds)
        doubt(process, *verdict);
    }
  }
}

}  // namespace

void judge_ended_nodes(const Experiment& experiment, const verbs::FoundTrace& found, VerbResult& result) {
  if (!found.is_unwatched || !found.trace.violation.empty()) return;
  excuse_ended(experiment, found, result);
  const bool has_plan = !experiment.faults.crashes.empty() || experiment.churn;
  if (!has_plan && !verbs::find_protocol(experiment).has_durable) doubt_restarted(experiment, found.trace, result);
}

}  // namespace parley::deploy
