// Invariants of the ledger (Garay, Kiayias and Leonardos, section 3.1). They are declared in nakamoto.hpp.
#include <algorithm>

#include "protocols/ledger/nakamoto/rules.hpp"
#include "protocols/ledger/nakamoto/tree.hpp"

namespace parley::nakamoto {

bool blocks_are_linked(const Config& config, const State& state) {
  return std::ranges::all_of(state.tree.entries, [&](const Entry& entry) {
    const Header& header = entry.header.statement();
    if (header.height <= state.tree.base) return true;
    const Entry* parent = find(state.tree, header.height - 1, header.parent);
    if (parent == nullptr) return !is_on_chain(state.tree, header.height, entry.id);
    const Header& below = parent->header.statement();
    return header.time > below.time && header.transactions >= below.transactions && entry.work > parent->work &&
           entry.header.signer() == header.miner && header.miner.value < config.n;
  });
}

// The heaviest subtree can have a lighter chain, so only the longest-chain rule promises this.
bool work_grows(const Config& config, const State& before, const State& after) {
  return config.rule != Rule::kLongest || tip(after.tree).work >= tip(before.tree).work;
}

}  // namespace parley::nakamoto
