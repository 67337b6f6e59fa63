#include "experiment/engines/before_crashes.hpp"

#include <fmt/format.h>

namespace parley::cli {
namespace {

// How many steps the run has until the last one of this process's first life.
std::size_t end_of_first_life(const world::Trace& trace, std::uint32_t process) {
  std::size_t end = 0;
  for (std::size_t at = 0; at < trace.steps.size(); ++at) {
    const world::TraceStep& step = trace.steps[at];
    if (step.process != process) continue;
    if (step.kind == world::EventKind::kCrash || step.kind == world::EventKind::kRestart) break;
    end = at + 1;
  }
  return end;
}

}  // namespace

void judge_before_crashes(const Experiment& experiment, const world::Trace& trace,
                          VerbResult (*replay)(const Experiment&, const world::Trace&), VerbResult& result) {
  if (trace.engine != "node") return;
  std::map<std::size_t, std::uint32_t, std::greater<>> crashed;
  for (const std::uint32_t process : trace.faulty) {
    const bool is_byzantine =
        std::ranges::count(experiment.faults.byzantine, ProcessId{process}, &faults::ByzantineFault::process) > 0;
    if (!is_byzantine && !experiment.faults.churned.contains(ProcessId{process}))
      crashed[end_of_first_life(trace, process)] = process;
  }
  crashed.erase(0);
  if (crashed.empty()) return;
  const std::span<const PropertyInfo> properties = find_protocol(experiment).properties;
  Experiment earlier = experiment;
  world::Trace prefix = trace;
  if (!std::exchange(prefix.violation, {}).empty()) result = replay(experiment, prefix);  // it may show only earlier
  for (const auto& [end, process] : crashed) {
    prefix.steps.resize(end);
    std::erase(prefix.faulty, process);
    std::erase_if(earlier.faults.crashes, [id = process](const auto& crash) { return crash.process.value == id; });
    for (const PropertyVerdict& found : replay(earlier, prefix).verdicts) {
      const auto property = std::ranges::find(properties, found.property, &PropertyInfo::name);
      const auto verdict = std::ranges::find(result.verdicts, found.property, &PropertyVerdict::property);
      if (found.verdict == Verdict::kViolated && property != properties.end() &&
          property->kind == PropertyKind::kAlways && verdict != result.verdicts.end())
        *verdict = {found.property, Verdict::kViolated, verdict->seconds, fmt::format("before p{} crashed", process)};
    }
  }
}

}  // namespace parley::cli
