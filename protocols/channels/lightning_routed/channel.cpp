// What a channel's commitments hold, and when the router may act on a change (BOLT 2, "Forwarding HTLCs"). It acts on a
// preimage at once. Anything else waits until it is irrevocable: both commitments have it, and the older are revoked.
#include "protocols/channels/lightning_routed/handlers.hpp"
#include "support/overloaded.hpp"

namespace parley::lightning_routed {
namespace {

HtlcId id_of(const Change& change) {
  return std::visit(Overloaded{[](const network::Add& add) { return add.htlc.statement().id; },
                               [](const network::Fulfil& fulfil) { return fulfil.id; },
                               [](const network::Fail& fail) { return fail.release.statement().id; }},
                    change);
}

void add_htlc(Commitment& commitment, const Htlc& htlc) {
  commitment.balances[side_of(htlc.id.arc)] -= htlc.amount + htlc.upfront;
  commitment.balances[1 - side_of(htlc.id.arc)] += htlc.upfront;
  commitment.htlcs.insert(std::ranges::upper_bound(commitment.htlcs, htlc.id, {}, &Htlc::id), htlc);
}

void remove_htlc(Commitment& commitment, HtlcId id, bool is_paid) {
  const auto htlc = std::ranges::find(commitment.htlcs, id, &Htlc::id);
  if (htlc == commitment.htlcs.end()) return;
  commitment.balances[is_paid ? 1 - side_of(id.arc) : side_of(id.arc)] += htlc->amount;
  commitment.htlcs.erase(htlc);
}

// The router judges all other terms, once it can fail the HTLC.
bool may_add(const Link& link, const network::Add& add) {
  const Htlc& htlc = add.htlc.statement();
  const auto is_offer = [](const Change& change) { return std::holds_alternative<network::Add>(change); };
  const HtlcId next{channels::opposite(link.arc),
                    static_cast<std::uint64_t>(std::ranges::count_if(link.channel.theirs, is_offer))};
  const Msat balance = link.commitment(lightning::next_local(link.channel)).balances[side_of(next.arc)];
  return add.htlc.signer() == link.peer && htlc.id == next && htlc.amount <= balance &&
         htlc.upfront <= balance - htlc.amount && balance - htlc.amount - htlc.upfront >= link.step.config.reserve;
}

bool may_remove(const Link& link, const Change& removal) {
  const Commitment committed = link.commitment({0, link.channel.local.ours, link.channel.theirs.size()});
  const auto htlc = std::ranges::find(committed.htlcs, id_of(removal), &Htlc::id);
  if (htlc == committed.htlcs.end() || htlc->id.arc != link.arc) return false;
  if (const auto* fail = std::get_if<network::Fail>(&removal)) return fail->release.signer() == link.peer;
  const auto& fulfil = std::get<network::Fulfil>(removal);
  return unlocks(fulfil.preimage, fulfil.shares, *htlc);
}

// A change is irrevocable once it has reached the commitment of its own sender.
void tell_router(const Link& link, std::size_t ours, std::size_t theirs) {
  const Channel& channel = link.channel;
  if (ours == channel.local.ours && theirs == channel.remote.theirs) return;
  with_router(link.step, [&](const network::Step& router) {
    for (; ours < channel.local.ours; ++ours) {
      const auto* fulfil = std::get_if<network::Fulfil>(&channel.ours[ours]);
      if (fulfil != nullptr && router.node.accepted.contains(fulfil->id)) remove_accepted(router, fulfil->id, true);
    }
    for (; theirs < channel.remote.theirs; ++theirs) {
      if (const auto* add = std::get_if<network::Add>(&channel.theirs[theirs])) on_add(router, link.peer, *add);
      if (const auto* fail = std::get_if<network::Fail>(&channel.theirs[theirs])) on_fail(router, link.peer, *fail);
    }
  });
}

template <class Message>
void handle(Step& step, ProcessId from, const Message& message) {
  const std::optional<ArcId> arc = arc_from(step.config, message.channel, step.self);
  if (!arc || step.graph.head(*arc) != from) return;
  const Link link{step, *arc};
  const std::size_t ours = link.channel.local.ours;
  const std::size_t theirs = link.channel.remote.theirs;
  if (lightning::take_message(link, message) != lightning::Reception::kRejected) return tell_router(link, ours, theirs);
  step.reports.emplace_back(PeerRejected{from});
  close_by_force(link);
}

}  // namespace

// Offers come first, since each removal refers to one of the other side. A balance may wrap around in between.
Commitment Link::commitment(const Cursor& cursor) const {
  Commitment result = opening_of(step.config, channel_of(arc));
  result.number = cursor.number;
  const std::array sides{std::span(channel.ours).first(cursor.ours), std::span(channel.theirs).first(cursor.theirs)};
  for (const auto& changes : sides)
    for (const Change& change : changes)
      if (const auto* add = std::get_if<network::Add>(&change)) add_htlc(result, add->htlc.statement());
  for (const auto& changes : sides)
    for (const Change& change : changes)
      if (!std::holds_alternative<network::Add>(change))
        remove_htlc(result, id_of(change), std::holds_alternative<network::Fulfil>(change));
  return result;
}

bool Link::admit(const Change& change) const {
  if (const auto* add = std::get_if<network::Add>(&change)) return may_add(*this, *add);
  if (!may_remove(*this, change)) return false;
  if (const auto* fulfil = std::get_if<network::Fulfil>(&change))
    with_router(step, [&](const network::Step& router) { on_fulfil(router, peer, *fulfil); });
  return true;
}

void on_peer_message(Step& step, ProcessId from, const Protocol::Message& message) {
  std::visit(
      [&](const auto& content) {
        if constexpr (requires { content.channel; }) handle(step, from, content);
      },
      message);
}

void sign_all_changes(Step& step) {
  for (const ArcId arc : step.graph.leaving(step.self))
    if (const Link link{step, arc}; link.party.is_connected && !link.channel.is_closing) lightning::sign_changes(link);
}

// It must never revoke a commitment that it has published, not even after a restart.
void stop_using(const Link& link) {
  link.channel.is_closing = true;
  link.step.node().router.ends[link.step.graph[link.arc].position].is_closed = true;
  link.save();
}

void close_by_force(const Link& link) {
  stop_using(link);
  link.step.reports.emplace_back(problems::ForcedClose{
      link.peer, channel_of(link.arc), network::claims_on(link.step.node().router, channels::opposite(link.arc))});
  if (auto& row = link.step.node().router.row) ++row->forced_closes;
}

}  // namespace parley::lightning_routed
