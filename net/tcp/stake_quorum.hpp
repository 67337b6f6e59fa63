// The stake that must be connected for a cluster to make progress.
#pragma once

#include <cstdint>
#include <vector>

#include "net/tcp/transport_types.hpp"

namespace parley::tcp {

struct StakeQuorum {
  std::vector<std::uint64_t> weights;  // by server; empty: servers are counted instead
  std::uint64_t needed = 0;

  // With that of `own`, if it is a server.
  std::uint64_t connected(const TransportMetrics& transport, std::size_t own = SIZE_MAX) const {
    std::uint64_t stake = 0;
    for (std::size_t server = 0; server < weights.size() && server < transport.peers.size(); ++server)
      if (server == own || transport.peers[server].up) stake += weights[server];
    return stake;
  }
};

}  // namespace parley::tcp
