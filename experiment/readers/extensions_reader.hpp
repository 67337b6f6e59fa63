// The members `pause`, `gossip`, `corruption` and `corrupt_after` of the section `attack`. Both throw InputError.
#pragma once

#include "experiment/experiment.hpp"

namespace parley::experiment {

faults::ModelExtensions read_model_extensions(const Place& attack);

void check_corruption_event(const Experiment& experiment, std::span<const PropertyInfo> properties);

}  // namespace parley::experiment
