#include "checker/campaign/search/systematic.hpp"

#include <fmt/format.h>

#include "checker/campaign/model/execution.hpp"
#include "checker/campaign/search/cpu_cap.hpp"
#include "checker/campaign/search/effort.hpp"
#include "checker/explore/schedules/schedules.hpp"
#include "protocols/core/no_clock.hpp"
#include "support/error.hpp"

namespace parley::faults::campaign {
namespace {

// With one timeout a process gives up on a leader, and with a second on the election that follows.
constexpr std::uint32_t kSystematicTimeouts = 2;

// Returns whether the step was possible.
bool repeat_explored_step(Execution& run, const world::TraceStep& step) {
  const ProcessId self{step.process};
  if (step.kind == world::EventKind::kStart) return run.start(self), true;
  if (step.kind == world::EventKind::kTimer) {
    const auto armed = std::ranges::find_if(run.world.timers, [&](const ArmedTimer& one) {
      return one.process == self && world::to_hex(encode(std::get<FaceTimer<Erased>>(one.timer).timer)) == step.timer;
    });
    if (armed == run.world.timers.end()) return false;
    return run.fire(static_cast<std::size_t>(armed - run.world.timers.begin())), true;
  }
  const auto sent = std::ranges::find_if(run.world.in_flight, [&](const Packet& one) {
    return one.from == step.from && one.to == step.process && one.payload->key.sequence == step.sequence;
  });
  if (step.kind != world::EventKind::kDeliver || sent == run.world.in_flight.end() || run.must_wait(*sent))
    return false;
  const Packet packet = std::move(*sent);
  run.world.in_flight.erase(sent);
  return run.deliver(packet), true;
}

std::function<void(Execution&)> opening_of_trace(world::Trace trace) {
  if (trace.failure) trace.steps.push_back(trace.failure->step);
  return [steps = std::move(trace.steps)](Execution& run) {
    run.reset({});
    Item script;
    run.controls.script = &script;
    for (const world::TraceStep& step : steps) {
      script.choices = step.choices;
      if (run.has_ended() || !repeat_explored_step(run, step)) break;
    }
    run.controls = {};
  };
}

explore::schedules::BoundedResult explore_within(const CampaignInstance& instance, double effort,
                                                 SystematicResult& result) {
  constexpr std::size_t kMostBytes = std::size_t{512} << 20;
  const CampaignOptions& options = instance.space.options;
  explore::ExploreOptions bounds;
  bounds.timer_firings = kSystematicTimeouts;
  bounds.stop_at = bounds.invariants = always_among(instance.config.table().facts.properties, instance.judged);
  bounds.limits.max_bytes = options.max_bytes == 0 ? kMostBytes : std::min(kMostBytes, options.max_bytes / 4);
  bounds.limits.stop = options.stop;
  if (options.planned_seconds > 0)
    bounds.limits.deadline =
        std::chrono::steady_clock::now() +
        std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::duration<double>(options.planned_seconds));
  const CpuCap cap(options, instance.config.table(), effort);
  CallMemory memory;
  std::vector<HostedCall> calls;
  forget_hosted_calls();
  const auto goes_on = [&] {
    take_hosted_calls(calls);
    memory.count(calls, result.coverage);
    calls.clear();
    const bool is_due = ++result.coverage.transitions % Cutoff::kAskEvery == 0;
    return effort_of(result.coverage) < effort && !(is_due && cap.is_passed(1));
  };
  const explore::schedules::Assumptions assumptions{.fifo = !options.network.reordering, .timing = {}};
  return explore::schedules::search_bounded(instance.config, bounds, assumptions, UINT8_MAX, goes_on);
}

}  // namespace

bool suits_systematic_search(const CampaignInstance& instance) {
  constexpr std::uint32_t kMostProcesses = 5;  // with more, the effort ends within the first departure
  const SwarmSpace& space = instance.space;
  return space.has_timers && !fault_model_of(space).timed && space.processes <= kMostProcesses &&
         (!space.stands_liars || space.options.faulty == 0) &&
         !always_among(instance.config.table().facts.properties, instance.judged).empty();
}

SystematicResult search_systematically(const CampaignInstance& instance, double effort) {
  SystematicResult result;
  try {
    auto [found, completed] = explore_within(instance, effort, result);
    const std::atomic<bool>* stop = instance.space.options.stop;
    result.was_cut = stop != nullptr && *stop;
    if (completed)
      result.scope =
          fmt::format("safety was checked in all runs without faults up to {} timeouts per process and {} {}",
                      kSystematicTimeouts, *completed, *completed == 1 ? "departure" : "departures");
    for (explore::PropertyReport& report : found.properties) {
      const std::vector name{std::string(report.property.name)};
      const PropertySet property = judged_properties(instance.config.table().facts.properties, name);
      if (report.trace && report.property.kind == PropertyKind::kAlways &&
          (report.trace->failure || !(property & instance.judged).empty()))
        result.candidate = opening_of_trace(*std::move(report.trace));
    }
  } catch (const NoClock&) {
    result.scope = "no systematic search, because a handler reads its clock";
  } catch (const NotApplicable&) {
    result.scope = "no systematic search, because a step has too many outcomes";
  }
  return result;
}

}  // namespace parley::faults::campaign
