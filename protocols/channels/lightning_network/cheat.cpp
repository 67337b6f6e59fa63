// Byzantine nodes that know the rules of payments, but no flaw. Generic strategies edit one field at a time, and rarely
// make an HTLC whose amounts, expiries and route all fit, or keep one act up for long.
//
// Cheats pool their preimages and are greedy: they cash each preimage that they learn, some at the last moment, and
// outbid each claim against them. Beyond that they pick at random among the moves that the rules offer. They hold an
// answer back or give another, and offer a known or a new invoice over any short route, with terms near their limits.
#include "protocols/channels/lightning_network/handlers.hpp"
#include "support/overloaded.hpp"

namespace parley::lightning_network {
namespace {

// After the first. Most checks are those of a router, so most offers ask the peer to forward.
constexpr std::array<std::uint64_t, 4> kFurtherHops{1, 1, 0, 2};

// The number of an invoice that a cheat asks for. The chain never hands it out.
constexpr std::uint32_t kOwnInvoice = UINT32_MAX;

bool is_kept(const Cheat& habits, const Protocol::Message& message) {
  const std::uint32_t habit = std::visit(
      Overloaded{
          [&](const Settle&) { return habits.keeps_receipts; }, [&](const Fulfil&) { return habits.keeps_preimages; },
          [&](const Claim&) { return habits.keeps_preimages; }, [&](const Bid&) { return habits.keeps_preimages; },
          [&](const Fail&) { return habits.keeps_failures; }, [](const auto&) { return 0U; }},
      message);
  return habit % 2 == 1;
}

class CheatStep {
 public:
  CheatStep(const Config& config, const Node& node, Context<Protocol>& context, const Heard<Protocol>& heard)
      : config_(config), node_(node), context_(context) {
    for (const Protocol::Message* message : heard.messages) learn(*message);
    for (const auto& [id, accepted] : node.accepted) {
      held_.insert_or_assign(id, accepted.htlc);
      if (accepted.preimage) preimages_.push_back({id, *accepted.preimage, accepted.shares});
    }
    for (const auto& [id, htlc] : held_) invoices_.push_back(htlc.statement().hash);
    if (heard.messages.empty()) return;
    block_ = std::get_if<Block>(heard.messages.back());
    news_ = std::get_if<Fulfil>(heard.messages.back());
  }

  // Sends the message of the honest handler, or something in its place.
  void pass(const Cheat& habits, const Send<Protocol>& honest) {
    const bool is_close = std::holds_alternative<Close>(honest.message);  // leaving it out only lengthens the run
    const bool is_habit = is_kept(habits, honest.message);
    if (is_close || (!is_habit && !one_in(2))) return context_.send(honest.to, honest.message);
    if (const auto* add = std::get_if<Add>(&honest.message)) {
      offer(add->htlc.statement().id, one_in(4) ? any_invoice() : add->htlc.statement().hash);
    } else if (const auto* fulfilled = std::get_if<Fulfil>(&honest.message)) {
      if (one_in(2)) give_up(fulfilled->id);
      // It does not know who else cheats. A correct node ignores the preimage of another channel's HTLC.
      if (const ProcessSet others = all_but(honest.to); !others.empty()) context_.multicast(others, *fulfilled);
    }
  }

  void act(const Cheat& habits) {
    const std::span<const ArcId> arcs = graph_.leaving(context_.self());
    if (!arcs.empty() && node_.phase == Phase::kOpen && one_in(8)) {
      const ArcId arc = any_of(arcs);
      offer({arc, node_.ends[graph_[arc].position].next_outgoing + context_.choose(2)}, any_invoice());
    }
    // One at a time, so that the messages between two cheats die out.
    const std::vector<Claim> claims = possible_claims();
    const auto fresh = std::ranges::find_if(claims, [&](const Claim& claim) { return is_news(claim); });
    if (fresh != claims.end()) {
      cash(*fresh);
    } else if (habits.keeps_preimages % 2 == 1) {
      for (const Claim& claim : claims)
        if (block_ != nullptr && is_last_chance(claim.htlc.statement())) cash(claim);
    } else if (!claims.empty() && one_in(4)) {
      cash(any_of(claims));
    }
    if (block_ == nullptr || !config_.chain.is_raced()) return;
    for (const ArcId arc : arcs) {
      // A timeout that comes too early costs its fee, so it is best sent when the peer is claiming.
      const bool is_contested =
          std::ranges::count(block_->claims, arc, [](const Fulfil& one) { return one.id.arc; }) > 0;
      if (is_contested || one_in(32)) time_out(arc);
    }
  }

 private:
  bool one_in(std::uint64_t odds) { return context_.choose(odds) == odds - 1; }
  template <class List>
  typename List::value_type any_of(const List& list) {
    return list[context_.choose(list.size())];
  }
  Msat high_fee() {
    return config_.chain.fee + 1 + config_.chain.fee_bump * context_.choose(config_.claim_deadline + 2);
  }

  ProcessSet all_but(ProcessId left_out) const {
    ProcessSet others = ProcessSet::first(config_.n);
    others.erase(left_out);
    others.erase(context_.self());
    return others;
  }

  void learn(const Protocol::Message& message) {
    if (const auto* pay = std::get_if<Pay>(&message)) invoices_.push_back(pay->invoice);
    if (const auto* fulfilled = std::get_if<Fulfil>(&message)) preimages_.push_back(*fulfilled);
    if (const auto* block = std::get_if<Block>(&message))
      preimages_.insert(preimages_.end(), block->claims.begin(), block->claims.end());
    const auto* add = std::get_if<Add>(&message);
    if (add != nullptr && graph_.joins(add->htlc.statement().id.arc, add->htlc.signer(), context_.self()))
      held_.insert_or_assign(add->htlc.statement().id, add->htlc);
  }

