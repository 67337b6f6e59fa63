#include "deploy/hosts/calibration.hpp"

#include <algorithm>
#include <cmath>
#include <fmt/format.h>
#include <map>

#include "deploy/hosts/points.hpp"
#include "deploy/simulated/loaded_simulation.hpp"
#include "verbs/simulate/summary.hpp"

namespace parley::deploy::hosts {
namespace {

SweepPoint at_rate(SweepPoint point, double rate) {
  constexpr double kMaxSeconds = 3;
  const double seconds = std::min(kMaxSeconds, experiment::read_load(point.experiment.place()).seconds);
  point.experiment.document["load"].update({{"rate", rate}, {"seconds", seconds}});
  return point;
}

// Near the rates at which latencies will be predicted, and well below the peak.
double light_rate_among(const std::set<double>& rates, double peak) {
  constexpr double kMaxShare = 0.2;
  verbs::Moments logarithms;
  for (const double rate : rates)
    if (rate > 0 && rate < peak) logarithms.add(std::log(rate));
  return std::min(kMaxShare * peak, logarithms.count() == 0 ? peak : std::exp(logarithms.interval().mean));
}

// Hosts with one kernel share its cores. Otherwise each node is taken to have its own.
std::uint32_t shared_cores(const Fleet& fleet) {
  for (std::size_t host = 0; host < fleet.size(); ++host)
    if (fleet[host].facts.at("machine") != fleet[0].facts.at("machine")) return 0;
  return fleet[0].facts.at("cores");
}

}  // namespace

bool is_predictable(const SweepPoint& point) {
  const Experiment& experiment = point.experiment;
  return experiment.faults.byzantine.empty() && !has_timed_faults(experiment) &&
         !experiment::read_load(experiment.place()).simulated;
}

Performance performance_of(const VerbResult& result) {
  const auto metric = [&](const char* name) { return result.metrics.contains(name) ? result.metrics.at(name) : 0; };
  return {metric("operations_per_second"), metric("latency_ms_p50"), metric("latency_ms_p99")};
}

std::vector<Calibration> plan_calibrations(Fleet& fleet, const std::vector<SweepPoint>& points) {
  const auto rank = [](const SweepPoint& point) {
    return std::pair(point.experiment.n, -point.experiment.parameters().json().value("clients", 0));
  };
  std::map<std::string, const SweepPoint*> smallest;
  std::map<std::string, std::set<double>> rates;
  for (const SweepPoint& point : points) {
    if (!is_predictable(point)) continue;
    rates[series_of(point, true)].insert(experiment::read_load(point.experiment.place()).rate);
    const SweepPoint*& known = smallest[series_of(point, true)];
    if (known == nullptr || rank(point) < rank(*known)) known = &point;
  }
  Costs timed = fleet.ask_one(0, request::write(request::MeasureCosts{}));
  timed.cores = shared_cores(fleet);
  std::vector<Calibration> all;
  for (const SweepPoint& point : points)
    if (smallest[series_of(point, true)] == &point) all.push_back({&point, timed, rates[series_of(point, true)]});
  return all;
}

void calibrate(std::vector<Calibration>& calibrations, const Measure& measure) {
  for (std::size_t at = 0; at < calibrations.size(); ++at) {
    Calibration& one = calibrations[at];
    const auto run = [&](double rate, const char* name) {
      return measure(at_rate(*one.point, rate), fmt::format("calibration-{}-{}-{}", at, name, one.pairs));
    };
    const Performance peak = performance_of(run(0, "peak"));
    if (peak.p50_ms <= 0) return;
    if (one.pairs == 0) one.light_rate = light_rate_among(one.rates, peak.per_second);
    const Performance light = performance_of(run(one.light_rate, "light"));
    if (light.p50_ms <= 0) return;
    const double weight = 1 / static_cast<double>(++one.pairs);
    for (const auto metric : {&Performance::per_second, &Performance::p50_ms, &Performance::p99_ms}) {
      one.peak.*metric = std::lerp(one.peak.*metric, peak.*metric, weight);
      one.light.*metric = std::lerp(one.light.*metric, light.*metric, weight);
    }
  }
}

}  // namespace parley::deploy::hosts
