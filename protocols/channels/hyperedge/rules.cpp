#include "protocols/channels/hyperedge/rules.hpp"

namespace parley::hyperedge {

Root opening(const Config& config) {
  return {0, PerProcess<std::uint32_t>(config.n), PerProcess<std::uint64_t>(config.n, config.deposit)};
}

// Leaves are paid out of the balances before, so their order does not matter.
std::optional<Root> following(const Root& before, const PerProcess<std::optional<Leaf>>& leaves) {
  Root root = before;
  ++root.epoch;
  for (std::uint32_t id = 0; id < leaves.size(); ++id) {
    const std::optional<Leaf>& leaf = leaves[ProcessId{id}];
    if (!leaf) continue;
    if (!is_funded(before, ProcessId{id}, leaf->amount)) return std::nullopt;
    ++root.covered[ProcessId{id}];
    root.balances[ProcessId{id}] -= leaf->amount;
    root.balances[leaf->to] += leaf->amount;
  }
  return root;
}

bool is_final(const Config& config, const Final& final) {
  const Leaf& leaf = final.leaf.statement();
  const Consent& consent = final.consent.statement();
  const ProcessId payer = final.leaf.signer();
  return payer.value < config.n && leaf.to.value < config.n && leaf.to != payer && consent.payer == payer &&
         consent.leaf == leaf && final.consent.signer() == leaf.to;
}

std::optional<Root> certified(const Config& config, const Certificate& certificate) {
  if (certificate.empty()) return opening(config);
  const Root& root = certificate[0].statement();
  if (root.balances.size() != config.n || root.covered.size() != config.n) return std::nullopt;
  ProcessSet signers;
  for (const Signed<Root>& vote : certificate)
    if (vote.statement() != root || vote.signer().value >= config.n || !signers.insert(vote.signer()))
      return std::nullopt;
  if (signers.size() < quorum(config)) return std::nullopt;
  return root;
}

}  // namespace parley::hyperedge