  // Whether its preimage has just come from an accomplice, for an HTLC that the node has not resolved.
  bool is_news(const Claim& claim) const {
    if (news_ == nullptr || !(news_->preimage == claim.preimage) || news_->id.arc >= graph_.arcs()) return false;
    const auto held = node_.accepted.find(claim.htlc.statement().id);
    return graph_.tail(news_->id.arc) != context_.self() && held != node_.accepted.end() && !held->second.preimage;
  }

  // On a chain that can be raced, the offerer sends its timeout only after the grace period.
  bool is_last_chance(const Htlc& htlc) const {
    const Height next = node_.height + 1;
    return next == htlc.expiry || (config_.chain.is_raced() && next == htlc.expiry + grace_of(config_));
  }

  // None stands for a new one.
  std::optional<Invoice> any_invoice() {
    if (invoices_.empty() || one_in(2)) return std::nullopt;
    return any_of(invoices_);
  }

  // For the route's last hop: mostly the nearest that a payee takes, but also any nearer one, or the farthest.
  Height any_expiry() {
    if (!one_in(4)) return node_.height + config_.final_expiry + context_.choose(2);
    return node_.height + (one_in(4) ? config_.max_expiry + context_.choose(2) : context_.choose(config_.final_expiry));
  }

  void give_up(HtlcId id) {
    context_.send(graph_.tail(id.arc), Fail{context_.sign(Release{id}), {id.arc, Reason::kHeld}});
  }

  // The route may turn back, and need not end at the payee of a known invoice. The first hop may fall short in one
  // term.
  void offer(HtlcId id, const std::optional<Invoice>& known) {
    std::vector<ArcId> path{id.arc};
    for (std::uint64_t more = any_of(kFurtherHops); more > 0; --more)
      path.push_back(any_of(graph_.leaving(graph_.head(path.back()))));
    const Msat least = std::max<Msat>(graph_[path.back()].terms.min_htlc, 1);
    const Invoice hash = known ? *known : Invoice{graph_.head(path.back()), kOwnInvoice, 2 * least};
    const Msat amount = one_in(2) ? any_of(std::array{least, (hash.amount + 1) / 2}) : hash.amount;
    const Route route = route_along(config_, path, std::min(amount, channels::kMostMsat), any_expiry());
    Htlc htlc{id, hash, route.front().amount, route.front().expiry, route.front().upfront};
    if (one_in(3)) {
      std::uint64_t& term = *any_of(std::array{&htlc.amount, &htlc.expiry, &htlc.upfront});
      term -= std::min(term, one_in(2) ? graph_[path.back()].terms.safe_delta() : 1);
    }
    context_.send(graph_.head(id.arc), Add{context_.sign(htlc), Route(route.begin() + 1, route.end()), true});
  }

  // Also of HTLCs that the node has failed. It adds its own share of a point lock.
  std::vector<Claim> possible_claims() const {
    std::vector<Claim> claims;
    for (const auto& [id, held] : held_)
      for (const Fulfil& known : preimages_) {
        const Htlc& htlc = held.statement();
        if (!unlocks(known.preimage, htlc)) continue;
        Shares shares = known.shares;
        if (listed(htlc.lock).size() > listed(shares).size()) {
          if (!shares) shares.emplace();
          shares->insert(shares->begin(), context_.sign(htlc.lock->front()));
        }
        if (unlocks(known.preimage, shares, htlc)) claims.push_back({held, known.preimage, shares});
      }
    return claims;
  }

  void cash(const Claim& claim) {
    const HtlcId id = claim.htlc.statement().id;
    if (!one_in(3)) return context_.send(graph_.tail(id.arc), Fulfil{id, claim.preimage, claim.shares});
    if (!config_.chain.is_raced()) return context_.send(chain_of(config_), claim);
    const Msat fee = high_fee();
    context_.send(chain_of(config_), Bid{claim, fee});
    if (one_in(2)) context_.send(chain_of(config_), Evict{id, fee + 1});
  }

  void time_out(ArcId arc) {
    const Msat fee = high_fee();
    for (std::uint64_t number = node_.ends[graph_[arc].position].next_outgoing; number-- > 0;)
      context_.send(chain_of(config_), Timeout{{arc, number}, fee});
  }

  const Config& config_;
  const Graph& graph_ = config_.channels;
  const Node& node_;
  Context<Protocol>& context_;
  // The latest message, if it is of that kind.
  const Block* block_ = nullptr;
  const Fulfil* news_ = nullptr;
  std::map<HtlcId, Signed<Htlc>> held_;
  std::vector<Invoice> invoices_;
  std::vector<Fulfil> preimages_;
};

}  // namespace

void Cheat::rewrite(const Config& config, const std::variant<Node, Chain>& state, Effects<Protocol>& effects,
                    Context<Protocol>& context, const Heard<Protocol>& heard) const {
  const auto* node = std::get_if<Node>(&state);
  if (node == nullptr) return;
  CheatStep cheat(config, *node, context, heard);
  for (Effect<Protocol>& effect : std::exchange(effects, {})) {
    if (const auto* send = std::get_if<Send<Protocol>>(&effect)) {
      cheat.pass(*this, *send);
    } else {
      effects.push_back(std::move(effect));
    }
  }
  cheat.act(*this);
}

}  // namespace parley::lightning_network
