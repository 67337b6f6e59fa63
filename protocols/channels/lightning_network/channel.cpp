// The life of an HTLC in one channel. A node's balance grows only by what it can prove to the chain: with a receipt, a
// release, or a block.
#include <utility>

#include "protocols/channels/lightning_network/handlers.hpp"

namespace parley::lightning_network {
namespace {

// BOLT 2, "Adding an HTLC". Both ends check it.
std::optional<Reason> broken_limit(const Terms& terms, const InFlight& in_flight, Msat balance, Msat amount,
                                   Msat upfront) {
  if (!terms.allows(amount)) return Reason::kTerms;
  if (in_flight.count >= terms.slots) return Reason::kSlots;
  if (amount > balance || upfront > balance - amount || in_flight.amount + amount > terms.max_in_flight)
    return Reason::kLiquidity;
  return std::nullopt;
}

Msat above_reserve(const Config& config, Msat balance) {
  return balance - std::min(balance, config.reserve);
}

// BOLT 2, "Bounding exposure to trimmed in-flight HTLCs". Dust in both directions is lost if the channel closes.
bool is_too_much_dust(const Step& step, ArcId arc, Msat amount) {
  const CommitmentTerms& terms = step.config.commitments;
  if (amount >= terms.dust_limit) return false;
  Msat dust = amount;
  const auto add = [&](const Htlc& htlc) {
    if (htlc.amount < terms.dust_limit && (htlc.id.arc == arc || htlc.id.arc == opposite(arc))) dust += htlc.amount;
  };
  for (const auto& [id, offered] : step.node.offered) add(offered.htlc);
  for (const auto& [id, accepted] : step.node.accepted) add(accepted.htlc.statement());
  return dust > terms.max_dust;
}

// An id is answered once: a release of the second HTLC would void the claim of the first.
bool take_id(const Step& step, HtlcId id) {
  std::uint64_t& next = step.receiving(id.arc).next_incoming;
  if (id.number != next) return id.number > next && step.node.early.insert(id).second;
  ++next;
  while (step.node.early.erase({id.arc, next}) > 0) ++next;
  return true;
}

// The offerer's, on an arc that enters this node.
Msat peers_balance(const Step& step, ArcId arc) {
  const End& end = step.receiving(arc);
  return step.graph[arc].capacity - end.balance - end.outgoing.amount - end.incoming.amount;
}

void take_upfront(const Step& step, const Signed<Htlc>& offer) {
  const Htlc& htlc = offer.statement();
  step.receiving(htlc.id.arc).balance += htlc.upfront;
  if (htlc.upfront > 0) step.node.evidence.prepaid.push_back(offer);
  if (htlc.upfront > 0) step.context.emit(ReceivedUpfront{offer.signer(), htlc.upfront});
}

// The offerer has paid the upfront fee, whatever the outcome. A node takes it if it can still claim it.
void refuse(const Step& step, const Add& add, Reason reason) {
  const Htlc& htlc = add.htlc.statement();
  const bool can_claim = htlc.upfront <= peers_balance(step, htlc.id.arc) && step.node.phase != Phase::kClosed;
  if (step.config.charges_refused && htlc.upfront > 0 && can_claim) {
    take_upfront(step, add.htlc);
    step.context.emit(KeptUpfront{htlc.upfront});
    step.tally(&NodeRow::upfront_income, htlc.upfront);
  }
  if (htlc.upfront > 0 && !can_claim) step.context.emit(ReceivedUpfront{add.htlc.signer(), htlc.upfront, true});
  if (!add.onward.empty()) step.tally(&NodeRow::failed);
  step.context.send(add.htlc.signer(), Fail{step.context.sign(Release{htlc.id}), {htlc.id.arc, reason}});
}

std::optional<Reason> objection(const Step& step, const Htlc& htlc) {
  const End& end = step.receiving(htlc.id.arc);
  const Arc& arc = step.graph[htlc.id.arc];
  if (end.is_closed || step.node.phase != Phase::kOpen) return Reason::kUnreachable;
  // BOLT 2: its deadline must not have passed. The next block may be out already, so a claim needs one more in any
  // case.
  const Height margin =
      std::max<Height>(step.claim_blocks + 1, std::min(step.config.claim_deadline, step.config.final_expiry));
  if (htlc.expiry < step.node.height + margin || htlc.expiry > step.node.height + step.config.max_expiry)
    return Reason::kHeight;
  if (is_too_much_dust(step, htlc.id.arc, htlc.amount)) return Reason::kPolicy;
  const Msat theirs = peers_balance(step, htlc.id.arc);
  return broken_limit(arc.terms, end.incoming, above_reserve(step.config, theirs), htlc.amount, htlc.upfront);
}

// `arc` leaves this node.
void close_by_force(const Step& step, ArcId arc) {
  if (std::exchange(step.sending(arc).is_closed, true)) return;
  step.context.emit(problems::ForcedClose{step.graph.head(arc), arc / 2, claims_on(step.node, opposite(arc))});
  step.tally(&NodeRow::forced_closes);
}

void on_claimed(const Step& step, const Fulfil& claim) {
  const ArcId arc = claim.id.arc;
  if (step.node.accepted.contains(claim.id)) {
    close_by_force(step, opposite(arc));
    remove_accepted(step, claim.id, true);
  } else if (arc < step.graph.arcs() && step.graph.tail(arc) == step.self) {
    step.sending(arc).is_closed = true;
    if (!step.node.offered.contains(claim.id)) return;
    on_preimage_seen(step, step.node.offered.at(claim.id));
    on_paid(step, remove_offered(step, claim.id), claim.preimage, claim.shares);
  }
}

Msat bid_after(const Step& step, Height blocks) {
  return step.config.chain.fee + step.config.chain.fee_bump * blocks;
}

// A timeout that came too early has spent nothing.
void on_timed_out(const Step& step, HtlcId id, Height height) {
  if (const auto in = step.node.accepted.find(id); in != step.node.accepted.end()) {
    if (height <= in->second.htlc.statement().expiry) return;
    step.receiving(id.arc).is_closed = true;
    remove_accepted(step, id, false);
  } else if (const auto out = step.node.offered.find(id); out != step.node.offered.end()) {
    if (height > out->second.htlc.expiry) refund(step, id, {id.arc, Reason::kUnreachable});
  }
}

// BOLT 2's deadline for an offered HTLC. A node repeats its transactions in each block, in case they were replaced.
void time_out_offered(const Step& step) {
  for (const auto& [id, offered] : step.node.offered) {
    const Height deadline = offered.htlc.expiry + grace_of(step.config);
    if (step.node.height < deadline) continue;
    close_by_force(step, id.arc);
    step.context.send(chain_of(step.config), Timeout{id, bid_after(step, step.node.height - deadline)});
  }
}

void claim_on_chain(const Step& step, const Accepted& accepted) {
  Claim claim{accepted.htlc, *accepted.preimage, accepted.shares};
  // At once: the node may never see the block that confirms the claim. And a peer that settles just too late could
  // empty this node's wallet with one HTLC after another.
  close_by_force(step, opposite(accepted.htlc.statement().id.arc));
  if (!step.config.chain.is_raced()) return step.context.send(chain_of(step.config), std::move(claim));
  const Height expiry = accepted.htlc.statement().expiry;
  const Height late = std::max(step.node.height + step.config.claim_deadline, expiry) - expiry;
  step.context.send(chain_of(step.config), Bid{std::move(claim), bid_after(step, late)});
}

void expire_offered(const Step& step) {
  if (step.config.chain.is_raced()) return time_out_offered(step);
  std::vector<HtlcId> expired;
  for (const auto& [id, offered] : step.node.offered)
    if (offered.htlc.expiry <= step.node.height) expired.push_back(id);
  for (const HtlcId id : expired) close_by_force(step, id.arc);
  for (const HtlcId id : expired) refund(step, id, {id.arc, Reason::kUnreachable});
}

void meet_deadlines(const Step& step) {
  for (auto next = step.node.accepted.begin(); next != step.node.accepted.end();) {
    auto& [id, accepted] = *next++;
    if (!is_overdue(step, accepted)) continue;
    if (accepted.htlc.statement().expiry <= step.node.height && !step.config.chain.is_raced()) {
      remove_accepted(step, id, false);
    } else if (accepted.preimage) {
      claim_on_chain(step, accepted);
    } else if (accepted.stage == Stage::kHeld) {
      fail(step, id, {id.arc, Reason::kHeld});
    }
  }
}

}  // namespace

std::vector<std::uint64_t> claims_on(const Node& node, ArcId arc) {
  std::vector<std::uint64_t> claims;
  for (const auto& [id, accepted] : node.accepted)
    if (id.arc == arc && accepted.preimage) claims.push_back(id.number);
  return claims;
}

void remove_accepted(const Step& step, HtlcId id, bool is_paid) {
  const auto entry = step.node.accepted.extract(id);
  const Htlc& htlc = entry.mapped().htlc.statement();
  const Msat amount = htlc.amount;
  End& end = step.receiving(id.arc);
  --end.incoming.count;
  end.incoming.amount -= amount;
  if (entry.mapped().stage == Stage::kEndorsed) --end.endorsed;
  if (!is_paid) return;
  end.balance += amount;
  ++end.settled;
  if (entry.mapped().stage != Stage::kHeld || htlc.hash.payee != step.self) return;
  step.context.emit(problems::InvoiceIncome{id_of(htlc.hash), amount});
  step.tally(&NodeRow::received, amount);
}

Offered remove_offered(const Step& step, HtlcId id) {
  Offered offered = std::move(step.node.offered.extract(id).mapped());
  InFlight& outgoing = step.sending(id.arc).outgoing;
  --outgoing.count;
  outgoing.amount -= offered.htlc.amount;
  return offered;
}

void refund(const Step& step, HtlcId id, Failure failure) {
  const Offered offered = remove_offered(step, id);
  step.sending(id.arc).balance += offered.htlc.amount;
  on_refunded(step, offered, failure);
}

// BOLT 2's deadline for an HTLC that the node has fulfilled, or holds as its payee. A payment can arrive right at that
// deadline, so the node also waits for the grace period, but never beyond the last block that takes a claim.
bool is_overdue(const Step& step, Accepted& accepted) {
  const Htlc& htlc = accepted.htlc.statement();
  const Height needed = step.claim_blocks;
  if (htlc.expiry <= step.node.height + needed) return true;
  const bool holds_on_purpose = step.node.jammer || withholds(step.config, step.self);
  if (!accepted.preimage && (accepted.stage != Stage::kHeld || holds_on_purpose)) return false;
  const Height left = htlc.expiry - step.node.height;
  const Height grace = grace_of(step.config);
  if (left > step.config.claim_deadline + grace) return false;
  if (!accepted.blocks_waited && left <= grace + needed) return false;  // the last block comes first
  if (!accepted.blocks_waited) accepted.blocks_waited.emplace();
  return ++*accepted.blocks_waited > grace;
}

std::optional<Reason> obstacle(const Step& step, const Hop& hop) {
  if (hop.arc >= step.graph.arcs() || step.graph.tail(hop.arc) != step.self) return Reason::kUnreachable;
  const End& end = step.sending(hop.arc);
  if (end.is_closed || step.node.phase != Phase::kOpen) return Reason::kUnreachable;
  // The peer must have time to refuse it.
  const Height margin = std::min<Height>(grace_of(step.config) + 1, step.config.final_expiry);
  if (hop.expiry < step.node.height + margin || hop.expiry > step.node.height + step.config.max_expiry)
    return Reason::kHeight;
  if (is_too_much_dust(step, hop.arc, hop.amount)) return Reason::kPolicy;
  return broken_limit(step.graph[hop.arc].terms, end.outgoing, above_reserve(step.config, end.balance), hop.amount,
                      hop.upfront);
}

void offer(const Step& step, const Invoice& hash, const Route& route, std::optional<HtlcId> upstream, bool is_endorsed,
           std::span<const Share> lock) {
  const Hop& hop = route.front();
  End& end = step.sending(hop.arc);
  Htlc htlc{{hop.arc, end.next_outgoing++}, hash, hop.amount, hop.expiry, hop.upfront};
  if (!lock.empty()) htlc.lock.emplace().assign(lock.begin(), lock.end());
  end.balance -= hop.amount + hop.upfront;
  ++end.outgoing.count;
  end.outgoing.amount += hop.amount;
  if (hop.upfront > 0) step.context.emit(OfferedUpfront{step.graph.head(hop.arc), hop.upfront, upstream.has_value()});
  step.node.offered.emplace(htlc.id, Offered{htlc, upstream, upstream ? Route() : route});
  step.context.send(step.graph.head(hop.arc),
                    Add{step.context.sign(htlc), Route(route.begin() + 1, route.end()), is_endorsed});
}

void fulfil(const Step& step, HtlcId id, const Preimage& preimage, const Shares& shares) {
  const auto found = step.node.accepted.find(id);
  if (found == step.node.accepted.end() || found->second.preimage) return;
  found->second.preimage = preimage;
  found->second.shares = shares;
  found->second.blocks_waited.reset();
  step.context.send(step.graph.tail(id.arc), Fulfil{id, preimage, shares});
}

void fail(const Step& step, HtlcId id, Failure failure) {
  const auto found = step.node.accepted.find(id);
  if (found == step.node.accepted.end() || found->second.preimage) return;
  remove_accepted(step, id, false);
  step.context.send(step.graph.tail(id.arc), Fail{step.context.sign(Release{id}), failure});
}

void on_add(const Step& step, ProcessId from, const Add& add) {
  const Htlc& htlc = add.htlc.statement();
  if (add.htlc.signer() != from || !step.graph.joins(htlc.id.arc, from, step.self) || !take_id(step, htlc.id)) return;
  if (const auto reason = objection(step, htlc)) return refuse(step, add, *reason);
  End& end = step.receiving(htlc.id.arc);
  ++end.incoming.count;
  end.incoming.amount += htlc.amount;
  take_upfront(step, add.htlc);
  step.node.accepted.emplace(htlc.id, Accepted{add.htlc});
  on_accepted(step, add);
}

void on_fulfil(const Step& step, ProcessId from, const Fulfil& message) {
  const auto found = step.node.offered.find(message.id);
  if (found == step.node.offered.end() || from != step.graph.head(message.id.arc)) return;
  if (!unlocks(message.preimage, message.shares, found->second.htlc)) return;
  on_preimage_seen(step, found->second);
  step.context.send(from, Settle{step.context.sign(Receipt{message.id, found->second.htlc.amount})});
  on_paid(step, remove_offered(step, message.id), message.preimage, message.shares);
}

void on_settle(const Step& step, ProcessId from, const Settle& message) {
  const auto& [id, amount] = message.receipt.statement();
  const auto found = step.node.accepted.find(id);
  if (found == step.node.accepted.end() || from != step.graph.tail(id.arc) || message.receipt.signer() != from) return;
  if (!found->second.preimage || amount != found->second.htlc.statement().amount) return;
  step.node.evidence.receipts.push_back(message.receipt);
  remove_accepted(step, id, true);
}

void on_fail(const Step& step, ProcessId from, const Fail& message) {
  const HtlcId id = message.release.statement().id;
  if (!step.node.offered.contains(id) || from != step.graph.head(id.arc) || message.release.signer() != from) return;
  step.node.evidence.releases.push_back(message.release);
  refund(step, id, message.failure);
}

// In this order, a preimage from the last block of a downstream HTLC is claimed upstream in the next one.
void on_block(const Step& step, const Block& block) {
  step.node.height = std::max(step.node.height, block.height);
  for (const Fulfil& claim : block.claims) on_claimed(step, claim);
  for (const HtlcId id : listed(block.timeouts)) on_timed_out(step, id, block.height);
  expire_offered(step);
  meet_deadlines(step);
}

void close_if_idle(const Step& step) {
  Node& node = step.node;
  if (node.phase != Phase::kClosing || !node.offered.empty() || !node.accepted.empty()) return;
  node.phase = Phase::kClosed;
  if (node.jammer) step.context.emit(node.jammer->cost);
  Closed books;
  for (const End& end : node.ends) books.funds += end.balance;
  step.context.emit(books);
  step.tally(&NodeRow::balance, books.funds);
  if (node.row) step.context.emit(*node.row);
  step.context.send(chain_of(step.config), std::exchange(node.evidence, {}));
}

}  // namespace parley::lightning_network
