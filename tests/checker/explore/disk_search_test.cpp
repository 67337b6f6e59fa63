// Searches that outgrow their memory go on in files, and find what they find in memory.
#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <unistd.h>

#include "checker/explore/explore.hpp"
#include "checker/explore/model_system.hpp"
#include "checker/explore/plain/two_phase_commit.hpp"
#include "protocols/broadcast/bracha/bracha.hpp"

namespace parley::explore {
namespace {

using plain::TwoPhaseCommit;

class DiskSearches : public testing::Test {
 protected:
  DiskSearches() : folder_(std::filesystem::temp_directory_path() / ("parley-disk-" + std::to_string(getpid()))) {}
  ~DiskSearches() override {
    std::error_code ignored;
    std::filesystem::remove_all(folder_, ignored);
  }
  Limits limits(std::size_t bytes) const {
    Limits limits;
    limits.max_bytes = bytes;
    limits.spill = CheckpointPlan{folder_ / "search.checkpoint", 1, 0};
    return limits;
  }

  std::filesystem::path folder_;
};

void expect_same(const SearchResult& found, const SearchResult& expected) {
  EXPECT_EQ(found.outcome, expected.outcome);
  EXPECT_EQ(found.states, expected.states);
  EXPECT_EQ(found.transitions, expected.transitions);
  EXPECT_EQ(found.depth, expected.depth);
  EXPECT_EQ(found.ends, expected.ends);
  for (std::size_t property = 0; property < expected.paths.size(); ++property) {
    ASSERT_EQ(found.paths[property].has_value(), expected.paths[property].has_value());
    if (expected.paths[property]) {
      EXPECT_EQ(found.paths[property]->size(), expected.paths[property]->size());
    }
  }
}

TEST_F(DiskSearches, FindWhatSearchesInMemoryFind) {
  ModelSystem whole(TwoPhaseCommit{7, 7});
  const SearchResult expected = search(whole, Engine::kBreadthFirst, {});
  EXPECT_EQ(expected.states, 296'448U);
  for (const std::size_t mib : {1U, 4U}) {
    for (const unsigned threads : {1U, 2U}) {
      ModelSystem system(TwoPhaseCommit{7, 7});
      const SearchResult found = search(system, Engine::kBreadthFirst, limits(mib << 20), threads);
      EXPECT_TRUE(found.on_disk);
      EXPECT_EQ(found.checkpoint_failure, "");
      expect_same(found, expected);
      EXPECT_TRUE(std::filesystem::is_empty(folder_)) << "a finished search leaves nothing behind";
    }
  }
}

TEST_F(DiskSearches, AreTakenUpWhereTheyEnded) {
  ModelSystem whole(TwoPhaseCommit{7, 7});
  const SearchResult expected = search(whole, Engine::kBreadthFirst, {});
  Limits stretch = limits(std::size_t{2} << 20);
  SearchResult found;
  int runs = 0;
  for (stretch.max_states = 150'000; runs == 0 || found.outcome == Outcome::kMaxStates; stretch.max_states += 100'000) {
    ModelSystem system(TwoPhaseCommit{7, 7});
    found = search(system, Engine::kBreadthFirst, stretch);
    EXPECT_EQ(found.resumed_at > 0, runs > 0);
    ASSERT_LT(++runs, 10);
  }
  EXPECT_GT(runs, 1);
  expect_same(found, expected);
}

TEST_F(DiskSearches, OfProtocolsKeepTheirVerdicts) {
  bracha::Config config;
  config.sender = ProcessId{3};
  ExploreOptions options;
  options.byzantine.insert(ProcessId{3});
  options.values = {1};
  for (const std::uint32_t quorum : {0U, 1U}) {
    config.echo_quorum = quorum;
    const ExploreResult expected = explore<bracha::Protocol>(config, options);
    ExploreOptions small = options;
    small.limits = limits(std::size_t{1} << 20);
    const ExploreResult found = explore<bracha::Protocol>(config, small);
    if (expected.outcome == Outcome::kExhausted) {
      EXPECT_EQ(found.states, expected.states);
    }
    for (std::size_t index = 0; index < expected.properties.size(); ++index)
      EXPECT_EQ(found.properties[index].verdict, expected.properties[index].verdict);
  }
}

TEST_F(DiskSearches, EndWhereNothingCanBeWritten) {
  std::ofstream(folder_) << "a file, not a folder";
  ModelSystem system(TwoPhaseCommit{7, 7});
  const SearchResult found = search(system, Engine::kBreadthFirst, limits(std::size_t{1} << 20));
  EXPECT_EQ(found.outcome, Outcome::kDisk);
  EXPECT_NE(found.checkpoint_failure, "");
}

}  // namespace
}  // namespace parley::explore
