#include <gtest/gtest.h>

#include "protocols/channels/lightning_routed/monitor.hpp"

namespace parley::lightning_routed {
namespace {

constexpr std::uint32_t kNodes = 3;

bool misses_an_end(ProcessId payer, ProcessId absent) {
  CommittedFunds monitor;
  monitor.funds.correct = ProcessSet::first(kNodes);
  monitor.funds.owed = PerProcess<Msat>(kNodes);
  monitor.funds.payments = {monitor.funds.correct, false};
  monitor.reports = PerProcess<std::uint64_t>(kNodes + 1);
  monitor.observe(payer, network::Started{0});
  monitor.observe(payer, network::Started{1});
  monitor.observe(payer, network::Ended{.payment = 0});
  monitor.observe(ProcessId{kNodes}, Reckoning{.absent = {absent}});
  return monitor.unfulfilled().contains(network::RoutedFunds::kPaymentsEnd);
}

TEST(RoutedMonitor, AnAbsenceExcusesOnlyThePaymentsOfThatNode) {
  EXPECT_FALSE(misses_an_end(ProcessId{1}, ProcessId{1}));
  EXPECT_TRUE(misses_an_end(ProcessId{1}, ProcessId{2}));
}

TEST(RoutedMonitor, ALatePreimageExcusesOnlyACloseWithAClaim) {
  for (const bool has_claim : {false, true}) {
    problems::RoutedPayments monitor{ProcessSet::first(kNodes)};
    monitor.observe(ProcessId{0}, problems::NoTimeToWait{ProcessId{1}});
    monitor.observe(ProcessId{0}, problems::ForcedClose{ProcessId{1}, 0, has_claim});
    EXPECT_EQ(monitor.broken().empty(), has_claim);
  }
}

}  // namespace
}  // namespace parley::lightning_routed
