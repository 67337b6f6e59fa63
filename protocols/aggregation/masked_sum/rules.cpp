#include "protocols/aggregation/masked_sum/rules.hpp"

#include <algorithm>

#include "protocols/core/bulk_crypto.hpp"

namespace parley::masked_sum {

namespace {

constexpr std::size_t kSecretBytes = 32;

Key key_from(std::string_view text) {
  Key key;
  std::copy_n(text.begin(), key.bytes.size(), key.bytes.begin());
  return key;
}

// A secret of `user` from the shares that others revealed.
std::optional<Key> recover(const Config& config, const Server& server, ProcessId user) {
  const auto revealed = server.shares.find(user);
  if (revealed == server.shares.end()) return std::nullopt;
  std::vector<crypto::Fragment> shares;
  for (const auto& [holder, share] : revealed->second)
    if (share.size() == kSecretBytes) shares.push_back({holder_of(holder), share});
  auto secret = crypto::recover_bytes(sharing_of(config), shares);
  const crypto::ScopedWipe wipe_secret(secret);
  return secret ? std::optional(key_from(*secret)) : std::nullopt;
}

}  // namespace

Secrets secrets_of(const Key& seed) {
  return secrets_of(seed, kServer, {});
}

Secrets secrets_of(const Key& seed, ProcessId self, const std::map<ProcessId, Peer>& peers) {
  const auto own = peers.find(self);
  const auto pair_for = [&](std::string_view purpose, Key Peer::*advertised) {
    if (own == peers.end()) return crypto::key_pair(crypto::derive_key(seed, purpose));
    return crypto::KeyPair{crypto::derive_key(seed, purpose), own->second.*advertised};
  };
  return {pair_for("channel", &Peer::channel), pair_for("mask", &Peer::mask), crypto::derive_key(seed, "own mask")};
}

SealedShares seal_shares(const Config& config, ProcessId self, const Key& seed,
                         const std::map<ProcessId, Peer>& peers) {
  const Secrets secrets = secrets_of(seed, self, peers);
  std::array<char, 2 * kSecretBytes> both{};
  const crypto::ScopedWipe wipe_both(both);
  std::ranges::copy(secrets.own_mask.bytes, std::ranges::copy(secrets.mask.secret.bytes, both.begin()).out);
  Key randomness = crypto::derive_key(seed, "sharing");
  const crypto::ScopedWipe wipe_randomness(randomness);
  std::vector<std::string> shares = crypto::share_bytes(sharing_of(config), {both.data(), both.size()}, randomness);
  const crypto::ScopedWipe wipe_shares(shares);
  SealedShares sealed;
  for (const auto& [id, peer] : peers) {
    const std::string& share = shares[holder_of(id)];
    if (id == self) {
      sealed[id] = share;  // never leaves the user
    } else if (auto key = crypto::agree(secrets.channel, peer.channel)) {
      const crypto::ScopedWipe wipe_key(key);
      sealed[id] = crypto::seal(*key, self.value, share);
    }
  }
  return sealed;
}

std::optional<std::string> unseal_share(const crypto::KeyPair& channel, ProcessId from, const Peer& peer,
                                        const std::string& sealed) {
  auto key = crypto::agree(channel, peer.channel);
  const crypto::ScopedWipe wipe_key(key);
  auto share = key ? crypto::unseal(*key, from.value, sealed) : std::nullopt;
  return share && share->size() == 2 * kSecretBytes ? std::move(share) : std::nullopt;
}

std::vector<crypto::Mask> pair_masks(const crypto::KeyPair& mask, ProcessId user,
                                     const std::map<ProcessId, Key>& others) {
  std::vector<crypto::Mask> masks;
  masks.reserve(others.size() + 1);  // with room for the user's own
  for (const auto& [id, key] : others) {
    auto shared = crypto::agree(mask, key);
    if (shared) masks.push_back({*shared, user > id});
    crypto::wipe(shared);
  }
  return masks;
}

std::optional<Elements> open_sum(const Config& config, const Server& server, const ProcessSet& members) {
  std::vector<crypto::Mask> masks;
  std::map<ProcessId, Key> keys;  // the members' mask keys
  members.for_each([&](ProcessId id) { keys.emplace(id, server.adverts.at(id).statement().mask); });
  for (const auto& [id, unused] : server.sealed) {
    const std::optional<Key> secret = recover(config, server, id);
    if (!secret) return std::nullopt;
    if (members.contains(id)) {
      masks.push_back({*secret, true});
    } else {
      // What it would have added is what the others' masks with it lack to cancel out.
      const std::vector<crypto::Mask> missing = pair_masks(crypto::key_pair(*secret), id, keys);
      masks.insert(masks.end(), missing.begin(), missing.end());
    }
  }
  std::optional<Elements> sum;
  members.for_each([&](ProcessId id) {
    if (sum) return crypto::add_to(*sum, server.masked.at(id));
    sum = crypto::add_masks(server.masked.at(id), masks);
  });
  if (!sum) sum = crypto::add_masks(Elements(config.length, 0), masks);
  return sum;
}

std::optional<ProcessSet> certified_members(const Config& config, std::uint64_t round,
                                            std::span<const Signed<Consent>> consents) {
  ProcessSet signers;
  for (const Signed<Consent>& consent : consents) {
    const Consent& statement = consent.statement();
    if (statement.round != round || statement.members != consents.front().statement().members) return std::nullopt;
    if (statement.members.contains(consent.signer())) signers.insert(consent.signer());
  }
  if (signers.size() < threshold(config)) return std::nullopt;
  return consents.front().statement().members;
}

}  // namespace parley::masked_sum
