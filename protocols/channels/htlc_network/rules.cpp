#include "protocols/channels/htlc_network/rules.hpp"

#include <algorithm>

namespace parley::htlc_network {

namespace {

std::vector<ProcessId> routers_of(const Config& config, ProcessId party) {
  std::vector<ProcessId> found;
  for (std::uint32_t index = 0; index < attachments(config); ++index)
    found.push_back(ProcessId{(party.value - routers(config) + index) % routers(config)});
  return found;
}

// Wide, as two cheaters can sign any numbers.
auto money_in(const Ledger& ledger) {
  __extension__ unsigned __int128 sum = ledger.first_balance;
  sum += ledger.second_balance;
  for (const Lock& lock : ledger.locks) sum += lock.amount;
  return sum;
}

}  // namespace

std::vector<Ends> channels_of(const Config& config) {
  std::vector<Ends> channels;
  for (std::uint32_t first = 0; first < routers(config); ++first) {
    for (std::uint32_t second = first + 1; second < routers(config); ++second)
      channels.push_back({ProcessId{first}, ProcessId{second}});
    for (std::uint32_t party = routers(config); party < config.n; ++party) {
      const std::vector<ProcessId> near = routers_of(config, ProcessId{party});
      if (std::find(near.begin(), near.end(), ProcessId{first}) != near.end())
        channels.push_back({ProcessId{first}, ProcessId{party}});
    }
  }
  return channels;
}

Ledger opening(const Config& config, const Ends& ends) {
  const bool is_party = ends.second.value >= routers(config);
  return {ends.first, ends.second, 0, config.liquidity, is_party ? config.deposit : config.liquidity, {}};
}

std::vector<std::vector<ProcessId>> routes_between(const Config& config, ProcessId from, ProcessId to) {
  std::vector<std::vector<ProcessId>> direct;
  std::vector<std::vector<ProcessId>> longer;
  for (const ProcessId near : routers_of(config, from))
    for (const ProcessId far : routers_of(config, to))
      if (near == far)
        direct.push_back({near, to});
      else
        longer.push_back({near, far, to});
  direct.insert(direct.end(), longer.begin(), longer.end());
  return direct;
}

std::uint32_t passed_on(const Config& config, std::uint32_t expiry) {
  switch (config.lock_times) {
    case LockTimes::kFalling:
      return expiry - 1;
    case LockTimes::kEqual:
      return expiry;
    case LockTimes::kGrowing:
      return expiry + 1;
  }
  return expiry;
}

const Lock* find_lock(const Ledger& ledger, const PaymentId& payment) {
  for (const Lock& lock : ledger.locks)
    if (lock.payment == payment) return &lock;
  return nullptr;
}

const PaymentId& payment_of(const Change& change) {
  if (const auto* add = std::get_if<Add>(&change)) return add->lock.payment;
  if (const auto* fulfil = std::get_if<Fulfil>(&change)) return fulfil->preimage.statement().payment;
  return std::get<Fail>(change).payment;
}

std::optional<Ledger> following(const Ledger& before, const Change& change) {
  Ledger next = before;
  ++next.epoch;
  const Lock* known = find_lock(before, payment_of(change));
  if (const auto* add = std::get_if<Add>(&change)) {
    const Lock& lock = add->lock;
    if (known != nullptr || (lock.from != next.first && lock.from != next.second)) return std::nullopt;
    std::uint64_t& balance = lock.from == next.first ? next.first_balance : next.second_balance;
    if (lock.amount == 0 || lock.amount != lock.payment.amount || lock.amount > balance) return std::nullopt;
    balance -= lock.amount;
    next.locks.push_back(lock);
    return next;
  }
  const auto* fulfil = std::get_if<Fulfil>(&change);
  if (known == nullptr || (fulfil != nullptr && fulfil->preimage.signer() != known->payee)) return std::nullopt;
  const bool is_for_first = (known->from == next.first) == (fulfil == nullptr);
  (is_for_first ? next.first_balance : next.second_balance) += known->amount;
  next.locks.erase(next.locks.begin() + (known - before.locks.data()));
  return next;
}

bool is_up_to(ProcessId end, const Ledger& ledger, const Change& change) {
  if (const auto* add = std::get_if<Add>(&change)) return add->lock.from == end;
  const Lock* lock = find_lock(ledger, payment_of(change));
  return lock != nullptr && lock->from != end;
}

std::optional<Ledger> certified(const Config& config, const Ends& ends, const Certificate& certificate) {
  if (certificate.empty()) return opening(config, ends);
  const Ledger& ledger = certificate[0].statement();
  const bool is_signed = certificate.size() == 2 && certificate[1].statement() == ledger &&
                         certificate[0].signer() == ends.first && certificate[1].signer() == ends.second;
  if (!is_signed || ledger.first != ends.first || ledger.second != ends.second) return std::nullopt;
  if (money_in(ledger) != money_in(opening(config, ends))) return std::nullopt;
  return ledger;
}

}  // namespace parley::htlc_network
