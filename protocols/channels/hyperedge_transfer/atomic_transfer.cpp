#include "protocols/channels/hyperedge_transfer/atomic_transfer.hpp"

#include <algorithm>

namespace parley::hyperedge_transfer {

void AtomicTransfer::observe(ProcessId who, const TransferOutput& output) {
  if (const auto* held = std::get_if<ReceiptHeld>(&output)) receipts[who].insert(held->payment);
  if (const auto* edge = std::get_if<EdgeSettled>(&output)) settle(edge->root);
  if (const auto* resolved = std::get_if<HoldResolved>(&output)) resolve(*resolved);
  correct.for_each([&](ProcessId id) {
    if (id.value < config.n && has_lost(id)) violations.insert(kNoHonestLoss);
  });
}

void AtomicTransfer::settle(const Root& root) {
  std::optional<Root>& known = settled[index_of(root.edge)];
  if (known || root.balances.size() != config.n) {
    violations.insert(kConservation);
    return;
  }
  known = root;
  const std::uint64_t funds = deposit(config, root.edge) * member_count(config, root.edge);
  // Amounts are capped so that an overdraft cannot wrap round to the right sum.
  std::uint64_t sum = root.hold ? std::min(root.hold->amount, funds + 1) : 0;
  for (const std::uint64_t payout : root.balances) sum += std::min(payout, funds + 1);
  if (sum != funds) violations.insert(kConservation);
}

void AtomicTransfer::resolve(const HoldResolved& resolved) {
  std::optional<Root>& root = settled[index_of(resolved.edge)];
  if (!root || !root->hold) {
    violations.insert(kConservation);
    return;
  }
  const ProcessId to = resolved.is_paid ? receiver(config, resolved.edge) : sender(config, resolved.edge);
  root->balances[to] += root->hold->amount;
  if (resolved.is_paid) receipts[chain_of(config)].insert(root->hold->payment);
  root->hold.reset();
}

std::set<std::uint32_t> AtomicTransfer::receipts_for(ProcessId party) const {
  std::set<std::uint32_t> all = receipts[party];
  all.insert(receipts[chain_of(config)].begin(), receipts[chain_of(config)].end());
  return all;
}

// The party's payout from a settled hyperedge, with the part of an open hold that it cannot lose.
std::uint64_t AtomicTransfer::secured(ProcessId party, Edge edge) const {
  const std::optional<Root>& root = settled[index_of(edge)];
  if (!root) return 0;
  const std::uint64_t payout = root->balances[party];
  if (!root->hold) return payout;
  const Hold& hold = *root->hold;
  const bool has_receipt = receipts_for(party).contains(hold.payment);
  if (party == kPayer) return payout + hold.amount;  // it comes back, or buys a receipt
  if (party != receiver(config, edge)) return payout;
  if (has_receipt) return payout + hold.amount;
  // The intermediary gets one of two holds for the same payment: its own back, or the payer's with the receipt.
  const std::optional<Root>& second = settled[index_of(Edge::kSecond)];
  const bool is_hedged = edge == Edge::kFirst && second && second->hold && second->hold->payment == hold.payment;
  return payout + (is_hedged ? std::min(hold.amount, second->hold->amount) : 0);
}

bool AtomicTransfer::has_lost(ProcessId party) const {
  std::uint64_t has = 0;
  std::uint64_t owed = 0;
  for (const Edge edge : kEdges) {
    if (!is_member(config, edge, party)) continue;
    if (!settled[index_of(edge)]) return false;
    has += secured(party, edge);
    owed += deposit(config, edge);
  }
  if (party == kPayer) has += config.amount * receipts_for(party).size();
  if (party == payee(config)) owed += config.amount * receipts[party].size();
  return has < owed;
}

PropertySet AtomicTransfer::witnessed() const {
  const bool some = std::ranges::any_of(receipts, [](const auto& held) { return !held.empty(); });
  return some ? PropertySet::of(kReceipt) : PropertySet{};
}

PropertySet AtomicTransfer::unpromised() const {
  const bool may_wait_for_ever = config.window_ticks == 0 && correct.size() < config.n + config.clients;
  return may_wait_for_ever ? PropertySet::of(kSettlement) : PropertySet{};
}

PropertySet AtomicTransfer::unfulfilled() const {
  if (!unpromised().empty()) return {};
  for (const Edge edge : kEdges) {
    bool has_correct_member = false;
    correct.for_each([&](ProcessId id) { has_correct_member = has_correct_member || is_member(config, edge, id); });
    const std::optional<Root>& root = settled[index_of(edge)];
    if (!root && has_correct_member) return PropertySet::of(kSettlement);
    const ProcessId to = receiver(config, edge);
    if (!root || !root->hold || !correct.contains(to)) continue;
    if (correct.contains(payee(config)) || receipts_for(to).contains(root->hold->payment))
      return PropertySet::of(kSettlement);
  }
  return {};
}

std::array<std::pair<std::string_view, double>, 2> AtomicTransfer::measures() const {
  std::uint64_t locked = 0;
  for (const std::optional<Root>& root : settled) locked += root && root->hold ? root->hold->amount : 0;
  return {{{"payments", static_cast<double>(receipts_for(kPayer).size())}, {"locked", static_cast<double>(locked)}}};
}

}  // namespace parley::hyperedge_transfer
