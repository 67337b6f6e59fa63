// The forced stop of verify and tour, for work that never looks at the stop flag.
#include <chrono>
#include <future>
#include <gtest/gtest.h>

#include "cli/console/console.hpp"
#include "targets/core/stop_guard.hpp"
#include "tests/cli/verb_fixture.hpp"

namespace parley::cli::overrun {

class ForcedStop : public VerbFixture {
 protected:
  void hang_after(Verdict found) const {
    Command command;
    command.files = {"experiment.json"};
    command.out = path("out");
    command.json = path("result.json");
    command.quiet = true;
    std::stop_source stop;
    Console console(command);
    targets::StopGuard guard(command, console, "tour", "all", stop.get_token());
    guard.update([&](VerbResult& partial) { partial.verdicts.push_back({.property = "first", .verdict = found}); });
    stop.request_stop();
    std::promise<void> never;
    never.get_future().wait_for(std::chrono::minutes(1));
  }
};

TEST_F(ForcedStop, IsUndecidedThoughAllThatWasCheckedHolds) {
  EXPECT_EXIT(hang_after(Verdict::kHolds), testing::ExitedWithCode(3), "");
  EXPECT_EQ(result().at("verdicts").at(0).at("verdict"), "unknown");
  EXPECT_EQ(result().at("verdicts").at(1).at("verdict"), "holds");
}

TEST_F(ForcedStop, KeepsAViolation) {
  EXPECT_EXIT(hang_after(Verdict::kViolated), testing::ExitedWithCode(1), "");
  EXPECT_EQ(result().at("verdicts").at(1).at("verdict"), "violated");
}

}  // namespace parley::cli::overrun
