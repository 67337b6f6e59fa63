// Recovers the parameters of a sweep from a QUANTAS document, which spells out every experiment.
#pragma once

#include <vector>

#include "verbs/sweep/sweep.hpp"

namespace parley::verbs::quantas {

// Sets `with` of each point to the values that differ between `experiments`; null where an experiment has none.
void add_varied_parameters(const nlohmann::json& experiments, std::vector<SweepPoint>& points);

}  // namespace parley::verbs::quantas
