#include "deploy/cluster/ended_nodes.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <ranges>

#include "deploy/cluster/final_kills.hpp"
#include "experiment/engines/before_crashes.hpp"

namespace parley::cli {
namespace {

VerbResult replay_with_crashes(const Experiment& experiment, world::Trace trace, std::span<const NodeEnd> ends) {
  for (const NodeEnd& end : std::views::reverse(ends)) {
    world::TraceStep crash;
    crash.kind = world::EventKind::kCrash;
    crash.process = end.process;
    crash.tick = trace.steps[end.steps].tick;
    trace.steps.insert(trace.steps.begin() + static_cast<std::ptrdiff_t>(end.steps), std::move(crash));
  }
  // The plan only says who is faulty. The steps say from when.
  for (const NodeEnd& end : ends) record_final_kills({{end.process, 1}}, experiment, trace);
  trace.dates_crashes = true;
  return find_protocol(experiment).replay(with_recorded_faults(experiment, trace), trace);
}

}  // namespace

void judge_ended_nodes(const Experiment& experiment, const FoundTrace& found, VerbResult& result) {
  const std::span<const PropertyInfo> properties = find_protocol(experiment).properties;
  const auto is_unsafe = [&](const PropertyVerdict& verdict) {
    const auto property = std::ranges::find(properties, verdict.property, &PropertyInfo::name);
    return verdict.verdict == Verdict::kViolated && property != properties.end() && !is_liveness(property->kind);
  };
  if (found.ends.empty() || !found.trace.violation.empty() || std::ranges::none_of(result.verdicts, is_unsafe)) return;
  const std::span<const NodeEnd> ends = std::span(found.ends).first(std::min(found.ends.size(), kJudgedCrashes));
  const VerbResult crashed = replay_with_crashes(experiment, found.trace, ends);
  if (std::ranges::count(crashed.verdicts, "replay", &PropertyVerdict::property) > 0) return;
  const auto killed = std::ranges::find(ends, false, &NodeEnd::is_recorded);
  for (PropertyVerdict& verdict : result.verdicts) {
    const auto other = std::ranges::find(crashed.verdicts, verdict.property, &PropertyVerdict::property);
    if (!is_unsafe(verdict) || other == crashed.verdicts.end() || other->verdict == Verdict::kViolated) continue;
    if (killed != ends.end()) {
      verdict.verdict = Verdict::kUnknown;
      verdict.note = fmt::format(
          "violated unless a node was dead soon after its last step; the trace of p{} does not say when it ended",
          killed->process);
    } else {
      verdict = *other;
      verdict.note = fmt::format("nodes that stopped, first p{}, count as crashed from then on", ends.front().process);
    }
  }
}

}  // namespace parley::cli
