#include "checker/explore/coins/coin_search.hpp"

#include <algorithm>
#include <cmath>

namespace parley::explore {
namespace {

constexpr std::uint64_t kMostCoinSearches = 4096;
constexpr double kFewCoinSearches = 256;

// Both outcomes of every bit and threshold. While the coins are few, also every server as `coin % n`.
std::vector<std::uint32_t> coin_values(std::uint32_t servers, std::size_t coins) {
  constexpr std::uint32_t kAlmostAllBits = UINT32_MAX - (1U << 16);  // for 3 or 5 servers, which divide all bits
  if (std::pow(servers, coins) > kFewCoinSearches) return {0, UINT32_MAX % servers == 0 ? kAlmostAllBits : UINT32_MAX};
  std::vector<std::uint32_t> values{0, UINT32_MAX};
  for (std::uint32_t value = 1; value < servers; ++value)
    if (value != UINT32_MAX % servers) values.push_back(value);
  return values;
}

// Which coins are tossed depends on the earlier ones, so the later ones are forgotten.
bool next_combination(std::vector<CoinSource::Coin>& coins, const std::vector<std::uint32_t>& values) {
  while (!coins.empty() && coins.back().value == values.back()) coins.pop_back();
  if (!coins.empty()) coins.back().value = *std::next(std::ranges::find(values, coins.back().value));
  return !coins.empty();
}

void merge_search(ExploreResult& all, ExploreResult one) {
  for (std::size_t index = 0; index < one.properties.size(); ++index) {
    PropertyReport& next = one.properties[index];
    if (index == all.properties.size()) all.properties.emplace_back();  // handlers_return
    if (!all.properties[index].trace && (next.trace || next.verdict == Verdict::kUnknown))
      all.properties[index] = std::move(next);
  }
  std::erase_if(all.untested, [&](std::string_view name) { return std::ranges::count(one.untested, name) == 0; });
  for (const auto count : {&ExploreResult::states, &ExploreResult::transitions, &ExploreResult::ends,
                           &ExploreResult::cuts, &ExploreResult::out_of_bounds})
    all.*count += one.*count;
  all.outcome = one.outcome;
  all.depth = std::max(all.depth, one.depth);
  all.seconds += one.seconds + one.liveness.seconds;
  all.collision_probability += one.collision_probability;
  all.accepted.merge(one.accepted);
  all.cyclic |= one.cyclic;
  all.timers_blocked |= one.timers_blocked;
}

}  // namespace

ExploreResult search_each_coin(std::uint32_t servers, ExploreOptions options,
                               FunctionRef<ExploreResult(const ExploreOptions&)> search) {
  // Files and ranks know one search.
  const bool may_repeat = !options.limits.checkpoint && !options.limits.spill && options.limits.peers == nullptr;
  CoinSource coins{.lists_all = may_repeat};
  options.coins = &coins;
  const auto search_once = [&] {
    ExploreResult one = search(options);
    for (PropertyReport& report : one.properties)
      if (report.trace) report.trace->coins.listed = coins.listed;
    return one;
  };
  ExploreResult all = search_once();
  if (coins.tosses == 0) return all;
  const std::vector<std::uint32_t> values = coin_values(servers, coins.listed.size());
  const std::uint64_t most_states = options.limits.max_states;
  all.coins = {static_cast<std::uint32_t>(values.size()), 1, may_repeat};
  for (; next_combination(coins.listed, values); ++all.coins.searches) {
    all.coins.complete = all.outcome == Outcome::kExhausted && all.coins.searches < kMostCoinSearches &&
                         (most_states == 0 || all.states < most_states);
    if (!all.coins.complete) break;
    if (most_states != 0) options.limits.max_states = most_states - all.states;
    merge_search(all, search_once());
  }
  for (PropertyReport& report : all.properties)
    if (!report.trace && !all.coins.complete) report.verdict = Verdict::kUnknown;
  return all;
}

}  // namespace parley::explore
