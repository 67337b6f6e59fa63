// The short real runs on which `load --predict` calibrates its simulation.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "deploy/hosts/job.hpp"
#include "deploy/simulated/cluster_model.hpp"

namespace parley::deploy::hosts {

// Whether the point is real and has no faults.
bool is_predictable(const SweepPoint& point);
Performance performance_of(const VerbResult& result);

// Means of pairs of short real runs of a point: a closed loop, then a light load.
struct Calibration {
  const SweepPoint* point = nullptr;
  Costs timed;
  std::set<double> rates = {};  // that the sweep offers to this series
  double light_rate = 0;
  std::size_t pairs = 0;
  Performance peak = {};
  Performance light = {};
};

// One for each series, without runs. Times the first host.
std::vector<Calibration> plan_calibrations(Fleet& fleet, const std::vector<SweepPoint>& points);

// Adds a pair of runs to each. `measure` makes a real run; the text names it. Stops early if a run has no latency.
using Measure = std::function<VerbResult(const SweepPoint&, const std::string&)>;
void calibrate(std::vector<Calibration>& calibrations, const Measure& measure);

}  // namespace parley::deploy::hosts
