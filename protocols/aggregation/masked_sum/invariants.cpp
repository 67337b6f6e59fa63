// The conditions on which the secrecy of an input rests (Bonawitz et al., figure 4). They are declared in
// masked_sum.hpp.
#include <set>

#include "protocols/aggregation/masked_sum/rules.hpp"

namespace parley::masked_sum {

bool masks_hide_input(const Config& config, const State& state) {
  const User& user = state.user;
  if (user.peers.empty()) return !user.contributed;
  std::set<Key> keys;
  for (const auto& [id, peer] : user.peers) keys.insert({peer.channel, peer.mask});
  return user.peers.size() >= threshold(config) && keys.size() == 2 * user.peers.size() &&
         (!user.revealed || (user.consented && user.consented->size() >= threshold(config)));
}

}  // namespace parley::masked_sum
