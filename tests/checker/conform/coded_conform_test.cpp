// Runs of the coded broadcasts are runs of their models, and runs with quorums that are too small are not.
#include <gtest/gtest.h>

#include "checker/conform/conform.hpp"
#include "models/maps/avid.hpp"
#include "models/maps/das_xiang_ren.hpp"
#include "models/readers/ta_reader.hpp"
#include "tests/protocols/consensus/paxos/random_run.hpp"
#include "tests/source_dir.hpp"
#include "verbs/verify/model_file.hpp"

namespace parley {
namespace {

struct Checked {
  std::size_t moves = 0;
  std::size_t rejected = 0;
  std::string reason;
};

template <Process P>
Checked check_runs(const typename P::Config& config, std::uint64_t runs) {
  const ThresholdAutomaton model = verbs::read_model_file(source_dir() + "/models/" + std::string(P::kName) + ".ta");
  Checked checked;
  for (std::uint64_t seed = 0; seed < runs; ++seed) {
    testing::RandomRun<P> run(config, seed, 0);
    run.take(60 * config.n);
    const auto projections = ModelMap<P>::projections(config, ProcessSet::first(config.n), run.views());
    const conform::ConformResult result = conform::check_conformance(model, projections);
    checked.moves += result.moves;
    checked.rejected += result.conforms ? 0U : 1U;
    if (!result.conforms) checked.reason = result.projection + ": " + result.reason;
  }
  return checked;
}

template <class P>
class CodedBroadcasts : public ::testing::Test {};
using Coded = ::testing::Types<avid::Protocol, das_xiang_ren::Protocol>;
TYPED_TEST_SUITE(CodedBroadcasts, Coded);

template <class P>
typename P::Config two_senders(std::uint32_t n) {
  typename P::Config config;
  config.n = n;
  config.t = (n - 1) / 3;
  config.senders = 2;
  config.payloads = 2;
  return config;
}

TYPED_TEST(CodedBroadcasts, RunAsTheirModels) {
  for (const std::uint32_t n : {4U, 7U}) {
    const Checked checked = check_runs<TypeParam>(two_senders<TypeParam>(n), 30);
    EXPECT_EQ(checked.rejected, 0U) << checked.reason;
    EXPECT_GT(checked.moves, 30 * 3 * n);
  }
}

TYPED_TEST(CodedBroadcasts, AreRejectedWithQuorumsThatAreTooSmall) {
  auto echoes = two_senders<TypeParam>(7);
  echoes.echo_quorum = 3;
  EXPECT_GT(check_runs<TypeParam>(echoes, 10).rejected, 0U);
  auto readies = two_senders<TypeParam>(7);
  readies.ready_support = 1;
  EXPECT_GT(check_runs<TypeParam>(readies, 10).rejected, 0U);
}

}  // namespace
}  // namespace parley
