// A router's forwarding policy. It is asked only about HTLCs that are safe to forward, so no policy can lose funds.
#pragma once

#include "protocols/channels/lightning_network/lightning_network.hpp"

namespace parley::lightning_network {

struct Forward {
  const End& from;     // the incoming channel, with this HTLC
  const End& to;       // the outgoing one, without it
  const Terms& terms;  // of the outgoing one
  Msat amount;
  Msat upfront;   // that the router would keep
  Height blocks;  // for which the HTLC can be held
  bool is_endorsed;
};

enum class Decision : std::uint8_t { kRefuse, kForward, kEndorse };

Decision decide(const Config& config, const Forward& htlc);

// What payers add for a router, whatever the outcome.
Msat upfront_fee(const Config& config, const Terms& terms, Msat amount);

}  // namespace parley::lightning_network
