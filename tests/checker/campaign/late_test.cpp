// Faults and violations that come late in a run.
#include "modules/hot_loops.hpp"
#include "tests/checker/campaign/campaign_fixture.hpp"

namespace parley::faults::late {

constexpr std::uint32_t kSpeaksAt = 20;  // alarms
constexpr std::uint32_t kReportsAt = 40;

struct Config {
  std::uint32_t n = 3;
  std::uint32_t t = 1;
};
struct Word {
  std::uint32_t value = 0;
};
struct Alarm {};
struct State {
  std::uint32_t alarms = 0;
  bool is_stuck = false;
};

struct Reports {
  using Output = int;
  static constexpr std::array kProperties{PropertyInfo{"report", PropertyKind::kEventually, "everybody emits"}};
  ProcessSet waiting;
  void observe(ProcessId who, int /*output*/) { waiting.erase(who); }
  static PropertySet broken() { return {}; }
  static PropertySet witnessed() { return {}; }
  PropertySet unfulfilled() const { return waiting.empty() ? PropertySet{} : PropertySet::of(0); }
};

struct Silence {
  using Output = int;
  static constexpr std::array kProperties{PropertyInfo{"silence", PropertyKind::kAlways, "nobody emits"}};
  ProcessSet waiting;
  bool has_heard = false;
  void observe(ProcessId /*who*/, int /*output*/) { has_heard = true; }
  PropertySet broken() const { return has_heard ? PropertySet::of(0) : PropertySet{}; }
  static PropertySet witnessed() { return {}; }
  static PropertySet unfulfilled() { return {}; }
};

// Everybody counts alarms, says 0 on the way and reports at the end. Another word stops its receiver for good.
template <class Monitor>
struct Counter {
  using Config = late::Config;
  using State = late::State;
  using Message = Word;
  using Timer = Alarm;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Output = int;
  using Problem = Monitor;

  static constexpr std::string_view kName = "counter";

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }
  static void on_start(const Config& /*config*/, State& /*state*/, Context<Counter>& context) {
    context.set_timer({}, Ticks{1});
  }
  static void on_message(const Config& /*config*/, State& state, ProcessId /*from*/, const Message& word,
                         Context<Counter>& /*context*/) {
    state.is_stuck |= word.value != 0;
  }
  static void on_timer(const Config& config, State& state, const Timer& /*alarm*/, Context<Counter>& context) {
    if (state.is_stuck) return;
    if (++state.alarms == kSpeaksAt) context.broadcast({});
    state.alarms == kReportsAt ? context.emit(0) : on_start(config, state, context);
  }
  static std::optional<ConfigProblem> validate(const Config& /*config*/) { return std::nullopt; }
  static Problem problem(const Config& /*config*/, const ProcessSet& correct) { return {correct}; }
};

TEST(LateLie, InTheHealthyPhaseIsShrunkLikeAnyOther) {
  CampaignOptions options;
  options.runs = 200;
  options.faulty = 1;
  options.strategies = {"mutate"};
  options.max_steps = 10;
  options.healthy_steps = 1000;
  options.scenes = options.adaptive = false;
  const Finding finding = run_campaign<Counter<Reports>>(options, {}).finding.value();
  EXPECT_EQ(finding.property, "report");
  EXPECT_LE(finding.events - finding.completing_events, kSpeaksAt + 1) << "the liar's start and alarms";
}

TEST(LateViolation, IsSimulatedThoughNothingElseIsAwaited) {
  sim::Options options;
  options.correct = ProcessSet::first(3);
  const sim::RunResult result = modules::simulator_of<Erased>(erase_config<Counter<Silence>>({}), {})(options);
  EXPECT_TRUE(result.broken.contains(0));
}

}  // namespace parley::faults::late
