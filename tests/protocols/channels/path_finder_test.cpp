#include "protocols/channels/path_finder.hpp"

#include <gtest/gtest.h>

#include "protocols/core/random.hpp"

namespace parley::channels {
namespace {

struct PricedArc {
  std::uint32_t from = 0;
  std::uint32_t to = 0;
  std::uint64_t cost = 0;
};

std::vector<std::uint64_t> bellman_ford(const std::vector<PricedArc>& arcs, std::uint32_t nodes) {
  std::vector<std::uint64_t> distance(nodes, kUnusable);
  distance.at(0) = 0;
  for (std::uint32_t round = 0; round < nodes; ++round)
    for (const auto& [from, to, cost] : arcs)
      if (cost != kUnusable && distance[from] != kUnusable)
        distance[to] = std::min(distance[to], distance[from] + cost);
  return distance;
}

TEST(PathFinder, AgreesWithBellmanFord) {
  Rng rng(1);
  PathFinder finder;
  int found = 0;
  int missing = 0;
  for (int graph = 0; graph < 500; ++graph) {
    const auto nodes = static_cast<std::uint32_t>(2 + rng.below(30));
    std::vector<std::vector<ArcId>> out(nodes);
    std::vector<PricedArc> arcs;
    for (std::uint64_t left = rng.below(4ULL * nodes); left > 0; --left) {
      const auto a = static_cast<std::uint32_t>(rng.below(nodes));
      const auto b = static_cast<std::uint32_t>(rng.below(nodes));
      for (const auto& [from, to] : {std::pair(a, b), std::pair(b, a)}) {
        out[from].push_back(static_cast<ArcId>(arcs.size()));
        arcs.push_back({from, to, rng.chance(0.2) ? kUnusable : 1 + rng.below(1U << (graph % 8))});
      }
    }
    const std::vector<std::uint64_t> distance = bellman_ford(arcs, nodes);
    for (std::uint32_t to = 1; to < nodes; ++to) {
      PricedArc walk;
      for (const ArcId arc : finder.find(out, arcs, 0, to, [&](ArcId id) { return arcs[id].cost; })) {
        ASSERT_EQ(arcs[arc].from, walk.to);
        walk = {0, arcs[arc].to, walk.cost + arcs[arc].cost};
      }
      ASSERT_EQ(walk.to == to ? walk.cost : kUnusable, distance[to]);
      ++(walk.to == to ? found : missing);
    }
  }
  EXPECT_GT(std::min(found, missing), 1000);
}

}  // namespace
}  // namespace parley::channels
