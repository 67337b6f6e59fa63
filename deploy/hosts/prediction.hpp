// `load --predict`: calibrates the simulator on the smallest cluster of each series, and simulates all sizes with that.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "deploy/hosts/calibration.hpp"

namespace parley::deploy::hosts {

// Throws InputError unless a point is free of faults, and such points can have these numbers of servers.
void check_predictable(const std::vector<SweepPoint>& points, const std::vector<std::uint32_t>& sizes);

// {"calibrations": [...], "points": [...], "notes": [...]}, see docs/prediction.md. `results` are those of the first
// points. `tell` gets a line for each point and note at once. After a stop, the result has what was finished.
using TellLine = std::function<void(const std::string&)>;
nlohmann::json predict(const std::vector<Calibration>& calibrations, const std::vector<SweepPoint>& points,
                       const std::vector<VerbResult>& results, const std::vector<std::uint32_t>& sizes,
                       const TellLine& tell, const std::atomic<bool>& stop);

}  // namespace parley::deploy::hosts
