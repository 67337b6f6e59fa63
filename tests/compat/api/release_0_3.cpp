// What release 0.3.0 added to the documented API: the testbed, stake, certificates, coins, logging, evidence and unsafe
// parameters. Never adapt this file to a change of Parley.
#include <gtest/gtest.h>
#include <rapidcheck.h>

#include "cli/testing.hpp"
#include "protocols/core/certificate.hpp"
#include "protocols/core/coin.hpp"
#include "protocols/core/process.hpp"
#include "protocols/core/stake.hpp"

namespace parley::user_of_0_3 {

struct SameCoin {
  static constexpr std::array kProperties{
      PropertyInfo{"agreement", PropertyKind::kAlways, "all outputs are equal", "a second output"}};
  std::optional<std::uint32_t> first;
  bool differs = false;

  void observe(ProcessId, const std::uint32_t& coin) {
    if (!first) first = coin;
    differs = differs || coin != *first;
  }
  PropertySet tested_by(ProcessId, const std::uint32_t&) const { return PropertySet::of_if(first.has_value(), 0U); }
  PropertySet broken() const { return PropertySet::of_if(differs, 0U); }
  PropertySet witnessed() const { return {}; }
  PropertySet unfulfilled() const { return {}; }
};

// Each server outputs a common coin once a quorum has released its shares.
struct Protocol {
  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 1;
    Stake stake;
    std::uint64_t coin_seed = 0;
    bool adds_own_id = false;
  };
  struct State {
    Certificate<CommonCoinName> votes;
    CoinShares shares;
  };
  struct Share {
    CoinShare share;
  };
  using Message = Share;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Timer = NoTimer;
  using Output = std::uint32_t;
  using Problem = SameCoin;
  static constexpr std::string_view kName = "toss";
  static constexpr std::array kUnsafe{unsafe_unless("adds_own_id", "false")};
  static constexpr CommonCoinName kCoin{0, 1};

  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config& config, State&, Context<Protocol>& context) {
    context.multicast(ProcessSet::first(config.n), Share{context.sign(kCoin)});
  }
  static void on_message(const Config& config, State& state, ProcessId, const Share& message,
                         Context<Protocol>& context) {
    if (message.share.statement() != kCoin || !state.votes.add(config, message.share)) return;
    state.shares.add(config, message.share);
    context.log("weight {} of {}", state.votes.weight(config), Committee(config).total());
    if (!state.votes.proves(config, kCoin)) return;
    if (const std::optional<std::uint32_t> coin = toss_coin(config, kCoin, state.shares, context))
      context.emit(*coin + (config.adds_own_id ? context.self().value : 0));
  }
  static void on_timer(const Config&, State&, const Timer&, Context<Protocol>&) {}
  static std::optional<ConfigProblem> validate(const Config& config) { return Committee(config).validate(config.t); }
  static Problem problem(const Config&, const ProcessSet&) { return {}; }
};

Testbed toss() {
  return testbed<Protocol>(R"({"n": 4, "t": 1})");
}

TEST(Api03, AResultIsTrueUnlessViolated) {
  EXPECT_TRUE(toss().attack(0.1));
  EXPECT_EQ(toss().with("parameters/stake", "[30, 30, 20, 20]").with("t", 33).attack(0.1).status, 0);
  const CheckResult undecided = toss().explore(2);
  EXPECT_EQ(undecided.status, 3);
  EXPECT_TRUE(undecided);
  EXPECT_TRUE(rc::check([] { RC_ASSERT(toss().with("n", *rc::gen::inRange(4, 8)).attack(0.01)); }));
}

TEST(Api03, AFindingBecomesAScenario) {
  const CheckResult found = toss().with("parameters/adds_own_id", true).attack();
  EXPECT_FALSE(found);
  EXPECT_EQ(found.property, "agreement") << found;
  EXPECT_NE(found.report.find("agreement"), std::string::npos);
  EXPECT_FALSE(toss().play(found.scenario));
  EXPECT_TRUE(toss().with("parameters/adds_own_id", false).play(found.scenario));
}

TEST(Api03, BadInputThrows) {
  EXPECT_THROW((void)toss().with("parameters/absent", 1).attack(), InputError);
  EXPECT_THROW((void)toss().test("absent.scenario"), InputError);
}

}  // namespace parley::user_of_0_3
