// A run's result as JSON and back: from the load generator to the controller, and into the files of a sweep.
#pragma once

#include <nlohmann/json.hpp>

#include "experiment/result.hpp"

namespace parley::deploy::hosts {

// Verdicts, metrics, details, lines, seed and seconds.
nlohmann::json pack_result(const VerbResult& result);

// Throws nlohmann::json::exception.
VerbResult unpack_result(const nlohmann::json& packed);

}  // namespace parley::deploy::hosts
