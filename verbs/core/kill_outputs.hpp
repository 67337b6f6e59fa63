// `deploy/kills` names outputs of a protocol, and only the protocol's entry knows which there are.
#pragma once

#include <string_view>

#include "experiment/experiment.hpp"
#include "protocols/core/reflect/type.hpp"

namespace parley::verbs {

// Throws InputError where a kill waits for a text that no output of this type begins with.
void check_kills(const Experiment& experiment, const reflect::Type& output);

// Whether the kill waits for the output with this text. The name of a type does not match a longer name.
bool waits_for(const experiment::Kill& kill, std::string_view output);

}  // namespace parley::verbs
