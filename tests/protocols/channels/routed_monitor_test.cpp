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

TEST(RoutedMonitor, AllowsDustOnceForEachChannel) {
  CommittedFunds monitor;
  monitor.funds.correct = ProcessSet::first(kNodes);
  monitor.funds.owed = PerProcess<Msat>(kNodes);
  monitor.funds.owed[ProcessId{0}] = 100;
  monitor.reports = PerProcess<std::uint64_t>(kNodes + 1);
  monitor.max_dust = 10;
  for (const std::uint32_t channel : {0U, 0U, 1U}) monitor.observe(ProcessId{0}, DustBurnt{15, false, channel});
  EXPECT_EQ(monitor.funds.owed[ProcessId{0}], 80U);
}

TEST(RoutedMonitor, ALatePreimageExcusesOnlyACloseWhileItsHtlcIsOpen) {
  const auto is_excused = [](const problems::ForcedClose& close) {
    problems::RoutedPayments monitor{ProcessSet::first(kNodes)};
    monitor.observe(ProcessId{0}, problems::NoTimeToWait{ProcessId{1}, 0, 7});
    monitor.observe(ProcessId{0}, close);
    monitor.observe(ProcessId{kNodes}, problems::ClosedOnChain{ProcessId{0}, close.peer, close.channel});
    return monitor.broken().empty();
  };
  EXPECT_TRUE(is_excused({ProcessId{1}, 0, {6, 7}}));
  EXPECT_FALSE(is_excused({ProcessId{1}, 0, {}}));
  EXPECT_FALSE(is_excused({ProcessId{1}, 0, {8}}));
  EXPECT_FALSE(is_excused({ProcessId{1}, 1, {7}}));
}

TEST(RoutedMonitor, APayerCannotChangeWhatAnInvoiceAsks) {
  using Routed = problems::RoutedPayments;
  const auto broken_by = [](std::uint64_t amount) {
    Routed monitor{ProcessSet::first(kNodes)};
    const problems::InvoiceId paid{ProcessId{1}, 4, amount};
    monitor.observe(ProcessId{kNodes}, problems::InvoiceIssued{{ProcessId{1}, 4, 100}});
    monitor.observe(ProcessId{1}, problems::InvoiceIncome{paid, amount});
    monitor.observe(ProcessId{0}, problems::InvoicePaid{paid, {}, amount});
    monitor.observe(ProcessId{kNodes}, problems::AllSettled{});
    return monitor.broken();
  };
  EXPECT_TRUE(broken_by(100).empty());
  EXPECT_TRUE(broken_by(99).contains(Routed::kPayeePaid));
  EXPECT_TRUE(broken_by(101).contains(Routed::kPaidOnce));
}

TEST(RoutedMonitor, TheChainShowsACloseThatACorrectNodeHasNotReported) {
  for (const std::uint32_t closer : {0U, 2U}) {
    problems::RoutedPayments monitor{ProcessSet::first(2)};
    monitor.observe(ProcessId{kNodes}, problems::ClosedOnChain{ProcessId{closer}, ProcessId{1}});
    EXPECT_EQ(monitor.broken().empty(), closer == 2);
  }
}

}  // namespace
}  // namespace parley::lightning_routed
