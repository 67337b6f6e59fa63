#include "checker/campaign/model/execution.hpp"

#include <bit>

#include "checker/campaign/model/instance.hpp"
#include "checker/campaign/model/odds.hpp"
#include "checker/campaign/moves/draw_cut.hpp"
#include "protocols/core/own_secret.hpp"
#include "protocols/core/reflect/access.hpp"
#include "support/contained_step.hpp"

namespace parley::faults::campaign {
namespace {

using world::EventKind;

// Outputs usually begin with a position, such as an index or a term.
std::uint32_t first_number(reflect::ConstRef value) {
  using reflect::Kind;
  if (value.type->kind == Kind::kVariant) return first_number(reflect::active_alternative(value));
  if (value.type->kind == Kind::kStruct && !value.type->parts.empty()) return first_number(reflect::Fields(value)[0]);
  return value.type->kind == Kind::kInteger ? static_cast<std::uint32_t>(reflect::load(value)) : 0;
}

}  // namespace

Execution::Execution(const ErasedConfig& config, const SwarmSpace& space, PropertySet judged)
    : odds(odds_of(space.options)),
      model(fault_model_of(space)),
      space_(space),
      judged_(judged),
      event_(judged_properties(config.table().facts.properties, {space.options.extensions.corrupt_after})),
      config_(config),
      stepper_(config_),
      watch_(config_, judged) {
  uncounted_.resize(space.kinds.size(), 0);
  observe({});
}

Execution::~Execution() = default;

void Execution::observe(const Observers& observers) {
  observers_ = observers;
  if (observers_.coverage == nullptr) observers_.coverage = &uncounted_;
  is_cut_off_ = observers.cutoff != nullptr && observers.cutoff->has_passed();
}

void Execution::adopt(const std::shared_ptr<const Setup>& setup) {
  watch_.reset();
  broken_ = {};
  controls = {};
  tested_lately.reset();
  second_monitor_.reset();
  stepping_ = {~std::uint32_t{0}};
  if (setup == setup_ && !model.corrupts) return;
  setup_ = setup;
  config_.set_plan(setup->plan);
  coins_ = setup->coins;
  assign_roles();
}

void Execution::reset(Setup setup) {
  const std::size_t processes = space_.processes;
  const Snapshot blank;  // assigned, not moved, so that the lists keep their storage
  world = blank;
  adopt(std::make_shared<Setup>(std::move(setup)));
  world.setup = setup_;
  world.pauses = setup_->pauses;
  if (log() != nullptr) log()->pauses = world.pauses;
  world.awaits_event = !event_.empty();
  world.locals = parley::world::all_unstarted<Faulty>(config_);
  world.activity.resize(processes);
  for (std::size_t id = 0; id < setup_->origins.size(); ++id) world.activity[id].lead = setup_->origins[id];
  world.monitor = Faulty::problem(config_, correct_);
  world.clients.reset(config_.plan, space_.processes);
  world.links.resize(model.fifo ? processes * processes : 0);
  world.events_of_kind.resize(space_.kinds.size() + 1);
  world.planned.resize(config_.plan.crashes.size(), setup_->times_crashes ? 0 : 2);
}

void Execution::restore(const Snapshot& saved) {
  world = saved;
  adopt(saved.setup);
}

bool Execution::is_gone(ProcessId id) const {
  return world.activity[id.value].starts > 0 && std::ranges::any_of(config_.plan.crashes, [&](const CrashFault& crash) {
           return crash.process == id && !crash.restart_at_tick;
         });
}

ProcessSet Execution::doomed() const {
  ProcessSet doomed;
  for (const CrashFault& crash : config_.plan.crashes)
    if (!crash.restart_at_tick && (is_up(crash.process) || !is_gone(crash.process))) doomed.insert(crash.process);
  return doomed;
}

bool Execution::must_wait(const Packet& packet) const {
  return (model.timed && (packet.payload->sent + kTick > world.now || is_paused({packet.to}))) ||
         (model.fifo && !model.loses && packet.place > world.links[link_of(packet)].arrived);
}

// Partial synchrony as in the simulator. A Byzantine process could have sent its message at any later time.
Time Execution::deadline(const Packet& packet) const {
  if (!model.delta || (!model.lockstep && config_.liars.contains(ProcessId{packet.from}))) return kNever;
  return world.pauses.awake_at({packet.to}, std::max(packet.payload->sent, model.gst) + *model.delta);
}

Item& Execution::record(EventKind kind, ProcessId self, parley::world::MessageKey key) {
  log()->recording.events.push_back({kind, self, key, {}, {}, {}});
  log()->items.push_back({.kind = kind, .process = self, .key = key, .time = world.now});
  return log()->items.back();
}

void Execution::record_choices() {
  Item& item = log()->items.back();
  item.choices = choices_->taken();
  item.choices.resize(choices_->used());
  item.jitter = jitter_;
  item.cut = stepper_.was_cut() ? stepper_.cut() : parley::world::Cut{};
  log()->recording.events.back().choices = item.choices;
  log()->recording.events.back().cut = item.cut;
}

// It draws nothing, so it leaves the runs of a protocol that writes first as they are.
void Execution::aim_at_late_write(ProcessId self) {
  if (world.restarts >= model.restarts || !correct_.contains(self) || is_faulty(self) || is_gone(self)) return;
  stepper_.cut_by([this, self](std::span<const parley::world::CrashPoint> points) {
    const auto write = std::ranges::find_if(points, &parley::world::CrashPoint::is_write);
    if (write == points.begin() || write == points.end()) return parley::world::Cut{};
    world.cut_late.insert(self);
    return parley::world::named(points, {static_cast<std::uint32_t>(write - points.begin()) + 1, {}});
  });
}

void Execution::prepare_cut(ProcessId self) {
  static const parley::world::Cut whole;
  const bool may_cut = self.value < config_.n && may_crash(self) && !world.corrupted.contains(self);
  stepper_.cut_at(may_cut ? controls.cut : whole);
  if (may_cut && controls.cuts_late_writes) aim_at_late_write(self);
  if (!may_cut || controls.restart_cut + controls.stop_cut == 0) return;
  const bool stops = is_gone(self);
  if (!rng.chance(stops ? controls.stop_cut : world.restarts < model.restarts ? controls.restart_cut : 0)) return;
  stepper_.cut_by([this, stops](std::span<const parley::world::CrashPoint> points) {
    parley::world::Cut cut = draw_cut(rng, points, !stops && controls.cuts_before_writes, doomed());
    if (model.gossips) cut.reached = {};
    return cut;
  });
}

// An invariant costs many times a step. So the k-th event of a kind is inspected with a chance of about 1/k, and at
// least 1/32: rare kinds and restarts always are.
Choices& Execution::begin_step(ProcessId self, std::optional<std::size_t> kind) {
  stepping_ = self;
  if (observers_.hosted_calls != nullptr) forget_hosted_calls();
  if (observers_.heartbeat != nullptr) ++*observers_.heartbeat;
  jitter_ = controls.script != nullptr ? controls.script->jitter : rng.next();
  const std::uint32_t period = kind ? std::min(std::bit_floor(++world.events_of_kind[*kind]), 32U) : 1;
  const bool is_sampled = kind ? (jitter_ & (period - 1)) == 0 : world.activity[self.value].starts > 1;
  inspects_ =
      !watch_.is_idle() && observers_.inspection >= (is_sampled ? Inspection::kSampled : Inspection::kEveryStep);
  if (inspects_) watch_.before(world.locals[self.value]);
  prepare_cut(self);
  hurry_contained_step(world.taken_over.contains(self));
  secret_detail::watch().was_read = false;
  return prepare_choices();
}

// Takes the messages out of the effects.
template <class Q>
void Execution::end_step(ProcessId self, Effects<Q>& effects) {
  if (world.taken_over.contains(self)) hurry_contained_step(false);
  if (is_recorded(self)) record_choices();
  if (inspects_ && !stepper_.was_cut()) watch_.inspect(self, world.locals, correct_);
  watch_.note_sent<Q>(self, world.locals[self.value], effects, correct_, world.signatures);
  ++coverage().steps;
  coverage().byzantine_steps += is_in_a_liars_step() ? 1U : 0U;
  world.activity[self.value].last_step = ++world.steps;
  if (choices_->used() > 0) count_draws(self);
  if (const bool has_read = secret_detail::watch().was_read; (has_read || world.secrets.has_keys()) &&
                                                             has_adversary() && space_.options.copies_worlds &&
                                                             !is_in_a_liars_step())
    world.secrets.add_derived(std::as_const(world.locals[self.value].state.honest).ref(), has_read);
  last_step_ = {};
  for (Effect<Q>& effect : effects) {
    if constexpr (std::is_same_v<Q, Faulty>)
      if (observers_.effects != nullptr) observers_.effects->emplace_back(self, effect);
    if (auto* one = std::get_if<Send<Q>>(&effect)) {
      send(store(self, std::move(one->message)), one->to.value);
    } else if (auto* all = std::get_if<Broadcast<Q>>(&effect)) {
      const auto payload = store(self, std::move(all->message));
      if (model.gossips && model.corrupts && is_gone(self)) world.gossip.try_emplace({self, hash64(payload->message)});
      for (std::uint32_t to = 0; to < config_.n; ++to)
        if (to != self.value) send(payload, to);
    } else if (auto* some = std::get_if<Multicast<Q>>(&effect)) {
      const auto payload = store(self, std::move(some->message));
      some->to.for_each([&](ProcessId to) { send(payload, to.value); });
    } else if (const auto* emit = std::get_if<Emit<Q>>(&effect)) {
      output(self, emit->output);
    } else if (const auto* set = std::get_if<SetTimer<Q>>(&effect)) {
      arm(self, parley::world::timer_of<Faulty>(set->timer), set->after);
    } else if (const auto* cancel = std::get_if<CancelTimer<Q>>(&effect)) {
      disarm(self, parley::world::timer_of<Faulty>(cancel->timer));
    }
  }
  if (observers_.hosted_calls != nullptr) take_hosted_calls(*observers_.hosted_calls);
  if (self.value < config_.n && (last_step_.sent | last_step_.output) != 0) world.speaker = self;
  if (last_step_.output != 0 || world.steps == 1) broken_ = {world.monitor.broken().bits & judged_.bits};
  if (world.awaits_event) world.awaits_event = (world.monitor.witnessed() & event_).empty();
  is_cut_off_ = observers_.cutoff != nullptr && observers_.cutoff->has_passed();
  if (!stepper_.was_cut()) return;
  controls.cut = {};
  controls.restart_cut = 0;
  if (controls.stop_cut > 0 && coin(rng)) controls.stop_cut = 0;
  world.restarts += is_gone(self) ? 0U : 1U;
  crash(self);
}

std::uint32_t Execution::kind_of(const Erased::Message& message) const {
  const auto& given = space_.options.kind_of;
  return static_cast<std::uint32_t>(given ? given(message.data()) : message.index());
}

std::shared_ptr<const Payload> Execution::store(ProcessId self, Erased::Message&& message) {
  Activity& activity = world.activity[self.value];
  activity.last_sent_kind = kind_of(message) + 1;
  last_step_.sent |= Milestones::bit_of(activity.last_sent_kind - 1);
  const std::uint64_t content = log() != nullptr ? hash64(message) : 0;
  return std::make_shared<Payload>(
      Payload{std::move(message), {self, activity.sent++}, world.now, content, world.taken_over.contains(self)});
}

void Execution::send(const std::shared_ptr<const Payload>& payload, std::uint32_t to) {
  if (to >= space_.processes) return;
  const std::uint32_t from = payload->key.from.value;
  // Byzantine processes that answer each other multiply their messages in every round. They may as well omit them.
  constexpr std::size_t kMostPerLink = 16;
  constexpr std::size_t kFewPackets = 4096;
  const std::size_t most = kFewPackets + kMostPerLink * space_.processes * space_.processes;
  if (world.in_flight.size() + world.held.size() > most && config_.liars.contains({from}))
    return void(++coverage().omitted);
  if ((!world.secrets.empty() || world.secrets.has_keys()) && config_.liars.contains({to}))
    world.secrets.reveal(payload->message.ref());
  world.in_flight.push_back({payload, from, to, world.activity[from].last_sent_kind - 1, world.packets++});
  Packet& packet = world.in_flight.back();
  if (model.fifo) packet.place = world.links[link_of(packet)].sent++;
  if (log() != nullptr) packet.occurrence = log()->sent[{from, to, payload->content}]++;
}

void Execution::output(ProcessId self, const Erased::Output& value) {
  last_step_.output |= Milestones::bit_of(value.index());
  if (observers_.outputs != nullptr) observers_.outputs->emplace_back(self, value);
  if (may_have_survivors_) world.outputs.push_back(std::make_shared<std::pair<ProcessId, Erased::Output>>(self, value));
  if (!correct_.contains(self)) return;
  ++world.activity[self.value].outputs;
  const std::size_t kind = value.index() % kOutputKinds;
  const std::uint32_t number = first_number(value.ref()) + 1;
  const auto is_behind = [&](const Activity& any) { return any.reached[kind] < number; };
  if (self.value < config_.n && std::ranges::all_of(world.activity, is_behind)) world.pioneer = self;
  if (is_behind(world.activity[self.value])) world.activity[self.value].reached[kind] = number;
  if (tested_lately) tested_lately = *tested_lately | world.monitor.tested_by(self, value);
  observe_output(world.monitor, self, value, coverage().tested);
  world.clients.observe<ErasedProblem>(self, value);
}

void Execution::start(ProcessId self) {
  const bool is_restart = world.activity[self.value].starts++ > 0;
  if (is_restart) world.activity[self.value].restarted_at = world.packets;
  if (space_.options.reboots && world.activity[self.value].starts % 2 == 0) {
    world.activity[self.value].least_reading = 0;
    world.activity[self.value].lead -= clock_of(self);
  }
  if (is_restart)
    coverage().longest_outage = std::max(coverage().longest_outage, world.now - world.activity[self.value].down_since);
  coverage().restarts += is_restart && !is_rewound(self) ? 1U : 0U;
  if (is_recorded(self)) record(is_restart ? EventKind::kRestart : EventKind::kStart, self);
  Choices& choices = begin_step(self, std::nullopt);
  end_step(self, stepper_.start(self, world.locals[self.value], choices));
}

void Execution::start_all(const ProcessSet& staying_down) {
  InlineVector<ProcessId, 16> down;
  for (ProcessId id; id.value < space_.processes; ++id.value)
    if (!is_up(id) && !is_gone(id) && (world.activity[id.value].starts == 0 || !staying_down.contains(id)))
      down.push_back(id);
  for (; !down.empty() && !has_ended(); down.pop_back()) {
    std::swap(down.back(), down[rng.below(down.size())]);
    start(down.back());
  }
}

void Execution::deliver(const Packet& packet) {
  const ProcessId to{packet.to};
  const bool is_ordered = model.fifo && !is_reread(packet) && !packet.is_gossip;
  if (!is_up(to) || (is_ordered && packet.place + 1 < world.links[link_of(packet)].arrived)) return lose(packet);
  if (is_ordered) world.links[link_of(packet)].arrived = packet.place + 1;
  if (packet.is_gossip && has_heard(packet)) return;
  const Payload& payload = *packet.payload;
  if (payload.is_made_up) return inject(payload.key.from, to, {packet.payload, &payload.message});
  if (model.gossips) pass_on(payload.key.from, to, payload.message);
  ++coverage().deliveries;
  ++coverage().delivered_kinds[packet.kind];
  coverage().duplicated += packet.is_duplicate && !is_reread(packet) ? 1U : 0U;
  coverage().longest_delay = std::max(coverage().longest_delay, world.now - payload.sent);
  if (is_recorded(to)) {
    Item& item = record(EventKind::kDeliver, to, payload.key);
    item.message = {payload.content, packet.occurrence};
    item.again = packet.is_duplicate;
    item.variety = packet.kind;
  }
  if (world.secrets.has_keys() && config_.liars.contains(payload.key.from)) world.secrets.reveal(payload.message.ref());
  Choices& choices = begin_step(to, packet.kind);
  if (observers_.effects != nullptr)  // the quick way below has another type of effects
    return end_step(to, stepper_.deliver(to, world.locals[packet.to], payload.key.from, payload.message, choices));
  stepper_.deliver(to, world.locals[packet.to], payload.key.from, payload.message, choices,
                   [&](auto& effects) { this->end_step(to, effects); });
}

void Execution::inject(ProcessId from, ProcessId to, const std::shared_ptr<const Erased::Message>& message) {
  ++coverage().deliveries;
  ++coverage().delivered_kinds[message->index()];
  if (model.gossips) pass_on(from, to, *message);
  if (world.secrets.has_keys()) world.secrets.reveal(message->ref());
  end_step(to, begin_injection(from, to, world.locals[to.value], message));
}

void Execution::lose(const Packet& packet) {
  if (packet.is_duplicate) return;
  if (model.fifo && !packet.is_gossip && world.links[link_of(packet)].arrived == packet.place)
    ++world.links[link_of(packet)].arrived;
  if (log() == nullptr) return;
  log()->recording.losses.push_back({packet.payload->key, ProcessId{packet.to}});
  log()->losses.push_back({ProcessId{packet.from}, ProcessId{packet.to}, {packet.payload->content, packet.occurrence}});
}

void Execution::fire(std::size_t timer) {
  const ArmedTimer armed = std::move(world.timers[timer]);
  world.timers.erase(world.timers.begin() + static_cast<std::ptrdiff_t>(timer));
  const ProcessId self = armed.process;
  // By its own clock, no timer is early.
  Activity& activity = world.activity[self.value];
  if (armed.due > world.now || !model.timed)
    activity.lead += armed.local_due - std::min(armed.local_due, clock_of(self));
  activity.least_reading = std::max(activity.least_reading, armed.local_due);
  activity.gained = std::min(kLastTime, activity.gained + armed.due - std::min(armed.due, world.now));
  ++coverage().timers;
  world.has_fired_shortened |= armed.is_shortened && armed.due <= world.now && !config_.liars.contains(self);
  if (is_recorded(self)) {
    Item& item = record(EventKind::kTimer, self);
    item.timer = hash64(armed.timer);
    item.variety = armed.kind;
    log()->recording.events.back().timer = armed.timer;
  }
  Choices& choices = begin_step(self, space_.kinds.size());
  rest_ = armed.rest;
  end_step(self, stepper_.fire(self, world.locals[self.value], armed.timer, choices));
  rest_ = 0;
}

void Execution::fire_due_timers() {
  while (!world.timers.empty() && !has_ended()) {
    const std::size_t next = earliest_timer();
    if (world.timers[next].due > world.now) return;
    fire(next);
  }
}

void Execution::crash(ProcessId self) {
  if (!may_crash(self)) return;
  if (may_corrupt(self)) corrupt(self);
  coverage().crashes += is_rewound(self) ? 0U : 1U;
  world.activity[self.value].down_since = world.now;
  parley::world::Stepper<Faulty>::crash(world.locals[self.value]);
  std::erase_if(world.timers, [&](const ArmedTimer& armed) { return armed.process == self; });
  world.activity[self.value].last_step = ++world.steps;
  if (is_recorded(self)) record(EventKind::kCrash, self);
}

void Execution::inspect_all() {
  if (observers_.inspection != Inspection::kSampled) return;
  for (std::uint32_t id = 0; id < space_.processes && !watch_.is_idle() && !is_cut_off_; ++id) {
    watch_.before({});
    watch_.inspect(ProcessId{id}, world.locals, correct_);
  }
}

}  // namespace parley::faults::campaign
