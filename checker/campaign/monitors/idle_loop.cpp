#include "checker/campaign/monitors/idle_loop.hpp"

#include "checker/campaign/monitors/recurrence.hpp"

namespace parley::faults::campaign {

void IdleLoop::mark(const Snapshot& world) {
  steps_ = world.steps;
  draws_ = world.draws;
  time_ = world.now;
  hash_ = hash_without_timers(world);
  timers_ = world.timers;
}

// Timers are in the order of their arming, which breaks ties. So those that have slept since the mark come first.
bool IdleLoop::has_returned(const Snapshot& world) const {
  const auto is_alike = [&](const ArmedTimer& before, const ArmedTimer& armed) {
    return before.process == armed.process && before.rest == armed.rest &&
           before.due + (is_sleeping(armed) ? 0 : world.now - time_) == armed.due && equal(before.timer, armed.timer);
  };
  return world.now > time_ && world.draws == draws_ && std::ranges::equal(timers_, world.timers, is_alike) &&
         hash_without_timers(world) == hash_;
}

// The mark outlives a skip, so a loop around this one is found too.
bool IdleLoop::skip_turns(Snapshot& world) {
  if (std::has_single_bit(++rounds_)) mark(world);
  if (!has_returned(world)) return false;
  Time first = kNever;
  for (const ArmedTimer& armed : world.timers)
    if (is_sleeping(armed)) first = std::min(first, armed.due);
  const Time turn = world.now - time_;
  if (first == kNever || first <= world.now + turn) return false;
  const Time skipped = (first - world.now - 1) / turn * turn;
  world.now += skipped;
  for (ArmedTimer& armed : world.timers)
    if (!is_sleeping(armed))
      for (Time* time : {&armed.earliest, &armed.due}) *time += skipped;
  for (Packet& packet : world.in_flight) {
    auto later = std::make_shared<Payload>(*packet.payload);
    later->sent += skipped;
    packet.payload = std::move(later);
  }
  return true;
}

}  // namespace parley::faults::campaign
