// One seeded run of an instance: the calendar decides what happens at which tick, the stepper what it does.
//
// Order within a tick, fixed so that a seed determines the run: crashes and restarts in order of the list; joins; the
// crashes and restarts of churn in order of processes; deliveries (by receiver, then by order of sending, when the
// network is uniform; in order of sending otherwise, unless reordered); alarms in the order in which they were set.
// What is sent in a tick arrives in a later one. Where work takes time, these ticks are parts of the protocol's ticks
// (time_scale.hpp).
//
// Cost: a broadcast over a uniform network is one entry, whatever n; its deliveries are a loop over receivers with the
// receiver's state at hand. No step allocates once the buffers have grown.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "net/sim/alarm_clock.hpp"
#include "net/sim/attendance.hpp"
#include "net/sim/backlog.hpp"
#include "net/sim/driver.hpp"
#include "net/sim/operation_clock.hpp"
#include "net/sim/options.hpp"
#include "net/sim/processors.hpp"
#include "net/sim/queue.hpp"
#include "net/sim/run_result.hpp"
#include "net/sim/step_watch.hpp"
#include "net/sim/transit.hpp"
#include "net/sim/trusting_watch.hpp"
#include "protocols/core/coin_source.hpp"

namespace parley::sim {

template <Process P>
class Simulation {
 public:
  // `config` must outlive the simulation.
  Simulation(const typename P::Config& config, const Options& options)
      : scale_(options),
        options_(scale_.convert(options)),
        may_hold_(!options.pauses.empty() || options.takes_time()),
        stepper_(config),
        n_(config.n),
        monitor_(initial_monitor<P>(config, options.correct)),
        locals_(world::all_unstarted<P>(config)),
        alarms_(kHasTimers ? process_count(config) : 0, queue_),
        network_rng_(Rng::stream(options.seed, 0)),
        choice_rng_(Rng::stream(options.seed, 1)),
        coins_{options.seed},
        choices_(choice_rng_, this, &coins_),
        transit_(options_, n_, process_count(config), queue_, network_rng_, counters_),
        attendance_(options_, Rng::stream(options.seed, 2)),
        is_warm_(options.warm_up_ticks == 0),
        watch_(config, options_),
        trusting_(config, options_, scale_) {
    if (options.takes_time() && scale_.is_fine())
      stepper_.set_signing_key(processors_.emplace(options_, n_, locals_.size()).key());
    if (options.network.receive_cap) backlog_.emplace(*options.network.receive_cap);
    ProcessSet crashing;
    for (const Crash& crash : options.crashes) crashing.insert(crash.process);
    operations_.ignore_faulty(options.correct, crashing);
  }

  Simulation(const Simulation&) = delete;
  Simulation& operator=(const Simulation&) = delete;

  RunResult run() {
    start_all();
    Ending ending = Ending::kQuiet;
    while (!ended(ending)) {
      const std::uint64_t tick = next_tick();
      if (tick == Queue::kNever || tick > options_.max_ticks)
        return result(is_quiet() ? Ending::kQuiet : Ending::kTime);
      run_tick(tick);
    }
    return result(ending);
  }

  // Until the driver is done. REQUIRES: the options have `processing`.
  RunResult run(Driver<P>& driver) {
    driver_ = &driver;
    driver_due_ = 1;
    return run();
  }

  // For the driver: fires a timer that it holds, with these choices.
  void fire_held(ProcessId self, const TimerType<P>& timer, std::vector<std::uint64_t> tape) {
    Choices drawn = std::exchange(choices_, Choices::lenient(std::move(tape)));
    choices_.set_clock(this, [](const void* run) { return static_cast<const Simulation*>(run)->now(); });
    fire(self, timer);
    choices_ = std::move(drawn);
  }
  // For the driver: a request is a message from a process to itself, as on a real node. REQUIRES: it is up.
  void submit(ProcessId self, const typename P::Message& request) {
    if (is_watched()) begin({world::EventKind::kInject, self, {self, 0}, request, {}, {}});
    auto& effects = stepper_.deliver(self, locals_[self.value], self, request, choices_);
    finish_step(world::EventKind::kInject, self, {self, 0}, effects, nullptr);
  }
  void inject(const Agenda::Plan& plan) { come_or_go(plan); }
  std::uint64_t awake_at(ProcessId self) const { return options_.awake_at(self, queue_.now()); }
  const Processors& processors() const { return *processors_; }
  std::uint64_t bytes_sent(ProcessId from) const { return transit_.bytes_sent(from); }
  std::uint64_t steps() const { return counters_.steps; }
  // What a handler's clock reads.
  std::uint64_t now() const { return scale_.whole_ticks(queue_.now()); }

