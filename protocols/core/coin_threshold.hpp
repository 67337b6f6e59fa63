// How many shares give a common coin (coin.hpp).
#pragma once

#include "protocols/core/weights.hpp"

namespace parley {

// One more than the most servers that can be faulty together: t + 1 without stake.
std::uint32_t coin_threshold(ServerWeights weights, std::uint64_t t);

// `config` may be erased, or that of a fault wrapper.
template <class Config>
std::uint32_t coin_threshold([[maybe_unused]] const Config& config) {
  if constexpr (requires { config.honest; }) return coin_threshold(config.honest);
  if constexpr (requires { config.t; }) return coin_threshold(server_weights(config), config.t);
  return 1;
}

// Who holds which of a coin's shares. Servers that weigh at most t together hold fewer than `threshold`.
struct CoinScheme {
  // One share for each server.
  CoinScheme(std::uint32_t least) : threshold(least) {}  // NOLINT(google-explicit-constructor)
  CoinScheme(ServerWeights weights, std::uint64_t t);

  // The number of the server's first share; for n, how many there are.
  std::uint32_t first(std::uint32_t server) const { return firsts.empty() ? server : firsts[server]; }
  std::uint32_t held_by(std::uint32_t server) const { return first(server + 1) - first(server); }

  std::uint32_t threshold;
  std::vector<std::uint32_t> firsts;
};

template <class Config>
CoinScheme coin_scheme([[maybe_unused]] const Config& config) {
  if constexpr (requires { config.honest; }) return coin_scheme(config.honest);
  if constexpr (requires { config.t; }) return {server_weights(config), static_cast<std::uint64_t>(config.t)};
  return 1;
}

}  // namespace parley
