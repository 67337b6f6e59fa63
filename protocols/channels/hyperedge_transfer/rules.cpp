#include "protocols/channels/hyperedge_transfer/rules.hpp"

namespace parley::hyperedge_transfer {

Root opening(const Config& config, Edge edge) {
  Root root{edge, 0, PerProcess<std::uint64_t>(config.n), std::nullopt};
  members(config, edge).for_each([&](ProcessId id) { root.balances[id] = deposit(config, edge); });
  return root;
}

ProcessSet members(const Config& config, Edge edge) {
  ProcessSet all;
  for (ProcessId id = sender(config, edge); is_member(config, edge, id); ++id.value) all.insert(id);
  return all;
}

std::optional<Root> locked(const Config& config, const Root& root, const Hold& hold) {
  const ProcessId from = sender(config, root.edge);
  if (root.hold || hold.amount > root.balances[from] || hold.payment == 0 || hold.payment > config.payments)
    return std::nullopt;
  Root next = root;
  ++next.epoch;
  next.balances[from] -= hold.amount;
  next.hold = hold;
  return next;
}

Root resolved(const Root& root, ProcessId to) {
  Root next = root;
  ++next.epoch;
  if (root.hold) next.balances[to] += root.hold->amount;
  next.hold.reset();
  return next;
}

std::optional<Root> certified(const Config& config, Edge edge, const Certificate& certificate) {
  if (certificate.empty()) return opening(config, edge);
  const Root& root = certificate.front().statement();
  if (root.edge != edge || root.balances.size() != config.n || certificate.size() != member_count(config, edge))
    return std::nullopt;
  ProcessId expected = sender(config, edge);
  for (const Signed<Root>& vote : certificate) {
    if (vote.signer() != expected || vote.statement() != root) return std::nullopt;
    ++expected.value;
  }
  // Members that are all Byzantine can sign anything, but cannot take more than they deposited.
  std::uint64_t left = deposit(config, edge) * member_count(config, edge);
  for (const std::uint64_t balance : root.balances) {
    if (balance > left) return std::nullopt;
    left -= balance;
  }
  if (left != (root.hold ? root.hold->amount : 0)) return std::nullopt;
  return root;
}

bool is_valid(const Config& config, const Signed<Receipt>& receipt) {
  const std::uint32_t payment = receipt.statement().payment;
  return receipt.signer() == payee(config) && payment >= 1 && payment <= config.payments;
}

}  // namespace parley::hyperedge_transfer
