// The usual length of a run grows with the square of n, so on a large system one run could take a campaign's whole
// effort. Its first runs are therefore brief: they use the experiment as it is written, their faulty phases begin short
// and grow, and their healthy phases have silent Byzantine processes and end once each client has had an answer.
#pragma once

#include <optional>

#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/model/swarm.hpp"

namespace parley::faults::campaign {

// The steps of the faulty phase of run number `number`, if that run is brief. None is with up to 32 servers.
inline std::optional<std::uint32_t> brief_steps(const SwarmSpace& space, std::uint64_t number) {
  constexpr std::uint64_t kLargestWhole = 32;
  constexpr std::uint64_t kFirstSteps = 4'000;
  constexpr std::uint64_t kFurtherSteps = 500;
  const std::uint64_t steps = kFirstSteps + kFurtherSteps * number;
  if (space.n <= kLargestWhole || space.options.effort == 0 || space.options.max_steps != 0 ||
      steps >= space.max_steps())
    return std::nullopt;
  return static_cast<std::uint32_t>(steps);
}

// A protocol in Python gets a few thousand runs where C++ gets a million, and most bugs need only a few rounds. So
// where time is the budget, most of its runs are short, and they grow with the campaign. Returns the steps after which
// such a run draws no more faults.
std::optional<std::uint32_t> short_steps(const ProtocolTable& table, const SwarmSpace& space, std::uint64_t number);

}  // namespace parley::faults::campaign
