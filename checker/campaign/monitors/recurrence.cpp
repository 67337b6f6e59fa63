#include "checker/campaign/monitors/recurrence.hpp"

namespace parley::faults::campaign {

// Equal counts of draws mean that there was none in between.
std::uint64_t hash_without_timers(const Snapshot& world) {
  std::uint64_t all = blend(hash64(world.monitor), world.draws);
  const auto add = [&](auto... parts) { ((all = blend(all, parts)), ...); };
  for (const auto& local : world.locals) add(hash64(local.state));
  for (const Packet& packet : world.in_flight)
    add(packet.from, packet.to, hash64(packet.payload->message), world.now - packet.payload->sent);
  return all;
}

Recurrence::Recurrence(Execution& run, std::uint64_t enough) : run_(run), enough_(enough) {
  run.world.timeouts = {};
}

bool Recurrence::is_looking() const {
  constexpr std::uint64_t kLongestWindow = 64;
  return epoch_ - std::bit_floor(epoch_) < kLongestWindow;
}

void Recurrence::end_epoch() {
  const bool was_looking = is_looking();
  if (was_looking) look();
  ++epoch_;
  if (was_looking && (!is_looking() || std::has_single_bit(epoch_))) end_window();
}

void Recurrence::look() {
  const Snapshot& world = run_.world;
  std::uint64_t all = hash_without_timers(world);
  const auto add = [&](auto... parts) { ((all = blend(all, parts)), ...); };
  for (const ArmedTimer& armed : world.timers)
    add(armed.process.value, hash64(armed.timer), armed.due - world.now, std::bit_cast<std::uint64_t>(armed.rest));
  cycle_ = world.steps - worlds_.try_emplace(all, world.steps).first->second;
}

void Recurrence::end_window() {
  is_backing_off_ = false;
  for (std::size_t kind = 0; kind < timeouts_.size(); ++kind) {
    const std::uint64_t longest = run_.world.timeouts[kind];
    is_backing_off_ |= longest > std::exchange(timeouts_[kind], longest) && longest < enough_;
  }
}

}  // namespace parley::faults::campaign
