#include "checker/campaign/moves/laggard.hpp"

#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw.hpp"
#include "checker/campaign/moves/foresight.hpp"
#include "checker/campaign/moves/packets.hpp"

namespace parley::faults::campaign {
namespace {

// Plays rounds in which every message is passed on at once.
class GoodNetwork {
 public:
  explicit GoodNetwork(Execution& run) : run_(run) {}
  virtual ~GoodNetwork() = default;

 protected:
  // Reports whether it has delivered the packet, which is otherwise held.
  virtual bool pass(const Packet& packet) = 0;

  std::uint32_t outputs_of(ProcessId id) const { return world_.activity[id.value].outputs; }
  bool goes_on() const { return !run_.has_ended() && world_.steps < run_.model.most_steps && world_.now < kLastFault; }

  void play_until(FunctionRef<bool()> is_done) {
    const std::uint32_t last_step = world_.steps + run_.model.usual_steps;
    while (goes_on() && world_.steps < last_step && !is_done()) {
      if (world_.in_flight.empty() && run_.next_due() == kNever) return;
      world_.now = world_.in_flight.empty() ? std::max(world_.now, run_.next_due()) : world_.now + kTick;
      for (Packet& packet : std::exchange(world_.in_flight, {}))
        if (run_.has_ended() || run_.must_wait(packet) || !pass(packet)) world_.held.push_back(std::move(packet));
      run_.fire_due_timers();
    }
  }

  void play_until_quiet() {
    play_until([&] { return world_.in_flight.empty(); });
  }

  std::uint64_t draw_leap() { return any_magnitude(rng_, run_.odds.time.longest_leap); }

  // A library that polls its clock would take hundreds of steps to reach a deadline, so the clocks leap.
  bool time_out(std::uint64_t ticks) {
    play_until_quiet();
    if (!goes_on() || run_.next_due() == kNever) return false;
    world_.now = std::max(world_.now, run_.next_due()) + kTick * ticks;
    run_.fire_due_timers();
    return true;
  }

  void release_messages() { std::ranges::move(std::exchange(world_.held, {}), std::back_inserter(world_.in_flight)); }

  Execution& run_;
  Snapshot& world_ = run_.world;
  Rng& rng_ = run_.rng;
  std::uint32_t most_timeouts_ = run_.odds.drills.most_timeouts;
};

class Laggard : GoodNetwork {
 public:
  Laggard(Execution& run, ProcessId self) : GoodNetwork(run), self_(self) {}

  void play() {
    const std::uint32_t shared = below32(rng_, 2);  // outputs that it still makes with the others
    play_until([&] { return outputs_of(self_) >= shared; });
    heard_kinds_ = 0;
    play_until([&] { return is_behind(); });
    if (!is_behind()) return;
    hear_timeouts(1 + rng_.below(most_timeouts_));
    if (!goes_on()) return;
    ++world_.restarts;
    run_.crash(self_);
    run_.start(self_);
    heard_kinds_ = Barrier::kAll;
    if (coin(rng_)) release_messages();
    play_until_quiet();
    hear_timeouts(rng_.below(most_timeouts_));
  }

 private:
  bool is_behind() const {
    for (ProcessId other; other.value < run_.space().n; ++other.value)
      if (outputs_of(other) > outputs_of(self_)) return true;
    return false;
  }

  bool pass(const Packet& packet) override {
    const bool is_missed = packet.to == self_.value && packet.from != packet.to && !run_.is_spared(packet) &&
                           (heard_kinds_ & Barrier::bit(packet.kind)) == 0;
    if (!is_missed) run_.deliver(packet);
    return !is_missed;
  }

  void hear_timeouts(std::uint64_t count) {
    for (; count > 0 && time_out(leap_); --count) {
      for (const Packet& packet : world_.in_flight) heard_kinds_ |= Barrier::bit(packet.kind);
      play_until_quiet();
    }
  }

  ProcessId self_;
  std::uint64_t leap_ = draw_leap();
  std::uint64_t heard_kinds_ = Barrier::kAll;
};

class CloseCall : GoodNetwork {
 public:
  using GoodNetwork::GoodNetwork;

  void play(const ProcessSet& servers) {
    const ProcessId first = any_member(rng_, servers);
    const std::uint32_t shared = below32(rng_, 2);
    play_until([&] { return outputs_of(first) >= shared; });
    servers.for_each([&](ProcessId id) {
      if (id == first || rng_.chance(run_.odds.drills.slow_decider)) slow_.insert(id);
    });
    const std::uint32_t outputs = outputs_of(first);
    play_until([&] { return has_caught_ || outputs_of(first) > outputs; });
    play_until_quiet();
    slow_ = {};
    std::uint64_t left = has_caught_ ? 1 + rng_.below(most_timeouts_) : 0;
    for (; left > 0 && time_out(draw_leap()); --left) play_until_quiet();
    for (ArmedTimer& armed : world_.timers)
      if (armed.due == kNever) armed.due = world_.now;
    release_messages();
  }

 private:
  bool pass(const Packet& packet) override {
    constexpr int kMostSchedules = 8;  // about every second one holds a thread before the output
    const ProcessId to{packet.to};
    if (!slow_.contains(to) || !run_.is_up(to) || run_.is_spared(packet) || packet.payload->is_made_up) {
      run_.deliver(packet);
      return true;
    }
    const Arrival arrival{packet.payload->key.from, to, &packet.payload->message};
    ForeseenStep step = foreseen_step(run_, arrival, ScheduleLevel::kFixed);
    const bool decides = step.has_output;
    has_caught_ |= decides;
    for (int tried = 0; step.has_output && tried < kMostSchedules; ++tried)
      step = foreseen_step(run_, arrival, ScheduleLevel::kHolds);
    if (step.has_output) return false;
    run_.controls.script = &step.script;
    run_.deliver(packet);
    run_.controls.script = nullptr;
    if (decides) keep_held(to);
    return true;
  }

  // A held thread waits for a timer that its step has set.
  void keep_held(ProcessId server) {
    slow_.erase(server);
    for (ArmedTimer& armed : world_.timers)
      if (armed.process == server && armed.armed_at == world_.steps) armed.due = kNever;
  }

  ProcessSet slow_;
  bool has_caught_ = false;
};

ProcessSet running_servers(const Execution& run) {
  ProcessSet servers;
  for (ProcessId id; id.value < run.space().n; ++id.value)
    if (run.correct().contains(id) && run.is_up(id) && !run.is_gone(id)) servers.insert(id);
  return servers;
}

}  // namespace

void restart_a_laggard(Execution& run) {
  if (const ProcessSet servers = running_servers(run); !servers.empty())
    Laggard(run, any_member(run.rng, servers)).play();
}

void time_out_while_deciding(Execution& run) {
  if (const ProcessSet servers = running_servers(run); !servers.empty()) CloseCall(run).play(servers);
}

}  // namespace parley::faults::campaign
