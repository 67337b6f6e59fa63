// QUANTAS's `distribution` and `topology` as the `network` and `topology` of an experiment. All throw InputError.
#pragma once

#include <cstdint>
#include <string_view>

#include "verbs/sweep/quantas/quantas_values.hpp"

namespace parley::verbs::quantas {

// A delay in rounds, at least 1.
std::uint64_t delay_or(const Place& place, std::string_view member, std::uint64_t otherwise);

nlohmann::json read_distribution(const Place& place, Notes& notes);

// Peers that are an overlay choose their own links, so the types `chord` and `kademlia` do not restrict them.
nlohmann::json read_quantas_topology(const Place& place, std::uint64_t peers, bool is_overlay, Notes& notes);

}  // namespace parley::verbs::quantas
