// What goes wrong before a planned crash counts, and what goes wrong from then on does not.
#include <gtest/gtest.h>

#include "tests/simulated.hpp"

namespace parley::sim::trusting {
namespace {

enum class Flaw : std::uint8_t { kLies, kIsBlamed, kRots, kCountsBack };
enum class Says : std::uint8_t { kLie, kBlame };
struct Beat {};
struct Pulse {
  std::uint64_t count = 0;
  bool is_rotten = false;
};

struct Honesty {
  static constexpr std::array kProperties{PropertyInfo{"true", PropertyKind::kAlways, "no correct process lies"},
                                          PropertyInfo{"just", PropertyKind::kAlways, "a correct p0 is not blamed"}};
  bool is_p0_correct = false;
  PropertySet violations = {};

  void observe(ProcessId /*who*/, Says says) {
    if (says == Says::kLie || is_p0_correct) violations.insert(static_cast<std::size_t>(says));
  }
  PropertySet broken() const { return violations; }
};

// Each process counts ticks. At one of them one shows its flaw, or p1 blames p0. Flaw k breaks property number k.
struct Pulses {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 2;
    Flaw flaw = Flaw::kLies;
    std::uint64_t at_tick = 0;
    std::uint32_t flawed = 0;
  };
  using State = Pulse;
  using Message = Beat;
  using Timer = Beat;
  using Output = Says;
  using Problem = Honesty;
  static constexpr std::string_view kName = "pulses";

  static bool is_sound(const Config& /*config*/, const State& state) { return !state.is_rotten; }
  static bool grows(const Config& /*config*/, const State& before, const State& after) {
    return before.count <= after.count;
  }
  static constexpr std::array kInvariants{each_process<&is_sound>("sound", "no state rots"),
                                          each_step<&grows>("grows", "no count falls")};

  static void on_start(const Config& /*config*/, State& /*state*/, Context<Pulses>& context) {
    context.set_timer({}, Ticks{1});
  }
  static void on_message(const Config& /*config*/, State& /*state*/, ProcessId /*from*/, const Beat& /*beat*/,
                         Context<Pulses>& /*context*/) {}
  static void on_timer(const Config& config, State& state, const Beat& beat, Context<Pulses>& context) {
    context.set_timer(beat, Ticks{1});
    const ProcessId actor{config.flaw == Flaw::kIsBlamed ? 1U : config.flawed};
    ++state.count;
    if (context.self() != actor || context.now().count != config.at_tick) return;
    if (config.flaw == Flaw::kRots) {
      state.is_rotten = true;
    } else if (config.flaw == Flaw::kCountsBack) {
      state.count = 0;
    } else {
      context.emit(config.flaw == Flaw::kLies ? Says::kLie : Says::kBlame);
    }
  }
  static Problem problem(const Config& /*config*/, const ProcessSet& correct) {
    return {correct.contains(ProcessId{0})};
  }
};

constexpr std::uint64_t kLastTick = 30;
constexpr std::uint64_t kEveryStep = UINT64_MAX;

// The flawed process crashes at that tick, and p2 at tick 10.
RunResult run(const Pulses::Config& config, std::uint64_t crash_tick, std::uint64_t inspections) {
  faults::FaultPlan plan;
  Options options;
  for (const auto& [id, tick] : {std::pair<std::uint32_t, std::uint64_t>{config.flawed, crash_tick}, {2, 10}}) {
    plan.crashes.push_back({ProcessId{id}, Ticks{tick}, {}});
    options.crashes.push_back({ProcessId{id}, tick, {}});
    options.trusted_until.push_back(tick);
  }
  options.correct.insert(ProcessId{1});
  options.max_ticks = kLastTick;
  options.inspections = inspections;
  return test::simulated<Pulses>(config, options, plan);
}

TEST(TrustingWatch, AFlawCountsExactlyIfItShowsBeforeTheCrash) {
  for (const Flaw flaw : {Flaw::kLies, Flaw::kIsBlamed, Flaw::kRots, Flaw::kCountsBack})
    for (const std::uint64_t crash_tick : {5U, 10U, 20U, 100U})
      for (std::uint64_t tick = 2; tick <= kLastTick + 1; ++tick) {
        const RunResult result = run({.flaw = flaw, .at_tick = tick}, crash_tick, kEveryStep);
        const bool counts = tick < crash_tick && tick <= kLastTick;
        EXPECT_EQ(result.broken_before_crash.bits, counts ? 1U << static_cast<unsigned>(flaw) : 0U)
            << "flaw " << static_cast<unsigned>(flaw) << " at " << tick << ", crash at " << crash_tick;
        EXPECT_TRUE(result.broken.empty());
      }
}

TEST(TrustingWatch, TheLastStateBeforeACrashIsInspectedWhateverTheSample) {
  for (const std::uint32_t flawed : {0U, 4U, 9U})
    EXPECT_TRUE(
        run({.n = 10, .flaw = Flaw::kRots, .at_tick = 24, .flawed = flawed}, 25, 1).broken_before_crash.contains(2))
        << flawed;
}

}  // namespace
}  // namespace parley::sim::trusting
