#include "verbs/sweep/repetitions.hpp"

#include <cmath>
#include <fmt/format.h>
#include <map>

#include "experiment/evidence.hpp"
#include "verbs/simulate/summary.hpp"
#include "verbs/sweep/run_sweep.hpp"

namespace parley::verbs {
namespace {

void add_test_metrics(const std::vector<VerbResult>& tests, VerbResult& point) {
  std::map<std::string, Moments> moments;
  std::map<std::string, std::uint64_t> violations;
  for (const VerbResult& test : tests) {
    for (const auto& [name, value] : test.metrics) moments[name == "delivered" ? "messages" : name].add(value);
    for (const PropertyVerdict& verdict : test.verdicts)
      if (verdict.verdict == Verdict::kViolated) ++violations[verdict.property];
  }
  for (const auto& [property, count] : violations)
    moments[std::string(kBrokenShare) + property] = Moments::of_share(count, tests.size());
  for (const auto& [name, values] : moments) {
    point.intervals[name] = values.interval();
    point.metrics[name] = values.interval().mean;
  }
  for (const char* name : {"messages", "sent", "steps", "outputs", "operations"})
    point.metrics[name] = std::round(point.metrics[name] * static_cast<double>(moments[name].count()));
  if (point.metrics.contains("simulated_sent")) point.metrics["simulated_sent"] *= static_cast<double>(tests.size());
  point.metrics["runs"] = static_cast<double>(tests.size());
}

}  // namespace

VerbResult summarise_repetitions(std::vector<VerbResult> runs, std::string_view noun) {
  VerbResult result;
  for (std::size_t index = 0; index < runs.size(); ++index) {
    VerbResult& run = runs[index];
    experiment::merge_verdicts(run, fmt::format("{} = {}", noun, index), result);
    for (const auto& [name, value] : run.details.items()) result.details.emplace(name, value);
    if (result.traces.empty()) result.traces.swap(run.traces);
    result.seconds += run.seconds;
  }
  for (PropertyVerdict& verdict : result.verdicts)
    if (verdict.verdict == Verdict::kHolds)
      verdict.note = fmt::format("in {} {}", runs.size(), runs.size() == 1 ? "run" : "runs");
  experiment::forget_gaps_with_verdicts(result);
  add_test_metrics(runs, result);
  return result;
}

}  // namespace parley::verbs
