// The processes, messages in flight and timers of a campaign's run, and its single steps. run.hpp chooses the steps.
#pragma once

#include <bit>
#include <cstdint>
#include <vector>

#include "checker/campaign/armed.hpp"
#include "checker/campaign/campaign_core.hpp"
#include "checker/campaign/crash_stages.hpp"
#include "checker/campaign/progress.hpp"
#include "checker/campaign/recording.hpp"
#include "checker/campaign/twins_scenarios.hpp"
#include "faults/mixed.hpp"
#include "net/world/invariant_watch.hpp"
#include "protocols/core/outline.hpp"

namespace parley::faults {

template <Process P>
class CampaignRun;

template <Process P>
class RunSteps : public Runner {
 public:
  using M = Mixed<P>;

  const Mix& mix() const { return mix_; }
  const ProcessSet& correct() const { return correct_; }
  const typename P::Problem& monitor() const { return monitor_; }
  const world::LocalState<M>& local(ProcessId id) const { return locals_[id.value]; }
  bool is_in_a_liars_step() const override { return config_.liars.contains(stepping_); }

  // Completes the last recorded event, also if its handler has failed.
  void record_choices() {
    const Choices& choices = mix_.schedule.twin == stepping_ ? dealt_ : choices_;
    recording_->events.back().choices = choices.taken();
    recording_->events.back().choices.resize(choices.used());
  }

 private:
  friend class CampaignRun<P>;

  struct Payload {
    typename P::Message message = {};
    world::MessageKey key = {};
  };

  // In steps, a power of two; more often costs more than it tells. A look reads n states of about n entries each.
  static std::uint64_t look_period(std::uint64_t n) { return std::bit_ceil(std::max<std::uint64_t>(16, n * n / 4)); }

  RunSteps(const SwarmSpace& space, const typename P::Config& config, PropertySet judged)
      : space_(space),
        config_(config),
        stepper_(config_),
        watch_(config_, judged),
        choices_(rng_),
        locals_(world::all_unstarted<M>(config_)),
        sent_(process_count(config)) {}

  // Everybody is down, with nothing durable, under the faults of `mix_`.
  void reset(Coverage& coverage, Recording<M>* recording) {
    config_.set_plan(mix_.plan);
    correct_ = M::correct(config_);
    monitor_ = M::problem(config_, correct_);
    coverage_ = &coverage;
    recording_ = recording;
    queue_.reset(mix_.schedule);
    payloads_.clear();
    censored_.clear();
    armed_.clear();
    std::fill(sent_.begin(), sent_.end(), 0U);
    for (world::LocalState<M>& local : locals_) {
      reset_value(local.durable);
      local.up = false;
    }
    watch_.reset();
    progress_.reset(mix_.plan, process_count(config_));
    events_of_kind_.assign(space_.kinds.size() + 1, 0);
    step_ = faulty_steps_ = 0;
    now_ = 0;
    news_.clear();
    sightings_.clear();
    compares_ = space_.takes_turns();
    if (compares_) contrasts_.reset(config_.n);
    crashes_ = 0;
    inspects_ = false;
  }

  // An invariant costs many times a step. So the k-th event of a kind is inspected with a chance of about 1/k, and at
  // least 1/32: rare kinds always are.
  void choose_inspection(ProcessId self, std::size_t kind) {
    if (watch_.is_idle()) return;
    const std::uint32_t period = std::min(std::bit_floor(++events_of_kind_[kind]), 32U);
    inspects_ = (((mix_.schedule.salt + step_) * hash_detail::kSeedLow >> 32) & (period - 1)) == 0;
    if (inspects_) watch_.before(locals_[self.value]);
  }

  // The outlines of all processes together, whoever is in which.
  void look_around() {
    if (guide_ == nullptr) return;
    std::uint64_t sum = 0;
    for (const world::LocalState<M>& local : locals_)
      if (local.up) sum += outline(local.state.honest);
    if (!guide_->knows(sum) && std::find(news_.begin(), news_.end(), sum) == news_.end()) news_.push_back(sum);
  }

