// BOLT 5: what a node does at each block. It repeats its transactions until they confirm.
#include "protocols/channels/lightning_routed/handlers.hpp"

namespace parley::lightning_routed {
namespace {

bool has_output(const Ledger& ledger, HtlcId id) {
  return std::ranges::any_of(ledger.outputs,
                             [&](const auto& entry) { return entry.second.htlc && entry.second.htlc->id == id; });
}

bool is_revoked(const Link& link, const Ledger& ledger) {
  return ledger.holder == link.peer && ledger.number < link.channel.remote.number;
}

template <class Htlcs>
std::vector<HtlcId> ids_on(ArcId arc, const Htlcs& htlcs) {
  std::vector<HtlcId> ids;
  for (const auto& [id, htlc] : htlcs)
    if (id.arc == arc) ids.push_back(id);
  return ids;
}

void on_published(const Link& link, const Ledger& ledger) {
  link.channel.is_published = true;
  stop_using(link);
  if (ledger.dust > 0)
    link.step.reports.emplace_back(DustBurnt{ledger.dust, is_revoked(link, ledger), channel_of(link.arc)});
}

// An offer without an output has timed out, was punished, was dust, or is not in that commitment. One whose preimage
// came off the chain is no longer among the offers, and must not be failed upstream.
void resolve_offered(const Link& link, const Ledger& ledger, const network::Step& router) {
  for (const HtlcId id : ids_on(link.arc, router.node.offered)) {
    const auto claim = std::ranges::find(ledger.claims, id, &network::Fulfil::id);
    if (claim != ledger.claims.end()) {
      on_preimage_seen(router, router.node.offered.at(id));
      on_paid(router, remove_offered(router, id), claim->preimage, claim->shares);
    } else if (!has_output(ledger, id)) {
      refund(router, id, {id.arc, network::Reason::kUnreachable});
    }
  }
}

// Of a revoked commitment, the node no longer knows the HTLCs.
bool is_burnt(const Link& link, const Ledger& ledger, const Htlc& htlc) {
  const Channel& channel = link.channel;
  const bool is_awaited = channel.awaited && channel.awaited->number == ledger.number;
  const Cursor cursor = ledger.holder == link.step.self ? channel.local
                        : is_awaited                    ? *channel.awaited
                                                        : channel.remote;
  return htlc.amount < link.step.config.commitments.dust_limit && cursor.number == ledger.number &&
         std::ranges::count(link.commitment(cursor).htlcs, htlc.id, &Htlc::id) > 0;
}

// A fulfilled HTLC without an output was claimed, was punished, was dust, or is in the node's balance already.
void resolve_accepted(const Link& link, const Ledger& ledger, const network::Step& router) {
  for (const HtlcId id : ids_on(channels::opposite(link.arc), router.node.accepted)) {
    if (ledger.timeouts.contains(id) && !is_revoked(link, ledger)) {
      remove_accepted(router, id, false);
    } else if (router.node.accepted.at(id).preimage && !has_output(ledger, id)) {
      auto& row = router.node.row;
      const bool is_lost = row && is_burnt(link, ledger, router.node.accepted.at(id).htlc.statement());
      const Msat received = row ? row->received : 0;
      remove_accepted(router, id, true);
      if (is_lost) row->received = received;
    }
  }
}

// BOLT 2's deadlines. Returns the arcs of the channels that must close.
std::set<ArcId> meet_deadlines(const network::Step& router) {
  std::set<ArcId> overdue;
  for (const auto& [id, offered] : router.node.offered)
    if (router.node.height >= offered.htlc.expiry + grace_of(router.config)) overdue.insert(id.arc);
  for (auto next = router.node.accepted.begin(); next != router.node.accepted.end();) {
    auto& [id, accepted] = *next++;
    if (!is_overdue(router, accepted)) continue;
    if (accepted.preimage) {
      overdue.insert(channels::opposite(id.arc));
    } else if (accepted.stage == network::Stage::kHeld) {
      fail(router, id, {id.arc, network::Reason::kHeld});
    }
  }
  return overdue;
}

// After the last call. The peer gets some blocks to commit what is resolved already.
bool may_retire(const Link& link) {
  const network::Node& router = link.step.node().router;
  const network::End& end = router.ends[link.step.graph[link.arc].position];
  if (router.phase == network::Phase::kOpen || end.incoming.count + end.outgoing.count > 0) return false;
  Channel& channel = link.channel;
  const bool is_quiet = channel.local.ours == channel.ours.size() && channel.remote.theirs == channel.theirs.size();
  constexpr Height kBlocksToFail = 2;  // an offer that is under way: one to commit it, and one for its failure
  return is_quiet || ++channel.idle_blocks > std::max<Height>(grace_of(link.step.config), kBlocksToFail);
}

// The best way to take an output in the next block: the penalty, a preimage, or the time lock.
std::optional<Spend> claim(const Link& link, const Block& block, std::uint32_t index, const Unspent& output) {
  const auto& accepted = link.step.node().router.accepted;
  std::vector<Spend> ways{{index, std::nullopt, link.channel.revocation}};
  const auto held = output.htlc ? accepted.find(output.htlc->id) : accepted.end();
  if (held != accepted.end() && held->second.preimage)
    ways.push_back({index, signed_anew(link.step, {held->first, *held->second.preimage, held->second.shares})});
  ways.push_back({index});
  for (const Spend& spend : ways)
    if (is_valid(link.step.config, block, link.step.self, {channel_of(link.arc), spend})) return spend;
  return std::nullopt;
}

void add_transactions(const Link& link, const Block& block, Submit& submit) {
  const std::uint32_t channel = channel_of(link.arc);
  const network::ChainTerms& terms = link.step.config.chain;
  const Msat fee = terms.fee + terms.fee_bump * link.channel.bids;
  const std::size_t before = submit.transactions.size();
  const auto ledger = block.ledgers.find(channel);
  if (ledger == block.ledgers.end()) {
    submit.is_done = false;
    if (link.channel.is_closing) submit.transactions.push_back({channel, Close{link.channel.commitment}, fee});
  } else {
    for (const auto& [index, output] : ledger->second.outputs) {
      const std::optional<Spend> spend = claim(link, block, index, output);
      if (spend) submit.transactions.push_back({channel, *spend, fee});
      if (spend || output.owner == link.step.self) submit.is_done = false;
    }
  }
  if (terms.fee_bump > 0 && submit.transactions.size() > before) ++link.channel.bids;
}

void read_ledgers(Step& step, const Block& block) {
  std::vector<std::pair<Link, const Ledger*>> closed;
  for (const ArcId arc : step.graph.leaving(step.self))
    if (const auto ledger = block.ledgers.find(channel_of(arc)); ledger != block.ledgers.end())
      closed.emplace_back(Link{step, arc}, &ledger->second);
  for (const auto& [link, ledger] : closed)
    if (!link.channel.is_published) on_published(link, *ledger);
  // In this order, a preimage from downstream counts upstream in the same block.
  with_router(step, [&](const network::Step& router) {
    for (const auto& [link, ledger] : closed) resolve_offered(link, *ledger, router);
    for (const auto& [link, ledger] : closed) resolve_accepted(link, *ledger, router);
  });
}

// The router's books know neither burnt dust nor penalties, so the node's row takes its balance from the chain.
void close_books(Step& step, const Block& block) {
  with_router(step, [](const network::Step& router) { close_if_idle(router); });
  auto* row = step.reports.empty() ? nullptr : std::get_if<network::NodeRow>(&step.reports.back());
  if (row == nullptr) return;
  row->balance = 0;
  for (const auto& [channel, ledger] : block.ledgers)
    if (const auto paid = ledger.paid.find(step.self.value); paid != ledger.paid.end()) row->balance += paid->second;
}

}  // namespace

void on_block(Step& step, const Block& block) {
  network::Node& router = step.node().router;
  if (block.height < router.height) return step.sends.push_back({chain_of(step.config), Submit{block.height}});
  const bool is_new = std::exchange(router.height, block.height) < block.height;
  if (block.is_last_call) router.phase = std::max(router.phase, network::Phase::kClosing);
  read_ledgers(step, block);
  std::set<ArcId> overdue;
  if (is_new) with_router(step, [&](const network::Step& inner) { overdue = meet_deadlines(inner); });
  Submit submit{block.height, {}, block.is_last_call && router.offered.empty() && router.accepted.empty()};
  for (const ArcId arc : step.graph.leaving(step.self)) {
    const Link link{step, arc};
    if (!link.channel.is_closing && overdue.contains(arc)) close_by_force(link);
    if (!link.channel.is_closing && is_new && may_retire(link)) stop_using(link);
    if (!link.channel.is_closing && is_new) lightning::watch_connection(link);
    add_transactions(link, block, submit);
  }
  if (submit.is_done) close_books(step, block);
  step.sends.push_back({chain_of(step.config), std::move(submit)});
}

}  // namespace parley::lightning_routed
