#include "protocols/channels/htlc_network/channel.hpp"

#include <algorithm>
#include <utility>

#include "protocols/channels/htlc_network/rules.hpp"

namespace parley::htlc_network {

namespace {

std::uint64_t given(const Change& change, ProcessId by) {
  const auto* add = std::get_if<Add>(&change);
  return add != nullptr && add->lock.from == by ? add->lock.amount : 0;
}

// The lock that a change is about: one that it adds, or one of the state before it.
Lock lock_of(const Ledger& before, const Change& change) {
  const auto* add = std::get_if<Add>(&change);
  return add != nullptr ? add->lock : *find_lock(before, payment_of(change));
}

bool is_too_late(const Ledger& ledger, const Change& change, std::uint32_t height) {
  return std::holds_alternative<Fulfil>(change) && find_lock(ledger, payment_of(change))->expiry < height;
}

// REQUIRES: both have signed.
Agreed take_up(Channel& channel, const Change& change, Certificate certificate) {
  Agreed agreed{change, lock_of(channel.ledger, change)};
  channel.ledger = certificate[0].statement();
  channel.certificate = std::move(certificate);
  return agreed;
}

}  // namespace

ProcessId peer_of(const Channel& channel, ProcessId self) {
  return channel.ledger.first == self ? channel.ledger.second : channel.ledger.first;
}

std::uint64_t available(const Channel& channel, ProcessId self) {
  std::uint64_t balance = channel.ledger.first == self ? channel.ledger.first_balance : channel.ledger.second_balance;
  if (channel.proposed) balance -= given(channel.proposed->change, self);
  for (const Wish& wish : channel.waiting) balance -= given(wish.change, self);
  return balance;
}

void ask(Channel& channel, Change change, Context<Protocol>& context) {
  const ProcessId self = context.self();
  if (channel.is_closed) return;
  if (channel.ledger.second == self) context.send(channel.ledger.first, Request{change});
  channel.waiting.push_back({self, std::move(change)});
}

void on_request(Channel& channel, ProcessId from, const Request& request) {
  if (channel.is_closed || channel.ledger.second != from) return;
  const Ledger& latest = channel.proposed ? channel.proposed->ledger.statement() : channel.ledger;
  if (!following(latest, request.change) || !is_up_to(from, latest, request.change)) return;
  std::uint64_t offered = given(request.change, from);
  for (const Wish& wish : channel.waiting) {
    if (wish.of == from && payment_of(wish.change) == payment_of(request.change)) return;
    offered += given(wish.change, from);
  }
  if (offered <= latest.second_balance) channel.waiting.push_back({from, request.change});
}

std::optional<Preimage> propose(Channel& channel, std::uint32_t height, Context<Protocol>& context) {
  const ProcessId self = context.self();
  if (channel.ledger.first != self) return std::nullopt;
  while (!channel.proposed && !channel.waiting.empty() && !channel.is_closed) {
    const Wish wish = std::move(channel.waiting.front());
    channel.waiting.erase(channel.waiting.begin());
    const std::optional<Ledger> next = following(channel.ledger, wish.change);
    if (!next || !is_up_to(wish.of, channel.ledger, wish.change)) continue;
    if (wish.of != self && is_too_late(channel.ledger, wish.change, height)) continue;
    channel.proposed = Update{wish.change, context.sign(*next)};
    context.send(channel.ledger.second, Update(*channel.proposed));
    const auto* fulfil = std::get_if<Fulfil>(&wish.change);
    if (fulfil != nullptr && wish.of != self) return fulfil->preimage;
  }
  return std::nullopt;
}

std::optional<Agreed> on_update(Channel& channel, std::uint32_t height, const Update& update,
                                Context<Protocol>& context) {
  const ProcessId first = channel.ledger.first;
  const Ledger& next = update.ledger.statement();
  if (channel.is_closed || first == context.self() || update.ledger.signer() != first) return std::nullopt;
  if (following(channel.ledger, update.change) != next) return std::nullopt;
  const auto own = std::find_if(channel.waiting.begin(), channel.waiting.end(),
                                [&](const Wish& wish) { return wish.change == update.change; });
  if (own != channel.waiting.end()) {
    channel.waiting.erase(own);
  } else if (!is_up_to(first, channel.ledger, update.change) || is_too_late(channel.ledger, update.change, height)) {
    return std::nullopt;
  }
  const Signed<Ledger> agreement = context.sign(Ledger(next));
  context.send(first, Agreement{agreement});
  return take_up(channel, update.change, {update.ledger, agreement});
}

std::optional<Agreed> on_agreement(Channel& channel, const Agreement& agreement) {
  if (channel.is_closed || !channel.proposed || agreement.ledger.signer() != channel.ledger.second) return std::nullopt;
  if (agreement.ledger.statement() != channel.proposed->ledger.statement()) return std::nullopt;
  const Update proposed = *std::exchange(channel.proposed, std::nullopt);
  return take_up(channel, proposed.change, {proposed.ledger, agreement.ledger});
}

}  // namespace parley::htlc_network
