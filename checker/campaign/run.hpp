// One run of a campaign, from its number alone: draws its mix, carries out a first phase of arbitrary faults and a
// second, healthy one, and judges the properties. Processes step by the same Stepper as in the world; the queues here
// are faster than the world's, and a test holds both against each other.
//
// Not thread-safe; one a thread. Reused from run to run, so that storage is allocated once.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "checker/campaign/armed.hpp"
#include "checker/campaign/campaign_core.hpp"
#include "checker/campaign/coverage.hpp"
#include "checker/campaign/crash_stages.hpp"
#include "checker/campaign/cutoff.hpp"
#include "checker/campaign/guide.hpp"
#include "checker/campaign/healthy.hpp"
#include "checker/campaign/recording.hpp"
#include "checker/campaign/run_steps.hpp"
#include "checker/campaign/schedule.hpp"
#include "checker/campaign/standstill.hpp"
#include "checker/campaign/swarm.hpp"
#include "checker/campaign/twins_scenarios.hpp"
#include "faults/mixed.hpp"
#include "net/world/event.hpp"
#include "net/world/step.hpp"
#include "protocols/core/outline.hpp"

namespace parley::faults {

template <Process P>
class CampaignRun : public RunSteps<P> {
 public:
  using M = Mixed<P>;

  // `space` must outlive this object. Only properties in `judged` can be violated.
  CampaignRun(const SwarmSpace& space, const typename P::Config& config, PropertySet judged)
      : Steps(space, config, judged), judged_(judged) {}

  // Run number `index` of the campaign with `seed`. `recording`, when given, is filled.
  Outcome execute(std::uint64_t seed, std::uint64_t index, Coverage& coverage, Recording<M>* recording = nullptr) {
    return execute(seed, Lineage{{index, 0}}, coverage, recording);
  }
  Outcome execute(std::uint64_t seed, Lineage lineage, Coverage& coverage, Recording<M>* recording = nullptr) {
    seed_ = seed;
    lineage_ = std::move(lineage);
    segment_ = 0;
    rng_ = Rng::stream(seed, lineage_.front().stream);
    choose_mix(rng_, space_, lineage_.front().stream, mix_);
    return run(coverage, recording);
  }
  // A given mix; the rest is drawn from `seed`.
  Outcome execute(const Mix& mix, std::uint64_t seed, Coverage& coverage, Recording<M>* recording = nullptr) {
    lineage_ = {{0, 0}};
    segment_ = 0;
    rng_ = Rng(seed);
    mix_ = mix;
    return run(coverage, recording);
  }

  bool violates(std::uint64_t seed, const Lineage& lineage, Coverage& coverage) override {
    return !execute(seed, lineage, coverage).violated().empty();
  }

  void count_run(Coverage& coverage) final {
    tally_.longest_run = step_;
    tally_.latest_tick = now_;
    coverage.merge(tally_);
  }

 private:
  using Steps = RunSteps<P>;
  using Steps::armed_, Steps::config_, Steps::correct_, Steps::coverage_, Steps::cutoff_, Steps::faulty_steps_,
      Steps::last_step_, Steps::locals_, Steps::mix_, Steps::monitor_, Steps::now_, Steps::payloads_, Steps::progress_,
      Steps::queue_, Steps::recording_, Steps::rng_, Steps::space_, Steps::step_, Steps::watch_;
  using Steps::deliver, Steps::fire, Steps::look_around, Steps::lose, Steps::start, Steps::take_down;

  Outcome run(Coverage& coverage, Recording<M>* recording) {
    prepare(coverage, recording);
    start_all();
    first_phase();
    this->compares_ = false;
    if (is_given_up()) return {};
    if (recording_ != nullptr) recording_->healthy_from = recording_->events.size();
    if (config_.liars.empty() && !space_.is_synchronous()) faulty_steps_ = step_;
    inspect_all();
    if (broken().empty()) healthy_phase();
    inspect_all();
    return is_given_up() ? Outcome{} : judge();
  }

  void inspect_all() {
    for (std::uint32_t id = 0; id < locals_.size() && !watch_.is_idle() && !is_given_up(); ++id)
      watch_.inspect(ProcessId{id}, locals_, correct_);
  }

  bool is_given_up() { return cutoff_ != nullptr && cutoff_->has_passed(); }

  PropertySet broken() const { return PropertySet{monitor_.broken().bits & judged_.bits}; }

  void prepare(Coverage& coverage, Recording<M>* recording) {
    const bool restarts_are_faults = !space_.durable;
    for (const Crashing& crash : mix_.schedule.crashes)
      if (!crash.after_power_loss && (crash.restart_step == 0 || restarts_are_faults)) write_off(crash, mix_.plan);
    tally_ = {};
    count_mix(mix_, lineage_.size() > 1, tally_);
    this->reset(coverage, recording);
    stages_.reset(mix_.schedule.crashes);
    ambushes_.reset(mix_.schedule.ambushes);
    is_unfinished_ = had_work_ = false;
    next_work_check_ = 0;
    stall_ = {};
  }

