#include "checker/campaign/moves/foresight.hpp"

#include "protocols/core/own_secret.hpp"

namespace parley::faults::campaign {
namespace {

// Of one receiver, apart from the run, so that a failing handler damages nothing else.
struct Rehearsal {
  world::LocalState<Faulty> local;
  world::Stepper<Faulty> stepper;
  CoinSource coins;
  Rng rng{0};
  Choices choices{rng};
  std::uint64_t now = 0;
};

std::unique_ptr<Rehearsal> stage_for(const Execution& run, ProcessId to, const world::LocalState<Faulty>& receiver) {
  auto stage = std::make_unique<Rehearsal>(receiver, world::Stepper<Faulty>(run.config()), run.coins());
  stage->now = run.clock_of(to);
  stage->choices.set_coins(&stage->coins);
  stage->choices.set_clock(&stage->now, [](const void* clock) { return *static_cast<const std::uint64_t*>(clock); });
  return stage;
}

std::vector<crypto::HashValue> hashes_of(const Execution& run, const Arrival& arrival, bool fires_timers,
                                         const world::LocalState<Faulty>& receiver) {
  std::unique_ptr<Rehearsal> stage = stage_for(run, arrival.to, receiver);
  std::vector<Faulty::Timer> timers;
  for (const ArmedTimer& armed : run.world.timers)
    if (armed.process == arrival.to) timers.push_back(armed.timer);
  const auto work = [&] {
    for (const Effect<Faulty>& effect :
         stage->stepper.deliver(arrival.to, stage->local, arrival.from, *arrival.message, stage->choices))
      if (const auto* set = std::get_if<SetTimer<Faulty>>(&effect)) timers.push_back(set->timer);
    for (const Faulty::Timer& timer : timers)
      if (fires_timers) stage->stepper.fire(arrival.to, stage->local, timer, stage->choices);
  };
  crypto::start_watching();
  const std::uint32_t progress = 0;
  if (const std::optional<Failure> failure = contain(work, progress)) discard(stage, *failure);
  return crypto::stop_watching();
}

// A correct process may store public values beside its keys. What a Byzantine process holds too is no secret.
const Secrets& hidden_secrets(Execution& run) {
  Secrets& hidden = run.world.secrets;
  if (std::exchange(hidden.compared_at, run.world.steps) == run.world.steps) return hidden;
  run.config().liars.for_each([&](ProcessId liar) {
    if (run.is_up(liar)) hidden.reveal(std::as_const(run.world.locals[liar.value].state.honest).ref());
  });
  return hidden;
}

}  // namespace

std::vector<crypto::HashValue> foreseen_hashes(Execution& run, const Arrival& arrival, bool fires_timers,
                                               std::vector<crypto::HashValue> hashes) {
  ++run.coverage().rehearsals;
  world::LocalState<Faulty> receiver = run.world.locals[arrival.to.value];
  if (fires_timers) hashes = hashes_of(run, arrival, fires_timers, receiver);
  secret_detail::Watch& own = secret_detail::watch();
  if (hashes.empty() || (!hidden_secrets(run).garble(receiver.state.honest.ref()) && !own.was_read)) return hashes;
  own.is_garbled = true;
  const std::vector<crypto::HashValue> garbled = hashes_of(run, arrival, fires_timers, receiver);
  own.is_garbled = false;
  for (crypto::HashValue& hash : hashes)
    if (std::ranges::count(garbled, hash) == 0) hash = {};
  return hashes;
}

ForeseenStep foreseen_step(Execution& run, const Arrival& arrival, ScheduleLevel level) {
  ++run.coverage().rehearsals;
  std::unique_ptr<Rehearsal> stage = stage_for(run, arrival.to, run.world.locals[arrival.to.value]);
  stage->rng = Rng(run.rng.next());
  schedule_offer() = {&stage->choices, level, static_cast<std::uint16_t>(run.rng.next())};
  ForeseenStep step;
  const auto work = [&] {
    for (const Effect<Faulty>& effect :
         stage->stepper.deliver(arrival.to, stage->local, arrival.from, *arrival.message, stage->choices))
      step.has_output |= std::holds_alternative<Emit<Faulty>>(effect);
  };
  const std::uint32_t progress = 0;
  const std::optional<Failure> failure = contain(work, progress);
  schedule_offer() = {};
  step.script.choices = stage->choices.taken();
  step.script.jitter = run.rng.next();
  if (failure) discard(stage, *failure);
  return step;
}

}  // namespace parley::faults::campaign
