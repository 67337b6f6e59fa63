#include "cli/hosts/prediction.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>
#include <limits>
#include <map>
#include <set>

#include "cli/hosts/points.hpp"
#include "experiment/engines/summary.hpp"
#include "support/error.hpp"

namespace parley::cli::hosts {
namespace {

Performance performance_of(const VerbResult& result) {
  const auto metric = [&](const char* name) { return result.metrics.contains(name) ? result.metrics.at(name) : 0; };
  return {metric("operations_per_second"), metric("latency_ms_p50"), metric("latency_ms_p99")};
}

nlohmann::json performance_to_json(const Performance& performance) {
  return {{"operations_per_second", performance.per_second},
          {"latency_ms_p50", performance.p50_ms},
          {"latency_ms_p99", performance.p99_ms}};
}

SweepPoint at_rate(SweepPoint point, double rate) {
  constexpr double kMaxSeconds = 3;
  point.experiment.document["load"].update(
      {{"rate", rate}, {"seconds", std::min(kMaxSeconds, read_load(point.experiment.place()).seconds)}});
  return point;
}

bool is_predictable(const SweepPoint& point) {
  const Experiment& experiment = point.experiment;
  const faults::FaultPlan& plan = experiment.faults;
  return plan.byzantine.empty() && plan.crashes.empty() && plan.pauses.empty() && experiment.deploy.kills.empty() &&
         !experiment.churn && experiment.joins.empty() && experiment.network.partitions.empty() &&
         experiment.network.changes.empty() && !read_load(experiment.place()).simulated;
}

// The geometric mean of the offered rates; infinite if all loops are closed.
double typical_rate(const std::vector<SweepPoint>& points) {
  Moments logarithms;
  for (const SweepPoint& point : points)
    if (const double rate = read_load(point.experiment.place()).rate; rate > 0) logarithms.add(std::log(rate));
  return logarithms.count() == 0 ? std::numeric_limits<double>::infinity() : std::exp(logarithms.interval().mean);
}

// Hosts with one kernel share its cores. Otherwise each node is taken to have its own.
std::uint32_t shared_cores(const Fleet& fleet) {
  for (std::size_t host = 0; host < fleet.size(); ++host)
    if (fleet[host].facts.at("machine") != fleet[0].facts.at("machine")) return 0;
  return fleet[0].facts.at("cores");
}

// With as large a share of faulty servers.
Experiment resized(const Experiment& experiment, std::uint32_t n) {
  nlohmann::json document = experiment.document;
  document["n"] = n;
  document["t"] = std::uint64_t{n - 1} * experiment.t / std::max(1U, experiment.n - 1);
  Experiment larger = parse_experiment(std::move(document), experiment.file);
  find_protocol(larger).validate(larger);
  return larger;
}

nlohmann::json predicted_row(const std::string& series, const Experiment& store, double rate, const Costs& costs,
                             const Performance& peak, const std::atomic<bool>& stop) {
  const bool is_saturated = rate == 0 || rate >= peak.per_second;
  return {{"series", series},
          {"n", store.n},
          {"rate", rate},
          {"saturated", is_saturated},
          {"predicted", performance_to_json(is_saturated ? peak : simulate_load(store, costs, rate, stop))}};
}

nlohmann::json calibration_to_json(const Calibration& calibration, const Costs& costs) {
  return {{"series", series_of(*calibration.point, true)},
          {"n", calibration.point->experiment.n},
          {"timed", calibration.timed},
          {"costs", costs},
          {"peak", performance_to_json(calibration.peak)},
          {"light", performance_to_json(calibration.light)}};
}

// The sweep's rates and some that trace the curve, then the closed loop.
std::vector<double> rates_up_to(const Performance& peak, std::set<double> rates) {
  for (const double share : {0.2, 0.5, 0.8}) rates.insert(std::round(share * peak.per_second));
  std::vector<double> all(rates.upper_bound(0), rates.end());
  all.push_back(0);
  return all;
}

const char* judged_metric(const nlohmann::json& row) {
  return row.at("saturated") == true ? "operations_per_second" : "latency_ms_p50";
}

std::string poor_fit_note(const std::string& series, const CostFit& fit) {
  return fmt::format(
      "do not rely on the prediction for {}: the model misses its own calibration by {:+.0f}% in throughput and "
      "{:+.0f}% in median latency; try idle hosts and more --runs",
      series, 100 * (fit.peak_ratio - 1), 100 * (fit.light_ratio - 1));
}

std::string predicted_line(const nlohmann::json& row) {
  const double rate = row.at("rate");
  const auto figure = [&](const char* source) {
    const double value = row.at(source).at(judged_metric(row));
    if (value <= 0) return std::string("no answers");
    return row["saturated"] == true ? fmt::format("{:.0f} operations/s", value)
                                    : fmt::format("median {:.2f} ms", value);
  };
  std::string line =
      fmt::format("{}, n = {}, {}: predicted {}", row.at("series").get<std::string>(), row.at("n").dump(),
                  rate > 0 ? fmt::format("rate {}", rate) : "closed loop", figure("predicted"));
  if (row.contains("measured")) line += ", measured " + figure("measured");
  if (row.contains("error_percent")) line += fmt::format(" ({:+}%)", row["error_percent"].get<int>());
  return line;
}

}  // namespace

void check_predictable(const std::vector<SweepPoint>& points, const std::vector<std::uint32_t>& sizes) {
  if (std::ranges::none_of(points, is_predictable))
    throw InputError("command line", "--predict", "expected an experiment with a real point that has no faults");
  for (const SweepPoint& point : points)
    for (const std::uint32_t n : sizes) {
      try {
        if (is_predictable(point)) resized(point.experiment, n);
      } catch (const InputError& error) {
        throw InputError("command line", "--predict-n", fmt::format("with n = {}: {}", n, error.what()));
      }
    }
}

std::vector<Calibration> plan_calibrations(Fleet& fleet, const std::vector<SweepPoint>& points) {
  const auto rank = [](const SweepPoint& point) {
    return std::pair(point.experiment.n, -point.experiment.parameters().json().value("clients", 0));
  };
  std::map<std::string, const SweepPoint*> smallest;
  for (const SweepPoint& point : points) {
    if (!is_predictable(point)) continue;
    const SweepPoint*& known = smallest[series_of(point, true)];
    if (known == nullptr || rank(point) < rank(*known)) known = &point;
  }
  Costs timed = fleet.ask_one(0, {{"do", "measure_costs"}});
  timed.cores = shared_cores(fleet);
  std::vector<Calibration> all;
  for (const SweepPoint& point : points)
    if (smallest[series_of(point, true)] == &point) all.push_back({&point, timed, typical_rate(points)});
  return all;
}

void calibrate(std::vector<Calibration>& calibrations, const Measure& measure) {
  constexpr double kLightShare = 0.2;  // of the peak, at most
  for (std::size_t at = 0; at < calibrations.size(); ++at) {
    Calibration& one = calibrations[at];
    const auto run = [&](double rate, const char* name) {
      return measure(at_rate(*one.point, rate), fmt::format("calibration-{}-{}-{}", at, name, one.pairs));
    };
    const Performance peak = performance_of(run(0, "peak"));
    if (peak.p50_ms <= 0) return;
    if (one.pairs == 0) one.light_rate = std::min(one.light_rate, kLightShare * peak.per_second);
    const Performance light = performance_of(run(one.light_rate, "light"));
    if (light.p50_ms <= 0) return;
    const double weight = 1 / static_cast<double>(++one.pairs);
    for (const auto metric : {&Performance::per_second, &Performance::p50_ms, &Performance::p99_ms}) {
      one.peak.*metric = std::lerp(one.peak.*metric, peak.*metric, weight);
      one.light.*metric = std::lerp(one.light.*metric, light.*metric, weight);
    }
  }
}

nlohmann::json predict(const std::vector<Calibration>& calibrations, const std::vector<SweepPoint>& points,
                       const std::vector<VerbResult>& results, const std::vector<std::uint32_t>& sizes,
                       const std::atomic<bool>& stop) {
  nlohmann::json all{{"calibrations", nlohmann::json::array()},
                     {"points", nlohmann::json::array()},
                     {"notes", nlohmann::json::array()}};
  if (const auto left_out = std::ranges::count_if(points, std::not_fn(is_predictable)); left_out > 0)
    all["notes"].push_back(
        fmt::format("points that have faults or are simulated are not predicted ({} of {})", left_out, points.size()));
  for (const Calibration& calibration : calibrations) {
    const Experiment& small = calibration.point->experiment;
    const std::string family = series_of(*calibration.point, true);
    const CostFit fit = fit_costs(small, calibration.timed, calibration.peak, calibration.light, stop);
    const Costs& costs = fit.costs;
    if (fit.is_poor()) all["notes"].push_back(poor_fit_note(family, fit));
    all["calibrations"].push_back(calibration_to_json(calibration, costs));
    std::map<std::string, Performance> peaks;  // by instance
    std::set<double> rates;
    for (std::size_t at = 0; at < results.size(); ++at) {
      const Experiment& store = points[at].experiment;
      if (!is_predictable(points[at]) || series_of(points[at], true) != family) continue;
      const auto [peak, is_new] = peaks.try_emplace(fmt::format("{} {}", store.n, store.parameters().json().dump()));
      if (is_new) peak->second = simulate_load(store, costs, 0, stop);
      nlohmann::json row = predicted_row(family, store, read_load(store.place()).rate, costs, peak->second, stop);
      rates.insert(row["rate"].get<double>());
      row["measured"] = performance_to_json(performance_of(results[at]));
      const char* const metric = judged_metric(row);
      if (const double measured = row["measured"][metric]; measured > 0)
        row["error_percent"] = std::lround(100 * (row["predicted"][metric].get<double>() / measured - 1));
      all["points"].push_back(std::move(row));
    }
    for (const std::uint32_t n : sizes) {
      const Experiment store = resized(small, n);
      const Performance peak = simulate_load(store, costs, 0, stop);
      for (const double rate : rates_up_to(peak, rates))
        all["points"].push_back(predicted_row(family, store, rate, costs, peak, stop));
    }
  }
  return stop ? nlohmann::json() : all;
}

std::vector<std::string> prediction_lines(const nlohmann::json& prediction) {
  std::vector<std::string> lines;
  for (const nlohmann::json& row : prediction.at("points")) lines.push_back(predicted_line(row));
  for (const nlohmann::json& note : prediction.at("notes")) lines.push_back("note: " + note.get<std::string>());
  return lines;
}

}  // namespace parley::cli::hosts
