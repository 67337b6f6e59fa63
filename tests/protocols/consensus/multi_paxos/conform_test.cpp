// Every slot of a run is a run of models/paxos.ta, and with quorums that do not meet some are not.
#include "checker/conform/conform.hpp"

#include <gtest/gtest.h>

#include "models/maps/multi_paxos.hpp"
#include "models/readers/ta_reader.hpp"
#include "tests/protocols/consensus/paxos/random_run.hpp"
#include "tests/source_dir.hpp"
#include "verbs/verify/model_file.hpp"

namespace parley::multi_paxos {
namespace {

struct Checked {
  std::size_t moves = 0;
  std::size_t rejected = 0;
  std::string reason;
};

Checked check_runs(const Config& config, std::uint64_t runs) {
  const ThresholdAutomaton model = verbs::read_model_file(source_dir() + "/models/paxos.ta");
  Checked checked;
  for (std::uint64_t seed = 0; seed < runs; ++seed) {
    parley::testing::RandomRun<Protocol> run(config, seed);
    run.take(800);
    const auto projections = ModelMap<Protocol>::projections(config, ProcessSet::first(config.n), run.views());
    const conform::ConformResult result = conform::check_conformance(model, projections);
    checked.moves += result.moves;
    checked.rejected += result.conforms ? 0U : 1U;
    if (!result.conforms) checked.reason = result.projection + ": " + result.reason;
  }
  return checked;
}

Config busy(std::uint32_t n) {
  Config config;
  config.n = n;
  config.t = (n - 1) / 2;
  config.clients = 2;
  config.operations = 5;
  config.max_batch = 2;
  return config;
}

TEST(MultiPaxosConforms, UnderCrashesAndLosses) {
  for (const std::uint32_t n : {3U, 5U}) {
    const Checked checked = check_runs(busy(n), 60);
    EXPECT_EQ(checked.rejected, 0U) << checked.reason;
    EXPECT_GT(checked.moves, 100U) << n;
  }
}

TEST(MultiPaxosConforms, NotWithQuorumsThatDoNotMeet) {
  Config config = busy(3);
  config.promise_quorum = 1;
  EXPECT_GT(check_runs(config, 60).rejected, 5U);
}

}  // namespace
}  // namespace parley::multi_paxos
