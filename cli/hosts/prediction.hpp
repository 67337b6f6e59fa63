// `load --predict`: calibrates the simulator on the smallest cluster of each series, and simulates all sizes with that.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "cli/hosts/cost_fit.hpp"
#include "cli/hosts/job.hpp"

namespace parley::cli::hosts {

// Throws InputError unless a point is free of faults, and such points can have these numbers of servers.
void check_predictable(const std::vector<SweepPoint>& points, const std::vector<std::uint32_t>& sizes);

// Means of pairs of short real runs of a point: a closed loop, then a light load.
struct Calibration {
  const SweepPoint* point = nullptr;
  Costs timed;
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

// {"calibrations": [...], "points": [...], "notes": [...]}, see docs/prediction.md. `results` are those of the first
// points.
nlohmann::json predict(const std::vector<Calibration>& calibrations, const std::vector<SweepPoint>& points,
                       const std::vector<VerbResult>& results, const std::vector<std::uint32_t>& sizes,
                       const std::atomic<bool>& stop);

// The same for a terminal: a line for each point and note.
std::vector<std::string> prediction_lines(const nlohmann::json& prediction);

}  // namespace parley::cli::hosts
