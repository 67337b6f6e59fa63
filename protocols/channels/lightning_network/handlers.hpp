// What the protocol's files offer each other.
#pragma once

#include "protocols/channels/lightning_network/lightning_network.hpp"

namespace parley::lightning_network {

// A node during one handler.
struct Step {
  const Config& config;
  Node& node;
  Context<Protocol>& context;
  const Graph& graph = config.channels;
  ProcessId self = context.self();
  Height claim_blocks = confirmation_blocks(config);  // from the decision to claim an HTLC until that is confirmed

  End& sending(ArcId arc) const { return node.ends[graph[arc].position]; }
  End& receiving(ArcId arc) const { return sending(opposite(arc)); }
  void tally(std::uint64_t NodeRow::*column, std::uint64_t amount = 1) const {
    if (node.row) (*node.row).*column += amount;
  }
};

// channel.cpp
std::optional<Reason> obstacle(const Step& step, const Hop& hop);
// REQUIRES: the first hop has no obstacle.
void offer(const Step& step, const Invoice& hash, const Route& route, std::optional<HtlcId> upstream, bool is_endorsed,
           std::span<const Share> lock = {});
// These two do nothing if the HTLC is gone or fulfilled.
void fulfil(const Step& step, HtlcId id, const Preimage& preimage, const Shares& shares = {});
void fail(const Step& step, HtlcId id, Failure failure);
void on_add(const Step& step, ProcessId from, const Add& add);
void on_fulfil(const Step& step, ProcessId from, const Fulfil& message);
void on_settle(const Step& step, ProcessId from, const Settle& message);
void on_fail(const Step& step, ProcessId from, const Fail& message);
void on_block(const Step& step, const Block& block);
void close_if_idle(const Step& step);
// The numbers of the open HTLCs on this arc, which enters the node, whose preimages it has.
std::vector<std::uint64_t> claims_on(const Node& node, ArcId arc);
// For a channel that learns of outcomes in another way. REQUIRES: the node has that HTLC.
void remove_accepted(const Step& step, HtlcId id, bool is_paid);
Offered remove_offered(const Step& step, HtlcId id);
void refund(const Step& step, HtlcId id, Failure failure);
// Whether the node must now claim or fail the HTLC. Ask once in each block.
bool is_overdue(const Step& step, Accepted& accepted);

// forwarding.cpp
void on_accepted(const Step& step, const Add& add);
// Called where the preimage reaches the node, so that only a late arrival can excuse a forced close.
void on_preimage_seen(const Step& step, const Offered& offered);
void on_paid(const Step& step, const Offered& offered, const Preimage& preimage, const Shares& shares = {});
void on_refunded(const Step& step, const Offered& offered, Failure failure);

// routing.cpp
// The HTLCs that deliver `amount` along `path` with the last expiry `expiry`.
Route route_along(const Config& config, std::span<const ArcId> path, Msat amount, Height expiry);
// Empty if there is none. Notes in `payment` the arcs that proved unfit.
Route find_route(const Step& step, Payment& payment, Msat amount);

// payer.cpp
void start_payment(const Step& step, const Invoice& invoice);
void on_part_paid(const Step& step, const Offered& part);
void on_part_failed(const Step& step, const Offered& part, Failure failure);

// jammer.cpp
void on_jam_due(const Step& step, Due due);
void on_jam_arrived(const Step& step, const Htlc& htlc);
void on_jam_failed(const Step& step, const Offered& offered, Failure failure);

// chain.cpp
bool is_valid(const Config& config, ProcessId from, const Claim& claim);
void confirm(Chain& chain, const Claim& claim);
void on_claim(const Config& config, Chain& chain, ProcessId from, const Claim& claim);
void on_close(const Config& config, Chain& chain, ProcessId from, const Close& close, Context<Protocol>& context);
void mine(const Config& config, Chain& chain, Context<Protocol>& context);
void shut_down(const Config& config, Chain& chain, Context<Protocol>& context);

// race.cpp
// REQUIRES, of both: the chain can be raced.
void on_transaction(const Config& config, Chain& chain, ProcessId from, const Protocol::Message& message,
                    Context<Protocol>& context);
void fill_block(const Config& config, Chain& chain);

// load.cpp
void start_load(const Config& config, Chain& chain, Context<Protocol>& context);
void issue_invoices(const Config& config, Chain& chain, Context<Protocol>& context);

}  // namespace parley::lightning_network
