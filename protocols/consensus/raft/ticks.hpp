// What time-outs of a stable leader, its followers and their clients must be to each other: Raft's, and those of other
// protocols whose Config has them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "protocols/core/process.hpp"

namespace parley::raft {

template <class C>
std::optional<ConfigProblem> validate_ticks(const C& config) {
  constexpr std::uint64_t kMost = 1ULL << 40;  // so that no sum of a run's ticks overflows
  if (config.heartbeat_ticks == 0) return ConfigProblem{"heartbeat_ticks", "must be at least 1"};
  if (config.election_ticks_min <= config.heartbeat_ticks)
    return ConfigProblem{"election_ticks_min",
                         "must be greater than heartbeat_ticks = " + std::to_string(config.heartbeat_ticks) +
                             ", or followers start elections under a healthy leader"};
  if (config.election_ticks_max < config.election_ticks_min || config.election_ticks_max > kMost)
    return ConfigProblem{"election_ticks_max",
                         "must be from election_ticks_min = " + std::to_string(config.election_ticks_min) + " to 2^40"};
  if (config.retry_ticks == 0 || config.retry_ticks > kMost)
    return ConfigProblem{"retry_ticks", "must be from 1 to 2^40"};
  return std::nullopt;
}

}  // namespace parley::raft
