#include "checker/campaign/moves/laggard.hpp"

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw.hpp"
#include "checker/campaign/moves/packets.hpp"

namespace parley::faults::campaign {
namespace {

class Laggard {
 public:
  Laggard(Execution& run, ProcessId self) : run_(run), self_(self) {}

  void play() {
    const std::uint32_t shared = below32(rng_, 2);  // outputs that it still makes with the others
    play_until([&] { return outputs_of(self_) >= shared; });
    heard_kinds_ = 0;
    play_until([&] { return is_behind(); });
    if (!is_behind()) return;
    for (std::uint64_t left = 1 + rng_.below(most_timeouts_); left > 0; --left) time_out();
    if (!goes_on()) return;
    ++world_.restarts;
    run_.crash(self_);
    run_.start(self_);
    heard_kinds_ = Barrier::kAll;
    if (coin(rng_)) std::ranges::move(std::exchange(world_.held, {}), std::back_inserter(world_.in_flight));
    play_until([&] { return world_.in_flight.empty(); });
    for (std::uint64_t left = rng_.below(most_timeouts_); left > 0; --left) time_out();
  }

 private:
  std::uint32_t outputs_of(ProcessId id) const { return world_.activity[id.value].outputs; }
  bool is_behind() const {
    for (ProcessId other; other.value < run_.space().n; ++other.value)
      if (outputs_of(other) > outputs_of(self_)) return true;
    return false;
  }
  bool goes_on() const { return !run_.has_ended() && world_.steps < run_.model.most_steps && world_.now < kLastFault; }

  void play_until(FunctionRef<bool()> is_done) {
    const std::uint32_t last_step = world_.steps + run_.model.usual_steps;
    while (goes_on() && world_.steps < last_step && !is_done()) {
      if (world_.in_flight.empty() && world_.timers.empty()) return;
      world_.now = world_.in_flight.empty() ? std::max(world_.now, run_.next_due()) : world_.now + kTick;
      play_round();
      run_.fire_due_timers();
    }
  }

  void play_round() {
    for (Packet& packet : std::exchange(world_.in_flight, {})) {
      const bool is_missed = packet.to == self_.value && packet.from != packet.to && !run_.is_spared(packet) &&
                             (heard_kinds_ & Barrier::bit(packet.kind)) == 0;
      if (is_missed || run_.has_ended() || run_.must_wait(packet)) {
        world_.held.push_back(std::move(packet));
      } else {
        run_.deliver(packet);
      }
    }
  }

  // A library that polls its clock would take hundreds of steps to reach a deadline, so the clocks leap.
  void time_out() {
    play_until([&] { return world_.in_flight.empty(); });
    if (!goes_on() || world_.timers.empty()) return;
    world_.now = std::max(world_.now, run_.next_due()) + kTick * leap_;
    run_.fire_due_timers();
    for (const Packet& packet : world_.in_flight) heard_kinds_ |= Barrier::bit(packet.kind);
    play_until([&] { return world_.in_flight.empty(); });
  }

  Execution& run_;
  Snapshot& world_ = run_.world;
  Rng& rng_ = run_.rng;
  ProcessId self_;
  std::uint32_t most_timeouts_ = run_.odds.drills.most_timeouts;
  std::uint64_t leap_ = any_magnitude(rng_, run_.odds.time.longest_leap);  // in ticks
  std::uint64_t heard_kinds_ = Barrier::kAll;
};

}  // namespace

void restart_a_laggard(Execution& run) {
  ProcessSet servers;
  for (ProcessId id; id.value < run.space().n; ++id.value)
    if (run.correct().contains(id) && run.is_up(id) && !run.is_gone(id)) servers.insert(id);
  if (!servers.empty()) Laggard(run, any_member(run.rng, servers)).play();
}

}  // namespace parley::faults::campaign
