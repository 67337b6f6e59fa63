#include "experiment/readers/channels/uniform_balances.hpp"

#include "protocols/core/random.hpp"

namespace parley::experiment {
namespace {

Rng balance_stream(std::uint64_t seed) {
  return Rng::stream(seed, 0x62616c61);
}

std::array<channels::Msat, 2> split_uniformly(channels::Msat capacity, Rng& rng) {
  const channels::Msat second = rng.below(capacity + 1);
  return {capacity - second, second};
}

}  // namespace

void draw_balances(ChannelFile& graph, std::uint64_t seed) {
  Rng rng = balance_stream(seed);
  for (channels::ChannelEnds& ends : graph.channels) {
    const auto balances = split_uniformly(capacity_of(ends), rng);
    for (std::size_t side = 0; side < 2; ++side) ends[side].balance = balances[side];
  }
}

std::optional<Experiment> experiment_of_run(const Experiment& experiment, std::uint64_t seed) {
  const nlohmann::json& given = experiment.document;
  if (!given.is_object() || given.value(kUniformChannels, std::size_t{0}) == 0 ||
      seed == given.value("seed", std::uint64_t{1}))
    return std::nullopt;
  Experiment drawn = experiment;
  nlohmann::json& rows = drawn.document["parameters"]["channels"];
  Rng rng = balance_stream(seed);
  for (std::size_t at = 0; at < given[kUniformChannels].get<std::size_t>(); ++at) {
    nlohmann::json& row = rows[at];
    const auto balances = split_uniformly(row[0][1].get<channels::Msat>() + row[1][1].get<channels::Msat>(), rng);
    for (std::size_t side = 0; side < 2; ++side) row[side][1] = balances[side];
  }
  drawn.document.erase(kUniformChannels);
  return drawn;
}

}  // namespace parley::experiment
