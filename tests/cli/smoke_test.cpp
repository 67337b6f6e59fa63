// The breadth of the quick tier: a protocol of each family, and the engines that the tutorial does not reach.
#include "tests/cli/script_fixture.hpp"

namespace parley::cli {
namespace {

using Smoke = ScriptFixture;

TEST_F(Smoke, AProtocolOfEachFamilyHolds) {
  for (const std::string protocol : {"shamir_sum", "bracha", "htlc_network", "raft", "ring_election", "nakamoto",
                                     "alternating_bit", "cycle_colouring", "heartbeat"}) {
    expect_output(0, "parley simulate --runs 2 \"$SOURCE\"/examples/" + protocol + ".json", "holds");
    expect_output(0, "parley attack \"$SOURCE\"/examples/" + protocol + ".json", "holds");
  }
}

TEST_F(Smoke, APublishedFlawFailsUntilItIsFixed) {
  const std::string test = R"(flaw=$SOURCE/examples/flaws/zyzzyva; parley test "$flaw" --source "$flaw")";
  expect_output(1, test, "agreement is violated");
  expect_output(0, test + " --set parameters/fixed=true", "holds");
}

TEST_F(Smoke, AFirstOrderModelIsProved) {
  expect_output(0, "parley verify \"$SOURCE\"/models/first_order/ring_election.pyv", "holds");
}

TEST_F(Smoke, APlainModelIsRefuted) {
  expect_output(1, "parley explore \"$SOURCE\"/examples/explore/fab.json", "violated");
}

TEST_F(Smoke, AStoreIsLinearizable) {
  expect_output(0, "parley load \"$SOURCE\"/examples/store.json --seconds 1", "holds");
}

}  // namespace
}  // namespace parley::cli
