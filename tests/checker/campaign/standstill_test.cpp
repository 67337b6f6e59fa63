// A message storm neither prolongs a run that has done its work nor swells a liveness trace.
#include "checker/campaign/monitors/standstill.hpp"

#include "tests/checker/campaign/campaign_fixture.hpp"

namespace parley::faults::storms {

struct Config {
  std::uint32_t n = 3;
  std::uint32_t t = 0;
  std::uint32_t alarm_ticks = 1;
  bool reports = true;
  std::uint32_t reports_at_alarm = 0;  // 0: at none
};
struct Ball {};
struct Alarm {};
struct State {
  std::uint32_t alarms = 0;
};

// Everybody returns every ball for ever, and has a timer that is far off.
struct Rally {
  using Config = storms::Config;
  using State = storms::State;
  using Message = Ball;
  using Timer = Alarm;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Output = int;
  struct Problem {
    using Output = int;
    static constexpr std::array kProperties{PropertyInfo{"report", PropertyKind::kEventually, "somebody emits"}};
    bool has_report = false;
    void observe(ProcessId /*who*/, int /*output*/) { has_report = true; }
    static PropertySet broken() { return {}; }
    static PropertySet witnessed() { return {}; }
    PropertySet unfulfilled() const { return has_report ? PropertySet{} : PropertySet::of(0); }
  };

  static constexpr std::string_view kName = "rally";

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }
  static void on_start(const Config& config, State& /*state*/, Context<Rally>& context) {
    context.broadcast({});
    if (config.reports) context.emit(0);
    context.set_timer({}, Ticks{config.alarm_ticks});
  }
  static void on_message(const Config& /*config*/, State& /*state*/, ProcessId from, const Message& ball,
                         Context<Rally>& context) {
    context.send(from, ball);
  }
  static void on_timer(const Config& config, State& state, const Timer& alarm, Context<Rally>& context) {
    if (state.alarms < config.reports_at_alarm && ++state.alarms == config.reports_at_alarm) context.emit(0);
    context.set_timer(alarm, Ticks{std::uint64_t{config.alarm_ticks} << state.alarms});
  }
  static std::optional<ConfigProblem> validate(const Config& /*config*/) { return std::nullopt; }
  static Problem problem(const Config& /*config*/, const ProcessSet& /*correct*/) { return {}; }
};

constexpr std::uint32_t kHealthySteps = 50;

CampaignOptions short_runs() {
  CampaignOptions options;
  options.runs = 20;
  options.max_steps = 10;
  options.healthy_steps = kHealthySteps;
  options.shrink_budget = 5;
  return options;
}

TEST(Storm, DoesNotProlongARunWhosePropertiesAreFulfilled) {
  const CampaignResult result = run_campaign<Rally>(short_runs(), {.alarm_ticks = 1'000'000});
  EXPECT_FALSE(result.finding);
  EXPECT_GE(result.coverage.longest_run, kHealthySteps);
  EXPECT_LT(result.coverage.steps, result.runs * 3 * kHealthySteps);  // a few runs linger on purpose
  EXPECT_LT(result.coverage.longest_run, 3UL * kHealthySteps + 16 * result.runs) << "16 steps for each earlier run";
}

TEST(Storm, IsJudgedOnTheWholeRunAndTracedInPart) {
  EXPECT_GT(run_campaign<Rally>(short_runs(), {.alarm_ticks = 1'000'000, .reports = false}).coverage.undecided_runs, 0U)
      << "that alarm is never reached";
  const Config config{.alarm_ticks = 1'000, .reports = false};
  const CampaignResult result = run_campaign<Rally>(short_runs(), config);
  ASSERT_TRUE(result.finding);
  EXPECT_EQ(result.finding->property, "report");
  EXPECT_GE(result.finding->recorded_events, 100 * kHealthySteps);
  EXPECT_GE(result.finding->trace.steps.size(), 2 * kHealthySteps);
  EXPECT_LT(result.finding->trace.steps.size(), 4 * kHealthySteps);
  expect_replays<Rally>(*result.finding, config);
}

TEST(Storm, IsNoStallWhileALongTimeoutWouldEndIt) {
  CampaignOptions options = short_runs();
  options.runs = 100;
  for (const std::uint32_t ticks : {3U, 1'000U, 1'000'000'000U}) {
    const Config config{.alarm_ticks = ticks, .reports = false, .reports_at_alarm = 4};
    EXPECT_FALSE(run_campaign<Rally>(options, config).finding) << ticks;
  }
}

TEST(Standstill, BeginsAtTheLastAnswerOrChange) {
  const PropertySet first = PropertySet::of(0);
  const PropertySet second = PropertySet::of(1);
  Standstill standstill(10);
  standstill.end_round(5, false, first);
  standstill.end_round(24, false, first);
  EXPECT_EQ(standstill.kept(100, first), 100U);
  standstill.end_round(26, false, first);
  standstill.end_round(40, false, first);
  EXPECT_EQ(standstill.kept(100, first), 26U);
  EXPECT_EQ(standstill.kept(100, second), 100U) << "the prefix would show another violation";
  standstill.end_round(50, true, first);
  standstill.end_round(60, false, second);
  standstill.end_round(75, false, second);
  EXPECT_EQ(standstill.kept(100, second), 100U);
  standstill.end_round(80, false, second);
  EXPECT_EQ(standstill.kept(100, second), 80U);
}

}  // namespace parley::faults::storms