  // Everybody starts, in drawn order.
  void start_all() {
    order_.resize(locals_.size());
    for (std::uint32_t id = 0; id < order_.size(); ++id) order_[id] = id;
    for (std::size_t left = order_.size(); left > 1; --left)
      std::swap(order_[left - 1], order_[static_cast<std::size_t>(rng_.below(left))]);
    for (std::size_t at = 0; at < order_.size() && !is_given_up(); ++at)
      start(ProcessId{order_[at]}, world::EventKind::kStart);
  }

  void follow_lineage() {
    if (segment_ + 1 >= lineage_.size() || step_ < lineage_[segment_ + 1].from_step) return;
    rng_ = Rng::stream(seed_, lineage_[++segment_].stream);
    if (this->compares_ && rng_.below(4) != 0) take_turn();
  }

  void take_turn() {
    const std::uint32_t restarts = space_.durable ? space_.options.restarts : 0;
    draw_turn(rng_, space_, step_, restarts - std::min(restarts, this->crashes_), mix_.schedule);
    queue_.turn(step_, rng_);
    stages_.call_off();
    ambushes_.reset(mix_.schedule.ambushes);
  }

  void first_phase() {
    while (step_ < mix_.schedule.steps && broken().empty() && !is_given_up() && !is_done()) {
      follow_lineage();
      if (is_stalled()) skip_ahead();
      if (last_step_.self.value < config_.n)
        if (const Ambush* ambush = ambushes_.triggered_by(std::exchange(last_step_.reached, {}))) strike(*ambush);
      if (!mix_.schedule.crashes.empty()) crash_and_restart();
      if (!armed_.empty() && fires_timer()) continue;
      if (queue_.empty()) {
        if (armed_.empty()) return;
        end_scene();
        fire(armed_.earliest());
        continue;
      }
      bool duplicated = false;
      const Flight flight = queue_.take(step_, rng_, duplicated);
      coverage_->duplicated += duplicated ? 1U : 0U;
      deliver(flight, payloads_[flight.payload]);
    }
  }

  // After that, timers would only repeat themselves.
  bool is_done() {
    constexpr std::uint32_t kCheckEvery = 32;  // steps
    if (!mix_.schedule.ends_when_done || step_ < next_work_check_) return false;
    next_work_check_ = step_ + kCheckEvery;
    const bool has_work = !monitor_.unfulfilled().empty();
    return std::exchange(had_work_, has_work) && !has_work;
  }

  // Whether every armed timer has gone off since the last look, and no correct process has changed.
  bool is_stalled() {
    if (!mix_.schedule.ends_when_done || now_ <= stall_.tick || step_ < stall_.step || armed_.empty()) return false;
    std::uint64_t states = 0;
    correct_.for_each([&](ProcessId id) {
      if (locals_[id.value].up) states = hash64(std::pair(states, hash64(locals_[id.value].state.honest)));
    });
    return std::exchange(stall_, {states, armed_.latest_due(), step_ + 4 * config_.n}).states == states;
  }

  // Retransmissions get through again, or else the schedule moves on to its later partitions and crashes.
  void skip_ahead() {
    if (this->censored_.empty()) step_ += mix_.schedule.steps / 4;
    this->censored_.clear();
  }

  void strike(const Ambush& ambush) {
    const ProcessId culprit = last_step_.self;
    const std::size_t withheld = queue_.withheld().size();
    queue_.strike(ambush, culprit, step_, rng_);
    if (space_.options.network.loss && rng_.below(4) != 0) {  // or retransmissions would undo it
      for (const Flight& flight : std::span(queue_.withheld()).subspan(withheld))
        this->censored_.push_back(this->content_key(flight.payload, flight.to));
      std::ranges::sort(this->censored_);
    }
    draw_victims(rng_, ambush, culprit, config_.n).for_each([&](ProcessId victim) {
      if (!locals_[victim.value].up || !broken().empty()) return;
      this->take_down(victim);
      this->start(victim, world::EventKind::kRestart);
    });
  }

  // Whoever else waits as long times out together with the first.
  void end_scene() {
    if (mix_.schedule.kind != ScheduleKind::kScenes) return;
    queue_.next_scene();
    now_ = std::max(now_, armed_.due(armed_.earliest()));
  }

  // A tick is as many steps as there are processes. Due timers go off, and now and then others: clocks drift.
  bool fires_timer() {
    now_ = std::max(now_, std::uint64_t{step_} / locals_.size());
    const std::size_t next = armed_.earliest();
    if (armed_.due(next) <= now_) {
      fire(next);
      return true;
    }
    if (rng_.below(1000) >= mix_.schedule.timer_permille) return false;
    fire(static_cast<std::size_t>(rng_.below(armed_.size())));
    return true;
  }

  void crash_and_restart() {
    stages_.advance(
        step_, [&](Crashing& crash) { return is_due(crash); }, [&](ProcessId who) { this->take_down(who); },
        [&](ProcessId who) { this->start(who, world::EventKind::kRestart); });
  }