  // In place of the result of a run that a handler's failure has ended.
  RunResult failed(const std::string& what) {
    watch_.note_failure(now(), choices_, what);
    const Counters counters = scale_.in_ticks(counters_);
    return {.ending = Ending::kStopped, .counters = counters, .trace = watch_.take_trace(), .failure = what};
  }
  const std::uint32_t& progress() const { return progress_; }
  const world::LocalState<P>& local(ProcessId id) const { return locals_[id.value]; }
  const typename P::Problem& monitor() const { return monitor_; }

 private:
  using Message = typename P::Message;
  using Timer = TimerType<P>;
  static constexpr bool kHasTimers = !std::is_same_v<Timer, NoTimer>;
  PayloadPool<Message>& pool() { return transit_.pool(); }

  void start_all() {
    for (std::uint32_t id = 0; id < locals_.size() && !is_stopped_at(id); ++id)
      if (attendance_.begins(ProcessId{id})) start(ProcessId{id}, world::EventKind::kStart);
  }

  bool ended(Ending& ending) {
    if ((monitor_.broken().bits & options_.judged.bits) != 0) return ending = Ending::kViolation, true;
    if (options_.is_stopped() || watch_.is_full()) return ending = Ending::kStopped, true;
    if (driver_ != nullptr) return ending = Ending::kFulfilled, driver_->is_done();
    const ProtocolFacts& facts = facts_of<P>(stepper_.config());
    if (!facts.has_timers || !attendance_.settled() || !fulfilled(monitor_, facts.properties)) return false;
    if (queue_.now() < options_.min_ticks) return false;
    // As a real run does, one that is fulfilled before a planned partition or pause lasts until that is over.
    plan_end_ = std::max(plan_end_, options_.end_of_faults_after(queue_.now()));
    if (queue_.now() < plan_end_) return false;
    return ending = Ending::kFulfilled, !tested_.empty();  // "if one delivers, all do" is fulfilled before it begins
  }

  // The queue may still hold alarms of timers that were cancelled.
  bool is_quiet() const { return transit_.is_empty() && attendance_.is_over() && !alarms_.any_armed(); }

  // In loops within a tick, of which one may take minutes, the flag is looked at now and then.
  bool is_stopped_at(std::size_t turn) const { return turn % 256 == 0 && options_.is_stopped(); }

  std::uint64_t next_tick() {
    std::uint64_t tick = std::min(queue_.next_tick(), driver_due_);
    if (backlog_ && !backlog_->empty()) tick = std::min(tick, scale_.next_whole_tick(queue_.now()));
    tick = attendance_.next_tick(tick, queue_.now());
    return tick == Queue::kNever ? attendance_.end_churn(queue_.now()) : tick;
  }

  void run_tick(std::uint64_t tick) {
    if (!is_warm_ && tick >= options_.warm_up_ticks) {
      is_warm_ = true;
      warm_up_ = counters_;
      operations_.end_warm_up();
    }
    if (trusting_.is_open()) trusting_.reach(tick, locals_);
    queue_.take(tick, slot_);
    const std::uint64_t events = counters_.steps + counters_.lost;
    while (const auto plan = attendance_.take(tick)) come_or_go(*plan);
    if (options_.network.reordering > 0) transit_.reorder(slot_.deliveries);
    if (backlog_ && scale_.remainder(tick) == 0) admit();
    if (driver_ != nullptr && driver_due_ <= tick) driver_->wake(tick);
    deliver_slot();
    if constexpr (kHasTimers)
      alarms_.go_off(slot_.alarms, [this](ProcessId self, const Timer& timer) {
        if (!processors_ || !processors_->crashes_first(self, queue_.now())) fire(self, timer);
      });
    slot_.clear();
    if (driver_ != nullptr) driver_due_ = std::max(driver_->act(tick), tick + 1);
    if (counters_.steps + counters_.lost > events) counters_.ticks = tick;
  }

