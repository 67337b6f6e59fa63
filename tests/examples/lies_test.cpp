// Aimed lies find slips in locking rules, and use nothing that a Byzantine process cannot know.
#include <gtest/gtest.h>

#include "checker/campaign/run_campaign.hpp"
#include "tests/examples/locking.hpp"

namespace parley::faults {
namespace {

// On a timeout, p0 sends a password. A process decides wrongly if p3 tells it the same.
struct Password {
  static constexpr std::uint64_t kSecret = 0x5eed'0ddb'a11f'00d5;

  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 1;
    bool leaks = false;
  };
  struct State {
    std::uint32_t heard = 0;
  };
  struct Message {
    std::uint64_t word = 0;
  };
  struct Timer {};
  using Output = problems::ValueDecided;
  using Problem = problems::Consensus;
  using Durable = NoDurable;
  using Record = NoRecord;
  static constexpr std::string_view kName = "password";

  static State initial(const Config&, ProcessId, const Durable&) { return {}; }
  static void on_start(const Config&, State&, Context<Password>& context) {
    context.broadcast(Message{});
    if (context.self().value == 0) context.set_timer(Timer{}, Ticks{5});
  }
  static void on_timer(const Config& config, State&, const Timer&, Context<Password>& context) {
    config.leaks ? context.broadcast(Message{kSecret}) : context.send({1}, Message{kSecret});
  }
  static void on_message(const Config&, State& state, ProcessId from, const Message& message,
                         Context<Password>& context) {
    ++state.heard;
    if (from.value == 3 && message.word == kSecret) context.emit({1});
  }
  static std::optional<ConfigProblem> validate(const Config&) { return std::nullopt; }
  static Problem problem(const Config&, const ProcessSet&) { return {}; }
};

CampaignOptions one_liar(std::uint64_t runs) {
  CampaignOptions options;
  options.faulty = 1;
  options.runs = runs;
  return options;
}

TEST(AimedLies, FindSlipsInLockingRules) {
  using locking::Slip;
  std::uint64_t steps = 0;
  for (const Slip slip :
       {Slip::kProofOfAnyValue, Slip::kChangesOfAnyRound, Slip::kLockNotRenewed, Slip::kCommitsOfAnyRound}) {
    const CampaignResult result = run_campaign<locking::Protocol>(one_liar(10'000), {.slip = slip});
    ASSERT_TRUE(result.finding) << to_text(slip);
    EXPECT_EQ(result.finding->property, "agreement");
    steps += result.coverage.steps;
  }
  EXPECT_LT(steps, 5'000'000U);
  EXPECT_FALSE(run_campaign<locking::Protocol>(one_liar(1'000), {}).finding);
}

TEST(AimedLies, AreNotToldWhereTheFaultModelExcludesThem) {
  CampaignOptions options = one_liar(100);
  EXPECT_GT(run_campaign<locking::Protocol>(options, {}).coverage.rehearsals, 0U);
  options.timed = true;
  EXPECT_GT(run_campaign<locking::Protocol>(options, {}).coverage.rehearsals, 0U);
  options.timed = false;
  options.strategies = {"crash", "twins"};
  EXPECT_EQ(run_campaign<locking::Protocol>(options, {}).coverage.rehearsals, 0U);
}

TEST(AimedLies, NeverQuoteAPrivateMessage) {
  CampaignOptions options = one_liar(2'000);
  options.faulty_processes = {{3}};
  const CampaignResult result = run_campaign<Password>(options, {});
  EXPECT_GT(result.coverage.rehearsals, 100U);
  EXPECT_FALSE(result.finding);
}

TEST(AimedLies, ShrinkingKeepsTheStepThatLeaksASecret) {
  CampaignOptions options = one_liar(2'000);
  options.faulty_processes = {{3}};
  int made_up = 0;
  for (options.seed = 1; options.seed <= 10; ++options.seed) {
    const CampaignResult result = run_campaign<Password>(options, {.leaks = true});
    ASSERT_TRUE(result.finding);
    const std::vector<world::TraceStep>& steps = result.finding->trace.steps;
    EXPECT_GE(std::ranges::count(steps, world::EventKind::kTimer, &world::TraceStep::kind), 1) << options.seed;
    made_up += steps.back().kind == world::EventKind::kInject ? 1 : 0;
  }
  EXPECT_GT(made_up, 0);
}

}  // namespace
}  // namespace parley::faults
