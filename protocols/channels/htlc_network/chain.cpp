// The chain: a clock and contracts, which everybody trusts.
#include <algorithm>
#include <utility>

#include "protocols/channels/htlc_network/handlers.hpp"
#include "protocols/channels/htlc_network/rules.hpp"

namespace parley::htlc_network {

namespace {

// A preimage is taken for a lock of the newest claimed state. When it was shown counts as soon as the channel is
// settled.
void show(Chain& chain, Close& close, const Preimage& preimage) {
  const PaymentId& payment = preimage.statement().payment;
  const Lock* lock = find_lock(close.dispute.newest, payment);
  const bool is_known = std::any_of(close.shown.begin(), close.shown.end(), [&](const Shown& shown) {
    return shown.payment == payment && shown.payee == preimage.signer();
  });
  if (lock == nullptr || is_known || preimage.signer() != lock->payee || lock->expiry < chain.height) return;
  close.shown.push_back({payment, lock->payee, chain.height});
  std::vector<Preimage>& news = chain.next.preimages;
  if (std::find(news.begin(), news.end(), preimage) == news.end()) news.push_back(preimage);
}

void on_claim(const Config& config, Chain& chain, ProcessId from, const Claim& claim) {
  const Ends ends{std::min(from, claim.peer), std::max(from, claim.peer)};
  for (Close& close : chain.closes) {
    const Ledger& newest = close.dispute.newest;
    if (newest.first != ends.first || newest.second != ends.second) continue;
    const std::optional<Ledger> ledger = certified(config, ends, claim.certificate);
    if (!ledger) return;
    if (channels::claim(close.dispute, *ledger)) {
      close.since = chain.height;
      chain.next.closing.push_back(ends);
    }
    for (const Preimage& preimage : claim.preimages) show(chain, close, preimage);
    return;
  }
}

// To whom a lock goes when the channel is settled.
ProcessId winner(const Close& close, const Lock& lock) {
  const bool is_claimed = std::any_of(close.shown.begin(), close.shown.end(), [&](const Shown& shown) {
    return shown.payment == lock.payment && shown.payee == lock.payee && shown.height <= lock.expiry;
  });
  const Ledger& ledger = close.dispute.newest;
  return is_claimed == (lock.from == ledger.first) ? ledger.second : ledger.first;
}

void pay_out(const Config& config, Chain& chain, Context<Protocol>& context) {
  chain.is_settled = true;
  context.cancel_timer(BlockEnd{});
  PerProcess<std::uint64_t> payouts(config.n);
  for (const Close& close : chain.closes) {
    const Ledger& ledger = close.dispute.newest;
    payouts[ledger.first] += ledger.first_balance;
    payouts[ledger.second] += ledger.second_balance;
    for (const Lock& lock : ledger.locks) payouts[winner(close, lock)] += lock.amount;
  }
  context.emit(problems::ChannelSettled{std::move(payouts), 0});
}

}  // namespace

Chain new_chain(const Config& config) {
  Chain chain;
  for (const Ends& ends : channels_of(config)) chain.closes.push_back({{{}, opening(config, ends)}, 0, {}});
  return chain;
}

// The window of a channel is the block after the one in which it was first claimed.
void end_block(const Config& config, Chain& chain, Context<Protocol>& context) {
  for (Close& close : chain.closes)
    if (close.since < chain.height) channels::settle(close.dispute);
  chain.answered = {};
  if (chain.height > config.lifetime) return pay_out(config, chain, context);
  Block block = std::exchange(chain.next, {});
  block.height = ++chain.height;
  context.broadcast(std::move(block));
  context.set_timer(BlockEnd{}, Ticks{config.block_ticks});
}

void on_answer(const Config& config, Chain& chain, ProcessId from, const Answer& answer, Context<Protocol>& context) {
  if (chain.is_settled) return;
  for (const Claim& claim : answer.claims) on_claim(config, chain, from, claim);
  if (!config.is_lockstep || answer.height < chain.height) return;
  chain.answered.insert(from);
  if (chain.answered.size() == config.n) end_block(config, chain, context);
}

}  // namespace parley::htlc_network
