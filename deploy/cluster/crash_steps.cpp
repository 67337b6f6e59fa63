#include "deploy/cluster/crash_steps.hpp"

#include <algorithm>
#include <cmath>
#include <map>

namespace parley::cli {
namespace {

using world::EventKind;
using world::TraceStep;

bool is_crash(const TimedEvent& fault) {
  return fault.kind.ends_with("crash");
}

// The time of the first crash of that process between these ticks; otherwise `from`.
std::uint64_t tick_of_crash(const std::vector<TimedEvent>& faults, std::uint32_t process, std::uint64_t from,
                            std::uint64_t until) {
  constexpr double kClockError = 20'000;  // microseconds, between a launcher and a node
  double first = HUGE_VAL;
  for (const TimedEvent& fault : faults)
    if (is_crash(fault) && fault.process == process && 1e6 * fault.seconds + kClockError >= static_cast<double>(from))
      first = std::min(first, 1e6 * fault.seconds);
  if (first == HUGE_VAL || first <= static_cast<double>(from)) return from;
  return std::max(from, std::min(static_cast<std::uint64_t>(first), until));
}

bool ends_down(const std::vector<TimedEvent>& faults, std::uint32_t process) {
  int down = 0;
  for (const TimedEvent& fault : faults)
    if (fault.process == process) down += is_crash(fault) ? 1 : fault.kind == "restart" ? -1 : 0;
  return down > 0;
}

}  // namespace

void place_crashes(const std::vector<TimedEvent>& faults, world::Trace& trace) {
  std::vector<TraceStep>& steps = trace.steps;
  std::map<std::uint32_t, std::size_t> latest;  // each process's step
  std::map<std::size_t, TraceStep> crashes;     // by the step that each follows
  const auto end_life = [&](TraceStep crash, std::uint64_t until) {
    const std::size_t last = latest.at(crash.process);
    crash.tick = tick_of_crash(faults, crash.process, steps[last].tick, until);
    crashes.emplace(last, std::move(crash));
  };
  std::vector<bool> is_moved(steps.size());
  for (std::size_t at = 0; at < steps.size(); ++at) {
    const TraceStep& step = steps[at];
    is_moved[at] = step.kind == EventKind::kCrash && latest.contains(step.process);
    if (is_moved[at]) end_life(step, step.tick);
    latest[step.process] = at;
    if (step.kind == EventKind::kCrash) latest.erase(step.process);
  }
  for (const auto& [process, last] : latest) {
    if (!ends_down(faults, process)) continue;
    TraceStep crash;
    crash.kind = EventKind::kCrash;
    crash.process = process;
    end_life(std::move(crash), UINT64_MAX);
  }
  if (crashes.empty()) return;
  std::vector<TraceStep> placed;
  placed.reserve(steps.size() + crashes.size());
  std::vector<TraceStep> waiting;
  for (std::size_t at = 0; at < steps.size(); ++at) {
    const auto is_later = [&](const TraceStep& crash) {
      return crash.tick > steps[at].tick && crash.process != steps[at].process;
    };
    const auto due = std::stable_partition(waiting.begin(), waiting.end(), is_later);
    std::move(due, waiting.end(), std::back_inserter(placed));
    waiting.erase(due, waiting.end());
    if (!is_moved[at]) placed.push_back(std::move(steps[at]));
    if (const auto crash = crashes.find(at); crash != crashes.end()) waiting.push_back(std::move(crash->second));
  }
  steps = std::move(placed);  // a crash after the last step changes nothing, and the trace may have been cut
}

}  // namespace parley::cli
