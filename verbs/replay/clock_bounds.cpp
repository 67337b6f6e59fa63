#include "verbs/replay/clock_bounds.hpp"

#include <algorithm>
#include <map>
#include <optional>

namespace parley::verbs {
namespace {

// The steps that one directly depends on.
struct StepCauses {
  std::optional<std::size_t> previous;  // of the same process
  std::optional<std::size_t> send;
};

std::vector<StepCauses> causes_of_steps(const world::Trace& trace) {
  struct Seen {
    std::optional<std::size_t> last;
    std::uint64_t payloads = 0;
    std::map<std::uint64_t, std::size_t> sends;  // steps, by one past their last payload
  };
  std::map<std::uint32_t, Seen> processes;
  std::vector<StepCauses> causes(trace.steps.size());
  for (std::size_t at = 0; at < causes.size(); ++at) {
    const world::TraceStep& step = trace.steps[at];
    if (step.kind == world::EventKind::kDeliver) {
      const auto& sends = processes[step.from].sends;
      if (const auto send = sends.upper_bound(step.sequence); send != sends.end()) causes[at].send = send->second;
    }
    Seen& own = processes[step.process];
    causes[at].previous = own.last;
    own.last = at;
    own.payloads += step.sends.size() + step.sent;
    own.sends.emplace(own.payloads, at);
  }
  return causes;
}

std::int64_t signed_tick(const world::TraceStep& step) {
  return static_cast<std::int64_t>(std::min<std::uint64_t>(step.tick, TimeBounds::kUnbounded));
}

// On the reference clock, between consecutive steps of a process. A crash may have been a reboot, which resets a clock.
std::int64_t least_time_between(const world::TraceStep& earlier, const world::TraceStep& later) {
  if (later.kind == world::EventKind::kCrash) return 0;
  const auto measured = static_cast<double>(signed_tick(later) - signed_tick(earlier) - 1);  // ticks are rounded down
  return std::max<std::int64_t>(0, static_cast<std::int64_t>(measured * (1 - kMaxDrift)));
}

}  // namespace

std::vector<TimeBounds> bound_steps(const world::Trace& trace, FunctionRef<bool(std::uint32_t)> is_reference) {
  const std::vector<world::TraceStep>& steps = trace.steps;
  const std::vector<StepCauses> causes = causes_of_steps(trace);
  std::vector<TimeBounds> bounds(steps.size());
  for (std::size_t at = 0; at < steps.size(); ++at) {
    std::int64_t& earliest = bounds[at].earliest;
    if (const auto cause = causes[at].previous)
      earliest = bounds[*cause].earliest + least_time_between(steps[*cause], steps[at]);
    if (const auto cause = causes[at].send) earliest = std::max(earliest, bounds[*cause].earliest);
    earliest = is_reference(steps[at].process) ? signed_tick(steps[at]) : std::min(earliest, TimeBounds::kUnbounded);
  }
  for (std::size_t at = steps.size(); at-- > 0;) {
    std::int64_t& latest = bounds[at].latest;
    latest = is_reference(steps[at].process) ? signed_tick(steps[at]) : std::max(latest, -TimeBounds::kUnbounded);
    if (const auto cause = causes[at].previous)
      bounds[*cause].latest = std::min(bounds[*cause].latest, latest - least_time_between(steps[*cause], steps[at]));
    if (const auto cause = causes[at].send) bounds[*cause].latest = std::min(bounds[*cause].latest, latest);
  }
  return bounds;
}

// By induction no step is moved beyond its `latest`, which for a reference process is its own tick.
void align_steps(world::Trace& trace, FunctionRef<bool(std::uint32_t)> is_reference) {
  const std::vector<StepCauses> causes = causes_of_steps(trace);
  const std::vector<TimeBounds> bounds = bound_steps(trace, is_reference);
  for (std::size_t at = 0; at < causes.size(); ++at) {
    std::uint64_t& tick = trace.steps[at].tick;
    tick = std::min(tick, static_cast<std::uint64_t>(std::max<std::int64_t>(0, bounds[at].latest)));
    for (const std::optional<std::size_t>& cause : {causes[at].previous, causes[at].send})
      if (cause) tick = std::max(tick, trace.steps[*cause].tick);
  }
  std::ranges::stable_sort(trace.steps, {}, &world::TraceStep::tick);
}

}  // namespace parley::verbs
