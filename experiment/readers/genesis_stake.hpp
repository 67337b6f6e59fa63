// The validators with which a chain of the Cosmos SDK starts, where its genesis file leaves them to the application.
#pragma once

#include <cstdint>
#include <vector>

#include "experiment/document.hpp"

namespace parley::experiment {

// The list of validators with their powers, if the chain takes them from another one (Interchain Security).
std::optional<Place> provided_validators(const Place& app_state);

// Otherwise: their voting powers in the file's order, from the staking module's state and the genesis transactions.
// Throws InputError.
std::vector<std::uint64_t> genesis_powers(const Place& app_state);

}  // namespace parley::experiment
