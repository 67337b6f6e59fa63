// Repeated real runs of one point as one result.
#pragma once

#include <string_view>
#include <vector>

#include "experiment/result.hpp"

namespace parley::verbs {

// The gravest verdict of each property, the first traces, and for each metric a mean with its interval. As in a
// simulation, counters are totals. Notes call a run `noun`.
VerbResult summarise_repetitions(std::vector<VerbResult> runs, std::string_view noun);

}  // namespace parley::verbs