  bool is_due(Crashing& crash) const {
    if (crash.after_a_step && !last_step_.is_met_by(crash, config_.n)) return false;
    const world::LocalState<M>& local = locals_[crash.process.value];
    if (!local.up) return false;
    return crash.after_power_loss ? M::has_stopped_at_write(config_, local.state) : step_ >= crash.at_step;
  }

  // A synchronous network: rounds of one tick in which all that was in flight arrives, then due timers go off. Over
  // when nothing is in flight and, where timers never end, nothing is left to be fulfilled, be it judged or not: until
  // then processes go on, and what is judged can still break.
  void healthy_phase() {
    this->censored_.clear();
    stages_.restart_all([&](ProcessId who) { this->start(who, world::EventKind::kRestart); });
    if (space_.options.network.loss) record_losses();
    queue_.heal(space_.options.network.loss);
    progress_.heal(now_);
    HealthyLimit limit(space_.healthy_steps(), now_, armed_.latest_due());
    HealthyShare share(mix_.plan);
    Standstill standstill(space_.healthy_steps());
    while (broken().empty() && !is_over(share, limit) && !is_given_up()) {
      follow_lineage();
      queue_.take_all(batch_);
      // Nothing else is in flight, so earlier messages are freed: this phase may be very long.
      this->arriving_.swap(payloads_);
      payloads_.clear();
      for (const Flight& flight : batch_) {
        if (!broken().empty() || is_given_up()) return;
        const auto& payload = this->arriving_[flight.payload];
        if (share.grants(ProcessId{flight.to}, payload.key.from)) {
          deliver(flight, payload);
        } else {
          lose(payload.key, ProcessId{flight.to});
        }
      }
      if (queue_.empty() && (armed_.empty() || monitor_.unfulfilled().empty())) return;
      now_ = queue_.empty() && !armed_.empty() ? std::max(now_ + 1, armed_.due(armed_.earliest())) : now_ + 1;
      const bool is_answered = progress_.end_round(share.steps(), now_);
      limit.end_round(share.steps(), now_, is_answered);
      if (recording_ != nullptr) standstill.end_round(recording_->events.size(), is_answered, monitor_.unfulfilled());
      if (limit.has_lasted(share.steps()) && monitor_.unfulfilled().empty()) break;
      if (standing() == ClientProgress::Standing::kOneStarves) break;
      if (space_.options.ends_when_served && standing() == ClientProgress::Standing::kAllServed) break;
      fire_due(share, limit);
    }
    is_unfinished_ = broken().empty();
    tally_.unfinished_runs = is_unfinished_ ? 1U : 0U;
    if (recording_ == nullptr) return;
    const std::size_t events = recording_->events.size();
    recording_->surplus = events - standstill.kept(events, monitor_.unfulfilled());
  }

  ClientProgress::Standing standing() const { return progress_.standing(space_.healthy_steps()); }
  PropertySet open() const { return PropertySet{monitor_.unfulfilled().bits & judged_.bits}; }

  bool is_over(const HealthyShare& share, HealthyLimit& limit) {
    if (!limit.over(share.steps(), now_)) return false;
    const bool is_stalled = !open().empty() && !progress_.is_advancing(space_.healthy_steps());
    return !is_stalled || !limit.extend(share.steps(), now_, armed_.dues());
  }

  void fire_due(HealthyShare& share, const HealthyLimit& limit) {
    while (!armed_.empty() && !limit.over(share.steps(), now_) && broken().empty() && !is_given_up()) {
      const std::size_t next = armed_.earliest();
      if (armed_.due(next) > now_) return;
      if (share.grants(armed_.process(next), std::nullopt)) {
        fire(next);
      } else {
        armed_.take(next);
      }
    }
  }

  void record_losses() {
    if (recording_ == nullptr) return;
    for (const Flight& flight : queue_.withheld())
      recording_->losses.push_back({payloads_[flight.payload].key, ProcessId{flight.to}});
  }

  Outcome judge() {
    Outcome outcome{broken() | watch_.broken(), {}, monitor_.witnessed()};
    // A workload that is still being served was too long for the run, which is no violation.
    const bool is_under_way = is_unfinished_ && progress_.is_advancing(space_.healthy_steps());
    if (outcome.broken.empty() && !is_under_way) outcome.unfulfilled = open();
    look_around();
    count_run(*coverage_);
    count_runs(outcome.witnessed, coverage_->witnessed);
    count_runs(outcome.violated(), coverage_->violations);
    return outcome;
  }

  PropertySet judged_;
  Coverage tally_;  // what this run adds to the counts of runs, unless it is given up
  std::vector<Flight> batch_;
  std::vector<std::uint32_t> order_;
  CrashStages stages_;
  Ambushes ambushes_;
  bool is_unfinished_ = false;
  bool had_work_ = false;
  std::uint32_t next_work_check_ = 0;
  struct {
    std::uint64_t states = 0;  // their hash at the last look
    std::uint64_t tick = 0;    // the next look is after this tick and step
    std::uint32_t step = 0;
  } stall_;
  std::uint64_t seed_ = 0;
  Lineage lineage_;
  std::size_t segment_ = 0;  // of the lineage, from which is drawn
};

}  // namespace parley::faults
