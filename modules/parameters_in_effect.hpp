// The parameters that a loaded protocol runs with.
#pragma once

#include "experiment/experiment.hpp"

namespace parley::modules {

// Those that the experiment states, and the defaults of the other numbers and switches.
nlohmann::json parameters_in_effect(const Experiment& store);

// The time after which a client may repeat a request; infinite without a parameter `retry_ticks`.
double retry_seconds(const Experiment& store);

}  // namespace parley::modules
