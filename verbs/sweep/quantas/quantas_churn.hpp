// The membership schedule of QUANTAS's ChurnExamplePeer, as joins, crashes and restarts.
#pragma once

#include <cstdint>

#include "experiment/document.hpp"

namespace parley::verbs::quantas {

// Adds `joins` and `faults/crashes` to the converted experiment. Throws InputError.
void read_membership(const Place& parameters, std::uint64_t peers, nlohmann::json& document);

}  // namespace parley::verbs::quantas
