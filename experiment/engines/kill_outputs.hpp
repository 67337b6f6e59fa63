// `deploy/kills` names outputs of a protocol, and only the protocol's entry knows which there are.
#pragma once

#include <string_view>
#include <vector>

#include "experiment/experiment.hpp"

namespace parley::cli {

// Throws InputError where a kill waits for an output that none of these begins. `names` may be empty: any text will do.
void check_kills(const Experiment& experiment, const std::vector<std::string_view>& names);

// Whether the kill waits for the output with this text. The name of a type does not match a longer name.
bool waits_for(const Kill& kill, std::string_view output);

}  // namespace parley::cli
