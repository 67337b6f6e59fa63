// The state of a channel under any changes, and the routes of the network.
#include "protocols/channels/htlc_network/rules.hpp"

#include <gtest/gtest.h>
#include <map>
#include <rapidcheck/gtest.h>
#include <set>

#include "protocols/core/signed.hpp"

namespace parley::htlc_network {
namespace {

Change draw_change(const Ends& ends) {
  const auto attempt = *rc::gen::inRange<std::uint32_t>(0, 5);
  const PaymentId payment{ProcessId{9}, attempt, 2 * attempt};
  const ProcessId payee{8};
  switch (*rc::gen::inRange(0, 4)) {
    case 0:
      return Fail{payment};
    case 1:
      return Fulfil{SignatureAccess::make(Receipt{payment}, *rc::gen::element(payee, ProcessId{7}))};
    default: {
      const ProcessId from = *rc::gen::element(ends.first, ends.second, ProcessId{5});
      return Add{{payment, from, payee, payment.amount, 1}, {}};
    }
  }
}

// What each end owns, counted by hand: locks belong to who offered them until they are claimed.
using Owned = std::map<ProcessId, std::uint64_t>;

Owned owned(const Ledger& ledger) {
  Owned owned{{ledger.first, ledger.first_balance}, {ledger.second, ledger.second_balance}};
  for (const Lock& lock : ledger.locks) owned[lock.from] += lock.amount;
  return owned;
}

RC_GTEST_PROP(HtlcRules, OnlyAPreimageOfThePayeeMovesMoney, ()) {
  Config config;
  const Ends ends{ProcessId{0}, ProcessId{4}};
  Ledger ledger = opening(config, ends);
  for (int step = 0; step < 30; ++step) {
    const Change change = draw_change(ends);
    const std::optional<Ledger> next = following(ledger, change);
    if (!next) continue;
    RC_ASSERT(next->epoch == ledger.epoch + 1);
    Owned expected = owned(ledger);
    if (std::holds_alternative<Fulfil>(change)) {
      const Lock lock = *find_lock(ledger, payment_of(change));
      RC_ASSERT(std::get<Fulfil>(change).preimage.signer() == lock.payee);
      RC_ASSERT(!is_up_to(lock.from, ledger, change));
      expected[lock.from] -= lock.amount;
      expected[lock.from == ends.first ? ends.second : ends.first] += lock.amount;
    }
    RC_ASSERT(owned(*next) == expected);
    ledger = *next;
  }
}

TEST(HtlcRules, NobodySpendsWhatItHasNot) {
  Config config;
  config.deposit = 3;
  const Ends ends{ProcessId{0}, ProcessId{4}};
  const Ledger ledger = opening(config, ends);
  const Lock lock{{ends.second, 1, 3}, ends.second, ProcessId{5}, 3, 1};
  const std::optional<Ledger> next = following(ledger, Add{lock, {}});
  ASSERT_TRUE(next);
  Lock more = lock;
  ++more.payment.attempt;
  more.amount = more.payment.amount = 1;
  EXPECT_FALSE(following(*next, Add{more, {}}));
  EXPECT_FALSE(following(*next, Add{lock, {}})) << "one payment locked twice";
}

TEST(HtlcRules, AStateCountsWithBothSignatures) {
  Config config;
  const Ends ends{ProcessId{0}, ProcessId{4}};
  Ledger ledger = opening(config, ends);
  EXPECT_EQ(certified(config, ends, {}), ledger);
  ledger.epoch = 7;
  const Signed<Ledger> first = SignatureAccess::make(ledger, ends.first);
  const Signed<Ledger> second = SignatureAccess::make(ledger, ends.second);
  EXPECT_EQ(certified(config, ends, {first, second}), ledger);
  EXPECT_FALSE(certified(config, ends, {first}));
  EXPECT_FALSE(certified(config, ends, {first, first}));
  EXPECT_FALSE(certified(config, {ProcessId{0}, ProcessId{5}}, {first, second}));
}

RC_GTEST_PROP(HtlcRules, RoutesGoOverChannels, ()) {
  Config config;
  config.routers = *rc::gen::inRange<std::uint32_t>(1, 6);
  config.attachments = *rc::gen::inRange<std::uint32_t>(1, config.routers + 1);
  config.n = config.routers + *rc::gen::inRange<std::uint32_t>(2, 8);
  std::set<std::pair<ProcessId, ProcessId>> links;
  for (const Ends& ends : channels_of(config)) {
    RC_ASSERT(ends.first < ends.second);
    RC_ASSERT(links.emplace(ends.first, ends.second).second);
  }
  const std::uint32_t parties = config.n - config.routers;
  RC_ASSERT(links.size() == config.routers * (config.routers - 1) / 2 + parties * config.attachments);
  const ProcessId from{config.routers};
  const ProcessId to{config.n - 1};
  std::size_t hops = 0;
  for (const std::vector<ProcessId>& route : routes_between(config, from, to)) {
    RC_ASSERT(route.back() == to && route.size() >= hops);
    hops = route.size();
    ProcessId at = from;
    for (const ProcessId next : route) {
      RC_ASSERT(links.contains({std::min(at, next), std::max(at, next)}));
      at = next;
    }
  }
  RC_ASSERT(hops > 0);
}

}  // namespace
}  // namespace parley::htlc_network
