// Handler failures and broken state invariants are findings that shrink and replay.
#include <atomic>
#include <csignal>
#include <stdexcept>

#include "experiment/machine.hpp"
#include "modules/hot_loops.hpp"
#include "protocols/core/scratch.hpp"
#include "support/error.hpp"
#include "support/sanitized.hpp"
#include "tests/checker/campaign/campaign_fixture.hpp"

namespace parley::faults::findings {

enum class Defect : std::uint8_t {
  kNone,
  kThrow,
  kCheck,
  kSignal,
  kHang,
  kOverallocates,
  kTooLarge,
  kFalls,
  kDiverges,
  kInflates,
  kDivergesAndInflates,
  kThrowsOnce
};

struct Config {
  std::uint32_t n = 3;
  std::uint32_t t = 0;
  Defect defect = Defect::kNone;
};
struct Greeting {};
struct State {
  std::uint32_t greetings = 0;
  std::uint32_t colour = 0;
  std::uint32_t coins = 1;
};

bool is_bounded(const Config& config, const State& state) {
  return state.greetings < config.n;
}
bool never_falls(const Config& /*config*/, const State& before, const State& after) {
  return after.greetings >= before.greetings;
}
bool has_same_colour(const Config& /*config*/, const State& first, const State& second) {
  return first.colour == second.colour;
}
bool keeps_coins(const Config& config, std::span<const State* const> states) {
  std::uint32_t sum = 0;
  for (const State* state : states) sum += state == nullptr ? 0 : state->coins;
  return sum <= config.n;
}

// Everybody greets everybody. The defect shows at a process's second greeting.
struct Greeter {
  using Config = findings::Config;
  using State = findings::State;
  using Message = Greeting;
  using Timer = NoTimer;
  using Durable = NoDurable;
  using Record = NoRecord;
  using Output = int;
  struct Problem {
    using Output = int;
    static constexpr std::array kProperties{PropertyInfo{"silence", PropertyKind::kAlways, "nobody emits"}};
    PropertySet violations;
    void observe(ProcessId /*who*/, int /*output*/) { violations.insert(0); }
    PropertySet broken() const { return violations; }
    static PropertySet witnessed() { return {}; }
    static PropertySet unfulfilled() { return {}; }
  };

  static constexpr std::string_view kName = "greeter";
  static constexpr std::array kInvariants{
      each_process<&is_bounded>("bounded", ""), each_step<&never_falls>("grows", ""),
      each_pair<&has_same_colour>("one_colour", ""), all_processes<&keeps_coins>("coins", "")};

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }
  static void on_start(const Config& /*config*/, State& /*state*/, Context<Greeter>& context) { context.broadcast({}); }
  static void on_message(const Config& config, State& state, ProcessId /*from*/, const Message& /*message*/,
                         Context<Greeter>& /*context*/) {
    if (++state.greetings != 2) return;
    if (config.defect == Defect::kThrow) throw std::out_of_range("no such key");
    check(config.defect != Defect::kCheck, "two greetings");
    if (config.defect == Defect::kSignal) static_cast<void>(std::raise(SIGSEGV));
    // ThreadSanitizer delivers the watchdog's signal only at an atomic operation or a library call.
    for (const std::atomic<Defect> defect = config.defect; defect == Defect::kHang;) {
    }
    if (config.defect == Defect::kOverallocates) {
      constexpr std::size_t kPetabyte = std::size_t{1} << 50;
      void* const volatile block = ::operator new(kPetabyte);
      ::operator delete(block);
    }
    if (config.defect == Defect::kTooLarge) state.greetings = config.n;
    if (config.defect == Defect::kFalls) state.greetings = 0;
    const bool is_both = config.defect == Defect::kDivergesAndInflates;
    if (config.defect == Defect::kDiverges || is_both) ++state.colour;
    if (config.defect == Defect::kInflates || is_both) ++state.coins;
    if (config.defect == Defect::kThrowsOnce && thread_scratch<State>().greetings++ == 0)
      throw std::out_of_range("once");
  }
  static void on_timer(const Config& /*config*/, State& /*state*/, const Timer& /*timer*/,
                       Context<Greeter>& /*unused*/) {}
  static std::optional<ConfigProblem> validate(const Config& /*config*/) { return std::nullopt; }
  static Problem problem(const Config& /*config*/, const ProcessSet& /*correct*/) { return {}; }
};

