// What routers and payees do with an HTLC. A router loses nothing, because it pays downstream only for a preimage, and
// the upstream HTLC is then still there, is larger by the fee, and can be claimed for at least one more block.
#include "protocols/channels/lightning_network/handlers.hpp"
#include "protocols/channels/lightning_network/policy.hpp"

namespace parley::lightning_network {
namespace {

// BOLT 7, "HTLC Fees", and BOLT 2, "cltv_expiry_delta Selection".
bool is_covered(const Htlc& in, const Hop& out, const Terms& terms) {
  if (in.amount < out.amount + terms.fee(out.amount)) return false;
  if (in.expiry < out.expiry + terms.safe_delta()) return false;
  return in.upfront >= out.upfront;
}

// A router can open a point lock only if the first share is its own, and it signs that share only for its fee.
bool can_unlock(const Step& step, const Htlc& in, const Hop& out) {
  const std::span<const Share> lock = listed(in.lock);
  return lock.empty() ||
         (lock[0].router == step.self && lock[0].hash == in.hash && lock[0].fee <= in.amount - out.amount);
}

Shares with_own_share(const Step& step, const Htlc& in, const Shares& later) {
  Shares all;
  if (listed(in.lock).empty()) return all;
  all.emplace().push_back(step.context.sign(in.lock->front()));
  if (later) all->insert(all->end(), later->begin(), later->end());
  return all;
}

// Null if it has expired or failed.
const Htlc* upstream_of(const Step& step, const Offered& offered) {
  const auto found = step.node.accepted.find(*offered.upstream);
  return found == step.node.accepted.end() ? nullptr : &found->second.htlc.statement();
}

void report_if_late(const Step& step, const Htlc& in) {
  if (in.expiry <= step.node.height + grace_of(step.config) + step.claim_blocks)
    step.context.emit(problems::NoTimeToWait{step.graph.tail(in.id.arc), in.id.arc / 2, in.id.number});
}

void end_relay(const Step& step, const Offered& offered, bool is_settled) {
  const Htlc* const in = upstream_of(step, offered);
  const Htlc& out = offered.htlc;
  const Msat fee = in == nullptr ? 0 : in->amount - std::min(in->amount, out.amount);
  step.context.emit(problems::RelayEnded{id_of(out.hash), is_settled ? fee : 0});
  step.tally(is_settled ? &NodeRow::forwarded : &NodeRow::failed);
  if (is_settled) step.tally(&NodeRow::fee_income, fee);
  on_resolved(step.config, {*offered.upstream, out.id.arc, out.amount, fee, is_settled, {&step.node, &step.context}});
}

std::optional<Reason> try_forwarding(const Step& step, const Add& add) {
  const Htlc& in = add.htlc.statement();
  const Hop& out = add.onward.front();
  if (const auto reason = obstacle(step, out)) return reason;
  const Terms& terms = step.graph[out.arc].terms;
  if (!is_covered(in, out, terms) || !can_unlock(step, in, out)) return Reason::kTerms;
  End& from = step.receiving(in.id.arc);
  const Decision decision = decide(step.config, {from,
                                                 step.sending(out.arc),
                                                 terms,
                                                 out.amount,
                                                 in.upfront - out.upfront,
                                                 out.expiry - step.node.height,
                                                 add.is_endorsed,
                                                 in.id,
                                                 out.arc,
                                                 in.amount - out.amount,
                                                 {&step.node, &step.context}});
  if (decision == Decision::kRefuse) return Reason::kPolicy;
  const bool is_endorsed = decision == Decision::kEndorse;
  step.node.accepted.at(in.id).stage = is_endorsed ? Stage::kEndorsed : Stage::kForwarded;
  if (is_endorsed) ++from.endorsed;
  const std::span<const Share> lock = listed(in.lock);
  offer(step, in.hash, add.onward, in.id, is_endorsed, lock.empty() ? lock : lock.subspan(1));
  return std::nullopt;
}

// The preimage unlocks every part, so the payee keeps it until the parts add up.
void collect(const Step& step, const Htlc& htlc) {
  if (htlc.hash.payee != step.self || !listed(htlc.lock).empty())
    return fail(step, htlc.id, {htlc.id.arc, Reason::kTerms});
  // BOLT 4, "Payload Format": the final node's min_final_cltv_expiry_delta.
  if (htlc.expiry < step.node.height + step.config.final_expiry)
    return fail(step, htlc.id, {htlc.id.arc, Reason::kHeight});
  std::vector<HtlcId> parts;
  Msat sum = 0;
  for (const auto& [id, part] : step.node.accepted) {
    if (part.stage != Stage::kHeld || part.preimage || part.htlc.statement().hash != htlc.hash) continue;
    parts.push_back(id);
    sum += part.htlc.statement().amount;
  }
  if (sum < htlc.hash.amount) return step.context.set_timer(HoldOver{htlc.id}, Ticks{step.config.patience_ticks});
  step.context.emit(Collected{htlc.hash.amount});
  const Preimage preimage = step.context.sign(htlc.hash);
  for (const HtlcId id : parts) {
    if (id != htlc.id) step.context.cancel_timer(HoldOver{id});
    report_if_late(step, step.node.accepted.at(id).htlc.statement());
    fulfil(step, id, preimage);
  }
}

}  // namespace

void on_accepted(const Step& step, const Add& add) {
  const Htlc& htlc = add.htlc.statement();
  Msat kept = htlc.upfront;
  Msat advertised = 0;  // the monitor holds a router to its fee, whatever it has accepted
  if (step.node.jammer) {
    on_jam_arrived(step, htlc);
  } else if (withholds(step.config, step.self)) {
    if (step.config.withhold_ticks > 0) step.context.set_timer(HoldOver{htlc.id}, Ticks{step.config.withhold_ticks});
    if (!add.onward.empty()) step.tally(&NodeRow::failed);
  } else if (add.onward.empty()) {
    collect(step, htlc);
  } else if (const auto reason = try_forwarding(step, add)) {
    fail(step, htlc.id, {add.onward.front().arc, *reason});
    step.tally(&NodeRow::failed);
  } else {
    const Hop& out = add.onward.front();
    kept -= std::min(kept, out.upfront);
    advertised = upfront_fee(step.config, step.graph[out.arc].terms, out.amount);
  }
  if (const Msat owed = std::max(kept, advertised); owed > 0) step.context.emit(KeptUpfront{owed});
  step.tally(&NodeRow::upfront_income, kept);
}

void on_preimage_seen(const Step& step, const Offered& offered) {
  if (const Htlc* const in = offered.upstream ? upstream_of(step, offered) : nullptr) report_if_late(step, *in);
}

void on_paid(const Step& step, const Offered& offered, const Preimage& preimage, const Shares& shares) {
  if (offered.upstream) {
    step.context.emit(Forwarded{step.graph[offered.htlc.id.arc].terms.fee(offered.htlc.amount)});
    end_relay(step, offered, true);
    const Htlc* const in = upstream_of(step, offered);
    if (in == nullptr) return;
    fulfil(step, *offered.upstream, preimage, with_own_share(step, *in, shares));
  } else if (!step.node.jammer) {
    on_part_paid(step, offered);
  }
}

// Only here does a forwarded HTLC fail upstream: the downstream one is released or has expired.
void on_refunded(const Step& step, const Offered& offered, Failure failure) {
  if (offered.upstream) {
    end_relay(step, offered, false);
    fail(step, *offered.upstream, failure);
  } else if (step.node.jammer) {
    on_jam_failed(step, offered, failure);
  } else {
    on_part_failed(step, offered, failure);
  }
}

}  // namespace parley::lightning_network