  void admit() {
    over_cap_.clear();
    const auto link = [this](const Delivery& due) { return link_key(pool()[due.payload].key.from, ProcessId{due.to}); };
    backlog_->admit(slot_.deliveries, link, over_cap_, options_.paused_at(queue_.now()));
    counters_.lost += over_cap_.size();
    for (const Delivery& delivery : over_cap_) pool().release(delivery.payload);
  }

  void deliver_slot() {
    if (slot_.broadcasts.empty()) {
      for (std::size_t at = 0; at < slot_.deliveries.size() && !is_stopped_at(at); ++at)
        deliver_one(slot_.deliveries[at]);
      return;
    }
    if (transit_.is_uniform() && !slot_.deliveries.empty()) {
      deliver_merged();
    } else {
      for (std::uint32_t to = 0; to < n_ && !is_stopped_at(to); ++to)
        for (const std::uint32_t payload : slot_.broadcasts) deliver_payload(ProcessId{to}, pool()[payload]);
    }
    for (const std::uint32_t payload : slot_.broadcasts) pool().release(payload);
  }

  // Broadcasts and messages to single receivers due at the same tick: by receiver, each in order of sending.
  void deliver_merged() {
    const auto key = [this](const Delivery& due) { return std::pair(due.to, pool()[due.payload].order); };
    std::sort(slot_.deliveries.begin(), slot_.deliveries.end(),  // std::stable_sort would allocate
              [&key](const Delivery& a, const Delivery& b) { return key(a) < key(b); });
    std::size_t at = 0;
    for (std::uint32_t to = 0; to < locals_.size() && !is_stopped_at(to); ++to) {
      for (const std::uint32_t broadcast : slot_.broadcasts) {
        const std::uint64_t order = pool()[broadcast].order;
        while (at < slot_.deliveries.size() && slot_.deliveries[at].to == to &&
               pool()[slot_.deliveries[at].payload].order < order)
          deliver_one(slot_.deliveries[at++]);
        if (to < n_) deliver_payload(ProcessId{to}, pool()[broadcast]);
      }
      while (at < slot_.deliveries.size() && slot_.deliveries[at].to == to) deliver_one(slot_.deliveries[at++]);
    }
  }

  void deliver_one(const Delivery& delivery) {
    deliver_to(ProcessId{delivery.to}, pool()[delivery.payload]);
    pool().release(delivery.payload);
  }

  using Payload = typename PayloadPool<Message>::Payload;
  void deliver_payload(ProcessId to, const Payload& payload) {
    if (payload.key.from != to) deliver_to(to, payload);
  }

  void deliver_to(ProcessId to, const Payload& payload) {
    world::LocalState<P>& local = locals_[to.value];
    if (!local.up || (processors_ && (payload.is_unsent || processors_->crashes_first(to, queue_.now())))) {
      ++counters_.lost;
      return;
    }
    ++counters_.delivered;
    if (is_watched()) begin({world::EventKind::kDeliver, to, payload.key, payload.message, {}, {}});
    stepper_.deliver(to, local, payload.key.from, payload.message, choices_, [&](auto& effects) {
      finish_step(world::EventKind::kDeliver, to, payload.key, effects, &payload.message);
    });
  }

  void start(ProcessId self, world::EventKind kind) {
    if (is_watched()) begin({kind, self, {}, {}, {}, {}});
    finish_step(kind, self, {}, stepper_.start(self, locals_[self.value], choices_), nullptr);
  }

  void fire(ProcessId self, const Timer& timer) {
    ++counters_.alarms;
    if (is_watched()) begin({world::EventKind::kTimer, self, {}, {}, timer, {}});
    finish_step(world::EventKind::kTimer, self, {}, stepper_.fire(self, locals_[self.value], timer, choices_), nullptr);
  }

