// Quasi-coverings against rounds of refinement, and families of networks against every string of bits.
#include <algorithm>
#include <bit>
#include <gtest/gtest.h>
#include <map>
#include <set>

#include "studies/shared_randomness/covering.hpp"
#include "studies/shared_randomness/family_election.hpp"
#include "studies/shared_randomness/ring_families.hpp"
#include "studies/shared_randomness/view_election.hpp"

namespace parley::shared_randomness {
namespace {

LabelledNetwork all_different(Network network) {
  Sources labels;
  for (std::uint32_t v = 0; v < network.size(); ++v) labels.push_back(v);
  return {std::move(network), std::move(labels)};
}

// `sheets` copies of a network, each edge led from copy i to copy i + shift, with a shift of its own.
Network lift(const Network& base, std::uint32_t sheets, Rng& rng) {
  Network result;
  result.ports.resize(std::size_t{base.size()} * sheets);
  for (std::uint32_t v = 0; v < base.size(); ++v)
    for (std::uint32_t copy = 0; copy < sheets; ++copy)
      result.ports[copy * base.size() + v].resize(base.ports[v].size());
  for (std::uint32_t v = 0; v < base.size(); ++v)
    for (std::uint32_t p = 0; p < base.ports[v].size(); ++p) {
      const Endpoint far = base.ports[v][p];
      if (far.node < v) continue;
      const std::uint64_t shift = rng.below(sheets);
      for (std::uint32_t copy = 0; copy < sheets; ++copy) {
        const std::uint32_t from = copy * base.size() + v;
        const auto to = static_cast<std::uint32_t>((copy + shift) % sheets * base.size() + far.node);
        result.ports[from][p] = {to, far.port};
        result.ports[to][far.port] = {from, p};
      }
    }
  return result;
}

bool is_connected(const Network& network) {
  std::vector<std::uint32_t> ids(network.size());
  for (std::uint32_t v = 0; v < network.size(); ++v) ids[v] = v;
  return std::popcount(gossip(network, ids, network.size())[0]) == static_cast<int>(network.size());
}

// Two edges between nodes of the same two kinds and ports change ends, if there are such: still a covering, or not.
void cross(Network& network, Rng& rng) {
  const auto v = static_cast<std::uint32_t>(rng.below(network.size()));
  const auto w = static_cast<std::uint32_t>(rng.below(network.size()));
  const Endpoint far_v = network.ports[v][0];
  const Endpoint far_w = network.ports[w][0];
  if (v == w || far_v.node == w || far_v.port != far_w.port) return;
  network.ports[v][0] = far_w;
  network.ports[w][0] = far_v;
  network.ports[far_w.node][far_w.port] = {v, 0};
  network.ports[far_v.node][far_v.port] = {w, 0};
}

// The classes of the nodes of both after so many rounds; `second` follows `first`.
std::vector<std::uint32_t> classes_of_both(const Network& first, const Network& second, Sources labels,
                                           const Sources& more, std::uint32_t rounds) {
  Network both = first;
  for (const auto& ports : second.ports) {
    both.ports.push_back(ports);
    for (Endpoint& far : both.ports.back()) far.node += first.size();
  }
  labels.insert(labels.end(), more.begin(), more.end());
  return refined(both, labels, rounds);
}

TEST(QuasiCovering, NodesAreAlikeForAsManyRoundsAsTheRadius) {
  std::map<bool, std::uint32_t> seen;  // coverings, and others of radius 1 and more
  for (std::uint64_t index = 0; index < 1000; ++index) {
    Rng rng = Rng::stream(11, index);
    const LabelledNetwork smaller = all_different(random_network(rng, 2 + static_cast<std::uint32_t>(rng.below(5))));
    Network larger = lift(smaller.network, 6, rng);
    if (index % 2 == 0) cross(larger, rng);
    if (!is_connected(larger)) continue;
    for (std::uint32_t image = 0; image < smaller.network.size(); ++image) {
      const auto found = quasi_covering(all_different(larger), 0, smaller, image);
      if (!found || found->radius == 0) continue;
      ++seen[found->radius == kEverywhere];
      const std::uint32_t rounds = std::min(found->radius, larger.size());
      const auto classes = classes_of_both(larger, smaller.network, found->shown, smaller.labels, rounds);
      EXPECT_EQ(classes[0], classes[larger.size() + image]) << index;
    }
  }
  EXPECT_GT(seen[true], 20U);
  EXPECT_GT(seen[false], 20U);
}

TEST(QuasiCovering, RingsLookAlikeUntilBothWaysMeet) {
  for (std::uint32_t smaller = 3; smaller <= 6; ++smaller)
    for (std::uint32_t larger = 3; larger <= 20; ++larger) {
      const auto found = quasi_covering(ring_alone(larger), 0, ring_alone(smaller), 0);
      ASSERT_TRUE(found);
      EXPECT_EQ(found->radius, larger % smaller == 0 ? kEverywhere : (larger - 1) / 2) << larger << " " << smaller;
    }
  // One source cannot show two labels.
  EXPECT_EQ(quasi_covering(ring_all_but_one(6), 0, ring_alone(3), 0)->radius, 0U);
  EXPECT_FALSE(imitation(ring_all_but_one(6), ring_all_but_one(3)));
  EXPECT_EQ(imitation(ring_alone(6), ring_all_but_one(3)), (Sources{0, 1, 1, 0, 1, 1}));
}

TEST(Families, AGraphAndItsLiftCannotBeToldApart) {
  std::uint32_t lifted = 0;
  for (std::uint64_t index = 0; index < 100; ++index) {
    Rng rng = Rng::stream(12, index);
    const LabelledNetwork smaller = all_different(random_network(rng, 3 + static_cast<std::uint32_t>(rng.below(4))));
    const LabelledNetwork larger = all_different(lift(smaller.network, 3, rng));
    if (!is_connected(larger.network)) continue;
    ++lifted;
    const Family family{smaller, larger};
    EXPECT_FALSE(find_symmetric(family));
    const auto found = find_imitation(family);
    ASSERT_TRUE(found);
    FamilyElection nodes(family);
    EXPECT_EQ(nodes.elect(larger.network, found->shown, Caution::kMonteCarlo).leaders(), 3U);
    EXPECT_EQ(nodes.elect(larger.network, found->shown, Caution::kLasVegas).leaders(), 0U);
    EXPECT_TRUE(nodes.elect(smaller.network, smaller.labels, Caution::kMonteCarlo).succeeded());
    EXPECT_TRUE(nodes.elect(larger.network, larger.labels, Caution::kLasVegas).succeeded());
  }
  EXPECT_GT(lifted, 20U);
}

// The shortest word that this one repeats, letters named in the order in which they appear, over all rotations: rings
// are alike for their nodes, up to names, if and only if these are the same.
Sources root_of(const Sources& word) {
  std::size_t period = 1;
  while (word.size() % period != 0 ||
         !std::equal(word.begin() + static_cast<std::ptrdiff_t>(period), word.end(), word.begin()))
    ++period;
  Sources least;
  for (std::size_t start = 0; start < period; ++start) {
    std::map<std::uint32_t, std::uint32_t> names;
    Sources named;
    for (std::size_t place = 0; place < period; ++place)
      named.push_back(names.emplace(word[(start + place) % period], names.size()).first->second);
    if (least.empty() || named < least) least = named;
  }
  return least;
}

// All that the sources of a ring can show, up to names; `shown` by the first of them.
void add_roots(const Sources& sources, Sources& shown, std::set<Sources>& roots) {
  if (shown.size() > *std::max_element(sources.begin(), sources.end())) {
    Sources word;
    for (const std::uint32_t source : sources) word.push_back(shown[source]);
    roots.insert(root_of(word));
    return;
  }
  const std::uint32_t fresh = shown.empty() ? 0 : 1 + *std::max_element(shown.begin(), shown.end());
  for (std::uint32_t string = 0; string <= fresh; ++string) {
    shown.push_back(string);
    add_roots(sources, shown, roots);
    shown.pop_back();
  }
}

std::set<Sources> roots_of(const Sources& sources) {
  std::set<Sources> roots;
  Sources shown;
  add_roots(sources, shown, roots);
  return roots;
}

// Whoever never errs may stop only at what no ring of another size can show, and has to come by such in each ring.
bool elects_by_all_strings(const Family& family) {
  std::map<Sources, std::set<std::uint32_t>> sizes;
  for (const LabelledNetwork& member : family)
    for (const Sources& root : roots_of(member.labels)) sizes[root].insert(member.network.size());
  for (const LabelledNetwork& member : family) {
    bool stops = false;
    for (const Sources& root : roots_of(member.labels))
      stops = stops || (root.size() == member.network.size() && sizes[root].size() == 1);
    if (!stops) return false;
  }
  return true;
}

TEST(Families, LasVegasAsEveryStringOfBitsSays) {
  std::map<bool, std::uint32_t> seen;
  for (const auto& [sharing, name] : kSharings)
    for (std::uint32_t most = 3; most <= 6; ++most)
      for (std::uint32_t least = 3; least <= most; ++least) {
        const Family family = ring_family(sharing, least, most);
        const bool elects = !find_symmetric(family) && !find_imitation(family);
        EXPECT_EQ(elects, elects_by_all_strings(family)) << name << " " << least << " " << most;
        ++seen[elects];
      }
  EXPECT_GT(seen[true], 10U);
  EXPECT_GT(seen[false], 10U);
}

std::uint32_t least_factor(std::uint32_t n) {
  std::uint32_t factor = 2;
  while (n % factor != 0) ++factor;
  return factor;
}

// At most g nodes a source: a ring is a repetition for some sources unless all factors of n exceed g.
TEST(Families, RingsByBoundsOnTheirSizeAndSharing) {
  for (const auto& [sharing, shared] : {std::pair{Sharing::kAlone, 1U}, {Sharing::kPairs, 2U}, {Sharing::kTriples, 3U}})
    for (std::uint32_t most = 3; most <= 8; ++most)
      for (std::uint32_t least = 3; least <= most; ++least) {
        bool is_minimal = true;
        for (std::uint32_t n = least; n <= most; ++n) is_minimal = is_minimal && least_factor(n) > shared;
        const Family family = ring_family(sharing, least, most);
        EXPECT_EQ(!find_symmetric(family), is_minimal) << shared << " " << least << " " << most;
        EXPECT_EQ(!find_imitation(family), most < 2 * least) << shared << " " << least << " " << most;
      }
}

TEST(WithoutSize, ElectsIfOneNodeHasASourceAloneAndOthersShare) {
  for (std::uint32_t n = 3; n <= 20; ++n) {
    const LabelledNetwork ring = ring_all_but_one(n);
    EXPECT_TRUE(elect_without_size(ring.network, ring.labels, 1).succeeded()) << n;
    EXPECT_EQ(elect_without_size(ring.network, Sources(n, 0), 1).leaders(), 0U) << n;
  }
  // With a source each, bits can repeat.
  EXPECT_EQ(elect_without_size(oriented_ring(6), {0, 1, 2, 0, 1, 2}, 1).leaders(), 2U);
}

}  // namespace
}  // namespace parley::shared_randomness
