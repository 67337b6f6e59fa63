// What a cluster file implies for its operator: how many servers it needs, and whether it overrides a safety rule.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "net/tcp/cluster.hpp"
#include "net/tcp/stake_quorum.hpp"

namespace parley::deploy {

// The protocol's quorum without overrides; n - t for a protocol that has none of its own.
std::size_t quorum_of(const tcp::Cluster& cluster);
// More than two thirds of the stake. Empty without stake, and for a protocol that declares a number of servers.
tcp::StakeQuorum stake_quorum_of(const tcp::Cluster& cluster);

// Each setting that voids the protocol's guarantees, as "name=value".
std::vector<std::string> unsafe_overrides(const tcp::Cluster& cluster);

}  // namespace parley::deploy