  void come_or_go(const Agenda::Plan& plan) {
    world::LocalState<P>& local = locals_[plan.process.value];
    if (local.up != (plan.kind == Agenda::Kind::kCrash)) return;
    if (options_.processing) transit_.set_down(plan.process, local.up);
    if (plan.kind == Agenda::Kind::kJoin) return start(plan.process, world::EventKind::kStart);
    if (plan.kind == Agenda::Kind::kRestart) return start(plan.process, world::EventKind::kRestart);
    if (is_watched()) begin({world::EventKind::kCrash, plan.process, {}, {}, {}, {}});
    world::Stepper<P>::crash(local);
    operations_.note_crash(plan.process, queue_.now());
    if (driver_ != nullptr) driver_->see_crash(plan.process, queue_.now());
    if constexpr (kHasTimers) alarms_.cancel_all(plan.process);
    finish_step(world::EventKind::kCrash, plan.process, {}, no_effects_, nullptr);
    if (processors_ && processors_->abandon_work(plan.process, queue_.now())) transit_.drop_unsent(plan.process);
  }

  bool is_watched() const { return __builtin_expect(watch_.is_due(counters_.steps), false); }
  void begin(const world::Event<P>& event) {
    watch_.before(counters_.steps, event, locals_[event.process.value]);
    trusting_.before(counters_.steps, event, locals_);
  }

  // The one step boundary: trace, hash, then the effects in order.
  template <class Q>
  void finish_step(world::EventKind kind, ProcessId self, world::MessageKey key, Effects<Q>& effects,
                   const Message* message) {
    if (is_watched()) watch_.after(counters_.steps, now(), choices_, locals_, effects, transit_.next_sequence(self));
    watch_.note_sent(self, locals_[self.value], effects);
    if (trusting_.is_open()) trusting_.after(counters_.steps, self, choices_, locals_, effects);
    progress_ = static_cast<std::uint32_t>(++counters_.steps);
    step_hash_ = hash_detail::mix(step_hash_, (queue_.now() << 8) ^ static_cast<std::uint64_t>(kind),
                                  0xa0761d6478bd642f ^ self.value);
    step_hash_ = hash_detail::mix(step_hash_, (std::uint64_t{key.from.value} << 32) | key.sequence, 0xe7037ed1a0b428db);
    if (may_hold_) {
      const std::uint64_t awake = options_.awake_at(self, queue_.now());  // later only for one that starts paused
      times_ =
          processors_ ? processors_->take_step(self, awake, message, key, effects) : StepTimes{awake, awake, awake};
      transit_.hold_until(times_.before_record);
    }
    for (Effect<Q>& effect : effects) release<Q>(self, effect);
  }

  // Takes the messages out of the effect.
  template <class Q>
  void release(ProcessId self, Effect<Q>& effect) {
    if (auto* broadcast = std::get_if<Broadcast<Q>>(&effect)) {
      transit_.send_all(self, std::move(broadcast->message));
    } else if (auto* send = std::get_if<Send<Q>>(&effect)) {
      transit_.send(self, send->to, std::move(send->message));
    } else if (auto* multicast = std::get_if<Multicast<Q>>(&effect)) {
      transit_.send(self, multicast->to, std::move(multicast->message));
    } else if (const auto* emit = std::get_if<Emit<Q>>(&effect)) {
      if (processors_) transit_.keep_sent(self);
      if (options_.correct.contains(self)) observe(self, emit->output);
      if (driver_ == nullptr) return time_operation(self, emit->output);
      driver_->hear(self, emit->output, transit_.leaving_at());  // an answer counts even if its process crashes later
    } else if (std::holds_alternative<Persist<Q>>(effect)) {
      if (may_hold_) transit_.note_write(self, times_.after_record);
    } else if constexpr (kHasTimers) {
      if (const auto* set = std::get_if<SetTimer<Q>>(&effect)) {
        arm(self, world::timer_of<P>(set->timer), set->after);
      } else if (const auto* cancel = std::get_if<CancelTimer<Q>>(&effect)) {
        alarms_.cancel(self, world::timer_of<P>(cancel->timer));
      }
    }
  }

