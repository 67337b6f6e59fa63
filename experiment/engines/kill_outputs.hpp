// `deploy/kills` names outputs of a protocol, and only the protocol's entry knows which there are.
#pragma once

#include <string_view>
#include <vector>

#include "experiment/experiment.hpp"

namespace parley::cli {

// Throws InputError where a kill waits for an output that none of these begins. `names` may be empty: any text will do.
void check_kills(const Experiment& experiment, const std::vector<std::string_view>& names);

}  // namespace parley::cli
