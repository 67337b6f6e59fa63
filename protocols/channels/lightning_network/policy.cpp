// Two defences against jamming. To try your own, copy this folder, edit `decide`, and pass the copy as --source.
#include "protocols/channels/lightning_network/policy.hpp"

namespace parley::lightning_network {

Decision decide(const Config& config, const Forward& htlc) {
  if (htlc.upfront < upfront_fee(config, htlc.terms, htlc.amount)) return Decision::kRefuse;
  // A channel may have one endorsed HTLC in flight, and one more for each HTLC that it has paid.
  if (htlc.is_endorsed && htlc.from.endorsed <= htlc.from.settled) return Decision::kEndorse;
  const std::uint64_t reserved = htlc.terms.slots * config.reserved_percent / 100;
  return htlc.to.outgoing.count + reserved < htlc.terms.slots ? Decision::kForward : Decision::kRefuse;
}

Msat upfront_fee(const Config& config, const Terms& terms, Msat amount) {
  return std::min(terms.fee(amount), channels::kMostMsat) * config.upfront_percent / 100;
}

}  // namespace parley::lightning_network
