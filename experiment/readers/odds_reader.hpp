// The members `odds` and `without` of the section `attack`.
#pragma once

#include "checker/campaign/options.hpp"
#include "experiment/document.hpp"

namespace parley::experiment {

// Null if it has neither. Throws InputError.
std::shared_ptr<const faults::campaign::Odds> read_odds(const Place& attack);

// Those of release 0.5 that it sets and the search no longer has.
std::vector<std::string> retired_odds(const Place& attack);

}  // namespace parley::experiment