CampaignResult attack(Defect defect) {
  CampaignOptions options;
  options.runs = 200;
  return run_campaign<Greeter>(options, {.defect = defect});
}

world::ReplayResult replay(const Finding& finding, Defect defect) {
  return world::replay<Mixed<Erased>>(finding.trace, MixedConfig<Erased>(erase_config<Greeter>({.defect = defect})));
}

sim::RunResult simulate(Defect defect) {
  sim::Options options;
  options.correct = ProcessSet::first(3);
  options.inspections = ~std::uint64_t{0};
  options.contains_failures = options.record_trace = true;
  return modules::simulator_of<Erased>(erase_config<Greeter>({.defect = defect}), {})(options);
}

TEST(Findings, ACorrectProtocolHasNone) {
  EXPECT_FALSE(attack(Defect::kNone).finding);
  EXPECT_TRUE(simulate(Defect::kNone).broken.empty());
}

TEST(Findings, AFailingHandlerLeavesAShrunkTraceThatFailsAgain) {
  for (const auto& [defect, text] : {std::pair{Defect::kThrow, "threw no such key"},
                                     {Defect::kCheck, "two greetings"},
                                     {Defect::kSignal, "SIGSEGV"},
                                     {Defect::kHang, "did not return"}}) {
    const CampaignResult result = attack(defect);
    ASSERT_TRUE(result.finding) << text;
    EXPECT_EQ(result.finding->property, "handlers_return");
    EXPECT_EQ(result.finding->trace.steps.size(), 4U) << "three starts and the first greeting";
    const world::ReplayResult replayed = replay(*result.finding, defect);
    ASSERT_TRUE(replayed.failure) << text;
    EXPECT_NE(replayed.failure->text.find(text), std::string::npos) << replayed.failure->text;
    EXPECT_FALSE(replay(*result.finding, Defect::kNone).agrees()) << "a repaired handler does not fail";
  }
}

TEST(Findings, AnImpossibleAllocationIsTheHandlersFailure) {
  if (kIsSanitized) GTEST_SKIP() << "a sanitizer ends the program at such a request";
  const auto run = [] {
    experiment::end_when_memory_is_full();
    experiment::fail_steps_that_overallocate();
    const CampaignResult result = attack(Defect::kOverallocates);
    const bool is_found = result.finding && replay(*result.finding, Defect::kOverallocates).failure;
    _exit(is_found ? 0 : 1);
  };
  EXPECT_EXIT(run(), ::testing::ExitedWithCode(0), "");
}

TEST(Findings, AFailureThatDoesNotRecurIsAnErrorAndNoCrash) {
  EXPECT_THROW(attack(Defect::kThrowsOnce), EnvironmentError);
}

TEST(Findings, NameAllThatTheirTraceBreaks) {
  CampaignOptions options;
  options.properties = {"one_colour"};
  const Finding finding = run_campaign<Greeter>(options, {.defect = Defect::kDivergesAndInflates}).finding.value();
  EXPECT_EQ(finding.broken.bits, judged_properties(kFactsOf<Greeter>.properties, {"one_colour", "coins"}).bits);
}

TEST(Findings, TheSimulatorContainsAFailure) {
  const sim::RunResult result = simulate(Defect::kThrow);
  EXPECT_EQ(result.failure, "threw no such key");
  Finding finding;
  finding.trace = result.trace.value();
  EXPECT_TRUE(replay(finding, Defect::kThrow).failure);
}

TEST(Findings, EachScopeOfInvariantIsCheckedByCampaignSimulatorAndReplay) {
  for (const auto& [defect, name] : {std::pair{Defect::kTooLarge, "bounded"},
                                     {Defect::kFalls, "grows"},
                                     {Defect::kDiverges, "one_colour"},
                                     {Defect::kInflates, "coins"}}) {
    const PropertySet only = judged_properties(kFactsOf<Greeter>.properties, {name});
    const CampaignResult result = attack(defect);
    ASSERT_TRUE(result.finding) << name;
    EXPECT_EQ(result.finding->property, name);
    const world::ReplayResult replayed = replay(*result.finding, defect);
    EXPECT_TRUE(replayed.agrees()) << replayed.explanation;
    EXPECT_EQ(replayed.broken, only) << name;
    EXPECT_EQ(simulate(defect).broken, only) << name;
  }
}

}  // namespace parley::faults::findings