  // After steps that bind a server: those that output or persist, or send if nothing is durable.
  template <class Q>
  void compare(ProcessId self, const Effects<Q>& effects) {
    const auto binds = [&](const Effect<Q>& effect) {
      if (std::holds_alternative<Emit<Q>>(effect) || std::holds_alternative<Persist<Q>>(effect)) return true;
      return !space_.durable && !std::holds_alternative<SetTimer<Q>>(effect) &&
             !std::holds_alternative<CancelTimer<Q>>(effect);
    };
    if (self.value >= config_.n || config_.liars.contains(self) || std::ranges::none_of(effects, binds)) return;
    const world::LocalState<M>& local = locals_[self.value];
    contrasts_.look(self, reflect::const_ref(local.state.honest), reflect::const_ref(local.durable), step_, sightings_);
  }

  void start(ProcessId self, world::EventKind kind) {
    if (kind == world::EventKind::kRestart) ++coverage_->restarts;
    Choices& choices = choices_of(self);
    if (recording_ != nullptr) recording_->events.push_back({kind, self, {}, {}, {}, {}});
    inspects_ = kind == world::EventKind::kRestart;
    carry_out(self, stepper_.start(self, locals_[self.value], choices));
    last_step_ = {};  // who has just come back does not fall again for that
  }

  void deliver(const Flight& flight, const Payload& payload) {
    const ProcessId to{flight.to};
    world::LocalState<M>& local = locals_[flight.to];
    if (!local.up) {
      ++step_;
      lose(payload.key, to);
      return;
    }
    ++coverage_->deliveries;
    last_step_.kind = flight.kind;
    ++coverage_->delivered_kinds[flight.kind];
    Choices& choices = choices_of(to);
    if (recording_ != nullptr) recording_->events.push_back({world::EventKind::kDeliver, to, payload.key, {}, {}, {}});
    choose_inspection(to, flight.kind);
    stepper_.deliver(to, local, payload.key.from, payload.message, choices,
                     [&](auto& effects) { this->carry_out(to, effects); });
  }

  void fire(std::size_t index) {
    const auto armed = armed_.take(index);
    ++coverage_->timers;
    last_step_.kind.reset();
    Choices& choices = choices_of(armed.process);
    if (recording_ != nullptr)
      recording_->events.push_back({world::EventKind::kTimer, armed.process, {}, {}, armed.timer, {}});
    choose_inspection(armed.process, space_.kinds.size());
    carry_out(armed.process, stepper_.fire(armed.process, locals_[armed.process.value], armed.timer, choices));
  }

  void lose(world::MessageKey key, ProcessId to) {
    if (recording_ != nullptr) recording_->losses.push_back({key, to});
  }

  void take_down(ProcessId self) {
    ++coverage_->crashes;
    ++crashes_;
    world::Stepper<M>::crash(locals_[self.value]);
    armed_.disarm_all(self);
    if (recording_ != nullptr) recording_->events.push_back({world::EventKind::kCrash, self, {}, {}, {}, {}});
  }

  // Drawn; but a twin of a scenario is told whom each of its copies has to do with.
  Choices& choices_of(ProcessId self) {
    stepping_ = self;
    if (mix_.schedule.twin != self) return choices_;
    dealt_ = Choices::lenient(deal_of(mix_.schedule, queue_.scene(), space_.n));
    return dealt_;
  }

