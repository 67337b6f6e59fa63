// A primary that lags behind its own view's opening, and restarts.
#include <gtest/gtest.h>

#include "tests/protocols/consensus/pbft/statements.hpp"

namespace parley::pbft::window_restart {

TEST(PbftRestart, APrimaryDoesNotReuseANumberOfItsOpeningBeyondItsWindow) {
  using testing::kClient, testing::kP1, testing::kP2, testing::sign_as;
  Config config;
  config.checkpoint_interval = 1;  // the window of a replica at checkpoint 0 ends at 2
  const Requests second{testing::put(kClient, 2, 2)};
  const Requests third{testing::put(kClient, 3, 3)};
  const ViewReport report{1,
                          1,
                          testing::prove(config, 1, {}),
                          {testing::certify(config, testing::propose(config, 0, 2, second)),
                           testing::certify(config, testing::propose(config, 0, 3, third))}};
  Durable durable;
  durable.view = 1;
  durable.opening = sign_as(kP1, ViewOpening{1, {sign_as(kP2, report)}, {}});
  durable.accepted[2] = testing::propose(config, 1, 2, second);
  EXPECT_EQ(std::get<Replica>(Protocol::initial(config, kP1, durable).part).next, 4U);
}

}  // namespace parley::pbft::window_restart
