// Payment channels over routers: every schedule with a cheater at each place of a route, attacks that must fail, and
// the same ones where locks do not fall.
#include <gtest/gtest.h>

#include "tests/cli/carry_out.hpp"

namespace parley::cli {
namespace {

using Settings = std::vector<std::string>;

constexpr const char* kExample = "htlc_network.json";

std::string cheater(int process, const std::string& strategies = "") {
  return R"({"process": )" + std::to_string(process) + R"(, "strategies": [)" + strategies + "]}";
}

// In the explored instance 0 is the router, 1 pays 2.
Settings with_cheater(int place) {
  return {"n=3", "t=2", R"(faults={"byzantine": [)" + cheater(place) + "]}"};
}

VerbResult explored(Settings settings, const std::string& more) {
  settings.push_back(more);
  return carry_out(&ProtocolEntry::explore, kExample, settings)[0];
}

TEST(HtlcNetwork, HonestPaymentsEndWithAReceiptOrTheMoney) {
  const VerbResult result = explored({"n=3", "t=2", "faults={}"}, "seed=1");
  for (const char* property : {"conservation", "no_honest_loss", "payment", "payments_end", "settlement"})
    EXPECT_EQ(verdict_on(result, property), Verdict::kHolds) << property;
}

TEST(HtlcNetwork, ACheaterAnywhereOnTheRouteTakesNothing) {
  for (const int place : {0, 1, 2}) {
    const VerbResult result = explored(with_cheater(place), "seed=1");
    for (const char* property : {"conservation", "no_honest_loss"})
      EXPECT_EQ(verdict_on(result, property), Verdict::kHolds) << property << " " << place;
  }
}

// The payee claims in the last block, and the router learns of it when its own lock has expired.
TEST(HtlcNetwork, APayeeRobsARouterWhoseLocksExpireTogether) {
  for (const char* order : {"equal", "growing"}) {
    const std::string more = std::string("explore/parameters/lock_times=") + order;
    EXPECT_EQ(verdict_on(explored(with_cheater(2), more), "no_honest_loss"), Verdict::kViolated) << order;
  }
}

Verdict loss_to(const std::string& attack, int process, const Settings& more) {
  const std::string strategy = R"({"type": "protocol", "attack": ")" + attack + R"("})";
  Settings settings{R"(faults={"byzantine": [)" + cheater(process, strategy) + "]}", "runs=20"};
  settings.insert(settings.end(), more.begin(), more.end());
  return verdict_on(carry_out(&ProtocolEntry::simulate, kExample, settings)[0], "no_honest_loss");
}

TEST(HtlcNetwork, AttacksFailWhereLocksFallAndNodesWatch) {
  EXPECT_EQ(loss_to("old_state", 5, {}), Verdict::kHolds);
  EXPECT_EQ(loss_to("late_preimage", 5, {}), Verdict::kHolds);
  EXPECT_EQ(loss_to("no_forwarding", 1, {}), Verdict::kHolds);
  EXPECT_EQ(loss_to("old_state", 4, {"parameters/watches=false", "parameters/payers=1"}), Verdict::kViolated);
  EXPECT_EQ(loss_to("late_preimage", 5, {"parameters/lock_times=equal"}), Verdict::kViolated);
}

TEST(HtlcNetwork, ACampaignFindsLocksThatExpireTogether) {
  const VerbResult result = carry_out(&ProtocolEntry::attack, kExample, {"parameters/lock_times=equal"})[0];
  EXPECT_EQ(verdict_on(result, "no_honest_loss"), Verdict::kViolated);
  EXPECT_EQ(verdict_on(result, "conservation"), Verdict::kHolds);
}

// docs/protocols/htlc_network.md has the whole figure.
TEST(HtlcNetwork, ChannelsCostFewerMessagesThanAHyperedgeAndFailMoreUnderLoad) {
  const std::vector<VerbResult> points =
      carry_out(&ProtocolEntry::simulate, "figures/payment_channels.json",
                {"faults={}", "runs=2", R"(parameters/most_amount={"sweep": [45, 270]})"});
  ASSERT_EQ(points.size(), 6U);
  const auto success = [&](std::size_t point) { return points[point].metrics.at("success"); };
  const auto cost = [&](std::size_t point) {
    return points[point].intervals.at("messages").mean / points[point].metrics.at("payments");
  };
  for (const std::size_t light : {0U, 2U, 4U}) EXPECT_GT(success(light), 0.99) << light;
  EXPECT_GT(success(1), success(5) + 0.2);
  EXPECT_NEAR(success(1), success(3), 0.05) << "a leader changes little";
  EXPECT_GT(cost(0), 4 * cost(4));
}

}  // namespace
}  // namespace parley::cli
