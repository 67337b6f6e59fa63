// How `explore` selects and reports bounded, timed and FIFO searches.
#include <gtest/gtest.h>

#include "tests/cli/verb_fixture.hpp"
#include "tests/source_dir.hpp"
#include "verbs/explore/faulty_sets.hpp"

namespace parley::cli {
namespace {

class ExploreSchedules : public VerbFixture {
 protected:
  // An option that does not start with a dash is a setting.
  Finished explore_example(const std::string& name, const Words& options) const {
    const std::string base = source_dir() + "/examples/" + name;
    Words all{"explore", base + ".json"};
    if (name.starts_with("flaws/")) all = {"explore", base + "/experiment.json", "--source", base};
    for (const std::string& option : options) all.push_back(option.starts_with('-') ? option : "--set=" + option);
    return run(all);
  }
  double metric(const std::string& name) const { return result().at("metrics").at(name); }
  int replay_counterexample(const std::string& property) const {
    return run({"replay", path("out/explore-" + property + "-counterexample.trace.jsonl")}).status;
  }
};

TEST_F(ExploreSchedules, TheStoresCompleteTwoDeparturesWithoutClaimingAProof) {
  for (const char* name : {"raft", "pbft", "hotstuff"}) {
    const Finished finished = explore_example(name, {"explore/max_departures=2", R"(properties=["linearizability"])"});
    EXPECT_EQ(finished.status, 3) << finished.out << finished.err;
    EXPECT_EQ(metric("departures"), 2) << name;
    EXPECT_PRED_FORMAT2(testing::IsSubstring, "k = 2 departures; not a full search", finished.out);
  }
}

TEST_F(ExploreSchedules, ABoundedCounterexampleReplays) {
  EXPECT_EQ(explore_example("pbft", {"--engine=bounded", "explore/parameters/quorum=2", "explore/parameters/clients=2",
                                     R"(properties=["state_machine_safety"])", "--walks=0"})
                .status,
            1);
  EXPECT_EQ(replay_counterexample("state_machine_safety"), 1);
}

TEST_F(ExploreSchedules, TooLargeAnAlphabetLeadsToABoundedSearchOfEveryFaultySet) {
  EXPECT_EQ(explore_example("flaws/zyzzyva", {"--max-states=20000", "--walks=0"}).status, 3);
  EXPECT_EQ(result().at("search"), "bounded");
  EXPECT_EQ(metric("faulty_sets"), 4);
  EXPECT_EQ(metric("departures"), 1);
}

TEST_F(ExploreSchedules, ATimeoutInTheFirstFaultySetLeavesABoundForAll) {
  // An entry's functions capture nothing, so the flag carries the means to set it.
  struct Flag : std::atomic<bool> {
    std::atomic<bool>* writable = this;
  } stop;
  const Experiment pbft =
      experiment::read_experiment(source_dir() + "/examples/pbft.json", {"explore/faulty=1", "faults={}"});
  ProtocolEntry entry = verbs::find_protocol(pbft);
  entry.explore = [](const Experiment& experiment, const VerbOptions& verb) {
    if (!verb.max_states) *static_cast<const Flag*>(verb.stop)->writable = true;
    return verbs::find_protocol(experiment).explore(experiment, verb);
  };
  VerbOptions verb;
  verb.engine = "bounded";
  verb.stop = &stop;
  EXPECT_GE(verbs::explore_faulty_sets(entry, pbft, verb).metrics["departures"], 1);
  EXPECT_TRUE(stop);
}

TEST_F(ExploreSchedules, ALeaseNeedsAMarginOnlyWhenClocksDrift) {
  const auto status = [this](const char* drift, const char* fixed) {
    return explore_example("flaws/lease", {"explore/timing=timed", "explore/timer_firings=2",
                                           R"(properties=["exclusion"])", drift, fixed})
        .status;
  };
  EXPECT_EQ(status("explore/clock_drift=0", "parameters/fixed=false"), 0);
  EXPECT_EQ(status("explore/clock_drift=0.1", "parameters/fixed=false"), 1);
  EXPECT_EQ(status("explore/clock_drift=0.1", "parameters/fixed=true"), 0);
}

TEST_F(ExploreSchedules, TheAlternatingBitNeedsOrderedLinks) {
  Words settings{"explore/parameters/fifo=false", R"(properties=["prefix"])"};
  EXPECT_EQ(explore_example("alternating_bit", settings).status, 1);
  settings.emplace_back("network/fifo=true");
  EXPECT_EQ(explore_example("alternating_bit", settings).status, 0);
}

TEST_F(ExploreSchedules, ACampaignCountsOnlyWithinTheBudgets) {
  Words options{"explore/max_departures=0",
                "--walks=2000",
                "explore/parameters/quorum=2",
                "explore/parameters/clients=2",
                "explore/faulty=1",
                "explore/timer_firings=255",
                R"(properties=["state_machine_safety"])"};
  EXPECT_EQ(explore_example("pbft", options).status, 1);
  EXPECT_GT(metric("campaign_runs"), 0);
  EXPECT_EQ(replay_counterexample("state_machine_safety"), 1);
  options.emplace_back("explore/max_depth=3");
  const Finished finished = explore_example("pbft", options);
  EXPECT_EQ(finished.status, 3);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "explore/max_depth rules out", finished.out);
  EXPECT_FALSE(exists("out/explore-state_machine_safety-counterexample.trace.jsonl"));
}

TEST_F(ExploreSchedules, TheToursPageShowsTheCompletedBound) {
  EXPECT_EQ(run({"tour", source_dir() + "/examples/bracha.json", "--set=explore/max_departures=2"}).status, 3);
  EXPECT_EQ(metric("explore.departures"), 2);
  EXPECT_PRED_FORMAT2(testing::IsSubstring, ">k&lt;=2</td>", read_text(path("out/index.html")));
}

TEST_F(ExploreSchedules, WhatTheseSearchesCannotDoIsRefused) {
  for (const Words& options :
       {Words{"explore/timing=soon"}, Words{"explore/clock_drift=-1"}, Words{"explore/max_departures=256"},
        Words{"network/fifo=true", "network/reordering=0.5"}, Words{"network/fifo=true", "--engine=dfs"},
        Words{"explore/timing=timed", "--serve"}, Words{"explore/timing=timed", "--checkpoint=saved"}})
    EXPECT_EQ(explore_example("bracha", options).status, 2) << options.back();
  EXPECT_EQ(explore_example("explore/paxos", {"--engine=bounded"}).status, 2);
}

}  // namespace
}  // namespace parley::cli
