// Z3 on the conditions: it agrees with the search that goes through all fault sets, where that is possible, and with
// what is known of graphs where it is not.
#include "studies/directed/fault_search.hpp"

#include <atomic>
#include <gtest/gtest.h>

#include "studies/directed/missing_edges.hpp"
#include "studies/directed/model/augment.hpp"
#include "tests/studies/directed/graphs.hpp"
#include "tests/studies/directed/oracle.hpp"

namespace parley::directed {
namespace {

std::uint32_t faults_of(const Violation& violation) {
  return size_of(violation.shared_faults) + size_of(violation.u_faults) + size_of(violation.v_faults);
}

void expect_real(Condition condition, const Digraph& graph, std::uint32_t f, const Violation& found) {
  const Nodes a = found.shared_faults | found.u_faults;
  const Nodes b = found.shared_faults | found.v_faults;
  ASSERT_FALSE(contains(a, found.u) || contains(b, found.v));
  ASSERT_LE(std::max({size_of(found.shared_faults), size_of(found.u_faults), size_of(found.v_faults)}), f);
  const bool signatures = condition == Condition::kAuthSync || condition == Condition::kAuthAsync;
  ASSERT_LT(size_of(reach(graph, found.u, a) & reach(graph, found.v, b)), signatures ? f + 1 : 1);
}

void expect_as_oracle(const Digraph& graph, std::uint32_t f) {
  for (const Condition condition : kConditions) {
    const Weakness found = find_faults(condition, graph, f, {});
    ASSERT_TRUE(found.is_known);
    ASSERT_EQ(found.violation.has_value(), !oracle::holds(condition, graph, f)) << to_string(condition);
    if (!found.violation) continue;
    expect_real(condition, graph, f, *found.violation);
    ASSERT_EQ(faults_of(*found.violation), oracle::fewest_faults(condition, graph, f)) << to_string(condition);
  }
}

TEST(DirectedFaultSearch, FindsWhatTheOracleFindsOnSmallGraphs) {
  for (std::uint64_t code = 0; code < 64; ++code) expect_as_oracle(Digraph::of_code(3, code), 1);
  for (std::uint64_t code = 0; code < 4096; code += 61) expect_as_oracle(Digraph::of_code(4, code), 1);
}

TEST(DirectedFaultSearch, FindsAsFewFaultsAsTheCheckerOnLargerGraphs) {
  Rng rng(8);
  for (int i = 0; i < 30; ++i) {
    const std::uint32_t n = 5 + static_cast<std::uint32_t>(rng.below(5));
    const std::uint32_t f = 1 + static_cast<std::uint32_t>(rng.below(2));
    const Digraph graph = random_graph(rng, n, 0.3 + 0.7 * rng.unit());
    Checker checker(n, f);
    for (const Condition condition : kConditions) {
      const Weakness found = find_faults(condition, graph, f, {});
      const std::optional<Violation> expected = checker.smallest_violation(condition, graph);
      ASSERT_TRUE(found.is_known);
      ASSERT_EQ(found.violation.has_value(), expected.has_value()) << to_string(condition) << " n=" << n << " f=" << f;
      if (!expected) continue;
      expect_real(condition, graph, f, *found.violation);
      ASSERT_EQ(faults_of(*found.violation), faults_of(*expected)) << to_string(condition) << " n=" << n << " f=" << f;
    }
  }
}

TEST(DirectedFaultSearch, CompleteGraphsNeedTheKnownBounds) {
  constexpr std::uint32_t kFaults = 5;
  ASSERT_FALSE(is_enumerable(16, kFaults));
  const auto holds = [](Condition condition, std::uint32_t n) {
    const Weakness found = find_faults(condition, Digraph::complete(n), kFaults, {});
    return found.is_known && !found.violation;
  };
  EXPECT_TRUE(holds(Condition::kThreeReach, 16));
  EXPECT_FALSE(holds(Condition::kThreeReach, 15));
  EXPECT_TRUE(holds(Condition::kAuthAsync, 16));
  EXPECT_FALSE(holds(Condition::kAuthAsync, 15));
  EXPECT_TRUE(holds(Condition::kAuthSync, 11));
  EXPECT_FALSE(holds(Condition::kAuthSync, 10));
}

TEST(DirectedFaultSearch, IsInterrupted) {
  Rng rng(9);
  const Digraph graph = random_graph(rng, 32, 0.8);
  const std::atomic<bool> stop = true;
  StudyConditions conditions;
  conditions.stop = &stop;
  // Without the interruption it would take hours.
  EXPECT_FALSE(find_faults(Condition::kThreeReach, graph, 8, conditions).is_known);
}

// With `most_set_nodes` 0 by Z3 alone, as for graphs with more nodes.
TEST(DirectedMissingEdges, AreAsFewAsASearchThroughGraphsFinds) {
  Checker checker(4, 1);
  for (const std::uint32_t most_set_nodes : {0U, kMostClosedNodes})
    for (std::uint64_t code = 5; code < 4096; code += 1021)
      for (const Condition condition : kConditions) {
        const Digraph graph = Digraph::of_code(4, code);
        const MissingEdges missing = find_missing_edges(condition, graph, 1, {.most_set_nodes = most_set_nodes}, {});
        const std::optional<Augmentation> expected = fewest_edges(checker, condition, graph, 1'000'000);
        ASSERT_TRUE(missing.found && expected);
        ASSERT_TRUE(checker.holds(condition, *missing.found));
        ASSERT_EQ(missing.found->edge_count() - graph.edge_count(), expected->added) << to_string(condition) << code;
        ASSERT_EQ(missing.at_least, expected->added) << to_string(condition) << " " << code;
      }
  EXPECT_FALSE(find_missing_edges(Condition::kThreeReach, Digraph(3), 1, {}, {}).found);
}

Digraph ring_to_the_next(std::uint32_t n, std::uint32_t links) {
  Digraph ring(n);
  for (Node v = 0; v < n; ++v)
    for (std::uint32_t step = 1; step <= links; ++step) ring.add(v, (v + step) % n);
  return ring;
}

// Every node has to hear more than 2f others for 3-reach, or these could be faulty.
TEST(DirectedMissingEdges, OfSixteenNodesAreCertain) {
  const Digraph ring = ring_to_the_next(16, 5);
  const MissingEdges missing = find_missing_edges(Condition::kThreeReach, ring, 3, {}, {});
  ASSERT_TRUE(missing.found);
  EXPECT_EQ(missing.at_least, 32U);
  EXPECT_EQ(missing.found->edge_count() - ring.edge_count(), 32U);
  const Weakness weakness = find_faults(Condition::kThreeReach, *missing.found, 3, {});
  EXPECT_TRUE(weakness.is_known && !weakness.violation);
}

TEST(DirectedMissingEdges, AreBoundedWhereTheSearchIsCutShort) {
  Rng rng(10);
  const Digraph graph = random_graph(rng, 12, 0.3);
  const MissingEdges whole = find_missing_edges(Condition::kThreeReach, graph, 2, {}, {});
  const MissingEdges cut = find_missing_edges(Condition::kThreeReach, graph, 2, {.rounds = 1}, {});
  ASSERT_TRUE(whole.found && cut.found);
  EXPECT_LT(cut.at_least, whole.at_least);
  EXPECT_LE(whole.found->edge_count(), cut.found->edge_count());
  EXPECT_TRUE(Checker(12, 2).holds(Condition::kThreeReach, *cut.found));
}

TEST(DirectedClosedSets, BreakWhatTheCheckerSaysIsBroken) {
  Rng rng(11);
  std::uint32_t broken = 0;
  for (int i = 0; i < 100; ++i) {
    const std::uint32_t n = 3 + static_cast<std::uint32_t>(rng.below(7));
    const std::uint32_t f = 1 + static_cast<std::uint32_t>(rng.below(2));
    const Digraph graph = random_graph(rng, n, 0.4 + 0.6 * rng.unit());
    Checker checker(n, f);
    for (const Condition condition : kConditions) {
      const auto answer = ClosedSets(shape_of(condition, f), n, 1'000'000).find(graph, {});
      ASSERT_TRUE(answer.is_known);
      ASSERT_EQ(answer.broken_by.has_value(), !checker.holds(condition, graph)) << to_string(condition) << " " << i;
      broken += answer.broken_by ? 1U : 0U;
    }
  }
  EXPECT_GT(broken, 50U);
  EXPECT_LT(broken, 450U);
}

}  // namespace
}  // namespace parley::directed
