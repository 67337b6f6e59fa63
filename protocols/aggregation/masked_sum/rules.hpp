// The numbers of the protocol, each with its argument, and what a user does with its secrets.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "protocols/aggregation/masked_sum/masked_sum.hpp"
#include "protocols/core/wipe.hpp"

namespace parley::masked_sum {

inline constexpr ProcessId kServer{0};

inline bool is_user(const Config& config, ProcessId id) {
  return id != kServer && id.value < config.n;
}

// More than (users + t)/2, and at most users - t, who all answer. Any two sets of so many users share more than t, so
// one that is in no league: it signs one set of members only, and gives a share of one of the two secrets of a user.
inline std::uint32_t threshold(const Config& config) {
  return config.threshold != 0 ? config.threshold : (config.n - 1 + config.t) / 2 + 1;
}

inline crypto::Sharing sharing_of(const Config& config) {
  return {threshold(config), config.n - 1};
}
// Users are counted from 0 there.
inline std::uint32_t holder_of(ProcessId user) {
  return user.value - 1;
}

// Where Config::fixed_keys asks for it.
inline Key fixed_seed(ProcessId user, std::uint64_t round) {
  return crypto::derive_key(Key{}, "fixed", (round << 16) | user.value);
}

// The secrets of one user in one round; all follow from one seed.
struct Secrets {
  crypto::KeyPair channel;
  crypto::KeyPair mask;
  Key own_mask;

  ~Secrets() {
    crypto::wipe(channel);
    crypto::wipe(mask);
    crypto::wipe(own_mask);
  }
};
Secrets secrets_of(const Key& seed);
// The same, but it takes the public keys from `peers` if `self` is among them.
Secrets secrets_of(const Key& seed, ProcessId self, const std::map<ProcessId, Peer>& peers);

// What `self` entrusts to each of the peers.
SealedShares seal_shares(const Config& config, ProcessId self, const Key& seed, const std::map<ProcessId, Peer>& peers);
// The share that `from` sealed for `self`. Nothing if it is none.
std::optional<std::string> unseal_share(const crypto::KeyPair& channel, ProcessId from, const Peer& peer,
                                        const std::string& sealed);

// The masks that `user` hides its input under, but its own: of each of `others` the one that the two share, added by
// the lower of them and taken away by the higher.
std::vector<crypto::Mask> pair_masks(const crypto::KeyPair& mask, ProcessId user,
                                     const std::map<ProcessId, Key>& others);

// The sum of the members' inputs from what they sent and what was revealed. Nothing while the shares do not give every
// secret.
std::optional<Elements> open_sum(const Config& config, const Server& server, const ProcessSet& members);

// The set that enough users have signed for the round; nothing if these consents are not for one set, or too few.
std::optional<ProcessSet> certified_members(const Config& config, std::uint64_t round,
                                            std::span<const Signed<Consent>> consents);

// Handlers of the server (server.cpp) and of users (user.cpp).
void start_serving(const Config& config, State& state, Context<Protocol>& context);
void serve(const Config& config, State& state, ProcessId from, const Protocol::Message& message,
           Context<Protocol>& context);
void lose_patience(const Config& config, State& state, const Patience& patience, Context<Protocol>& context);
void enter_round(const Config& config, State& state, std::uint64_t round, Context<Protocol>& context);
void follow(const Config& config, State& state, const Protocol::Message& message, Context<Protocol>& context);

}  // namespace parley::masked_sum
