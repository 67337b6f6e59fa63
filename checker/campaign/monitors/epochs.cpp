#include "checker/campaign/monitors/epochs.hpp"

namespace parley::faults::campaign {

bool Epochs::end_round(const Execution& run) {
  const Snapshot& world = run.world;
  // Timers are in the order of their arming.
  const auto oldest =
      std::ranges::find_if(world.timers, [&](const ArmedTimer& armed) { return !run.is_faulty(armed.process); });
  return end_round(world, oldest == world.timers.end() ? nullptr : &*oldest);
}

bool Epochs::end_round(const Snapshot& world, const ArmedTimer* oldest) {
  ++rounds_;
  if (oldest != nullptr && oldest->armed_at <= epoch_begin_) return false;
  if (!world.in_flight.empty() && world.in_flight.front().payload->sent < epoch_time_) return false;
  epoch_begin_ = world.steps;
  epoch_time_ = world.now + 1;
  ++epochs_;
  return true;
}

}  // namespace parley::faults::campaign
