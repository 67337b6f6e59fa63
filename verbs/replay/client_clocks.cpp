#include "verbs/replay/client_clocks.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "checker/history/linearizability.hpp"
#include "verbs/replay/clock_bounds.hpp"

namespace parley::verbs {
namespace {

using BoundsByTick = std::map<std::pair<std::uint32_t, std::uint64_t>, TimeBounds>;  // by process and tick

BoundsByTick bounds_by_tick(const world::Trace& trace, std::uint32_t reference) {
  const std::vector<TimeBounds> bounds = bound_steps(trace, [&](std::uint32_t id) { return id == reference; });
  BoundsByTick all;
  for (std::size_t at = 0; at < bounds.size(); ++at) {
    TimeBounds& known = all.try_emplace({trace.steps[at].process, trace.steps[at].tick}, bounds[at]).first->second;
    known = {std::min(known.earliest, bounds[at].earliest), std::max(known.latest, bounds[at].latest)};
  }
  return all;
}

// The checker lets equal times overlap, so each microsecond has two halves.
std::uint64_t half_microsecond(std::int64_t time, bool second_half) {
  return 2 * static_cast<std::uint64_t>(time + TimeBounds::kUnbounded) + (second_half ? 1 : 0);
}

}  // namespace

Verdict check_across_clocks(const world::Trace& trace, const history::RegisterHistory& seen, std::uint64_t max_steps) {
  if (seen.empty()) return Verdict::kHolds;
  const std::uint32_t reference = seen.front().client;
  const BoundsByTick bounds = bounds_by_tick(trace, reference);
  history::RegisterHistory narrow = seen;
  history::RegisterHistory wide = seen;
  bool has_certain_parts = true;
  for (std::size_t at = 0; at < seen.size(); ++at) {
    const bool is_exact = seen[at].client == reference;  // it asks in the very step in which it was answered
    const TimeBounds& invoked = bounds.at({seen[at].client, seen[at].invoked});
    if (invoked.earliest > invoked.latest) return Verdict::kUnknown;  // a clock broke the bound on drift
    narrow[at].invoked = half_microsecond(invoked.latest, true);
    wide[at].invoked = half_microsecond(invoked.earliest, is_exact);
    if (!seen[at].result) continue;
    const TimeBounds& returned = bounds.at({seen[at].client, seen[at].returned});
    if (returned.earliest > returned.latest) return Verdict::kUnknown;
    narrow[at].returned = half_microsecond(returned.earliest, false);
    wide[at].returned = half_microsecond(returned.latest, !is_exact);
    if (wide[at].returned < wide[at].invoked) return Verdict::kUnknown;  // the client's host rebooted
    has_certain_parts = has_certain_parts && narrow[at].invoked < narrow[at].returned;
  }
  const auto verdict_of = [&](const history::RegisterHistory& operations) {
    return history::check_linearizability(history::Registers{}, operations, max_steps).verdict;
  };
  if (has_certain_parts && verdict_of(narrow) == Verdict::kHolds) return Verdict::kHolds;
  return verdict_of(wide) == Verdict::kViolated ? Verdict::kViolated : Verdict::kUnknown;
}

}  // namespace parley::verbs
