#include "verbs/driver/budget.hpp"

#include <algorithm>
#include <array>
#include <cmath>

namespace parley::driver {
namespace {

// In the order of Ending. A limit that is not given has a negative share.
std::array<double, 3> shares_of(const Budget& budget, const Spent& spent) {
  return {budget.runs ? static_cast<double>(spent.runs) / static_cast<double>(*budget.runs) : -1,
          budget.effort ? spent.effort / *budget.effort : -1, budget.seconds ? spent.seconds / *budget.seconds : -1};
}

}  // namespace

Ending Budget::nearest_limit(const Spent& spent) const {
  const std::array<double, 3> shares = shares_of(*this, spent);
  return static_cast<Ending>(std::ranges::max_element(shares) - shares.begin());
}

double Budget::share_of(const Spent& spent) const {
  return std::ranges::max(shares_of(*this, spent));
}

Budget Budget::left_after(const Spent& spent, double most_share) const {
  Budget left;
  if (runs)
    left.runs = std::min(*runs - std::min(*runs, spent.runs),
                         static_cast<std::uint64_t>(std::ceil(most_share * static_cast<double>(*runs))));
  if (effort) left.effort = std::clamp(*effort - spent.effort, 0.0, most_share * *effort);
  if (seconds) left.seconds = std::clamp(*seconds - spent.seconds, 0.0, most_share * *seconds);
  return left;
}

}  // namespace parley::driver
