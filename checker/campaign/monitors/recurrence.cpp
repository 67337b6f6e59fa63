#include "checker/campaign/monitors/recurrence.hpp"

namespace parley::faults::campaign {

Recurrence::Recurrence(Execution& run, std::uint64_t enough)
    : run_(run), enough_(enough), windows_(run.space().processes) {
  run.world.timeouts = {};
}

bool Recurrence::is_looking() const {
  constexpr std::uint64_t kLongestWindow = 64;
  return epoch_ - std::bit_floor(epoch_) < kLongestWindow;
}

bool Recurrence::is_new(std::uint64_t hash) {
  return first_seen_.try_emplace(hash, epoch_).first->second >= std::bit_floor(epoch_);
}

void Recurrence::see(const Packet& packet) {
  if (!run_.config().liars.contains({packet.from})) see_any(packet);
}

void Recurrence::see_any(const Packet& packet) {
  if (is_looking() && is_new(hash64(packet.payload->message)))
    windows_[packet.from].has_new_message = windows_[packet.to].has_new_message = true;
}

void Recurrence::end_epoch() {
  const bool was_looking = is_looking();
  if (was_looking) look();
  ++epoch_;
  if (was_looking && (!is_looking() || std::has_single_bit(epoch_))) end_window();
}

// The healthy phase is a function of what is hashed here. Equal counts of draws mean that there was none in between.
void Recurrence::look() {
  const Snapshot& world = run_.world;
  std::uint64_t all = blend(hash64(world.monitor), world.draws);
  const auto add = [&](auto... parts) { ((all = blend(all, parts)), ...); };
  for (std::uint32_t id = 0; id < windows_.size(); ++id) {
    std::uint64_t local = blend(hash64(world.locals[id].state), id);
    for (const ArmedTimer& armed : world.timers) local += armed.process.value == id ? hash64(armed.timer) : 0;
    windows_[id].has_old_state |= !is_new(local);
    add(local);
  }
  for (const Packet& packet : world.in_flight)
    add(packet.from, packet.to, hash64(packet.payload->message), world.now - packet.payload->sent);
  for (const ArmedTimer& armed : world.timers)
    add(armed.process.value, hash64(armed.timer), armed.due - world.now, std::bit_cast<std::uint64_t>(armed.rest));
  cycle_ = world.steps - worlds_.try_emplace(all, world.steps).first->second;
}

void Recurrence::end_window() {
  is_counting_ = is_backing_off_ = false;
  for (ProcessId id; id.value < windows_.size(); ++id.value) {
    const std::uint32_t readings = run_.world.activity[id.value].clock_readings;
    const Window window = std::exchange(windows_[id.value], {.clock_readings = readings});
    is_counting_ |=
        !run_.is_faulty(id) && !window.has_new_message && (!window.has_old_state || window.clock_readings != readings);
  }
  for (std::size_t kind = 0; kind < timeouts_.size(); ++kind) {
    const std::uint64_t longest = run_.world.timeouts[kind];
    is_backing_off_ |= longest > std::exchange(timeouts_[kind], longest) && longest < enough_;
  }
}

}  // namespace parley::faults::campaign
