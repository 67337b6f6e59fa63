// The dealt keys of a cluster's common coin (protocols/core/coin.hpp). The cluster file has each server's public key,
// and its secret in a box that only that server's identity opens, so a host needs no further secret file.
#pragma once

#include <vector>

#include "gpu/threshold_coin.hpp"
#include "net/tcp/cluster.hpp"
#include "protocols/core/coin_threshold.hpp"
#include "protocols/core/context.hpp"

namespace parley::tcp {

// A new value for Cluster::coin, with an entry for each share.
nlohmann::json deal_coin(const Cluster& cluster, const CoinScheme& scheme);

class CoinKeys {
 public:
  // `identity` must outlive this. Throws InputError unless the cluster has keys that fit the other arguments.
  CoinKeys(const Cluster& cluster, const Identity& identity, PeerIndex own, const CoinScheme& scheme);
  CoinKeys(const CoinKeys&) = delete;
  CoinKeys& operator=(const CoinKeys&) = delete;
  ~CoinKeys();

  // Makes a share of a coin's name, and signs any other statement with the identity.
  SigningKey signing_key() const;
  // Whether `share` is valid; nothing if `covered`, the signed bytes, are not those of a coin's name, or
  // if the signer is too light to hold a share: it signs the name like any statement.
  std::optional<bool> verify(ProcessId signer, ByteView covered, std::span<const std::uint8_t> share) const;

 private:
  std::optional<Bytes> name_in(ProcessId signer, ByteView covered) const;

  const Identity& identity_;
  ProcessId self_;
  std::string protocol_;
  std::string cluster_id_;
  std::vector<gpu::coin::Point> keys_;
  CoinScheme scheme_;
  std::size_t servers_;
  std::vector<gpu::coin::Scalar> secrets_;  // a client has none
};

}  // namespace parley::tcp
