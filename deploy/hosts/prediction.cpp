#include "deploy/hosts/prediction.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>
#include <map>
#include <set>

#include "deploy/hosts/points.hpp"
#include "deploy/simulated/cost_fit.hpp"
#include "support/error.hpp"

namespace parley::deploy::hosts {
namespace {

nlohmann::json performance_to_json(const Performance& performance) {
  return {{"operations_per_second", performance.per_second},
          {"latency_ms_p50", performance.p50_ms},
          {"latency_ms_p99", performance.p99_ms}};
}

// With as large a share of faulty servers.
Experiment resized(const Experiment& experiment, std::uint32_t n) {
  nlohmann::json document = experiment.document;
  document["n"] = n;
  document["t"] = std::uint64_t{n - 1} * experiment.t / std::max(1U, experiment.n - 1);
  Experiment larger = experiment::parse_experiment(std::move(document), experiment.file);
  verbs::find_protocol(larger).validate(larger);
  return larger;
}

nlohmann::json predicted_row(const std::string& series, const Experiment& store, double rate, const Costs& costs,
                             const Performance& peak, const std::atomic<bool>& stop) {
  const bool is_saturated = rate == 0 || rate >= peak.per_second;
  return {{"series", series},
          {"n", store.n},
          {"t", store.t},
          {"sessions", store.parameters().json().value("clients", 0)},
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
  std::string line = row.at("series");
  for (const char* name : {"n", "t", "sessions"}) line += fmt::format(", {} = {}", name, row.at(name).dump());
  line +=
      fmt::format(", {}: predicted {}", rate > 0 ? fmt::format("rate {}", rate) : "closed loop", figure("predicted"));
  if (row.contains("measured")) line += ", measured " + figure("measured");
  if (row.contains("error_percent")) line += fmt::format(" ({:+}%)", row["error_percent"].get<int>());
  return line;
}

// Collects the points and notes. What a stop cuts short is left out.
class Predictor {
 public:
  Predictor(const TellLine& tell, const std::atomic<bool>& stop) : tell_(tell), stop_(stop) {
    for (const char* list : {"calibrations", "points", "notes"}) all_[list] = nlohmann::json::array();
  }

  const nlohmann::json& result() const { return all_; }

  void note(const std::string& text) {
    all_["notes"].push_back(text);
    tell_("note: " + text);
  }

  Costs fit(const Calibration& calibration) {
    const SweepPoint& point = *calibration.point;
    const CostFit found = fit_costs(point.experiment, calibration.timed, calibration.peak, calibration.light, stop_);
    if (stop_) return {};
    if (found.is_poor()) note(poor_fit_note(series_of(point, true), found));
    all_["calibrations"].push_back(calibration_to_json(calibration, found.costs));
    return found.costs;
  }

  void compare(const Calibration& calibration, const Costs& costs, const std::vector<SweepPoint>& points,
               const std::vector<VerbResult>& results) {
    constexpr int kMaxErrorPercent = 25;
    const std::string series = series_of(*calibration.point, true);
    std::map<std::string, Performance> peaks;  // by instance
    int worst = 0;                             // at the calibrated size
    for (std::size_t at = 0; at < results.size(); ++at) {
      const Experiment& store = points[at].experiment;
      if (!is_predictable(points[at]) || series_of(points[at], true) != series) continue;
      const auto [peak, is_new] =
          peaks.try_emplace(fmt::format("{} {} {}", store.n, store.t, store.parameters().json().dump()));
      if (is_new) peak->second = simulate_load(store, costs, 0, stop_);
      nlohmann::json row =
          predicted_row(series, store, experiment::read_load(store.place()).rate, costs, peak->second, stop_);
      row["measured"] = performance_to_json(performance_of(results[at]));
      const char* const metric = judged_metric(row);
      if (const double measured = row["measured"][metric]; measured > 0)
        row["error_percent"] = std::lround(100 * (row["predicted"][metric].get<double>() / measured - 1));
      if (!add(row)) break;
      if (store.n == calibration.point->experiment.n) worst = std::max(worst, std::abs(row.value("error_percent", 0)));
    }
    if (worst > kMaxErrorPercent)
      note(fmt::format("the prediction for {} is off by {}% even at the calibrated size; try more --runs or --seconds",
                       series, worst));
  }

  void extend(const Calibration& calibration, const Costs& costs, std::uint32_t n) {
    if (stop_) return;
    const Experiment store = resized(calibration.point->experiment, n);
    const Performance peak = simulate_load(store, costs, 0, stop_);
    for (const double rate : rates_up_to(peak, calibration.rates))
      if (!add(predicted_row(series_of(*calibration.point, true), store, rate, costs, peak, stop_))) return;
  }

 private:
  bool add(const nlohmann::json& row) {
    if (stop_) return false;
    all_["points"].push_back(row);
    tell_(predicted_line(row));
    return true;
  }

  const TellLine& tell_;
  const std::atomic<bool>& stop_;
  nlohmann::json all_;
};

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

nlohmann::json predict(const std::vector<Calibration>& calibrations, const std::vector<SweepPoint>& points,
                       const std::vector<VerbResult>& results, const std::vector<std::uint32_t>& sizes,
                       const TellLine& tell, const std::atomic<bool>& stop) {
  Predictor predictor(tell, stop);
  if (const auto left_out = std::ranges::count_if(points, std::not_fn(is_predictable)); left_out > 0)
    predictor.note(
        fmt::format("points that have faults or are simulated are not predicted ({} of {})", left_out, points.size()));
  // The measured sizes of all series come first, because a large size can take minutes.
  std::vector<Costs> costs;
  for (const Calibration& calibration : calibrations) {
    costs.push_back(predictor.fit(calibration));
    predictor.compare(calibration, costs.back(), points, results);
  }
  for (const std::uint32_t n : sizes)
    for (std::size_t at = 0; at < calibrations.size(); ++at) predictor.extend(calibrations[at], costs[at], n);
  return predictor.result();
}

}  // namespace parley::deploy::hosts
