#include "verbs/simulate/summary.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>

#include <boost/math/distributions/students_t.hpp>

#include "experiment/evidence.hpp"
#include "modules/instance.hpp"

namespace parley::verbs {

namespace {

// A run whose end says something about what it left undone: nothing more could happen, and no message was lost
// or sent where there is no link.
bool is_conclusive(const sim::RunResult& run) {
  return run.ending == sim::Ending::kQuiet && run.counters.lost == 0 && run.counters.unlinked == 0;
}

void add(const sim::Counters& run, sim::Counters& sum) {
  sum.steps += run.steps;
  sum.sent += run.sent;
  sum.delivered += run.delivered;
  sum.lost += run.lost;
  sum.unlinked += run.unlinked;
  sum.duplicated += run.duplicated;
  sum.alarms += run.alarms;
  sum.ticks += run.ticks;
  sum.outputs += run.outputs;
  sum.operations += run.operations;
  sum.operation_ticks += run.operation_ticks;
  sum.bytes += run.bytes;
  sum.tick_parts += run.tick_parts;
  sum.operation_parts += run.operation_parts;
}

double number(std::uint64_t value) {
  return static_cast<double>(value);
}

double elapsed_ticks(const sim::Counters& counted) {
  return number(counted.ticks) + number(counted.tick_parts) / sim::CryptoCosts::kTick;
}

double mean_latency(const sim::Counters& counted) {
  return (number(counted.operation_ticks) + number(counted.operation_parts) / sim::CryptoCosts::kTick) /
         number(counted.operations);
}

double operations_per_tick(const sim::Counters& counted) {
  return elapsed_ticks(counted) > 0 ? number(counted.operations) / elapsed_ticks(counted) : 0;
}

// Of a broadcast whose experiment says how large payloads are: the bytes of each payload that all correct processes
// delivered, over n |m|. Bytes of a warm-up count, as `completed` does not know of it.
std::optional<double> payload_cost(const Experiment& experiment, const sim::RunResult& run) {
  const auto size = experiment.parameters().find("payload_bytes");
  const auto completed = std::ranges::find(run.measures, "completed", &std::pair<std::string, double>::first);
  if (!size || run.counters.bytes == 0 || completed == run.measures.end() || completed->second == 0) return {};
  return number(run.counters.bytes) / (completed->second * experiment.n * number(size->whole(0)));
}

// A problem that measures `load_ticks` starts its last operation at that tick, and may then wait long before it ends.
// Its throughput counts the time until that operation is expected to be done.
std::optional<double> throughput_under_load(const Experiment& experiment, const sim::RunResult& run) {
  const auto load = std::ranges::find(run.measures, "load_ticks", &std::pair<std::string, double>::first);
  if (load == run.measures.end()) return {};
  const sim::Counters counted = run.counters - run.warm_up;
  if (counted.operations == 0) return 0;
  const double busy = std::max(0.0, load->second - number(experiment.warm_up_ticks)) + mean_latency(counted);
  return number(counted.operations) / std::max(1.0, std::min(busy, elapsed_ticks(counted)));
}

}  // namespace

Moments Moments::of_share(std::uint64_t ones, std::uint64_t count) {
  Moments moments;
  moments.count_ = count;
  moments.mean_ = number(ones) / number(count);
  moments.squares_ = number(count) * moments.mean_ * (1 - moments.mean_);
  return moments;
}

void Moments::add(double value) {
  ++count_;
  const double difference = value - mean_;
  mean_ += difference / number(count_);
  squares_ += difference * (value - mean_);
}

experiment::Interval Moments::interval() const {
  experiment::Interval interval{count_, mean_, 0, 0};
  if (count_ < 2) return interval;
  const double degrees = number(count_ - 1);
  interval.deviation = std::sqrt(squares_ / degrees);
  const double quantile = boost::math::quantile(boost::math::students_t(degrees), 0.975);
  interval.half_width = quantile * interval.deviation / std::sqrt(number(count_));
  return interval;
}

RunTally::RunTally(const Experiment& experiment, std::span<const PropertyInfo> properties, PropertySet invariants)
    : experiment_(&experiment),
      properties_(properties),
      invariants_(invariants),
      missed_(experiment),
      seen_(properties.size()) {}

void RunTally::add(const sim::RunResult& run) {
  const bool conclusive = is_conclusive(run);
  for (std::size_t index = 0; index < properties_.size(); ++index) {
    Seen& seen = seen_[index];
    const bool open = run.unfulfilled.contains(index);
    const bool violated = run.broken.contains(index) || (open && conclusive);
    seen.witnesses += run.witnessed.contains(index) ? 1U : 0U;
    seen.open += open && !conclusive ? 1U : 0U;
    const bool is_before_crash =
        !violated && properties_[index].kind == PropertyKind::kAlways && run.broken_before_crash.contains(index);
    if (!violated && !is_before_crash) continue;
    if (++seen.violations == 1) {
      seen.violated_in = runs_;
      seen.is_before_crash = is_before_crash;
    }
    const bool is_invariant = invariants_.contains(index);
    if ((!violation_ || (violation_->is_invariant && !is_invariant)) &&
        modules::is_wanted(*experiment_, properties_[index].name))
      violation_ = Violation{runs_, std::string(properties_[index].name), is_invariant, is_before_crash};
  }
  if (failure_.empty() && !run.failure.empty()) {
    failure_ = fmt::format("in run {} a handler {}", runs_, run.failure);
    if (!violation_) violation_ = Violation{runs_, std::string(kHandlersReturn.name)};
  }
  tested_ = tested_ | run.tested;
  missed_.add(run);
  add_metrics(run);
  chain_ = combine(chain_, run.trace_hash);
  cut_runs_ += run.ending == sim::Ending::kStopped ? 1U : 0U;
  ++endings_[run.ending];
  ++runs_;
}

void RunTally::add_metrics(const sim::RunResult& run) {
  const sim::Counters counted = run.counters - run.warm_up;
  verbs::add(counted, sum_);
  if (run.ending == sim::Ending::kStopped) return;
  verbs::add(counted, whole_sum_);
  const std::array<double, kRunMetrics.size()> values{elapsed_ticks(counted), number(counted.delivered),
                                                      number(counted.sent), number(counted.steps),
                                                      number(counted.outputs)};
  for (std::size_t index = 0; index < values.size(); ++index) run_metrics_[index].add(values[index]);
  const double operations = number(counted.operations);
  operation_metrics_[0].add(operations);
  if (operations > 0) operation_metrics_[1].add(mean_latency(counted));
  operation_metrics_[2].add(operations_per_tick(counted));
  if (counted.bytes > 0) byte_moments_.add(number(counted.bytes));
  for (const auto& [name, value] : run.measures) measures_[name].add(value);
  if (const auto cost = payload_cost(*experiment_, run)) measures_["payload_cost"].add(*cost);
  if (const auto rate = throughput_under_load(*experiment_, run)) measures_["throughput"].add(*rate);
}

bool RunTally::is_precise(const experiment::Precision& precision) const {
  const Moments* found = nullptr;
  for (std::size_t index = 0; index < kRunMetrics.size(); ++index)
    if (kRunMetrics[index] == precision.metric) found = &run_metrics_[index];
  for (std::size_t index = 0; index < kOperationMetrics.size(); ++index)
    if (kOperationMetrics[index] == precision.metric) found = &operation_metrics_[index];
  if (precision.metric == "bytes") found = &byte_moments_;
  if (const auto measure = measures_.find(precision.metric); measure != measures_.end()) found = &measure->second;
  if (found == nullptr || found->count() < precision.least_runs) return false;
  const experiment::Interval interval = found->interval();
  if (interval.mean == 0) return false;  // of what has not happened yet, no share of the mean is known
  return interval.half_width <= precision.relative * std::abs(interval.mean);
}

PropertyVerdict RunTally::judge(std::size_t index, bool stopped) const {
  const PropertyInfo& property = properties_[index];
  const Seen& seen = seen_[index];
  const auto verdict = [&property](Verdict found, std::string note) {
    return PropertyVerdict{std::string(property.name), found, 0, std::move(note)};
  };
  if (seen.violated_in) {
    const std::string of_runs =
        seen.violations == 1 ? "" : fmt::format("in {} of {} runs, first ", seen.violations, runs_);
    return verdict(Verdict::kViolated, fmt::format("{}in run {}{}", of_runs, *seen.violated_in,
                                                   seen.is_before_crash ? ", before a planned crash or restart" : ""));
  }
  if (property.kind == PropertyKind::kSometimes) {
    if (seen.witnesses == 0) return verdict(Verdict::kUnknown, "no run has shown it");
    return verdict(Verdict::kHolds, fmt::format("in {} of {} runs", seen.witnesses, runs_));
  }
  if (seen.open > 0)
    return verdict(Verdict::kUnknown,
                   fmt::format("not within the time or with lost messages, in {} of {} runs", seen.open, runs_));
  if (stopped) return verdict(Verdict::kUnknown, "stopped before all runs were done");
  const std::string runs = fmt::format("{} {}", runs_, runs_ == 1 ? "run" : "runs");
  if (property.kind == PropertyKind::kEventuallyAlways && runs_ended_by(sim::Ending::kQuiet) < runs_)
    return verdict(Verdict::kHolds, "at the end of " + runs + "; only attack, test and explore check that it stays so");
  return verdict(Verdict::kHolds, "in " + runs);
}

void RunTally::add_counters(double seconds, VerbResult& result) const {
  result.metrics["runs"] = number(runs_);
  result.metrics["messages"] = number(sum_.delivered);
  result.metrics["messages_per_second"] = seconds > 0 ? number(sum_.delivered) / seconds : 0;
  result.metrics["rounds"] = runs_ == cut_runs_ ? 0 : elapsed_ticks(whole_sum_) / number(runs_ - cut_runs_);
  result.metrics["steps"] = number(sum_.steps);
  result.metrics["sent"] = number(sum_.sent);
  result.metrics["lost"] = number(sum_.lost);
  result.metrics["duplicated"] = number(sum_.duplicated);
  result.metrics["alarms"] = number(sum_.alarms);
  result.metrics["outputs"] = number(sum_.outputs);
  if (sum_.bytes > 0) {
    result.metrics["bytes"] = number(sum_.bytes);
    result.intervals["bytes"] = byte_moments_.interval();
  }
  if (sum_.unlinked > 0) result.metrics["unlinked"] = number(sum_.unlinked);
  for (std::size_t index = 0; index < kRunMetrics.size(); ++index)
    result.intervals[std::string(kRunMetrics[index])] = run_metrics_[index].interval();
  if (whole_sum_.operations > 0) {
    for (std::size_t index = 0; index < kOperationMetrics.size(); ++index)
      result.intervals[std::string(kOperationMetrics[index])] = operation_metrics_[index].interval();
    result.metrics["operations"] = number(whole_sum_.operations);
    result.metrics["latency"] = mean_latency(whole_sum_);
    result.metrics["throughput"] = operations_per_tick(whole_sum_);
    if (!measures_.contains("latency_p50")) {  // commits have none
      result.metrics.erase("latency");
      result.intervals.erase("latency");
    }
  }
  for (const auto& [name, moments] : measures_) {
    result.intervals[name] = moments.interval();
    result.metrics[name] = moments.interval().mean;
  }
}

void RunTally::add_broken_shares(VerbResult& result) const {
  for (std::size_t index = 0; index < properties_.size(); ++index) {
    const std::uint64_t violations = seen_[index].violations;
    if (violations == 0 || !modules::is_wanted(*experiment_, properties_[index].name)) continue;
    const Moments share = Moments::of_share(violations, runs_);
    const std::string name = std::string(kBrokenShare) + std::string(properties_[index].name);
    result.intervals[name] = share.interval();
    result.metrics[name] = share.interval().mean;
  }
}

VerbResult RunTally::result(std::uint64_t planned, double seconds) const {
  VerbResult result;
  result.verb = "simulate";
  result.file = experiment_->file.string();
  result.seconds = seconds;
  for (std::size_t index = 0; index < properties_.size(); ++index) {
    if (!modules::is_wanted(*experiment_, properties_[index].name)) continue;
    result.verdicts.push_back(judge(index, cut_runs_ > 0 || runs_ < planned));
    result.verdicts.back().seconds = seconds;
    experiment::require_evidence(properties_[index], tested_.contains(index), result.verdicts.back());
  }
  if (!failure_.empty())
    result.verdicts.push_back({std::string(kHandlersReturn.name), Verdict::kViolated, seconds, failure_});
  add_counters(seconds, result);
  add_broken_shares(result);
  missed_.report(result);
  result.facts["trace_hash"] = fmt::format("{:016x}{:016x}", chain_.high, chain_.low);
  return result;
}

}  // namespace parley::verbs
