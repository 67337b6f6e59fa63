// What a user's C++ handlers ask of the system (protocols/core/lent_system.hpp).
#pragma once

#include <string>
#include <string_view>

namespace parley::modules {

// From now on, the handlers of this protocol get their node's clock and choices.
void lend_system_to(std::string_view protocol);

// For the scope of a verdict: what Parley cannot supply, with the uses that it has seen. Empty without such a protocol.
std::string trusted_of_handlers();

}  // namespace parley::modules
