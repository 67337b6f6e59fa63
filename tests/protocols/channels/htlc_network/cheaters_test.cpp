// One process against cheaters who use the name of a payment twice, or sign what no channel holds.
#include <gtest/gtest.h>

#include "protocols/channels/htlc_network/rules.hpp"
#include "tests/lone.hpp"

namespace parley::htlc_network {
namespace {

using parley::testing::Lone;
using parley::testing::outputs;
using parley::testing::sent;

constexpr ProcessId kRouter{0}, kAlice{1}, kBob{2}, kCarol{3};
constexpr Config kStar{.n = 4, .t = 3, .routers = 1};
constexpr Ends kOfAlice{kRouter, kAlice};
constexpr PaymentId kReused{kAlice, 1, 5};

Certificate by_both(const Ledger& ledger) {
  return {SignatureAccess::make(ledger, ledger.first), SignatureAccess::make(ledger, ledger.second)};
}

// The parties agree to all that the router proposes from then on; returns these changes.
std::vector<Change> agree_to_all(Lone<Protocol>& router, ProcessId from, const Protocol::Message& message) {
  std::vector<Update> updates = sent<Update>(router.receive(from, message));
  std::vector<Change> changes;
  for (std::size_t at = 0; at < updates.size(); ++at) {
    changes.push_back(updates[at].change);
    const Ledger ledger = updates[at].ledger.statement();
    for (const Update& next : sent<Update>(router.receive(ledger.second, Agreement{by_both(ledger)[1]})))
      updates.push_back(next);
  }
  return changes;
}

TEST(HtlcCheaters, AReceiptOfAnotherPayeeDoesNotHideTheRouters) {
  Lone<Protocol> chain(kStar, chain_of(kStar));
  const Ledger old = *following(opening(kStar, kOfAlice), Add{{kReused, kAlice, kAlice, 5, 4}, {}});
  const Ledger newest = *following(*following(old, Fail{kReused}), Add{{kReused, kAlice, kCarol, 5, 4}, {}});
  chain.receive(kAlice, Answer{1, {{kRouter, by_both(old), {SignatureAccess::make(Receipt{kReused}, kAlice)}}}});
  chain.receive(kRouter, Answer{1, {{kAlice, by_both(newest), {SignatureAccess::make(Receipt{kReused}, kCarol)}}}});
  std::vector<problems::ChannelSettled> settled;
  while (settled.empty()) settled = outputs<problems::ChannelSettled>(chain.fire(BlockEnd{}));
  EXPECT_EQ(settled[0].payouts[kRouter], 3 * kStar.liquidity + 5);
}

TEST(HtlcCheaters, NobodyIsPaidUnderTheNameOfAPaymentOfItsOwn) {
  for (const ProcessId payer : {kAlice, kBob}) {
    Lone<Protocol> alice(kStar, kAlice);
    const Add add{{{payer, 2, 1}, kRouter, kAlice, 1, 4}, {}};
    const Update update{add, by_both(*following(opening(kStar, kOfAlice), add))[0]};
    EXPECT_EQ(outputs<problems::PaymentAccepted>(alice.receive(kRouter, update)).empty(), payer == kAlice);
  }
}

TEST(HtlcCheaters, RenouncingAnExpiredLockRefundsNoLaterOne) {
  Lone<Protocol> router(kStar, kRouter);
  ASSERT_EQ(agree_to_all(router, kAlice, Request{Add{{kReused, kAlice, kBob, 5, 2}, {kBob}}}).size(), 2U);
  ASSERT_EQ(agree_to_all(router, chain_of(kStar), Block{2, {}, {}}), std::vector<Change>{Fail{kReused}});
  ASSERT_EQ(agree_to_all(router, kAlice, Request{Add{{kReused, kAlice, kCarol, 5, 5}, {kCarol}}}).size(), 2U);
  EXPECT_EQ(agree_to_all(router, kBob, Request{Fail{kReused}}).size(), 1U) << "in Bob's channel alone";
  EXPECT_EQ(agree_to_all(router, kCarol, Request{Fail{kReused}}).size(), 2U);
}

TEST(HtlcCheaters, TwoEndsCannotSignMoneyIntoBeing) {
  Ledger ledger = opening(kStar, kOfAlice);
  ++ledger.first_balance;
  EXPECT_FALSE(certified(kStar, kOfAlice, by_both(ledger)));
  ledger.locks.push_back({kReused, kAlice, kBob, ~std::uint64_t{0}, 1});
  EXPECT_FALSE(certified(kStar, kOfAlice, by_both(ledger))) << "a sum that wraps around";
}

TEST(HtlcCheaters, NoReceiptIsHadForLessThanItsAmount) {
  EXPECT_FALSE(following(opening(kStar, kOfAlice), Add{{kReused, kRouter, kAlice, 1, 4}, {}}));
}

TEST(HtlcCheaters, WishesWaitAsFarAsTheBalanceGoes) {
  Lone<Protocol> router(kStar, kRouter);
  for (std::uint32_t attempt = 1; attempt < 100; ++attempt)
    router.receive(kAlice, Request{Add{{{kAlice, attempt, 1}, kAlice, kBob, 1, 4}, {kBob}}});
  EXPECT_EQ(std::get<Node>(router.state()).channels[0].waiting.size(), kStar.deposit - 1);
}

}  // namespace
}  // namespace parley::htlc_network
