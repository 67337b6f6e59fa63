// Invariants of the hyperedge channel. They are declared in hyperedge.hpp.
#include <algorithm>

#include "protocols/channels/hyperedge/rules.hpp"

namespace parley::hyperedge {

// Subtracts, because a sum of numbers that cheaters signed may wrap.
bool root_is_funded(const Config& config, const State& state) {
  const auto* party = std::get_if<Party>(&state);
  if (party == nullptr) return true;
  std::uint64_t left = config.deposit * config.n;
  const auto take = [&](std::uint64_t amount) { return amount <= left && (left -= amount, true); };
  ProcessSet signers;
  for (const Signed<Root>& vote : party->certificate)
    if (vote.statement() == party->root && vote.signer().value < config.n) signers.insert(vote.signer());
  const bool is_certified = party->root.epoch == 0 || signers.size() >= (config.quorum != 0 ? config.quorum : config.n);
  return is_certified && std::all_of(party->root.balances.begin(), party->root.balances.end(), take) && left == 0;
}

bool roots_agree(const Config&, const State& first, const State& second) {
  const auto* a = std::get_if<Party>(&first);
  const auto* b = std::get_if<Party>(&second);
  return a == nullptr || b == nullptr || a->root.epoch != b->root.epoch || a->root == b->root;
}

bool vouches_once(const Config&, const State& before, const State& after) {
  const auto* old = std::get_if<Party>(&before);
  if (old == nullptr) return true;
  const auto& now = std::get<Party>(after);
  return now.root.epoch > old->root.epoch || (now.root == old->root && (!old->vouched || now.vouched == old->vouched));
}

}  // namespace parley::hyperedge
