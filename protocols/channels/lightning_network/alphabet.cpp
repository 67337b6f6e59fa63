// What Byzantine nodes may say in an exploration. They offer one HTLC in each channel to a correct node, for it or for
// a neighbour of it: on the right terms, short of one msat, without a delta, or short of upfront fees. They resolve any
// HTLC in any way, and outbid a correct node's first fee.
#include "protocols/channels/lightning_network/handlers.hpp"
#include "protocols/core/enumerate.hpp"

namespace parley::lightning_network {
namespace {

struct Alphabet {
  const Config& config;
  const Domain& domain;
  const Graph& graph = config.channels;
  std::vector<Protocol::Message> messages = {};

  template <class Statement>
  Signed<Statement> sign(ProcessId signer, const Statement& statement) const {
    const std::vector<Signed<Statement>> all = signed_by_adversary(domain, statement);
    return *std::ranges::find_if(all, [&](const auto& one) { return one.signer() == signer; });
  }

  void add_offer(const Invoice& hash, const Hop& hop, const Route& onward) {
    const HtlcId id{hop.arc, 0};
    const ProcessId self = graph.tail(hop.arc);
    messages.emplace_back(Add{sign(self, Htlc{id, hash, hop.amount, hop.expiry, hop.upfront}), onward, true});
    messages.emplace_back(Settle{sign(self, Receipt{id, hop.amount})});
    if (config.chain.is_raced()) messages.emplace_back(Timeout{id, config.chain.fee + 1});
  }

  // The first payment's amount, or one near it that the path can carry. Any other would test only the limits.
  Msat amount_for(const std::vector<ArcId>& path) const {
    const Msat usual = config.schedule.empty() ? config.amount : config.schedule.front().amount;
    const auto fits = [&](const Hop& hop) {
      return graph[hop.arc].terms.allows(hop.amount) && hop.amount + hop.upfront <= graph[hop.arc].opening;
    };
    Msat least = 1;
    for (const ArcId arc : path) least = std::max(least, graph[arc].terms.min_htlc);
    for (Msat amount = std::max(usual, least);; amount = std::max(amount / 2, least)) {
      if (std::ranges::all_of(route_along(config, path, amount, 0), fits)) return amount;
      if (amount == least) return usual;
    }
  }

  // The invoice is the first payment's if payee and amount are, so a Byzantine router can also pass that payment on.
  void add_offers(const std::vector<ArcId>& path) {
    const Msat amount = amount_for(path);
    const Invoice hash{graph.head(path.back()), 0, amount};
    const Route route = route_along(config, path, amount, config.final_expiry);
    const Route onward(route.begin() + 1, route.end());
    const Hop& fair = route.front();
    add_offer(hash, fair, onward);
    add_offer(hash, {fair.arc, fair.amount - 1, fair.expiry, fair.upfront}, onward);
    if (!onward.empty()) add_offer(hash, {fair.arc, fair.amount, config.final_expiry, fair.upfront}, onward);
    if (fair.upfront == 0) return;
    add_offer(hash, {fair.arc, fair.amount, fair.expiry, fair.upfront - 1}, onward);
    Route greedy = onward;  // the router is told to pass on more upfront than it gets
    greedy.front().upfront = fair.upfront + 1;
    add_offer(hash, fair, greedy);
  }

  // Those of the lock that the adversary has.
  Shares shares_for(const Htlc& htlc) const {
    Shares shares;
    for (const Share& wanted : listed(htlc.lock)) {
      std::vector<Signed<Share>> known = signed_by_adversary(domain, wanted);
      std::ranges::move(seen_by_adversary<Share>(domain), std::back_inserter(known));
      const auto found = std::ranges::find_if(
          known, [&](const Signed<Share>& one) { return one.signer() == wanted.router && one.statement() == wanted; });
      if (found != known.end()) (shares ? *shares : shares.emplace()).push_back(*found);
    }
    return shares;
  }

  void add_outcomes(const Signed<Htlc>& offered) {
    const Htlc& htlc = offered.statement();
    messages.emplace_back(Fail{sign(graph.head(htlc.id.arc), Release{htlc.id}), {htlc.id.arc, Reason::kHeld}});
    for (const auto& known : {seen_by_adversary<Invoice>(domain), signed_by_adversary(domain, htlc.hash)})
      for (const Preimage& preimage : known) {
        messages.emplace_back(Fulfil{htlc.id, preimage, shares_for(htlc)});
        const Claim claim{offered, preimage, shares_for(htlc)};
        if (config.chain.is_raced()) {
          messages.emplace_back(Bid{claim, config.chain.fee + 1});
          messages.emplace_back(Evict{htlc.id, config.chain.fee + 2});
        } else {
          messages.emplace_back(claim);
        }
      }
  }
};

}  // namespace

std::vector<Protocol::Message> Protocol::alphabet(const Config& config, const Domain& domain) {
  const Graph& graph = config.channels;
  Alphabet all{config, domain};
  for (ArcId arc = 0; arc < graph.arcs(); ++arc) {
    if (!domain.signers.contains(graph.tail(arc)) || domain.signers.contains(graph.head(arc))) continue;
    all.add_offers({arc});
    for (const ArcId next : graph.leaving(graph.head(arc)))
      if (next != opposite(arc)) all.add_offers({arc, next});
  }
  const std::vector<Signed<Htlc>> offered = seen_by_adversary<Htlc>(domain);
  for (const Signed<Htlc>& htlc : offered) {
    const ArcId arc = htlc.statement().id.arc;
    if (arc < graph.arcs() && domain.signers.contains(graph.head(arc))) all.add_outcomes(htlc);
  }
  // Leaving evidence out would only help the correct nodes.
  all.messages.emplace_back(Close{seen_by_adversary<Receipt>(domain), seen_by_adversary<Release>(domain), offered});
  return std::move(all.messages);
}

}  // namespace parley::lightning_network
