#include "protocols/core/coin.hpp"

#include "gpu/threshold_coin.hpp"
#include "protocols/core/coin_source.hpp"

namespace parley {

std::uint32_t coin_threshold(ServerWeights weights, std::uint32_t t) {
  if (weights.empty()) return t + 1;
  std::vector<std::uint32_t> sorted(weights.begin(), weights.end());
  std::ranges::sort(sorted);
  std::uint32_t faulty = 0;
  while (faulty < sorted.size() && sorted[faulty] <= t) t -= sorted[faulty++];
  return faulty + 1;
}

// A trace has only symbolic shares, so a real node notes the value among the step's choices for its replay.
static std::uint32_t symbolic_coin(const CommonCoinName& name, std::uint64_t seed, CoinSource& source) {
  for (const CoinSource::Coin& coin : source.listed)
    if (coin.instance == name.instance && coin.round == name.round) return coin.value;
  if (!source.lists_all) return static_cast<std::uint32_t>(Rng::stream(seed, hash64(name) + source.seed).next());
  source.listed.push_back({name.instance, name.round});
  return 0;
}

std::uint32_t coin_detail::value_of(std::span<const CoinShare> shares, std::uint64_t seed, Choices& choices) {
  const CommonCoinName& name = shares.front().statement();
  const std::uint64_t label = hash64(name) >> 11;  // exact as a JSON number
  if (shares.front().signature().empty()) {
    CoinSource* source = choices.coins();
    if (CoinSource plain; source == nullptr)
      return static_cast<std::uint32_t>(choices.recall(label).value_or(symbolic_coin(name, seed, plain)));
    ++source->tosses;
    const std::uint32_t value = symbolic_coin(name, seed, *source);
    choices.note(source->last_label = label, value);
    return value;
  }
  std::vector<gpu::coin::NumberedShare> numbered;
  for (const CoinShare& share : shares) numbered.push_back({share.signer().value, share.signature()});
  const std::uint32_t value = gpu::coin::combine(numbered);
  choices.note(label, value);
  return value;
}

}  // namespace parley
