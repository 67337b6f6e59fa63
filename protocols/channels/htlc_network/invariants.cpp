// Invariants of the payment network. They are declared in htlc_network.hpp.
#include <algorithm>

#include "protocols/channels/htlc_network/channel.hpp"
#include "protocols/channels/htlc_network/rules.hpp"

namespace parley::htlc_network {
namespace {

// Subtracts, because a sum of numbers that cheaters signed may wrap.
bool holds_its_deposits(const Config& config, const Ledger& ledger) {
  const Ledger opened = opening(config, {ledger.first, ledger.second});
  std::uint64_t left = opened.first_balance + opened.second_balance;
  const auto take = [&](std::uint64_t amount) { return amount <= left && (left -= amount, true); };
  return take(ledger.first_balance) && take(ledger.second_balance) &&
         std::ranges::all_of(ledger.locks, take, &Lock::amount) && left == 0;
}

bool is_signed_by_both(const Channel& channel) {
  const auto by = [&](ProcessId end) {
    return std::ranges::any_of(channel.certificate, [&](const Signed<Ledger>& signature) {
      return signature.signer() == end && signature.statement() == channel.ledger;
    });
  };
  return channel.ledger.epoch == 0 || (by(channel.ledger.first) && by(channel.ledger.second));
}

}  // namespace

bool ledgers_are_funded(const Config& config, const State& state) {
  if (const auto* chain = std::get_if<Chain>(&state))
    return std::ranges::all_of(chain->closes,
                               [&](const Close& close) { return holds_its_deposits(config, close.dispute.newest); });
  return std::ranges::all_of(std::get<Node>(state).channels, [&](const Channel& channel) {
    return holds_its_deposits(config, channel.ledger) && is_signed_by_both(channel);
  });
}

bool forwarding_is_covered(const Config& config, ProcessId self, const State& state) {
  const auto* node = std::get_if<Node>(&state);
  return node == nullptr || std::ranges::all_of(node->transits, [&](const Transit& transit) {
           const bool forwards = transit.to && transit.lock.from != self && config.lock_times == LockTimes::kFalling;
           const auto& receipt = transit.preimage;
           return (!forwards || transit.expiry < transit.lock.expiry) &&
                  (!receipt ||
                   (receipt->signer() == transit.lock.payee && receipt->statement().payment == transit.lock.payment));
         });
}

bool requests_are_bounded(const Config&, ProcessId self, const State& state) {
  const auto* node = std::get_if<Node>(&state);
  return node == nullptr || std::ranges::all_of(node->channels, [&](const Channel& channel) {
           return std::ranges::all_of(channel.waiting, [&](const Wish& wish) {
             return wish.of == self || std::ranges::count_if(channel.waiting, [&](const Wish& other) {
                                         return other.of != self && payment_of(other.change) == payment_of(wish.change);
                                       }) == 1;
           });
         });
}

bool amounts_agree(const Config&, const State& first, const State& second) {
  const auto* a = std::get_if<Node>(&first);
  const auto* b = std::get_if<Node>(&second);
  if (a == nullptr || b == nullptr) return true;
  for (const Transit& ours : a->transits)
    for (const Transit& theirs : b->transits)
      if (ours.lock.payment == theirs.lock.payment && ours.lock.amount != theirs.lock.amount) return false;
  return true;
}

bool ends_agree(const Config&, const State& first, const State& second) {
  const auto* a = std::get_if<Node>(&first);
  const auto* b = std::get_if<Node>(&second);
  if (a == nullptr || b == nullptr) return true;
  for (const Channel& ours : a->channels)
    for (const Channel& theirs : b->channels) {
      if (ours.ledger.first != theirs.ledger.first || ours.ledger.second != theirs.ledger.second) continue;
      return ours.ledger.epoch == theirs.ledger.epoch ? ours.ledger == theirs.ledger
                                                      : ours.ledger.epoch <= theirs.ledger.epoch + 1;
    }
  return true;
}

bool epochs_advance(const Config&, const State& before, const State& after) {
  const auto* old = std::get_if<Node>(&before);
  if (old == nullptr) return true;
  return std::ranges::equal(old->channels, std::get<Node>(after).channels, [](const Channel& was, const Channel& is) {
    return is.ledger == was.ledger || (!was.is_closed && is.ledger.epoch == was.ledger.epoch + 1);
  });
}

}  // namespace parley::htlc_network
