// A protocol's stake (stake.hpp) as the engines see it.
#pragma once

#include <cstdint>
#include <span>

#include "protocols/core/process.hpp"

namespace parley {

// By server; empty if each has weight 1.
using ServerWeights = std::span<const std::uint64_t>;

inline constexpr std::uint64_t kMaxTotalStake = std::uint64_t{1} << 60;  // so that small multiples of it fit

// Valid as long as `config` is, which may be erased.
template <class Config>
ServerWeights server_weights([[maybe_unused]] const Config& config) {
  if constexpr (requires { config.stake.server_weights(); }) return config.stake.server_weights();
  if constexpr (requires { config.erased_stake; }) return config.erased_stake;
  return {};
}

std::optional<ConfigProblem> check_weights(ServerWeights weights, std::uint32_t n);

// So many servers, whichever they are, hold all the stake but t.
std::uint32_t servers_for_quorum(ServerWeights weights, std::uint64_t t);

}  // namespace parley