  // Takes the messages out of the effects.
  template <class Q>
  void carry_out(ProcessId self, Effects<Q>& effects) {
    if (recording_ != nullptr) record_choices();
    if (std::exchange(inspects_, false)) watch_.inspect(self, locals_, correct_);
    ++coverage_->steps;
    coverage_->byzantine_steps += config_.liars.contains(self) ? 1U : 0U;
    last_step_ = {self, last_step_.kind, false, {}};
    if ((++step_ & (look_period_ - 1)) == 0) look_around();
    if (compares_) compare(self, effects);
    for (Effect<Q>& effect : effects) {
      if (auto* broadcast = std::get_if<Broadcast<Q>>(&effect)) {
        const std::uint32_t payload = store(self, std::move(broadcast->message));
        for (std::uint32_t to = 0; to < config_.n; ++to)
          if (to != self.value) put_in_flight(payload, self, to);
      } else if (auto* send = std::get_if<Send<Q>>(&effect)) {
        put_in_flight(store(self, std::move(send->message)), self, send->to.value);
      } else if (auto* multicast = std::get_if<Multicast<Q>>(&effect)) {
        const std::uint32_t payload = store(self, std::move(multicast->message));
        multicast->to.for_each([&](ProcessId to) { put_in_flight(payload, self, to.value); });
      } else if (const auto* emit = std::get_if<Emit<Q>>(&effect)) {
        last_step_.reached.output |= Milestones::bit_of(kind_index(emit->output));
        if (!correct_.contains(self)) continue;
        monitor_.observe(self, emit->output);
        progress_.observe<typename P::Problem>(self, emit->output);
      } else if (const auto* set = std::get_if<SetTimer<Q>>(&effect)) {
        arm(self, world::timer_of<M>(set->timer), set->after);
      } else if (const auto* cancel = std::get_if<CancelTimer<Q>>(&effect)) {
        armed_.disarm(self, world::timer_of<M>(cancel->timer));
      }
    }
  }

  void arm(ProcessId self, const typename M::Timer& timer, TickRange after) {
    progress_.note_timer(after);
    const std::uint64_t least = after.least.count;
    const std::uint64_t wait = least + rng_.below(after.most.count - least + 1);
    armed_.arm(self, timer, now_ + mix_.schedule.ticks_of(self, wait));
  }

  std::uint32_t store(ProcessId self, typename P::Message&& message) {
    payloads_.push_back({std::move(message), {self, sent_[self.value]++}});
    return static_cast<std::uint32_t>(payloads_.size() - 1);
  }

  // Equal for a message and its retransmissions.
  std::uint64_t content_key(std::uint32_t payload, std::uint32_t to) const {
    return hash64(std::pair(hash64(payloads_[payload].message), std::pair(payloads_[payload].key.from.value, to)));
  }

  void put_in_flight(std::uint32_t payload, ProcessId from, std::uint32_t to) {
    last_step_.has_told = true;
    if (to >= locals_.size()) return;
    const auto kind = static_cast<std::uint32_t>(kind_index(payloads_[payload].message));
    last_step_.reached.sent |= Milestones::bit_of(kind);
    if (!censored_.empty() && std::ranges::binary_search(censored_, content_key(payload, to)))
      return lose(payloads_[payload].key, ProcessId{to});
    if (queue_.add({0, payload, kind, from.value, to}, step_, rng_)) ++coverage_->withheld;
  }

  const SwarmSpace& space_;
  MixedConfig<P> config_;
  std::uint64_t look_period_ = look_period(config_.n);
  world::Stepper<M> stepper_;
  world::InvariantWatch<M> watch_;
  Rng rng_{0};
  Choices choices_;
  Choices dealt_;
  Mix mix_;
  ProcessSet correct_;
  typename P::Problem monitor_{};
  std::vector<world::LocalState<M>> locals_;
  std::vector<std::uint32_t> sent_;  // payloads sent so far, by process
  std::vector<Payload> payloads_;
  std::vector<Payload> arriving_;  // those of the present round of the healthy phase
  FlightQueue queue_;
  std::vector<std::uint64_t> censored_;  // content keys of messages that are lost whenever they are sent; ascending
  ArmedTimers<typename M::Timer> armed_;
  ClientProgress progress_;
  std::vector<std::uint32_t> events_of_kind_;  // the last kind is that of timers
  bool inspects_ = false;                      // after the present step
  Contrasts contrasts_;
  bool compares_ = false;
  std::uint32_t crashes_ = 0;  // of this run
  ProcessId stepping_ = {};
  LastStep last_step_;
  std::uint64_t now_ = 0;
  Coverage* coverage_ = nullptr;
  Recording<M>* recording_ = nullptr;
};

}  // namespace parley::faults
