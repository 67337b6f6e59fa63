#include "checker/campaign/monitors/side_run.hpp"

#include <sys/resource.h>

#include "checker/campaign/hosted_usage.hpp"
#include "checker/campaign/model/instance.hpp"
#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/monitors/deadlines.hpp"
#include "checker/campaign/monitors/healthy_network.hpp"
#include "checker/campaign/moves/draw.hpp"

namespace parley::faults::campaign {
namespace {

double thread_cpu_seconds() {
  rusage used{};
  getrusage(RUSAGE_THREAD, &used);
  return static_cast<double>(used.ru_utime.tv_sec) + 1e-6 * static_cast<double>(used.ru_utime.tv_usec) +
         thread_scratch<HostedCpu>().seconds;
}

std::uint64_t near_an_end(Rng& rng, std::uint64_t drawn, std::uint64_t bound) {
  constexpr std::uint64_t kNear = 1024;
  if (bound <= 2) return drawn;
  const std::uint64_t distance = any_magnitude(rng, std::min(bound, kNear)) - 1;
  return coin(rng) ? distance : bound - 1 - distance;
}

// Continues a copy of the healthy phase for as long as `play_round` returns true. Returns false if a handler failed.
bool play_further(const Execution& run, const Healing& healing, FunctionRef<void(Execution&)> prepare,
                  FunctionRef<bool(HealthyNetwork&, const Execution&)> play_round) {
  Cutoff late = confirming_time(run);
  return with_side_run(run, [&](Execution& side) {
    prepare(side);
    HealthyNetwork network(side, healing);
    while (!network.is_quiet() && side.world.steps - run.world.steps < run.odds.run.confirming_steps &&
           side.world.now < kLastTime && !side.has_ended() && !late.has_passed())
      if (!play_round(network, side)) return;
  });
}

}  // namespace

Cutoff confirming_time(const Execution& run) {
  const double seconds = 2.0 * run.odds.run.confirming_steps / kConfirmingSteps;
  return Cutoff([last = thread_cpu_seconds() + seconds] { return thread_cpu_seconds() > last; });
}

bool with_side_run(const Execution& run, FunctionRef<void(Execution&)> work) {
  ErasedConfig config = run.config().honest;
  config.protocol = config.table().values.front().protocol;  // not the probe's, whose counters belong to the run
  const PropertySet safety = always_among(config.table().facts.properties, run.judged());
  auto side = std::make_unique<Execution>(config, run.space(), PropertySet{run.judged().bits & ~safety.bits});
  side->observe({.cutoff = run.cutoff()});
  side->restore(run.world);
  side->rng = run.rng;
  side->baseline = run.baseline;
  const std::optional<Failure> failure = contain([&] { work(*side); }, side->world.steps);
  if (failure) discard(side, *failure);
  return !failure;
}

PropertySet still_stalled(const Execution& run, const Healing& healing, PropertySet stalled, Counters& counters) {
  std::uint64_t next_reading = 256;  // steps
  const auto play_round = [&](HealthyNetwork& network, const Execution& side) {
    network.play_round(stalled, nullptr);
    if (const std::uint64_t steps = side.world.steps - run.world.steps; steps >= next_reading) {
      counters.read(side);
      next_reading = 2 * steps + 1;  // out of step with any period, to reveal the least stride of each counter
    }
    return !stalled.empty();
  };
  const auto read = [&](const Execution& side) { counters.read(side); };
  play_further(run, healing, read, play_round);
  return stalled;
}

PropertySet stalled_past_deadlines(const Execution& run, const Healing& healing, PropertySet stalled,
                                   const Counters& counters) {
  constexpr std::uint64_t kLeastSteps = 4096;
  constexpr std::uint64_t kLeastBriefSteps = 128;
  constexpr std::uint64_t kRounds = 16;
  const std::uint64_t some_rounds = kRounds * run.space().processes * run.space().processes;
  const std::uint64_t most = std::max(kLeastSteps, some_rounds);
  Cutoff late = confirming_time(run);
  const auto play = [&](const LeapTrial& trial) -> std::optional<PropertySet> {
    const std::uint64_t steps = trial.steps + (trial.is_brief ? std::max(kLeastBriefSteps, some_rounds) : most);
    PropertySet left = stalled;
    bool is_flooded = false;  // by a handler that makes up for all that it has missed
    const auto play_round = [&](HealthyNetwork& network, const Execution& side) {
      network.play_round(left, nullptr);
      trial.watch(side.world);
      is_flooded = side.world.in_flight.size() > run.world.in_flight.size() + most;
      return !left.empty() && !is_flooded && side.world.steps - run.world.steps < steps;
    };
    const auto prepare = [&](Execution& side) { trial.leap(side.world); };
    if (late.ask() || !play_further(run, healing, prepare, play_round) || (is_flooded && left == stalled)) return {};
    return PropertySet{stalled.bits & ~left.bits};
  };
  return {stalled.bits & ~awaiting_deadlines(counters, play, run.odds.run.confirming_steps).bits};
}

bool progresses_with_luck(const Execution& run, const Healing& healing, PropertySet stalled) {
  constexpr std::uint32_t kMostSteps = 20'000;
  if (run.world.honest_draws == 0) return false;
  const auto play_round = [&](HealthyNetwork& network, const Execution& side) {
    network.play_round(stalled, nullptr);
    return !stalled.empty() && side.world.steps - run.world.steps < kMostSteps;
  };
  const auto skew = [](Execution& side) { side.skew_draws(near_an_end); };
  play_further(run, healing, skew, play_round);
  return stalled.empty();
}

PropertySet still_starved(const Execution& run, const Healing& healing, PropertySet stalled, ProcessId client) {
  const ProcessSet starving{client};
  const ProcessSet others = run.world.clients.overtakers_of(client);
  Time overtaken_at = run.world.now;
  bool is_answered = false;
  const auto unchanged = [](const Execution&) {};
  play_further(run, healing, unchanged, [&](HealthyNetwork& network, const Execution& side) {
    const Snapshot& world = side.world;
    const std::uint64_t before = world.clients.answers_to(others);
    PropertySet left = stalled;
    network.play_round(left, nullptr);
    const bool others_go_on = world.clients.answers_to(others) > before;
    if (others_go_on) overtaken_at = world.now;
    const bool was_answered =
        std::exchange(is_answered, world.clients.answers_to(starving) > run.world.clients.answers_to(starving));
    if (!is_answered) {
      stalled = left;
    } else if (was_answered ? others_go_on : world.clients.covers_many_timeouts((world.now - overtaken_at) / kTick)) {
      stalled = {};
    }
    return !stalled.empty();
  });
  return stalled;
}

}  // namespace parley::faults::campaign
