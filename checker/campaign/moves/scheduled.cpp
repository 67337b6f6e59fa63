#include "checker/campaign/moves/scheduled.hpp"

#include "checker/campaign/schedules/crash_stages.hpp"
#include "checker/campaign/schedules/twins_scenarios.hpp"

namespace parley::faults::campaign {
namespace {

class ScheduledPhase {
 public:
  ScheduledPhase(Execution& run, Schedule& schedule) : run_(run), world_(run.world), schedule_(schedule) {
    queue_.reset(schedule);
    stages_.reset(schedule.crashes);
    ambushes_.reset(schedule.ambushes);
  }

  void run(FunctionRef<void()> before_step) {
    if (schedule_.twin) step(*schedule_.twin, std::nullopt, [&] { run_.start(*schedule_.twin); });
    run_.start_all();
    // A schedule knows nothing of durations, so it cannot be followed where they count.
    while (!run_.model.timed && world_.steps < schedule_.steps && !run_.has_ended()) {
      before_step();
      disturb();
      if (run_.has_ended() || !advance()) break;
    }
    for (const Flight& flight : queue_.withheld())
      if (run_.model.loses) run_.lose(packets_[flight.payload]);
    queue_.heal(run_.model.loses);
    std::vector<Flight> rest;
    queue_.take_all(rest);
    for (const Flight& flight : rest) world_.held.push_back(packets_[flight.payload]);
  }

 private:
  void enqueue() {
    for (Packet& packet : world_.in_flight) {
      const Flight flight{0, static_cast<std::uint32_t>(packets_.size()), packet.kind, packet.from, packet.to};
      packets_.push_back(std::move(packet));
      run_.coverage().withheld += queue_.add(flight, world_.steps, run_.rng) ? 1U : 0U;
    }
    world_.in_flight.clear();
  }

  void disturb() {
    const std::uint32_t servers = run_.space().n;
    enqueue();
    if (const Ambush* ambush = last_.self.value < servers ? ambushes_.triggered_by(last_.reached) : nullptr) {
      queue_.strike(*ambush, last_.self, world_.steps, run_.rng);
      draw_victims(run_.rng, *ambush, last_.self, servers).for_each([&](ProcessId victim) {
        if (!run_.is_up(victim)) return;
        run_.crash(victim);
        run_.start(victim);
      });
    }
    const auto is_due = [&](Crashing& crash) {
      if ((crash.after_a_step && !last_.is_met_by(crash, servers)) || !run_.is_up(crash.process)) return false;
      if (!crash.after_power_loss) return world_.steps >= crash.at_step;
      return Faulty::has_stopped_at_write(run_.config(), world_.locals[crash.process.value].state);
    };
    stages_.advance(
        world_.steps, is_due, [&](ProcessId id) { run_.crash(id); }, [&](ProcessId id) { run_.start(id); });
    last_ = {};
    enqueue();
  }

  // A tick is as many steps as there are processes.
  bool advance() {
    world_.now = std::max(world_.now, world_.steps / run_.space().processes * kTick);
    if (queue_.empty() && run_.next_due() > world_.now) {
      if (world_.timers.empty()) return false;
      queue_.next_scene();
      world_.now = run_.next_due();
    }
    const bool is_due = run_.next_due() <= world_.now;
    if (is_due || (!world_.timers.empty() && run_.rng.below(1000) < schedule_.timer_permille)) {
      const std::size_t timer = is_due ? run_.earliest_timer() : run_.rng.below(world_.timers.size());
      step(world_.timers[timer].process, std::nullopt, [&] { run_.fire(timer); });
      return true;
    }
    bool stays = false;
    Packet& packet = packets_[queue_.take(world_.steps, run_.rng, stays).payload];
    if (run_.must_wait(packet)) {
      world_.held.push_back(packet);
    } else {
      step(ProcessId{packet.to}, packet.kind, [&] { run_.deliver(packet); });
      packet.is_duplicate = true;
    }
    return true;
  }

  // A twin of a scenario is told whom each of its copies has to do with.
  void step(ProcessId self, std::optional<std::uint32_t> kind, FunctionRef<void()> make) {
    Item dealt;
    if (schedule_.twin == self) {
      dealt.choices = deal_of(schedule_, queue_.scene(), run_.space().n);
      dealt.jitter = run_.rng.next();
      run_.controls.script = &dealt;
    }
    make();
    run_.controls.script = nullptr;
    if (run_.is_up(self)) last_ = {self, kind, run_.last_step().sent != 0, run_.last_step()};
  }

  Execution& run_;
  Snapshot& world_;
  const Schedule& schedule_;
  FlightQueue queue_;
  std::vector<Packet> packets_;  // by Flight::payload
  CrashStages stages_;
  Ambushes ambushes_;
  LastStep last_;
};

}  // namespace

void follow_schedule(Execution& run, Mix& mix, FunctionRef<void()> before_step) {
  for (const Crashing& crash : mix.schedule.crashes)
    if (!crash.after_power_loss && (crash.restart_step == 0 || !run.space().durable)) write_off(crash, mix.plan);
  run.reset({mix.plan, {mix.schedule.clocks.begin(), mix.schedule.clocks.end()}});
  ScheduledPhase(run, mix.schedule).run(before_step);
}

}  // namespace parley::faults::campaign
