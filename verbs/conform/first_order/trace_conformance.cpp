#include "verbs/conform/first_order/trace_conformance.hpp"

#include <chrono>
#include <fmt/format.h>
#include <numeric>

#include "modules/instance.hpp"
#include "net/world/replay.hpp"
#include "verbs/conform/first_order/mapped_run.hpp"

namespace parley::verbs {
namespace {

// The mapping sees re-executed steps, which say nothing of the recorded run unless they lead to its states.
template <Process P>
conform::RunVerdict check_trace(const Experiment& experiment, const world::Trace& trace, const MappedModel& mapped,
                                const typename P::Config& config, const std::atomic<bool>* stop) {
  const world::ReplayResult replayed = world::replay<P>(trace, config);
  if (replayed.step < trace.steps.size())
    throw InputError(experiment.file.string(), fmt::format("line {}", replayed.step + 2),
                     "expected a step that replays; parley replay says why this one does not");
  MappedRun<P> run(mapped, config, world::correct_in(trace, process_count(config)));
  for (const world::TraceStep& step : trace.steps)
    if (const auto event = world::event_of<P>(step, value_ops_of<P>(config))) run.apply(*event);
  return run.check(stop);
}

std::string step_text(const world::Trace& trace, std::size_t index) {
  constexpr std::size_t kMaxText = 160;
  if (index >= trace.steps.size()) return "at the start";
  const world::TraceStep& step = trace.steps[index];
  const std::string event = step.text.empty() ? std::string(world::name_of(step.kind)) : step.text;
  return fmt::format("step {} (line {}): process {}, {:.{}}{}", index, index + 2, step.process, event, kMaxText,
                     event.size() > kMaxText ? "..." : "");
}

}  // namespace

VerbResult conform_to_first_order(const Experiment& experiment, const world::Trace& trace, const MappedModel& mapped,
                                  const std::atomic<bool>* stop) {
  using Kind = conform::RunVerdict::Kind;
  const auto begin = std::chrono::steady_clock::now();
  const faults::MixedConfig<Erased> config = modules::mixed_config<Erased>(experiment);
  const conform::RunVerdict found = world::is_of_protocol_alone(trace)
                                        ? check_trace<Erased>(experiment, trace, mapped, config.honest, stop)
                                        : check_trace<faults::Mixed<Erased>>(experiment, trace, mapped, config, stop);
  VerbResult result;
  result.verb = "conform";
  result.file = experiment.file.string();
  result.seed = trace.seed;
  result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  const std::uint64_t moves = std::accumulate(found.taken.begin(), found.taken.end(), std::uint64_t{0});
  result.metrics["steps"] = static_cast<double>(trace.steps.size());
  result.metrics["moves"] = static_cast<double>(moves);
  for (std::size_t index = 0; index < found.taken.size(); ++index)
    result.metrics["taken_" + mapped.model.model.transitions[index].name] = static_cast<double>(found.taken[index]);
  PropertyVerdict verdict{"conformance", Verdict::kUnknown, result.seconds, found.reason};
  if (found.kind == Kind::kRejected) {
    verdict.verdict = Verdict::kViolated;
    verdict.note = step_text(trace, found.step) + ": " + found.reason;
    result.metrics["first_rejected_step"] = static_cast<double>(found.step);
  } else if (found.kind == Kind::kOutOfScope) {
    verdict.note = fmt::format("out of scope from step {}: {}", found.step, found.reason);
    result.facts["out_of_scope"] = found.reason;
  } else if (found.kind == Kind::kConforms && moves == 0) {
    verdict.note = "the trace holds no transition of the model";
  } else if (found.kind == Kind::kConforms) {
    verdict.verdict = Verdict::kHolds;
  }
  result.verdicts.push_back(std::move(verdict));
  return result;
}

}  // namespace parley::verbs
