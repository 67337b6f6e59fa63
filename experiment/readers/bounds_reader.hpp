// Reads the bounds on progress of an experiment: attack/within and attack/again_within.
#pragma once

#include <span>

#include "checker/campaign/options.hpp"
#include "experiment/experiment.hpp"

namespace parley::experiment {

// These two throw InputError.
faults::BoundsByProperty read_progress_bounds(const Place& attack);
// Only `eventually` properties can have bounds, in the experiment or in the code.
void check_progress_bounds(const Experiment& experiment, std::span<const PropertyInfo> properties);

}  // namespace parley::experiment
