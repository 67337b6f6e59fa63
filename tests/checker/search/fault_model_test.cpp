// A campaign does all that its fault model allows, and nothing else: timing, ordered links and crashes within a step.
#include <sstream>

#include "modules/hot_loops.hpp"
#include "net/world/replay.hpp"
#include "tests/checker/search/toy.hpp"

namespace parley::faults::toy {
namespace {

CampaignOptions timed(std::optional<std::uint64_t> delta = std::nullopt) {
  CampaignOptions options = runs_of(300);
  options.timed = true;
  options.delta = delta;
  return options;
}

TEST(Timing, KeepsTheOrderOfOneProcesssTimersAndIsNamedWhereItWouldHelp) {
  Toy::Config config;
  config.start = [](Step step) {
    step.context.set_timer(Wait{1}, Ticks{11});
    step.context.set_timer(Wait{0}, Ticks{10});
  };
  config.time_out = [](Step step, Wait timer) {
    if (timer.id != step.state.count++) step.context.emit(Says::kBad);
  };
  EXPECT_TRUE(has_note(run_campaign<Toy>(runs_of(300), config).finding.value(), "attack/timing=timed"));
  CampaignOptions options = timed();
  options.clock_drift = true;
  EXPECT_EQ(violated(options, config), "");
}

// Bad unless the other's note comes within `size` ticks.
Toy::Config impatient(std::uint64_t ticks) {
  Toy::Config config{.size = ticks};
  config.start = [](Step step) {
    step.context.broadcast({});
    step.context.set_timer({}, Ticks{step.size});
  };
  config.receive = [](Step step, ProcessId, Note) { step.context.cancel_timer({}); };
  config.time_out = [](Step step, Wait) { step.context.emit(Says::kBad); };
  return config;
}

TEST(Timing, DelaysReachTheirBoundExactly) {
  EXPECT_EQ(violated(timed(50), impatient(50)), "");
  EXPECT_EQ(violated(timed(51), impatient(50)), "good");
  EXPECT_EQ(violated(timed(), impatient(1'000'000)), "good");
  CampaignOptions options = timed(10);
  options.gst = 40;
  EXPECT_EQ(violated(options, impatient(50)), "");
  EXPECT_EQ(violated(options, impatient(49)), "good");
  EXPECT_TRUE(run_campaign<Toy>(runs_of(300), impatient(50)).finding.value().notes.empty()) << "a delay suffices";
}

TEST(Timing, ClocksReachTheirDriftExactly) {
  CampaignOptions options = timed(80);
  options.clock_drift = true;
  options.drift = 0.25;
  EXPECT_EQ(violated(options, impatient(100)), "");
  const Finding finding = run_campaign<Toy>(options, impatient(99)).finding.value();
  EXPECT_EQ(finding.trace.steps.size(), 3U) << "under timing everybody starts";
  EXPECT_EQ(finding.trace.steps.back().tick, 79U);
  EXPECT_TRUE(has_note(finding, "80 at p"));
}

TEST(Timing, ManyShortTimersDriftAsFarAsALongOne) {
  Toy::Config config;  // process 0 counts 2,000 ticks one by one, and its note must come within `size` ticks
  config.start = [](Step step) { step.context.set_timer({}, Ticks{step.context.self().value == 0 ? 1 : step.size}); };
  config.receive = impatient(0).receive;
  config.time_out = [](Step step, Wait timer) {
    if (step.context.self().value == 1) return step.context.emit(Says::kBad);
    ++step.state.count == 2'000 ? step.context.broadcast({}) : step.context.set_timer(timer, Ticks{1});
  };
  CampaignOptions options = timed(1);
  options.runs = 20'000;
  options.shrink_budget = 10;
  options.clock_drift = true;
  options.drift = 0.001;
  config.size = 2'004;
  EXPECT_EQ(violated(options, config), "good");
  config.size = 2'006;
  options.runs = 2'000;
  EXPECT_EQ(violated(options, config), "");
}

TEST(Timing, DelaysAndOutagesHaveEveryMagnitude) {
  Toy::Config config;  // bad if a note takes from `size` ticks to twice as many
  config.start = [](Step step) { step.context.broadcast({}); };
  config.receive = [](Step step, ProcessId, Note) {
    if (step.context.now().count / step.size == 1) step.context.emit(Says::kBad);
  };
  Toy::Config restarting;
  restarting.start = [](Step step) {
    if (step.context.now().count / step.size == 1) step.context.emit(Says::kBad);
  };
  for (CampaignOptions options : {runs_of(0), timed()})
    for (config.size = 10; config.size <= 10'000'000'000; config.size *= 1'000) {
      options.runs = 50'000;
      options.restarts = 1;
      options.reboots = false;
      restarting.size = config.size;
      EXPECT_EQ(violated(options, config), "good") << config.size;
      EXPECT_EQ(violated(options, restarting), "good") << config.size;
    }
}

TEST(LocalClock, ShowsATimersDurationInCampaignsSimulationsAndReplays) {
  Toy::Config config{.size = 30};
  config.start = [](Step step) {
    step.state.count = step.context.now().count;
    step.context.set_timer({}, Ticks{30});
  };
  config.time_out = [](Step step, Wait) {
    if (step.context.now().count - step.state.count < step.size) step.context.emit(Says::kBad);
  };
  sim::Options simulated;
  simulated.correct = ProcessSet::first(2);
  for (const bool asks_too_much : {false, true}) {
    config.size += asks_too_much ? 1 : 0;
    for (CampaignOptions options : {runs_of(100), timed()}) {
      options.clock_drift = true;
      EXPECT_EQ(violated(options, config), asks_too_much ? "good" : "");
    }
    EXPECT_EQ(modules::simulator_of<Erased>(erase_config<Toy>(config), {})(simulated).broken.contains(0),
              asks_too_much);
  }
}

TEST(Lockstep, GoesOnWhileTimersAreArmed) {
  Toy::Config config;
  config.start = [](Step step) { step.context.set_timer({}, Ticks{20}); };
  config.time_out = [](Step step, Wait timer) {
    if (++step.state.count == step.size) return step.context.emit(Says::kBad);
    step.context.broadcast({});
    step.context.set_timer(timer, Ticks{20});
  };
  CampaignOptions options = runs_of(1'000);
  options.max_steps = 4;
  options.shrink_budget = 10;
  for (const std::uint64_t rounds : {6U, 600U}) {
    config.size = rounds;
    EXPECT_EQ(violated(options, config), "good") << rounds;
  }
}

TEST(OrderedLinks, NeverLetAMessageOvertake) {
  Toy::Config config;
  config.start = [](Step step) {
    for (std::uint64_t number = 1; number <= 6; ++number) step.context.broadcast({0, number});
  };
  config.receive = [](Step step, ProcessId, Note note) {
    const std::uint64_t last = std::exchange(step.state.count, note.value);
    if (note.value < last || note.value > last + step.size) step.context.emit(Says::kBad);
  };
  for (CampaignOptions options : {runs_of(300), timed(5)}) {
    config.size = 6;
    options.network.duplication = options.network.loss = true;
    EXPECT_EQ(violated(options, config), "good");
    options.network.reordering = false;
    EXPECT_EQ(violated(options, config), "");
    config.size = 1;
    EXPECT_EQ(violated(options, config), "good") << "a lost message leaves a gap";
    options.network.loss = false;
    EXPECT_EQ(violated(options, config), "");
  }
}

TEST(Moves, GiveEveryBroadcastABareMajority) {
  Toy::Config config{.n = 9};  // each asks all, and tells process 0 if exactly five have answered
  config.start = [](Step step) {
    step.context.multicast(ProcessSet::first(9), {0, 0});
    step.context.set_timer({}, Ticks{100});
  };
  config.receive = [](Step step, ProcessId from, Note note) {
    if (note.topic == 0) step.context.send(from, {1, 0});
    if (note.topic == 1) ++step.state.count;
    if (note.topic == 2 && ++step.state.stored == 9) step.context.emit(Says::kBad);
  };
  config.time_out = [](Step step, Wait) {
    if (step.state.count == 5) step.context.send({0}, {2, 0});
  };
  CampaignOptions options = runs_of(300);
  options.guided = false;
  EXPECT_EQ(violated(options, config), "good");
}

TEST(Crashes, AFindingKeepsNoCutThatItDoesNotNeed) {
  Toy::Config config;  // any restart repeats the message
  config.start = [](Step step) {
    step.context.broadcast({0, 1});
    step.context.persist({1});
  };
  config.receive = [](Step step, ProcessId, Note note) {
    if (!step.state.seen.emplace(0, note.value).second) step.context.emit(Says::kBad);
  };
  CampaignOptions options = runs_of(500);
  options.restarts = 1;
  for (options.seed = 1; options.seed <= 30; ++options.seed)
    EXPECT_FALSE(has_note(run_campaign<Toy>(options, config).finding.value(), "persist first")) << options.seed;
}

TEST(Crashes, CutAStepBetweenASendAndItsWrite) {
  Toy::Config config;  // numbers its starts; with size 1 it tells the number before it writes it
  config.start = [](Step step) {
    const std::uint64_t number = step.state.stored + 1;
    if (step.size == 1) step.context.broadcast({0, number});
    step.context.persist({number});
    if (step.size == 0) step.context.broadcast({0, number});
  };
  config.receive = [](Step step, ProcessId, Note note) {
    if (!step.state.seen.emplace(0, note.value).second) step.context.emit(Says::kBad);
  };
  CampaignOptions options = runs_of(500);
  options.restarts = 1;
  EXPECT_EQ(violated(options, config), "");
  config.size = 1;
  EXPECT_EQ(violated(runs_of(500), config), "");
  const Finding finding = run_campaign<Toy>(options, config).finding.value();
  EXPECT_TRUE(has_note(finding, "persist first"));
  EXPECT_TRUE(finding.trace.faulty.empty());
  std::stringstream file;
  world::print_trace(finding.trace, file);
  const MixedConfig<Erased> mixed(erase_config<Toy>(config));
  EXPECT_TRUE(world::replay<Mixed<Erased>>(world::parse_trace(file, "cut"), mixed).agrees());
}

TEST(Crashes, FallBetweenTwoWritesOfAStep) {
  Toy::Config config;
  config.start = [](Step step) {
    if (step.state.stored == 1) step.context.emit(Says::kBad);
    if (step.size == 1) step.context.persist({1});
    step.context.persist({2});
  };
  CampaignOptions options = runs_of(500);
  options.restarts = 1;
  EXPECT_EQ(violated(options, config), "");
  config.size = 1;
  EXPECT_EQ(violated(options, config), "good");
}

TEST(Crashes, FallBeforeAnyOfManyWrites) {
  Toy::Config config;
  config.start = [](Step step) {
    if (step.state.stored == 37) step.context.emit(Says::kBad);
    for (std::uint64_t value = 1; value <= 40; ++value) step.context.persist({value});
  };
  CampaignOptions options = runs_of(50'000);
  options.restarts = 1;
  EXPECT_EQ(violated(options, config), "good");
}

TEST(LocalClock, MayBeginAgainAfterARestartButNeverRunsBackwardsOtherwise) {
  Toy::Config config;  // with size 1 it compares the clock with a reading from before its crash
  config.start = [](Step step) {
    step.state.count = step.context.now().count;
    if (step.size == 1 && step.state.count < step.state.stored) step.context.emit(Says::kBad);
    step.context.set_timer({}, Ticks{30});
  };
  config.time_out = [](Step step, Wait) {
    if (step.context.now().count < step.state.count + 30) step.context.emit(Says::kBad);
    step.context.persist({step.context.now().count});
  };
  for (CampaignOptions options : {runs_of(300), timed()}) {
    options.restarts = 3;
    for (config.size = 0; config.size < 2; ++config.size)
      EXPECT_EQ(violated(options, config), config.size == 1 ? "good" : "");
  }
}

}  // namespace
}  // namespace parley::faults::toy
