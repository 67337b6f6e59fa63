#include "deploy/cluster/operation_times.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>

#include "deploy/cluster/timed_faults.hpp"

namespace parley::deploy {
namespace {

nlohmann::json operations_by_slice(const std::vector<OperationTime>& operations, double until) {
  constexpr double kMostSlices = 100;  // as many as a chart can show
  constexpr double kLeastSlice = 0.1;  // seconds; shorter ones have too few operations for a rate
  const auto slices = static_cast<std::size_t>(std::clamp(until / kLeastSlice, 1.0, kMostSlices));
  const double width = std::max(until, kLeastSlice) / static_cast<double>(slices);
  std::vector<double> counts(slices);
  for (const OperationTime& one : operations)
    if (one.done && *one.done <= until) ++counts[std::min(slices - 1, static_cast<std::size_t>(*one.done / width))];
  nlohmann::json rows = nlohmann::json::array();
  for (const double count : counts) rows.push_back({(static_cast<double>(rows.size()) + 0.5) * width, count / width});
  return rows;
}

nlohmann::json latency_quantiles(const std::vector<OperationTime>& operations, double from) {
  constexpr int kSteps = 100;
  std::vector<double> latencies;
  for (const OperationTime& one : operations)
    if (one.due && one.done && *one.due >= from) latencies.push_back(1000 * (*one.done - *one.due));
  std::ranges::sort(latencies);
  nlohmann::json pairs = nlohmann::json::array();
  for (int step = 0; step <= kSteps && !latencies.empty(); ++step) {
    const double share = static_cast<double>(step) / kSteps;
    const auto rank = static_cast<std::size_t>(std::llround(share * static_cast<double>(latencies.size() - 1)));
    pairs.push_back({share, latencies[rank]});
  }
  return pairs;
}

// From the last completion backwards, so that the earliest of those still waiting is at hand. The time before the first
// completion is the cluster's start, and no stall.
nlohmann::json longest_stall(std::vector<OperationTime>& operations, double from, double until) {
  const auto end_of = [until](const OperationTime& one) { return std::min(one.done.value_or(until), until); };
  std::ranges::sort(operations, {}, end_of);
  double waits_since = until;
  std::pair<double, double> longest{0, from};  // its length and its beginning
  for (std::size_t at = operations.size(); at-- > 1;) {
    waits_since = std::min(waits_since, operations[at].due.value_or(0));
    const double begin = std::max({waits_since, end_of(operations[at - 1]), from});
    longest = std::max(longest, {end_of(operations[at]) - begin, begin});
  }
  return {{"from", longest.second}, {"seconds", longest.first}};
}

// A crash or the like explains a stall that begins soon after it. Strategies and lossy links may cause one at any time.
bool has_planned_cause(const Experiment& experiment, const FinishedRun& run, double from, double until) {
  if (experiment.deploy.shape && experiment.network.loss > 0) return true;
  return std::ranges::any_of(all_faults(experiment, run), [&](const TimedEvent& fault) {
    const bool lasts = fault.kind.starts_with("Byzantine") || fault.kind == "link change";
    return fault.seconds <= until && (lasts || fault.seconds >= from - (until - from));
  });
}

}  // namespace

nlohmann::json describe_operations(std::vector<OperationTime> operations, double from, double until) {
  nlohmann::json described;
  described["per_second"] = operations_by_slice(operations, until);
  described["latency_ms"] = latency_quantiles(operations, from);
  described["stall"] = longest_stall(operations, from, until);
  return described;
}

void report_stall(const nlohmann::json& described, const Experiment& experiment, const FinishedRun& run,
                  VerbResult& result) {
  // Shorter pauses come with any busy machine. The quickest latency is the measure, since a long stall raises the
  // median.
  constexpr double kLeastSeconds = 1;
  constexpr double kLeastLatencies = 10;
  const double from = described.at("stall").at("from");
  const double seconds = described.at("stall").at("seconds");
  result.metrics["longest_stall_ms"] = 1000 * seconds;
  const nlohmann::json& latencies = described.at("latency_ms");
  const double usual = latencies.empty() ? 0 : latencies.front().at(1).get<double>() / 1000;
  if (seconds < std::max(kLeastSeconds, kLeastLatencies * usual)) return;
  if (has_planned_cause(experiment, run, from, from + seconds)) return;
  result.lines.push_back(
      fmt::format("note: no operation completed for {:.1f} s from second {:.1f}, and no planned fault explains that "
                  "outage; the figures include it",
                  seconds, from));
}

}  // namespace parley::deploy
