// Payments across two hyperedges: every schedule of small instances, seeded attacks, and the monitor itself.
#include <gtest/gtest.h>
#include <string>
#include <vector>

#include "protocols/channels/hyperedge_transfer/rules.hpp"
#include "tests/cli/carry_out.hpp"

namespace parley::hyperedge_transfer {
namespace {

VerbResult run(cli::Verb verb, const std::vector<std::string>& settings) {
  return cli::carry_out(verb, "hyperedge_transfer.json", settings)[0];
}

void expect_safe(const VerbResult& result) {
  for (const char* property : {"conservation", "no_honest_loss", "receipt"})
    EXPECT_EQ(cli::verdict_on(result, property), Verdict::kHolds) << property;
}

std::string byzantine(int process, const std::string& strategy) {
  return R"(faults={"byzantine": [{"process": )" + std::to_string(process) + R"(, "strategies": [)" + strategy + "]}]}";
}

TEST(HyperedgeTransfer, NoSingleByzantinePartyTakesAnything) {
  for (int process = 0; process < 3; ++process)
    expect_safe(run(&ProtocolEntry::explore, {"n=3", "t=2", byzantine(process, "")}));
}

TEST(HyperedgeTransfer, PaysAsFarAsTheIntermediaryCanFund) {
  for (const int deposit : {10, 4}) {
    const VerbResult result =
        run(&ProtocolEntry::simulate, {"faults={}", "runs=20", "parameters/second_deposit=" + std::to_string(deposit)});
    expect_safe(result);
    EXPECT_EQ(cli::verdict_on(result, "settlement"), Verdict::kHolds);
    EXPECT_EQ(result.metrics.at("payments"), deposit == 10 ? 3 : 2);
  }
}

TEST(HyperedgeTransfer, AReceiptShownOnlyToTheChainStillPaysTheIntermediary) {
  const VerbResult result = run(&ProtocolEntry::simulate, {"runs=20"});
  expect_safe(result);
  EXPECT_EQ(result.metrics.at("payments"), 1);
  EXPECT_EQ(result.metrics.at("locked"), 0);
}

TEST(HyperedgeTransfer, AnOldRootWinsOnlyIfTheWindowIsTooShortToAnswer) {
  const std::string old_root = byzantine(0, R"({"type": "protocol", "attack": "old_root"})");
  expect_safe(run(&ProtocolEntry::simulate, {old_root, "runs=20"}));
  const VerbResult hasty = run(&ProtocolEntry::simulate, {old_root, "runs=20", "parameters/window_ticks=1"});
  EXPECT_EQ(cli::verdict_on(hasty, "no_honest_loss"), Verdict::kViolated);
}

TEST(HyperedgeTransfer, ACampaignFindsNoLoss) {
  const Experiment experiment =
      verbs::read_sweep(source_dir() + "/examples/hyperedge_transfer.json", {}).front().experiment;
  VerbOptions options;
  options.runs = 2000;
  expect_safe(verbs::find_protocol(experiment).attack(experiment, options));
}

// The hyperedges of three parties settle on these roots, and the correct party holds these receipts.
bool loses(std::uint32_t party, const Root& first, const Root& second, bool has_receipt) {
  const Config config{.n = 3, .t = 2};
  AtomicTransfer monitor = Protocol::problem(config, {ProcessId{party}, chain_of(config)});
  if (has_receipt) monitor.observe(ProcessId{party}, ReceiptHeld{1});
  monitor.observe(chain_of(config), EdgeSettled{first});
  monitor.observe(chain_of(config), EdgeSettled{second});
  EXPECT_FALSE(monitor.broken().contains(AtomicTransfer::kConservation));
  return monitor.broken().contains(AtomicTransfer::kNoHonestLoss);
}

TEST(AtomicTransferMonitor, SeesEachPartysLoss) {
  const Config config{.n = 3, .t = 2};
  const Root first = opening(config, Edge::kFirst);
  const Root second = opening(config, Edge::kSecond);
  const Root first_held = locked(config, first, {1, 2}).value_or(first);
  const Root second_held = locked(config, second, {1, 2}).value_or(second);
  const Root first_paid = resolved(first_held, intermediary(config));
  const Root second_paid = resolved(second_held, payee(config));
  EXPECT_TRUE(loses(0, first_paid, second_paid, false));
  EXPECT_FALSE(loses(0, first_paid, second, true));
  EXPECT_TRUE(loses(1, first, second_paid, true));
  EXPECT_TRUE(loses(1, first, second_held, false));
  EXPECT_FALSE(loses(1, first_held, second_held, false));
  EXPECT_FALSE(loses(1, first_held, second_paid, true));
  EXPECT_TRUE(loses(2, first_paid, second, true));
  EXPECT_FALSE(loses(2, first, second_held, true));
}

}  // namespace
}  // namespace parley::hyperedge_transfer
