// The chain: it publishes claims that come in time, and at the end pays out each channel by its ends' evidence.
#include "protocols/channels/lightning_network/handlers.hpp"

namespace parley::lightning_network {
namespace {

// It saturates, since two Byzantine ends can sign any amounts for each other.
void add_paid(Chain& chain, ArcId arc, Msat amount) {
  chain.paid[arc] += std::min(amount, UINT64_MAX - chain.paid[arc]);
}

// Credits each HTLC once, to its receiver and on its offerer's signature. Returns their ids.
template <class Statement>
std::set<HtlcId> credit_all(const Graph& graph, Chain& chain, ProcessId receiver,
                            const std::vector<Signed<Statement>>& proofs, Msat Statement::*amount) {
  std::set<HtlcId> credited;
  for (const Signed<Statement>& proof : proofs) {
    const HtlcId id = proof.statement().id;
    if (graph.joins(id.arc, proof.signer(), receiver) && credited.insert(id).second)
      add_paid(chain, id.arc, proof.statement().*amount);
  }
  return credited;
}

void report_closes(const Config& config, const Block& block, Context<Protocol>& context) {
  const auto report = [&](ArcId arc) {  // which leaves the closer
    context.emit(problems::ClosedOnChain{config.channels.tail(arc), config.channels.head(arc), arc / 2});
  };
  for (const Fulfil& claim : block.claims) report(opposite(claim.id.arc));
  for (const HtlcId id : listed(block.timeouts)) report(id.arc);
}

void pay_out(const Config& config, Chain& chain, Context<Protocol>& context) {
  report_closes(config, chain.next, context);
  const Graph& graph = config.channels;
  for (const HtlcId id : chain.released) chain.claims.erase(id);
  for (const auto& [id, amount] : chain.claims) add_paid(chain, id.arc, amount);
  PerProcess<Msat> payouts(config.n);
  for (ArcId arc = 0; arc < graph.arcs(); ++arc) {
    // A node that leaves out its income may owe more than it put in.
    const Msat net = chain.paid[arc] - std::min(chain.paid[arc], chain.paid[opposite(arc)]);
    const Msat moved = std::min(net, graph[arc].opening);
    payouts[graph.tail(arc)] += graph[arc].opening - moved;
    payouts[graph.head(arc)] += moved;
  }
  chain = {};
  context.cancel_timer(Due::kBlock);
  context.emit(PaidOut{std::move(payouts)});
}

}  // namespace

bool is_valid(const Config& config, ProcessId from, const Claim& claim) {
  const Htlc& htlc = claim.htlc.statement();
  return config.channels.joins(htlc.id.arc, claim.htlc.signer(), from) && unlocks(claim.preimage, claim.shares, htlc);
}

void confirm(Chain& chain, const Claim& claim) {
  const Htlc& htlc = claim.htlc.statement();
  if (chain.claims.emplace(htlc.id, htlc.amount).second)
    chain.next.claims.push_back({htlc.id, claim.preimage, claim.shares});
}

void on_claim(const Config& config, Chain& chain, ProcessId from, const Claim& claim) {
  if (!chain.race && is_valid(config, from, claim) && chain.next.height <= claim.htlc.statement().expiry)
    confirm(chain, claim);
}

void on_close(const Config& config, Chain& chain, ProcessId from, const Close& close, Context<Protocol>& context) {
  if (!chain.deadline) return;
  const Graph& graph = config.channels;
  credit_all(graph, chain, from, close.prepaid, &Htlc::upfront);
  // A node that has closed claims nothing more, but its peer may still claim what it has released.
  for (const HtlcId id : credit_all(graph, chain, from, close.receipts, &Receipt::amount)) {
    chain.claims.erase(id);
    if (chain.race) chain.race->mempool.drop(id);  // a claim that confirmed later would pay it twice
  }
  for (const Signed<Release>& release : close.releases)
    if (graph.joins(release.statement().id.arc, from, release.signer()))
      chain.released.push_back(release.statement().id);
  chain.open.erase(from);
  if (chain.open.empty()) pay_out(config, chain, context);
}

void mine(const Config& config, Chain& chain, Context<Protocol>& context) {
  if (chain.race) fill_block(config, chain);
  if (chain.next.height == chain.deadline) return pay_out(config, chain, context);
  report_closes(config, chain.next, context);
  context.multicast(chain.open, chain.next);
  if (chain.deadline && !config.timely) context.multicast(chain.open, Shutdown{});  // a node may have missed it
  chain.next = {chain.next.height + 1};
  context.set_timer(Due::kBlock, Ticks{config.block_ticks});
}

// A node may see the next block first and take one more HTLC. It closes in the block after that has expired.
void shut_down(const Config& config, Chain& chain, Context<Protocol>& context) {
  chain.deadline = chain.next.height + config.max_expiry + 1;
  if (chain.race) *chain.deadline += grace_of(config);
  context.broadcast(Shutdown{});
}

}  // namespace parley::lightning_network
