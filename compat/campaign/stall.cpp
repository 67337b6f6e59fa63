#include "compat/campaign/stall.hpp"

namespace parley::faults::campaign {

bool Stall::end_round(const Snapshot& world) {
  if (!Epochs::end_round(world, world.timers.empty() ? nullptr : &world.timers.front())) return false;
  timeouts_ += world.timers.empty() ? 0U : 1U;
  return true;
}

bool Stall::skip_idle_time(Snapshot& world, std::uint64_t period) {
  if (rounds() % period == period / 2) period_begin_ = world.steps;
  if (rounds() % period != 0) return false;
  Time first = kNever;
  for (const ArmedTimer& armed : world.timers)
    if (armed.armed_at <= period_begin_) first = std::min(first, armed.due);
  if (first == kNever || first <= world.now) return false;
  for (ArmedTimer& armed : world.timers)
    if (armed.armed_at <= period_begin_) armed.due -= first - world.now;
  return true;
}

void Stall::look_for_cycle(const Execution& run) {
  const auto counts = [&](std::uint32_t id) { return !run.config().liars.contains(ProcessId{id}); };
  std::uint64_t sum = 0;
  const auto add = [&](std::uint32_t id, std::uint64_t hash) { sum += blend(blend(hash, id), 0); };
  for (std::uint32_t id = 0; id < run.world.locals.size(); ++id)
    if (counts(id)) add(id, hash64(run.world.locals[id].state.honest));
  for (const Packet& packet : run.world.in_flight)
    if (counts(packet.from)) add(packet.to, hash64(packet.payload->message));
  for (const ArmedTimer& armed : run.world.timers)
    if (counts(armed.process.value)) add(armed.process.value, hash64(armed.timer));
  repeats_ += states_.insert(sum).second ? 0U : 1U;
}

}  // namespace parley::faults::campaign
