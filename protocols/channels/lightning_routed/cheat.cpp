// Byzantine nodes that know the rules of channels, but no flaw. A cheat may stall a channel in the middle of an
// exchange, and then keeps its revocation or its preimage. It is greedy: it publishes its commitment if it has gained
// in that channel, and otherwise leaves the closing to its peer. Beyond that it picks moves at random. It keeps its
// transactions back, outbids the others, or publishes any commitment that it was ever given. Its honest handlers then
// take what they can of that commitment, and it uses the preimages that it has given in that channel again. It also
// fails an HTLC that it will claim on the chain, shortens or withdraws one that it has offered, offers more than it
// has, and makes bursts of tiny payments.
#include "protocols/channels/lightning_routed/handlers.hpp"

namespace parley::lightning_routed {
namespace {

enum class Stall : std::uint8_t {
  kAtNumber,        // at the commitment `stalls_at`
  kAfterPreimage,   // once a preimage has reached its commitment; in a flood, once all HTLCs have left it
  kBeforePreimage,  // also before it gives one, which it then shows only on the chain
};

Stall stall_of(const Cheat& habits) {
  return static_cast<Stall>(habits.stall % 3);
}

bool is_stalled(const Cheat& habits, const Channel& channel) {
  const Stall stall = stall_of(habits);
  if (stall == Stall::kAtNumber) return habits.stalls_at > 0 && channel.local.number >= habits.stalls_at;
  const bool has_htlcs = channel.commitment && !channel.commitment->statement().htlcs.empty();
  if (stall == Stall::kAfterPreimage && habits.floods % 2 == 1 && has_htlcs) return false;
  const std::size_t given = stall == Stall::kBeforePreimage ? channel.ours.size() : channel.local.ours;
  const auto is_preimage = [](const Change& change) { return std::holds_alternative<network::Fulfil>(change); };
  return std::ranges::any_of(std::span(channel.ours).first(given), is_preimage) ||
         std::ranges::any_of(std::span(channel.theirs).first(channel.local.theirs), is_preimage);
}

// It shows a preimage only when the peer can time the HTLC out, and outbids the peer.
void race_at_expiry(const Node& node, Submit& submit) {
  std::erase_if(submit.transactions, [&](const Transaction& transaction) {
    const auto* spend = std::get_if<Spend>(&transaction.action);
    if (spend == nullptr || !spend->preimage) return false;
    const auto held = node.router.accepted.find(spend->preimage->id);
    return held != node.router.accepted.end() && submit.height < held->second.htlc.statement().expiry;
  });
  for (Transaction& transaction : submit.transactions) ++transaction.fee;
}

// Its honest handlers make these payments, so that they can sign the commitments.
void flood(const Config& config, const Node& node, Context<Protocol>& context) {
  constexpr std::uint64_t kLongestBurst = 6;  // a run's cost grows with the square of its payments
  const std::span<const ArcId> arcs = config.channels.leaving(context.self());
  if (arcs.empty() || node.router.phase != network::Phase::kOpen || context.choose(2) == 0) return;
  const ArcId arc = arcs[context.choose(arcs.size())];
  const std::span<const ArcId> onward = config.channels.leaving(config.channels.head(arc));
  ProcessId payee = config.channels.head(onward[context.choose(onward.size())]);
  if (payee == context.self()) payee = config.channels.head(arc);
  const Msat least = std::max<Msat>(config.channels[arc].terms.min_htlc, 1);
  const Msat dust_limit = config.commitments.dust_limit;
  const Msat amount = std::max(least, dust_limit - std::min<Msat>(dust_limit, context.choose(2)));
  // Downwards from the largest number, which the chain never hands out.
  const auto first = static_cast<std::uint32_t>(UINT32_MAX - kLongestBurst * node.router.height);
  for (auto left = static_cast<std::uint32_t>(1 + context.choose(kLongestBurst)); left-- > 0;)
    context.send(context.self(), network::Pay{{payee, first - left, amount}});
}

// It raises a new HTLC above its balance, in both the offer and the commitment that it signs with it.
void overdraw(Effects<Protocol>& effects, Context<Protocol>& context) {
  network::Add* offer = nullptr;
  for (Effect<Protocol>& effect : effects) {
    auto* send = std::get_if<Send<Protocol>>(&effect);
    if (send == nullptr) continue;
    if (auto* update = std::get_if<Update>(&send->message)) offer = std::get_if<network::Add>(&update->change);
    auto* signature = std::get_if<CommitmentSigned>(&send->message);
    if (offer == nullptr || signature == nullptr) continue;
    Commitment commitment = signature->commitment.statement();
    const auto htlc = std::ranges::find(commitment.htlcs, offer->htlc.statement().id, &Htlc::id);
    if (htlc == commitment.htlcs.end() || context.choose(4) != 1) continue;
    if (context.choose(2) == 1) {  // or it shortens the HTLC in the commitment alone
      htlc->expiry = 1;
      signature->commitment = context.sign(commitment);
      continue;
    }
    Msat& balance = commitment.balances[side_of(htlc->id.arc)];
    htlc->amount += std::exchange(balance, UINT64_MAX) + 1;
    offer->htlc = context.sign(*htlc);
    signature->commitment = context.sign(commitment);
  }
}

// In place of the preimage that it is about to keep back, with nothing to commit that change.
std::optional<Send<Protocol>> false_failure(const Effects<Protocol>& effects, Context<Protocol>& context) {
  for (const Effect<Protocol>& effect : effects) {
    const auto* send = std::get_if<Send<Protocol>>(&effect);
    const auto* update = send == nullptr ? nullptr : std::get_if<Update>(&send->message);
    const auto* fulfil = update == nullptr ? nullptr : std::get_if<network::Fulfil>(&update->change);
    if (fulfil == nullptr || context.choose(2) == 0) continue;
    const network::Fail fail{context.sign(network::Release{fulfil->id}), {fulfil->id.arc, network::Reason::kHeld}};
    return Send<Protocol>{send->to, Update{update->header, fail, update->channel}};
  }
  return std::nullopt;
}

// Its honest handlers have forgotten the HTLCs of a revoked commitment.
void claim_settled(const Config& config, const Channel& channel, std::uint32_t number, const Heard<Protocol>& heard,
                   Submit& submit) {
  const auto is_block = [](const Protocol::Message* message) { return std::holds_alternative<Block>(*message); };
  const auto latest = std::find_if(heard.messages.rbegin(), heard.messages.rend(), is_block);
  if (latest == heard.messages.rend()) return;
  const auto& ledgers = std::get<Block>(**latest).ledgers;
  const auto ledger = ledgers.find(number);
  if (ledger == ledgers.end() || ledger->second.number >= channel.local.number) return;
  for (const auto& [index, output] : ledger->second.outputs)
    for (const Change& change : channel.ours)
      if (const auto* fulfil = std::get_if<network::Fulfil>(&change); fulfil != nullptr && opens(*fulfil, output))
        submit.transactions.push_back({number, Spend{index, *fulfil}, config.chain.fee + 2});
}

// Once an HTLC of its own is irrevocable, it fails that itself, and signs for the change.
// Its honest handlers know nothing of that, so they will give the channel up.
void withdraw_offer(const Config& config, const State& state, const Effects<Protocol>& effects,
                    Context<Protocol>& context) {
  const auto is_revocation = [](const Effect<Protocol>& effect) {
    const auto* send = std::get_if<Send<Protocol>>(&effect);
    return send != nullptr && std::holds_alternative<RevokeAndAck>(send->message);
  };
  const auto revocation = std::ranges::find_if(effects, is_revocation);
  if (revocation == effects.end()) return;
  const std::uint32_t number = std::get<RevokeAndAck>(std::get<Send<Protocol>>(*revocation).message).channel;
  const ArcId arc = *arc_from(config, number, context.self());
  const auto& offered = std::get<Node>(state.disk.role).router.offered;
  const auto own = std::ranges::find(offered, arc, [](const auto& entry) { return entry.first.arc; });
  if (own == offered.end() || context.choose(16) != 1) return;
  State copy = state;
  Step step{config, copy, context};
  const Link link{step, arc};
  const network::Fail fail{context.sign(network::Release{own->first}), {arc, network::Reason::kHeld}};
  lightning::make_change(link, Change(fail));
  lightning::sign_changes(link);
  for (Send<Protocol>& send : step.sends) context.send(send.to, std::move(send.message));
}

void close_if_gained(const Config& config, ArcId arc, const Channel& channel, Submit& submit) {
  std::erase_if(submit.transactions, [&](const Transaction& transaction) {
    return transaction.channel == channel_of(arc) && std::holds_alternative<Close>(transaction.action);
  });
  if (channel.commitment && channel.commitment->statement().balances[side_of(arc)] > config.channels[arc].opening)
    submit.transactions.push_back({channel_of(arc), Close{channel.commitment}, config.chain.fee + 1});
}

// The first commitment of the channel, the newest, and those in between that the node remembers.
std::vector<Close> closes_of(const Channel& channel, std::uint32_t number, const Heard<Protocol>& heard) {
  std::vector<Close> closes{{channel.commitment}, {channel.commitment}, {}};
  for (const Protocol::Message* message : heard.messages)
    if (const auto* given = std::get_if<CommitmentSigned>(message); given != nullptr && given->channel == number)
      closes.push_back({given->commitment});
  return closes;
}

void change_answer(const Cheat& habits, const Config& config, const Node& node, const Heard<Protocol>& heard,
                   Submit& submit, Context<Protocol>& context) {
  if (stall_of(habits) == Stall::kBeforePreimage) race_at_expiry(node, submit);
  if (!submit.transactions.empty() && context.choose(2) == 1) {
    std::vector<Transaction> evictions;
    for (Transaction& transaction : submit.transactions) {
      ++transaction.fee;
      if (const auto* spend = std::get_if<Spend>(&transaction.action))
        evictions.push_back({transaction.channel, Evict{spend->output}, transaction.fee + 1});
    }
    if (config.chain.is_raced() && context.choose(2) == 1)
      submit.transactions.insert(submit.transactions.end(), evictions.begin(), evictions.end());
    if (context.choose(2) == 1) submit.transactions.clear();
  }
  for (const ArcId arc : config.channels.leaving(context.self())) {
    const Channel& channel = node.channels[config.channels[arc].position];
    if (channel.is_published) {
      claim_settled(config, channel, channel_of(arc), heard, submit);
      continue;
    }
    if (is_stalled(habits, channel) || (channel.is_closing && stall_of(habits) != Stall::kAtNumber))
      close_if_gained(config, arc, channel, submit);
    if (channel.local.number == 0 || context.choose(8) != 1) continue;
    const std::vector<Close> closes = closes_of(channel, channel_of(arc), heard);
    submit.transactions.push_back({channel_of(arc), closes[context.choose(closes.size())], config.chain.fee + 2});
  }
}

}  // namespace

void Cheat::rewrite(const Config& config, const State& state, Effects<Protocol>& effects, Context<Protocol>& context,
                    const Heard<Protocol>& heard) const {
  const auto* node = std::get_if<Node>(&state.disk.role);
  if (node == nullptr) return;
  const auto is_withheld = [&](const auto& message) {
    if constexpr (requires { message.channel; }) {
      const ArcId arc = *arc_from(config, message.channel, context.self());
      return is_stalled(*this, node->channels[config.channels[arc].position]);
    }
    return false;
  };
  std::optional<Send<Protocol>> lie;
  if (stall_of(*this) == Stall::kBeforePreimage) lie = false_failure(effects, context);
  std::erase_if(effects, [&](const Effect<Protocol>& effect) {
    const auto* send = std::get_if<Send<Protocol>>(&effect);
    return send != nullptr && std::visit(is_withheld, send->message);
  });
  if (lie) context.send(lie->to, std::move(lie->message));
  overdraw(effects, context);
  withdraw_offer(config, state, effects, context);
  bool has_seen_block = false;
  for (Effect<Protocol>& effect : effects) {
    auto* send = std::get_if<Send<Protocol>>(&effect);
    auto* submit = send == nullptr ? nullptr : std::get_if<Submit>(&send->message);
    if (submit == nullptr) continue;
    change_answer(*this, config, *node, heard, *submit, context);
    has_seen_block = true;
  }
  if (has_seen_block && floods % 2 == 1) flood(config, *node, context);
}

}  // namespace parley::lightning_routed
