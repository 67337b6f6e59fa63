// A liveness violation needs a fair run, and running out of steps is none.
#include "checker/campaign/model/odds.hpp"
#include "tests/checker/search/toy.hpp"

namespace parley::faults::toy {
namespace {

// Passes on each note once, and is done after so many timeouts whatever it hears.
Toy::Config relay(std::uint64_t timeouts) {
  Toy::Config config{.n = 4, .t = 1, .size = timeouts, .awaited = 4};
  config.start = [](Step step) {
    step.context.broadcast({step.context.self().value, 1});
    step.context.set_timer({}, Ticks{4'000});
  };
  config.receive = [](Step step, ProcessId, Note note) {
    if (step.state.count < step.size && step.state.seen.emplace(note.topic, note.value).second)
      step.context.broadcast(note);
  };
  config.time_out = [](Step step, Wait timer) {
    ++step.state.count == step.size ? step.context.emit(Says::kDone) : step.context.set_timer(timer, Ticks{4'000});
  };
  return config;
}

TEST(Fairness, RelayedLiesDoNotStarveTheTimers) {
  CampaignOptions options = runs_of(1'500);
  options.faulty = 1;
  options.strategies = {"craft", "mutate", "fabricate"};
  const CampaignResult result = run_campaign<Toy>(options, relay(4));
  EXPECT_FALSE(result.finding);
  EXPECT_EQ(result.coverage.undecided_runs, 0U);
  EXPECT_GT(result.coverage.longest_run, 2'600U) << "no flood was made";
}

TEST(Fairness, ALongWaitIsFulfilledAndALongerOneNeedsItsBound) {
  const CampaignResult slow = run_campaign<Toy>(runs_of(4), relay(3'000));
  EXPECT_FALSE(slow.finding);
  EXPECT_EQ(slow.coverage.undecided_runs, 0U);
  EXPECT_EQ(violated(runs_of(4), relay(1'000'000'000)), "done");
  CampaignOptions patient = runs_of(4);
  patient.bounds["done"].within = Ticks{4'000'000'000'000};
  const CampaignResult endless = run_campaign<Toy>(patient, relay(1'000'000'000));
  EXPECT_FALSE(endless.finding);
  EXPECT_EQ(endless.coverage.undecided_runs, 4U);
  EXPECT_FALSE(endless.coverage.fulfilled.contains(1));
}

// Is done once it has heard of all others, and counts its timeouts for ever. With size 1 it repeats its note.
Toy::Config greeter(std::uint64_t size) {
  Toy::Config config{.n = 3, .t = 1, .size = size, .awaited = 3};
  config.start = [](Step step) {
    step.context.broadcast({});
    step.context.set_timer({}, Ticks{10});
  };
  config.receive = [](Step step, ProcessId from, Note) {
    if (step.state.seen.emplace(from.value, 0).second && step.state.seen.size() == 2) step.context.emit(Says::kDone);
  };
  config.time_out = [](Step step, Wait timer) {
    ++step.state.count;
    if (step.size == 1) step.context.broadcast({});
    step.context.set_timer(timer, Ticks{10});
  };
  return config;
}

CampaignResult with_loss(void (*time_out)(Step, Wait), std::uint64_t runs = 100) {
  Toy::Config config = greeter(0);
  config.time_out = time_out;
  CampaignOptions options = runs_of(runs);
  EXPECT_EQ(violated(options, config), "");
  options.network.loss = true;
  return run_campaign<Toy>(options, config);
}

TEST(Fairness, AStateThatReturnsProvesAStall) {
  const auto waits = [](Step step, Wait timer) {
    step.state.count = (step.state.count + 1) % 7;
    step.context.set_timer(timer, Ticks{10});
  };
  EXPECT_TRUE(has_note(with_loss(waits).finding.value(), "repeats for ever"));
}

TEST(Fairness, EverNewAttemptsInVainAreAStall) {
  const auto tries = [](Step step, Wait timer) {
    step.context.send(step.context.self(), {1, ++step.state.count});
    step.context.set_timer(timer, Ticks{10});
  };
  Toy::Config config{.awaited = 1, .start = greeter(0).start, .time_out = tries};
  EXPECT_TRUE(has_note(run_campaign<Toy>(runs_of(1), config).finding.value(), "the run is fair"));
  config.receive = [](Step step, ProcessId, Note note) {
    if (note.value == 60'000) step.context.emit(Says::kDone);
  };
  EXPECT_EQ(violated(runs_of(1), config), "") << "a much longer run refutes it";
  const auto odds = std::make_shared<campaign::Odds>();
  odds->run.confirming_steps = 10'000;
  CampaignOptions options = runs_of(1);
  options.odds = odds;
  EXPECT_TRUE(has_note(run_campaign<Toy>(options, config).finding.value(), "attack/within/done"));
}

bool is_shrinking = false;
std::atomic<bool> is_time_over = false;

// The draw 1 stalls, and the smaller 0 only waits long. Time ends just before that wait does.
TEST(Fairness, AShrunkStallNeedsItsConfirmation) {
  Toy::Config config{.n = 1, .t = 0, .awaited = 1};
  config.start = [](Step step) { step.context.set_timer({step.context.choose(2) == 0 ? 0U : 1U}, Ticks{10}); };
  config.time_out = [](Step step, Wait timer) {
    const std::uint64_t waited = ++step.state.count * (1 - timer.id);
    if (is_shrinking && waited == 150'000) is_time_over = true;
    waited == 200'000 ? step.context.emit(Says::kDone) : step.context.set_timer(timer, Ticks{10});
  };
  CampaignOptions options = runs_of(20);
  options.shrink_steps = 0;
  options.stop = &is_time_over;
  options.watcher.found = [](Finding&) { is_shrinking = true; };
  const Finding finding = run_campaign<Toy>(options, config).finding.value();
  EXPECT_TRUE(is_time_over);
  EXPECT_EQ(finding.trace.steps.at(0).choices, std::vector<std::uint64_t>{1});
}

TEST(Fairness, ACountInAStateATimerOrAClockHidesNoStall) {
  const std::array<void (*)(Step, Wait), 3> counters{
      greeter(0).time_out, [](Step step, Wait timer) { step.context.set_timer({timer.id + 1}, Ticks{10}); },
      [](Step step, Wait timer) {
        step.context.now().count > UINT64_MAX / 2 ? step.context.emit(Says::kDone)
                                                  : step.context.set_timer(timer, Ticks{10});
      }};
  for (const auto counter : counters) EXPECT_TRUE(has_note(with_loss(counter, 40).finding.value(), "derived"));
}

TEST(Fairness, BadLuckIsNoCycle) {
  const auto gambles = [](Step step, Wait timer) {
    step.context.choose(5'000) == 1 ? step.context.emit(Says::kDone) : step.context.set_timer(timer, Ticks{10});
  };
  EXPECT_FALSE(with_loss(gambles).finding);
}

TEST(Fairness, AChanceOfOneInABillionMissesTheBoundAndProvesNothing) {
  const auto gambles = [](Step step, Wait timer) {
    step.context.choose(1'000'000'000) == 7 ? step.context.emit(Says::kDone) : step.context.set_timer(timer, Ticks{10});
  };
  EXPECT_TRUE(has_note(with_loss(gambles).finding.value(), "no proof"));
}

TEST(Fairness, RunningOutOfTimeIsNoStall) {
  Toy::Config config{.awaited = 1, .start = greeter(0).start};
  config.time_out = [](Step step, Wait timer) {
    if (step.size == 1) step.context.send(step.context.self(), {0, step.state.count});
    ++step.state.count == 200 ? step.context.emit(Says::kDone)
                              : step.context.set_timer(timer, Ticks{std::uint64_t{1} << 46});
  };
  for (config.size = 0; config.size < 2; ++config.size) {
    const CampaignResult result = run_campaign<Toy>(runs_of(300), config);
    EXPECT_FALSE(result.finding) << config.size;
    EXPECT_GT(result.coverage.undecided_runs, 0U);
  }
}

TEST(Fairness, ALivelockMayReorderOneLinkUnlessItIsFifo) {
  Toy::Config config{.awaited = 1, .start = greeter(0).start};  // p0 is done unless note 2 overtakes note 1
  config.time_out = [](Step step, Wait timer) {
    if (step.context.self().value == 0) return;
    for (const std::uint64_t topic : {1U, 2U}) step.context.send({0}, {topic, step.state.count});
    step.state.count ^= 1;
    step.context.set_timer(timer, Ticks{10});
  };
  config.receive = [](Step step, ProcessId, Note note) {
    if (note.topic == 1 && !step.state.seen.contains({2, note.value})) step.context.emit(Says::kDone);
    step.state.seen = {{note.topic, note.value}};
  };
  CampaignOptions options = runs_of(1'000'000);
  options.effort = 0.2;
  EXPECT_TRUE(has_note(run_campaign<Toy>(options, config).finding.value(), "a livelock"));
  options.network.reordering = false;
  EXPECT_EQ(violated(options, config), "");
}

TEST(Fairness, TheSearchForLivelocksGuessesNoSecret) {
  static constexpr std::uint64_t kSecrets = std::uint64_t{1} << 62;
  Toy::Config config{.n = 4, .t = 1, .awaited = 4};
  config.start = [](Step step) { step.context.set_timer({}, Ticks{20}); };
  config.time_out = [](Step step, Wait timer) {
    if (++step.state.count == 1) {
      step.state.stored = 1 + step.context.choose(kSecrets);
      for (int guess = 0; guess < 8; ++guess) step.context.broadcast({0, 1 + step.context.choose(kSecrets)});
    }
    step.state.count == 4 ? step.context.emit(Says::kDone) : step.context.set_timer(timer, Ticks{20});
  };
  config.receive = [](Step step, ProcessId, Note note) {
    if (step.state.count > 0 && note.value == step.state.stored) step.context.emit(Says::kBad);
  };
  CampaignOptions options = runs_of(1'000'000);
  options.faulty = 1;
  options.effort = 0.2;
  for (options.seed = 1; options.seed <= 3; ++options.seed) EXPECT_EQ(violated(options, config), "");
}

TEST(Fairness, ATimeoutThatDoublesWithoutEndStillStalls) {
  Toy::Config config{.awaited = 1, .start = greeter(0).start};
  config.time_out = [](Step step, Wait timer) {
    step.context.send(step.context.self(), {0, ++step.state.count});
    step.context.set_timer(timer, Ticks{std::uint64_t{1} << std::min<std::uint64_t>(step.state.count, 62)});
  };
  EXPECT_EQ(violated(runs_of(50), config), "done");
}

TEST(Fairness, ALivelockWithinTheDeclaredBoundIsNoViolation) {
  Toy::Config config{.t = 1, .awaited = 1};  // each note makes p0 wait again, at most `size` times unless that is 0
  config.start = [](Step step) {
    step.context.self().value == 0 ? step.context.set_timer({}, Ticks{10}) : step.context.send({0}, {});
  };
  config.receive = [](Step step, ProcessId, Note) { step.state.stored = 1; };
  config.time_out = [](Step step, Wait timer) {
    const bool waits = std::exchange(step.state.stored, 0) == 1 && (step.size == 0 || ++step.state.count < step.size);
    waits ? step.context.set_timer(timer, Ticks{10}) : step.context.emit(Says::kDone);
  };
  CampaignOptions options = runs_of(1'000'000);
  options.faulty = 1;
  options.faulty_processes = {{1}};
  options.effort = 0.2;
  EXPECT_TRUE(has_note(run_campaign<Toy>(options, config).finding.value(), "a livelock"));
  options.bounds["done"].within = Ticks{1'000'000};
  for (const std::uint64_t deadline : {20U, 50'000U}) {
    config.size = deadline;
    const CampaignResult result = run_campaign<Toy>(options, config);
    EXPECT_FALSE(result.finding);
    EXPECT_EQ(result.coverage.undecided.empty(), deadline == 20);
  }
}

TEST(Fairness, ALongTimeoutNeverInterruptsWorkThatItOutlasts) {
  Toy::Config config{.awaited = 1};  // each timeout starts an exchange of 200 notes again, beside a heartbeat
  config.start = [](Step step) {
    step.context.set_timer({0}, Ticks{10});
    if (step.context.self().value == 0) step.context.set_timer({1}, Ticks{30'000});
  };
  config.time_out = [](Step step, Wait timer) {
    if (timer.id == 1) step.context.send({1}, {++step.state.count, 0});
    step.context.set_timer(timer, Ticks{timer.id == 0 ? 10U : 30'000U});
  };
  config.receive = [](Step step, ProcessId from, Note note) {
    if (from.value == 1 && note.topic != step.state.count) return;
    note.value > 200 ? step.context.emit(Says::kDone) : step.context.send(from, {note.topic, note.value + 1});
  };
  const CampaignResult result = run_campaign<Toy>(runs_of(8), config);
  EXPECT_FALSE(result.finding);
  EXPECT_EQ(result.coverage.undecided_runs, 0U);
}

TEST(Fairness, ATimeoutThatIsStillGrowingTowardsTheDelayIsNoStall) {
  Toy::Config config{.awaited = 1};  // each attempt waits `size` ticks longer
  config.start = [](Step step) { step.context.set_timer({}, Ticks{10}); };
  config.time_out = [](Step step, Wait timer) {
    step.context.send(step.context.self(), {0, ++step.state.count});
    step.context.set_timer(timer, Ticks{4'000'000 + step.size * step.state.count});
  };
  config.receive = [](Step step, ProcessId, Note note) {
    if (note.value == step.state.count) step.context.emit(Says::kDone);
  };
  CampaignOptions options = runs_of(100);
  options.delta = 5'000'000;
  EXPECT_TRUE(has_note(run_campaign<Toy>(options, config).finding.value(), "network/synchrony"));
  config.size = 1;
  const CampaignResult growing = run_campaign<Toy>(options, config);
  EXPECT_FALSE(growing.finding);
  EXPECT_GT(growing.coverage.undecided_runs, 0U);
}

TEST(Fairness, ASlowWayRoundAFaultIsNoStall) {
  Toy::Config config = greeter(0);
  config.time_out = [](Step step, Wait timer) {
    ++step.state.count == 5'000 ? step.context.emit(Says::kDone) : step.context.set_timer(timer, Ticks{10});
  };
  CampaignOptions options = runs_of(40);
  options.network.loss = true;
  const CampaignResult result = run_campaign<Toy>(options, config);
  EXPECT_FALSE(result.finding);
  EXPECT_GT(result.coverage.longest_run, 5'000U) << "no run needed the slow way";
}

TEST(Fairness, OnlyAQuorumHealsWhereTheProtocolPromisesProgressThen) {
  CampaignOptions options = runs_of(2'000);
  options.network.loss = true;
  Toy::Config config = greeter(1);
  EXPECT_EQ(violated(options, config), "");
  config.live_with_quorum = true;
  EXPECT_TRUE(has_note(run_campaign<Toy>(options, config).finding.value(), "never heal"));
  config.receive = [](Step step, ProcessId, Note) { step.context.emit(Says::kDone); };
  EXPECT_EQ(violated(options, config), "") << "one peer suffices, and nothing is expected outside the quorum";
}

}  // namespace
}  // namespace parley::faults::toy
