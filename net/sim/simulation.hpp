// One seeded run of an instance: the calendar decides what happens at which tick, the stepper what it does.
//
// Order within a tick, fixed so that a seed determines the run: crashes and restarts in order of the list; joins; the
// crashes and restarts of churn in order of processes; deliveries (by receiver, then by order of sending, when the
// network is uniform; in order of sending otherwise, unless reordered); alarms in the order in which they were set.
// What is sent in a tick arrives in a later one.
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
#include "net/sim/links.hpp"
#include "net/sim/operation_clock.hpp"
#include "net/sim/options.hpp"
#include "net/sim/payload_pool.hpp"
#include "net/sim/processors.hpp"
#include "net/sim/queue.hpp"
#include "net/sim/run_result.hpp"
#include "net/sim/step_watch.hpp"
#include "protocols/core/coin_source.hpp"

namespace parley::sim {

template <Process P>
class Simulation {
 public:
  // `config` must outlive the simulation.
  Simulation(const typename P::Config& config, const Options& options)
      : options_(options),
        may_hold_(!options.pauses.empty() || options.takes_time()),
        uniform_(options.network.uniform() && !may_hold_),
        stepper_(config),
        n_(config.n),
        monitor_(initial_monitor<P>(config, options.correct)),
        locals_(world::all_unstarted<P>(config)),
        alarms_(kHasTimers ? process_count(config) : 0, queue_),
        sequences_(process_count(config), 0),
        network_rng_(Rng::stream(options.seed, 0)),
        choice_rng_(Rng::stream(options.seed, 1)),
        coins_{options.seed},
        choices_(choice_rng_, &queue_, &coins_),
        links_(options_.network, process_count(config), network_rng_),
        common_delay_(options.network.duplication <= 0 && options.pauses.empty() ? links_.common_delay() : 0),
        attendance_(options_, Rng::stream(options.seed, 2)),
        is_warm_(options.warm_up_ticks == 0),
        watch_(config, options_) {
    if (options.takes_time()) stepper_.set_signing_key(processors_.emplace(options, n_, locals_.size()).key());
    if (options.network.receive_cap) backlog_.emplace(*options.network.receive_cap);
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

  // In place of the result of a run that a handler's failure has ended.
  RunResult failed(const std::string& what) {
    watch_.note_failure(queue_.now(), choices_, what);
    return {.ending = Ending::kStopped, .counters = counters_, .trace = watch_.take_trace(), .failure = what};
  }
  const std::uint32_t& progress() const { return progress_; }

  const world::LocalState<P>& local(ProcessId id) const { return locals_[id.value]; }
  const typename P::Problem& monitor() const { return monitor_; }

 private:
  using Message = typename P::Message;
  using Timer = TimerType<P>;
  static constexpr bool kHasTimers = !std::is_same_v<Timer, NoTimer>;

  void start_all() {
    for (std::uint32_t id = 0; id < locals_.size() && !is_stopped_at(id); ++id)
      if (attendance_.begins(ProcessId{id})) start(ProcessId{id}, world::EventKind::kStart);
  }

  bool ended(Ending& ending) const {
    if ((monitor_.broken().bits & options_.judged.bits) != 0) return ending = Ending::kViolation, true;
    if (options_.is_stopped() || watch_.is_full()) return ending = Ending::kStopped, true;
    const ProtocolFacts& facts = facts_of<P>(stepper_.config());
    if (!facts.has_timers || !attendance_.settled() || !fulfilled(monitor_, facts.properties)) return false;
    return ending = Ending::kFulfilled, !tested_.empty();  // "if one delivers, all do" is fulfilled before it begins
  }

  // The queue may still hold alarms of timers that were cancelled.
  bool is_quiet() const { return pool_.live() == 0 && attendance_.settled() && !alarms_.any_armed(); }

  // In loops within a tick, of which one may take minutes, the flag is looked at now and then.
  bool is_stopped_at(std::size_t turn) const { return turn % 256 == 0 && options_.is_stopped(); }

  std::uint64_t next_tick() {
    const std::uint64_t tick = backlog_ && !backlog_->empty() ? queue_.now() + 1 : queue_.next_tick();
    return attendance_.next_tick(tick, queue_.now());
  }

  void run_tick(std::uint64_t tick) {
    if (!is_warm_ && tick >= options_.warm_up_ticks) {
      is_warm_ = true;
      warm_up_ = counters_;
    }
    queue_.take(tick, slot_);
    const std::uint64_t events = counters_.steps + counters_.lost;
    while (const auto plan = attendance_.take(tick)) come_or_go(*plan);
    if (options_.network.reordering > 0) links_.reorder(slot_.deliveries);
    if (backlog_) admit();
    deliver_slot();
    if constexpr (kHasTimers)
      alarms_.go_off(slot_.alarms, [this](ProcessId self, const Timer& timer) { fire(self, timer); });
    slot_.clear();
    if (counters_.steps + counters_.lost > events) counters_.ticks = tick;
  }

  void admit() {
    over_cap_.clear();
    const auto link = [this](const Delivery& due) { return link_key(pool_[due.payload].key.from, ProcessId{due.to}); };
    backlog_->admit(slot_.deliveries, link, over_cap_, options_.paused_at(queue_.now()));
    counters_.lost += over_cap_.size();
    for (const Delivery& delivery : over_cap_) pool_.release(delivery.payload);
  }

  void deliver_slot() {
    if (slot_.broadcasts.empty()) {
      for (std::size_t at = 0; at < slot_.deliveries.size() && !is_stopped_at(at); ++at)
        deliver_one(slot_.deliveries[at]);
      return;
    }
    if (uniform_ && !slot_.deliveries.empty()) {
      deliver_merged();
    } else {
      for (std::uint32_t to = 0; to < n_ && !is_stopped_at(to); ++to)
        for (const std::uint32_t payload : slot_.broadcasts) deliver_payload(ProcessId{to}, pool_[payload]);
    }
    for (const std::uint32_t payload : slot_.broadcasts) pool_.release(payload);
  }

  // Broadcasts and messages to single receivers due at the same tick: by receiver, each in order of sending.
  void deliver_merged() {
    const auto key = [this](const Delivery& due) { return std::pair(due.to, pool_[due.payload].order); };
    std::sort(slot_.deliveries.begin(), slot_.deliveries.end(),  // std::stable_sort would allocate
              [&key](const Delivery& a, const Delivery& b) { return key(a) < key(b); });
    std::size_t at = 0;
    for (std::uint32_t to = 0; to < locals_.size() && !is_stopped_at(to); ++to) {
      for (const std::uint32_t broadcast : slot_.broadcasts) {
        const std::uint64_t order = pool_[broadcast].order;
        while (at < slot_.deliveries.size() && slot_.deliveries[at].to == to &&
               pool_[slot_.deliveries[at].payload].order < order)
          deliver_one(slot_.deliveries[at++]);
        if (to < n_) deliver_payload(ProcessId{to}, pool_[broadcast]);
      }
      while (at < slot_.deliveries.size() && slot_.deliveries[at].to == to) deliver_one(slot_.deliveries[at++]);
    }
  }

  void deliver_one(const Delivery& delivery) {
    deliver_to(ProcessId{delivery.to}, pool_[delivery.payload]);
    pool_.release(delivery.payload);
  }

  using Payload = typename PayloadPool<Message>::Payload;
  void deliver_payload(ProcessId to, const Payload& payload) {
    if (payload.key.from != to) deliver_to(to, payload);
  }

  void deliver_to(ProcessId to, const Payload& payload) {
    world::LocalState<P>& local = locals_[to.value];
    if (!local.up) {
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
    if (plan.kind == Agenda::Kind::kJoin) return start(plan.process, world::EventKind::kStart);
    if (plan.kind == Agenda::Kind::kRestart) return start(plan.process, world::EventKind::kRestart);
    if (is_watched()) begin({world::EventKind::kCrash, plan.process, {}, {}, {}, {}});
    world::Stepper<P>::crash(local);
    if constexpr (kHasTimers) alarms_.cancel_all(plan.process);
    finish_step(world::EventKind::kCrash, plan.process, {}, no_effects_, nullptr);
  }

  bool is_watched() const { return __builtin_expect(watch_.is_due(counters_.steps), false); }
  void begin(const world::Event<P>& event) { watch_.before(counters_.steps, event, locals_[event.process.value]); }

  // The one step boundary: trace, hash, then the effects in order.
  template <class Q>
  void finish_step(world::EventKind kind, ProcessId self, world::MessageKey key, Effects<Q>& effects,
                   const Message* message) {
    if (is_watched()) watch_.after(counters_.steps, queue_.now(), choices_, locals_, effects, sequences_[self.value]);
    watch_.note_sent(self, locals_[self.value], effects);
    progress_ = static_cast<std::uint32_t>(++counters_.steps);
    step_hash_ = hash_detail::mix(step_hash_, (queue_.now() << 8) ^ static_cast<std::uint64_t>(kind),
                                  0xa0761d6478bd642f ^ self.value);
    step_hash_ = hash_detail::mix(step_hash_, (std::uint64_t{key.from.value} << 32) | key.sequence, 0xe7037ed1a0b428db);
    if (may_hold_) {
      const std::uint64_t awake = options_.awake_at(self, queue_.now());  // later only for one that starts paused
      held_ = awake - queue_.now() + (processors_ ? processors_->finish(self, awake, message, effects) : 0);
    }
    for (Effect<Q>& effect : effects) release<Q>(self, effect);
  }

  // Takes the messages out of the effect.
  template <class Q>
  void release(ProcessId self, Effect<Q>& effect) {
    if (auto* broadcast = std::get_if<Broadcast<Q>>(&effect)) {
      send_all(self, std::move(broadcast->message));
    } else if (auto* send = std::get_if<Send<Q>>(&effect)) {
      const std::uint32_t payload = add_payload(self, std::move(send->message));
      send_to(self, send->to, payload);
      if (pool_[payload].uses == 0) pool_.retire(payload);
    } else if (auto* multicast = std::get_if<Multicast<Q>>(&effect)) {
      const std::uint32_t payload = add_payload(self, std::move(multicast->message));
      multicast->to.for_each([&](ProcessId to) { send_to(self, to, payload); });
      if (pool_[payload].uses == 0) pool_.retire(payload);
    } else if (const auto* emit = std::get_if<Emit<Q>>(&effect)) {
      if (options_.correct.contains(self)) observe(self, emit->output);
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
    if (const auto ticks = operations_.observe<typename P::Problem>(self, output, leaving_at())) {
      ++counters_.operations;
      counters_.operation_ticks += *ticks;
    }
  }

  void arm(ProcessId self, const Timer& timer, TickRange after) {
    alarms_.set(self, timer, options_.awake_at(self, leaving_at() + draw_ticks(after, network_rng_)));
  }

  // What the step under way does is seen then.
  std::uint64_t leaving_at() const { return queue_.now() + held_; }

  std::uint32_t add_payload(ProcessId from, Message&& message) {
    links_.weigh(message);
    return pool_.add(std::move(message), {from, sequences_[from.value]++});
  }

  void send_all(ProcessId from, Message&& message) {
    const std::uint32_t payload = add_payload(from, std::move(message));
    if (uniform_) {
      pool_[payload].uses = 1;
      count_sent(n_ - (from.value < n_ ? 1 : 0));
      queue_.add_broadcast(payload);
      return;
    }
    if (common_delay_ != 0) return send_together(from, payload);
    const Neighbours receivers = options_.network.topology.neighbours(from, n_);
    for (std::uint32_t index = 0; index < receivers.size(); ++index) send_to(from, receivers[index], payload);
    std::uint64_t reached = receivers.size();
    if (!options_.network.changes.empty()) {
      links_.added(from, queue_.now(), added_);
      for (const ProcessId to : added_) send_to(from, to, payload);
      reached += added_.size();
    }
    const std::uint64_t others = n_ - (from.value < n_ ? 1 : 0);
    count_sent(others - reached);
    counters_.unlinked += others - reached;
    if (pool_[payload].uses == 0) pool_.retire(payload);
  }

  // To everybody else, when every message takes as long as any other.
  void send_together(ProcessId from, std::uint32_t payload) {
    const std::uint32_t receivers = n_ - (from.value < n_ ? 1 : 0);
    count_sent(receivers);
    pool_[payload].uses = receivers;
    if (receivers == 0) return pool_.retire(payload);
    queue_.add_to_all(leaving_at() + common_delay_, payload, from, n_);
  }

  // Of the payload that was added last.
  void count_sent(std::uint64_t receivers) {
    counters_.sent += receivers;
    counters_.bytes += receivers * links_.payload_bytes();
  }

  void send_to(ProcessId from, ProcessId to, std::uint32_t payload) {
    count_sent(1);
    const Fate fate = links_.fate(from, to, queue_.now());
    if (fate != Fate::kArrives) {
      ++(fate == Fate::kLost ? counters_.lost : counters_.unlinked);
      return;
    }
    schedule(payload, from, to);
    if (network_rng_.chance(options_.network.duplication)) {
      ++counters_.duplicated;
      schedule(payload, from, to);
    }
  }

  void schedule(std::uint32_t payload, ProcessId from, ProcessId to) {
    const std::uint64_t delay = links_.delay(from, to, leaving_at());
    if (delay == 0) {
      ++counters_.lost;
      return;
    }
    ++pool_[payload].uses;
    queue_.add(options_.awake_at(to, leaving_at() + delay), Delivery{payload, to.value});
  }

  RunResult result(Ending ending) {
    RunResult result{.ending = ending, .tested = tested_};
    if (ending == Ending::kTime) counters_.ticks = options_.max_ticks;
    result.counters = counters_;
    result.warm_up = is_warm_ ? warm_up_ : counters_;
    result.warm_up.ticks = std::min(options_.warm_up_ticks, counters_.ticks);
    if constexpr (requires { monitor_.measures(); })
      for (const auto& [name, value] : monitor_.measures()) result.measures.emplace_back(name, value);
    result.broken = monitor_.broken() | watch_.finish(locals_, result);
    result.witnessed = witnessed_in(monitor_);
    result.unfulfilled = unfulfilled_in(monitor_);
    result.trace = watch_.take_trace();
    if (ending == Ending::kStopped) return result;  // the hashes are those of whole runs
    result.state_hash = hash128(monitor_);
    for (const world::LocalState<P>& local : locals_)
      result.state_hash = combine(combine(result.state_hash, hash128(local.state)), hash128(local.durable));
    result.trace_hash = combine({step_hash_, counters_.steps}, result.state_hash);
    result.next_draw = network_rng_.next();
    return result;
  }

  Options options_;
  bool may_hold_;  // effects of a step may leave later than it is taken
  bool uniform_;
  world::Stepper<P> stepper_;
  std::uint32_t n_;
  typename P::Problem monitor_;
  PropertySet tested_;
  std::vector<world::LocalState<P>> locals_;
  Queue queue_;
  AlarmClock<Timer> alarms_;
  std::vector<std::uint32_t> sequences_;  // payloads sent, by process
  Rng network_rng_;
  Rng choice_rng_;
  CoinSource coins_;
  Choices choices_;
  Links links_;
  std::uint64_t common_delay_;  // ticks after which every message is delivered, once; 0: not so
  PayloadPool<Message> pool_;
  Slot slot_;  // of this tick
  Attendance attendance_;
  std::optional<Processors> processors_;
  std::uint64_t held_ = 0;  // ticks until the effects of this step leave
  std::optional<Backlog> backlog_;
  std::vector<Delivery> over_cap_;
  std::vector<ProcessId> added_;
  OperationClock operations_;
  Effects<P> no_effects_;
  Counters counters_;
  Counters warm_up_;
  bool is_warm_;
  std::uint64_t step_hash_ = hash_detail::kSeedLow;
  std::uint32_t progress_ = 0;
  StepWatch<P> watch_;
};

}  // namespace parley::sim
