#include "verbs/sweep/run_sweep.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <string_view>
#include <utility>

#include "experiment/evidence.hpp"
#include "experiment/machine.hpp"
#include "protocols/core/hash.hpp"
#include "support/counted.hpp"
#include "support/error.hpp"
#include "support/json_text.hpp"
#include "support/parallel.hpp"
#include "verbs/simulate/summary.hpp"
#include "verbs/sweep/tables.hpp"

namespace parley::verbs {

namespace {

using nlohmann::json;

// On the terminal; tables and pages have all metrics.
constexpr std::array<std::string_view, 5> kToldOfPoints{"latency_ms_p50", "rounds", "latency", "throughput",
                                                        "payload_cost"};

VerbResult simulate_point(const SweepPoint& point, std::optional<std::uint64_t> seed, VerbOptions options) {
  options.seed = seed.value_or(point.experiment.seed.value_or(1));
  return find_protocol(point.experiment).simulate(point.experiment, options);
}

// All points, with the results in order. Points with runs for all threads are made one after the other.
std::vector<VerbResult> simulate_points(const std::vector<SweepPoint>& points, std::optional<std::uint64_t> seed,
                                        const VerbOptions& options) {
  const auto runs_of = [&](const SweepPoint& point) { return options.runs.value_or(point.experiment.runs); };
  const bool many = std::all_of(points.begin(), points.end(),
                                [&](const SweepPoint& point) { return runs_of(point) >= 2 * options.threads; });
  // Ranks take part in one point after the other.
  const unsigned outer =
      many || options.ranks != nullptr ? 1 : std::min<unsigned>(options.threads, static_cast<unsigned>(points.size()));
  VerbOptions inner = options;
  inner.threads = std::max(1U, options.threads / outer);
  inner.sample_trace = false;
  std::vector<VerbResult> results(points.size());
  std::atomic<std::size_t> next{0};
  fork_join(outer, [&](unsigned) {
    bool has_counterexample = false;  // that of the first point alone is told
    for (std::size_t index = 0; (index = next++) < points.size();) {
      results[index] = simulate_point(points[index], seed, inner);
      if (has_counterexample) results[index].traces.clear();
      has_counterexample = has_counterexample || !results[index].traces.empty();
    }
  });
  return results;
}

// Ticks a run are no sum.
void add_metrics(const VerbResult& one, VerbResult& all) {
  for (const char* name : {"runs", "messages", "steps", "sent", "lost", "duplicated", "alarms", "outputs"})
    if (one.metrics.contains(name)) all.metrics[name] += one.metrics.at(name);
  if (one.metrics.contains("rounds")) all.metrics["rounds"] += one.metrics.at("rounds") * one.metrics.at("runs");
}

// Says at which points a property holds. A point that a finding ended has hardly tested its other properties.
std::string note_of_pass(const std::string& property, const std::vector<SweepPoint>& points,
                         const std::vector<VerbResult>& results) {
  std::set<std::string_view> conditions;
  std::string first_early_end;
  std::size_t early_ends = 0;
  for (std::size_t index = 0; index < points.size(); ++index) {
    const VerbResult& one = results[index];
    const auto there = std::ranges::find(one.verdicts, property, &PropertyVerdict::property);
    if (one.metrics.at("runs") == 0) {
      conditions.insert("ran");
    } else if (there == one.verdicts.end()) {
      conditions.insert("tested it");
    } else if (one.metrics.contains("first_violation_run") && there->reason == experiment::VerdictReason::kSampled) {
      if (early_ends++ == 0) first_early_end = fmt::format(", but where {}: {}", points[index].label(), there->note);
    }
  }
  std::string note = "at every point";
  if (!conditions.empty()) note += fmt::format(" that {}", fmt::join(conditions, " and "));
  note += first_early_end;
  if (early_ends > 1) note += fmt::format("; a finding ended {} too", counted(early_ends - 1, "other point"));
  return note;
}

std::string csv_value(const json& value) {
  if (value.is_number()) return value.dump();
  return csv_field(value.is_string() ? value.get<std::string>() : value.dump());
}

// What is violated, or answered, at some points is so in none of the runs of the others.
void fill_zeros(std::vector<VerbResult>& results) {
  std::set<std::string> counted;
  for (const VerbResult& one : results)
    for (const auto& [name, interval] : one.intervals)
      if (name.starts_with(kBrokenShare) || name == "operations" || name == "throughput") counted.insert(name);
  for (VerbResult& one : results)
    for (const std::string& name : counted) {
      const auto runs = static_cast<std::uint64_t>(one.metrics.at("runs"));
      if (runs > 0 && one.intervals.emplace(name, experiment::Interval{runs, 0, 0, 0}).second) one.metrics[name] = 0;
    }
}

}  // namespace

std::vector<std::string> names_in(const json& points, const char* member) {
  std::set<std::string> names;
  for (const json& point : points)
    if (const auto found = point.find(member); found != point.end())
      for (const auto& [name, unused] : found->items()) names.insert(name);
  return {names.begin(), names.end()};
}

void check_at_point(const SweepPoint& point, const std::function<void()>& check) try {
  check();
} catch (const InputError& error) {
  if (point.at.empty()) throw;
  throw InputError(error.file(), error.place(), fmt::format("{} (where {})", error.expectation(), point.label()));
}

void check_points(std::vector<SweepPoint>& points) {
  for (SweepPoint& point : points)
    check_at_point(point, [&] { find_protocol(point.experiment).validate(point.experiment); });
}

unsigned threads_within_memory(const std::vector<SweepPoint>& points, unsigned threads) {
  const std::uint64_t machine = experiment::memory_bytes();
  for (const SweepPoint& point : points) {
    const Experiment& experiment = point.experiment;
    const std::uint64_t run = find_protocol(experiment).run_bytes(experiment);
    if (machine == 0 || run == 0) continue;
    constexpr double kGib = 1024.0 * 1024 * 1024;
    if (run > machine)
      throw InputError(
          experiment.file.string(), "/n",
          fmt::format("expected an instance that fits into memory: a run of {} processes takes about {:.1f} "
                      "GiB, this machine has {:.1f} GiB",
                      experiment.n, static_cast<double>(run) / kGib, static_cast<double>(machine) / kGib));
    threads = static_cast<unsigned>(std::min<std::uint64_t>(threads, machine / run));
  }
  return threads;
}

VerbResult simulate_sweep(const std::vector<SweepPoint>& points, std::optional<std::uint64_t> seed,
                          const VerbOptions& options) {
  VerbOptions within = options;
  within.threads = threads_within_memory(points, options.threads);
  const auto begin = std::chrono::steady_clock::now();
  std::vector<VerbResult> results = simulate_points(points, seed, within);
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
  Hash128 chain;
  for (std::size_t index = 0; index < results.size(); ++index)
    chain = combine(chain, Hash128{hash64(results[index].facts.at("trace_hash")), index});
  std::vector<experiment::KeptFile> tables;
  for (std::size_t index = 0; index < results.size(); ++index)
    for (experiment::KeptFile& file : results[index].files)
      if (file.name.ends_with(".csv"))
        tables.push_back({fmt::format("point-{}-{}", index + 1, file.name), std::move(file.text)});
  VerbResult all = summarise_sweep(points, std::move(results), took.count());
  all.files = std::move(tables);
  all.verb = "simulate";
  all.seed = options.seed;
  all.facts["trace_hash"] = fmt::format("{:016x}{:016x}", chain.high, chain.low);
  return all;
}

VerbResult summarise_sweep(const std::vector<SweepPoint>& points, std::vector<VerbResult> results, double seconds) {
  fill_zeros(results);
  VerbResult all;
  all.file = points.front().experiment.file.string();
  all.seconds = seconds;
  all.points = json::array();
  for (std::size_t index = 0; index < points.size(); ++index) {
    const VerbResult& one = results[index];
    json point = experiment::findings_to_json(one);
    point["seed"] = one.seed;
    for (const auto& [path, value] : points[index].at) point["at"].push_back({{"path", path}, {"value", value}});
    for (const auto& [path, value] : points[index].with) point["with"].push_back({{"path", path}, {"value", value}});
    const std::string label = points[index].label();
    experiment::merge_verdicts(one, label, all);
    add_metrics(one, all);
    const bool has_known =
        std::ranges::count(one.verdicts, experiment::VerdictReason::kKnown, &PropertyVerdict::reason) > 0;
    all.lines.push_back(fmt::format("{:<40} {} runs, {}", label, one.metrics.at("runs"),
                                    experiment::exit_status(one) == experiment::kExitHolds
                                        ? (has_known ? "nothing new" : "all hold")
                                    : experiment::exit_status(one) == experiment::kExitViolated ? "violated"
                                                                                                : "unknown"));
    for (const auto& [name, interval] : one.intervals) {
      if (interval.runs == 0 || std::ranges::find(kToldOfPoints, name) == kToldOfPoints.end()) continue;
      all.lines.back() += fmt::format(", {} {:.5g}", name, interval.mean);
      if (interval.runs > 1) all.lines.back() += fmt::format(" +- {:.2g}", interval.half_width);
    }
    if (all.traces.empty() && experiment::exit_status(one) == experiment::kExitViolated) all.traces = one.traces;
    if (!one.details.is_null()) point.update(one.details);
    for (const std::string& line : experiment::gap_lines(one)) all.lines.push_back("  " + line);
    all.points.push_back(std::move(point));
  }
  all.metrics["points"] = static_cast<double>(points.size());
  if (all.metrics["runs"] > 0 && all.metrics.contains("rounds")) all.metrics["rounds"] /= all.metrics["runs"];
  all.metrics["messages_per_second"] = all.seconds > 0 ? all.metrics["messages"] / all.seconds : 0;
  for (PropertyVerdict& verdict : all.verdicts)
    if (verdict.verdict == Verdict::kHolds) verdict.note = note_of_pass(verdict.property, points, results);
  return all;
}

// What was swept at the point, and what went with it, and of "seed" and "runs" those that were not swept.
std::vector<std::pair<std::string, json>> columns_of(const json& point) {
  std::vector<std::pair<std::string, json>> columns;
  for (const char* member : {"at", "with"})
    for (const json& swept : point.value(member, json::array()))
      columns.emplace_back(swept.at("path"), swept.at("value"));
  const auto is_swept = [&](const char* path) {
    return std::any_of(columns.begin(), columns.end(), [&](const auto& column) { return column.first == path; });
  };
  if (!is_swept("seed")) columns.emplace_back("seed", point.at("seed"));
  const auto runs = static_cast<std::uint64_t>(point.at("metrics").at("runs").get<double>());
  if (!is_swept("runs")) columns.emplace_back("runs", runs);
  return columns;
}

std::string to_csv(const VerbResult& result) {
  const std::vector<std::string> metrics = names_in(result.points, "intervals");
  std::string text;
  for (const auto& [path, unused] : columns_of(result.points.front())) text += csv_field(path) + ",";
  text.pop_back();
  for (const PropertyVerdict& verdict : result.verdicts) text += "," + csv_field(verdict.property);
  for (const std::string& name : metrics)
    for (const char* suffix : {"", "_low", "_high"}) text += "," + csv_field(name + suffix);
  const std::vector<std::string> theirs = names_in(result.points, "quantas");
  for (const std::string& name : theirs) text += ",quantas_" + name;
  text += '\n';
  for (const json& point : result.points) {
    for (const auto& [unused, value] : columns_of(point)) text += csv_value(value) + ",";
    text.pop_back();
    for (const PropertyVerdict& wanted : result.verdicts) {
      text += ',';
      for (const json& verdict : point.at("verdicts"))
        if (verdict.at("property") == wanted.property) text += verdict.at("verdict").get<std::string>();
    }
    const json intervals = point.value("intervals", json::object());
    for (const std::string& name : metrics) {
      const json interval = intervals.value(name, json::object());
      for (const char* member : {"mean", "low", "high"})
        text += interval.contains(member) ? "," + interval.at(member).dump() : ",";
    }
    const json quantas = point.value("quantas", json::object());
    for (const std::string& name : theirs) text += quantas.contains(name) ? "," + quantas.at(name).dump() : ",";
    text += '\n';
  }
  return text;
}

}  // namespace parley::verbs
