#include "protocols/core/stake.hpp"

#include <algorithm>
#include <numeric>

#include "protocols/core/weights.hpp"

namespace parley {

// A stride near the golden section spreads a heavy server's turns evenly.
ProcessId Committee::leader(std::uint64_t turn) const {
  if (weights_.empty()) return {static_cast<std::uint32_t>(turn % n_)};
  __extension__ using Product = unsigned __int128;
  auto stride = static_cast<std::uint64_t>(Product{total_} * 618'034 / 1'000'000);
  while (std::gcd(stride, total_) != 1) ++stride;
  ProcessId owner{0};
  for (Product unit = Product{turn} * stride % total_; unit >= weight(owner); ++owner.value) unit -= weight(owner);
  return owner;
}

std::optional<ConfigProblem> Committee::validate(std::uint64_t t) const {
  if (weights_.empty())
    return check_resilience(n_, static_cast<std::uint32_t>(std::min<std::uint64_t>(t, UINT32_MAX)), 3);
  if (auto problem = check_weights(weights_, n_)) return problem;
  if (t < third()) return std::nullopt;
  return ConfigProblem{"t",
                       "must be below a third of the total stake of " + std::to_string(total_) + ", so at most " +
                           std::to_string(third() - 1),
                       true};
}

std::optional<ConfigProblem> check_weights(ServerWeights weights, std::uint32_t n) {
  if (weights.empty()) return std::nullopt;
  if (weights.size() != n)
    return ConfigProblem{"stake", "must have one weight for each of the " + std::to_string(n) + " servers"};
  if (std::ranges::count(weights, 0U) > 0) return ConfigProblem{"stake", "must have weights of at least 1"};
  std::uint64_t total = 0;
  const auto exceeds = [&](std::uint64_t weight) {
    return weight > kMaxTotalStake || (total += weight) > kMaxTotalStake;
  };
  if (std::ranges::any_of(weights, exceeds))
    return ConfigProblem{"stake", "must add up to at most " + std::to_string(kMaxTotalStake)};
  return std::nullopt;
}

std::uint32_t servers_for_quorum(ServerWeights weights, std::uint64_t t) {
  std::vector<std::uint64_t> sorted(weights.begin(), weights.end());
  std::ranges::sort(sorted);
  for (; sorted.size() > 1 && sorted.back() <= t; sorted.pop_back()) t -= sorted.back();
  return static_cast<std::uint32_t>(sorted.size());
}

}  // namespace parley