  void observe(ProcessId self, const typename P::Output& output) {
    observe_output(monitor_, self, output, tested_);
    ++counters_.outputs;
  }

  void time_operation(ProcessId self, const typename P::Output& output) {
    if (const auto time = operations_.observe<typename P::Problem>(self, output, transit_.leaving_at(), rule_)) {
      ++counters_.operations;
      counters_.operation_ticks += scale_.whole_ticks(*time);
      counters_.operation_parts += scale_.remainder(*time);
    }
  }

  void arm(ProcessId self, const Timer& timer, TickRange after) {
    if (scale_.is_fine() && driver_ != nullptr && driver_->holds(self, timer)) return;
    const std::uint64_t from = may_hold_ ? times_.worked : queue_.now();
    alarms_.set(self, timer, options_.awake_at(self, from + draw_ticks(scale_.delay_of(after), network_rng_)));
  }

  RunResult result(Ending ending) {
    RunResult result{.ending = ending, .witnessed = witnessed_in(monitor_), .unfulfilled = unfulfilled_in(monitor_)};
    result.broken_before_crash = trusting_.reach(kNoLimit, locals_);
    result.departed = attendance_.departed();
    result.tested = tested_ | trusting_.tested(facts_of<P>(stepper_.config()).properties);
    if (ending == Ending::kTime) counters_.ticks = options_.max_ticks;
    result.counters = scale_.in_ticks(counters_);
    result.warm_up = is_warm_ ? warm_up_ : counters_;
    result.warm_up.ticks = std::min(options_.warm_up_ticks, counters_.ticks);
    result.warm_up = scale_.in_ticks(result.warm_up);
    if constexpr (requires { monitor_.measures(); })
      for (const auto& [name, value] : monitor_.measures()) result.measures.emplace_back(name, value);
    if (is_warm_ && !operations_.latencies().empty())
      result.measures.emplace_back(
          "latency_p50", static_cast<double>(operations_.quantile(0.5)) / static_cast<double>(scale_.time_of(1)));
    result.broken = monitor_.broken() | watch_.finish(locals_, result);
    result.trace = watch_.take_trace();
    if (ending == Ending::kStopped) return result;  // the hashes are those of whole runs
    result.state_hash = hash128(monitor_);
    for (const world::LocalState<P>& local : locals_)
      result.state_hash = combine(combine(result.state_hash, hash128(local.state)), hash128(local.durable));
    result.trace_hash = combine({step_hash_, counters_.steps}, result.state_hash);
    result.next_draw = network_rng_.next();
    return result;
  }

  TimeScale scale_;
  Options options_;  // in that unit
  bool may_hold_;    // effects of a step may leave later than it is taken
  world::Stepper<P> stepper_;
  std::uint32_t n_;
  typename P::Problem monitor_;
  PropertySet tested_;
  std::vector<world::LocalState<P>> locals_;
  Queue queue_;
  AlarmClock<Timer> alarms_;
  Rng network_rng_;
  Rng choice_rng_;
  CoinSource coins_;
  Choices choices_;
  Counters counters_;  // `ticks` is in the unit of scale_ until the end
  Transit<Message> transit_;
  Slot slot_;  // of this tick
  Attendance attendance_;
  std::uint64_t plan_end_ = 0;
  std::optional<Processors> processors_;
  StepTimes times_;  // of this step, if may_hold_
  Driver<P>* driver_ = nullptr;
  std::uint64_t driver_due_ = Queue::kNever;
  std::optional<Backlog> backlog_;
  std::vector<Delivery> over_cap_;
  OperationClock operations_;
  problems::OperationRule rule_ = problems::operation_rule<P>(stepper_.config());
  Effects<P> no_effects_;
  Counters warm_up_;
  bool is_warm_;
  std::uint64_t step_hash_ = hash_detail::kSeedLow;
  std::uint32_t progress_ = 0;
  StepWatch<P> watch_;
  TrustingWatch<P> trusting_;
};

}  // namespace parley::sim
