#include "checker/explore/schedules/step_table.hpp"

#include "checker/explore/crashes/cut_steps.hpp"
#include "checker/explore/fingerprint.hpp"
#include "support/error.hpp"

namespace parley::explore::schedules {
namespace {

void limit_step_outcomes(std::size_t count) {
  constexpr std::size_t kMostOutcomes = std::size_t{1} << 14;
  if (count < kMostOutcomes) return;
  throw NotApplicable("/parameters", "",
                      "expected steps of at most " + std::to_string(kMostOutcomes) +
                          " random outcomes: give smaller ranges, if only under /explore/parameters");
}

}  // namespace

StepTable::StepTable(const ErasedConfig& config, const ExploreOptions& options)
    : config_(config),
      options_(options),
      correct_(ProcessSet::first(process_count(config))),
      invariants_(config.value.get(), config.table().invariants, config.table().facts.first_invariant,
                  options.invariants) {
  options.byzantine.for_each([&](ProcessId id) { correct_.erase(id); });
  outcomes_.emplace_back(1);
}

std::uint32_t StepTable::unstarted(std::uint32_t process) {
  return number({ProcessId{process}, world::unstarted<Erased>(config_)});
}

std::uint32_t StepTable::number(const Local& local) {
  const std::uint32_t id = locals_.number(local);
  if (id < facts_.size()) return id;
  const world::LocalState<Erased>& kept = locals_[id].at;
  heap_bytes_ += kept.state.heap_bytes() + kept.durable.heap_bytes();
  Facts& facts = facts_.emplace_back();
  facts.up = kept.up;
  facts.within_bounds = !kept.up || Erased::within_bounds(config_, kept.state);
  if (!kept.up || !correct_.contains(local.self)) return id;
  if (!facts.within_bounds) ++out_of_bounds_;
  facts.inspected = kept.state.data();
  facts.broken = invariants_.violated(InvariantScope::kProcess,
                                      {.state = facts.inspected, .other = kept.durable.data(), .self = local.self});
  return id;
}

const std::vector<Step>& StepTable::outcomes(std::uint32_t local, const Input& input,
                                             std::optional<std::uint64_t> clock) {
  const std::uint64_t key = pair_key(local, inputs_.intern(input));
  if (const std::uint32_t index = known_.find(key); index != kNone) return outcomes_[index];
  const std::pair timed_key(key, clock.value_or(0));
  if (const auto known = known_by_clock_.find(timed_key); known != known_by_clock_.end())
    return outcomes_[known->second];
  if (options_.limits.interrupted()) throw Interrupted();
  clock_ = clock;
  has_read_clock_ = false;
  std::vector<Step> steps;
  Choices choices;
  do {
    limit_step_outcomes(steps.size());
    steps.push_back(run(local, input, choices));
  } while (steps.back().failure.empty() && choices.next_combination());
  if (steps.back().failure.empty()) add_cut_steps(local, input, steps);
  if (steps.size() == 1 && steps[0].is_idle() && steps[0].choices.empty() && !has_read_clock_) {
    known_.insert(key, 0);
    return outcomes_[0];
  }
  for (const Step& step : steps) heap_bytes_ += 2 * sizeof(Step) + step.actions.capacity() * sizeof(Action);
  for (Step& step : steps) step.reads_clock = has_read_clock_;
  const auto index = static_cast<std::uint32_t>(outcomes_.size());
  if (has_read_clock_) {
    known_by_clock_.emplace(timed_key, index);
  } else {
    known_.insert(key, index);
  }
  return outcomes_.emplace_back(std::move(steps));
}

Step StepTable::run(std::uint32_t local, const Input& input, Choices& choices) {
  if (!workspace_) workspace_ = std::make_unique<Workspace>(Workspace{world::Stepper<Erased>(config_)});
  if (std::exchange(workspace_->id, kNone) != local) workspace_->local = locals_[local];
  const ProcessId self = locals_[local].self;
  const Effects<Erased>* effects = nullptr;
  if (const auto failure = contain_protocol([&] { effects = call_handler(input, choices); }, hang_seconds_))
    return fail(self, *failure, choices);
  Step step;
  add_effects(self, input, effects, step);
  const std::uint32_t after = workspace_->id = number(workspace_->local);
  if (after != local) step.local = after;
  step.broken = step.broken | facts_[after].broken | broken_by_step(local, after);
  if ((input.kind == EventKind::kDeliver || input.kind == EventKind::kInject) && !step.is_idle())
    accepted_.insert({input.from, messages_[input.content].index(), self.value});
  step.choices = choices.taken();
  return step;
}

void StepTable::add_cut_steps(std::uint32_t local, const Input& input, std::vector<Step>& steps) {
  const ProcessId self = locals_[local].self;
  if (!may_cut_step<Erased>(config_, options_, self, input.kind) || !monitors_.may_crash(self)) return;
  const std::size_t uncut = steps.size();
  workspace_->id = kNone;
  const auto make = [&](const world::Cut& cut, Choices& choices) {
    workspace_->local = locals_[local];
    const Effects<Erased>* effects = call_handler(input, choices);
    if (effects == nullptr || !workspace_->stepper.was_cut()) return;
    limit_step_outcomes(steps.size() - uncut);
    Step& step = steps.emplace_back();
    step.cut = cut;
    add_effects(self, input, effects, step);
    world::Stepper<Erased>::crash(workspace_->local.at);
    step.local = number(workspace_->local);
    step.choices = choices.taken();
  };
  try_cuts(workspace_->stepper, make, input.kind == EventKind::kStart, options_.has_old_crashes);
}

const Effects<Erased>* StepTable::call_handler(const Input& input, Choices& choices) {
  world::Stepper<Erased>& stepper = workspace_->stepper;
  auto& [self, at, signatures] = workspace_->local;
  choices.set_coins(options_.coins);
  if (clock_)
    choices.set_clock(this, [](const void* source) {
      const auto& table = *static_cast<const StepTable*>(source);
      table.has_read_clock_ = true;
      return table.clock_.value_or(0);
    });
  switch (input.kind) {
    case EventKind::kDeliver:
    case EventKind::kInject:
      return &stepper.deliver(self, at, ProcessId{input.from}, messages_[input.content], choices);
    case EventKind::kTimer:
      return &stepper.fire(self, at, timers_[input.content], choices);
    case EventKind::kCrash:
      world::Stepper<Erased>::crash(at);
      return nullptr;
    default:
      return &stepper.start(self, at, choices);
  }
}

Step StepTable::fail(ProcessId self, const Failure& failure, const Choices& choices) {
  // A loop that never ends usually does so for many inputs.
  constexpr double kFurtherHangSeconds = kHangSeconds / 20;
  if (failure.kind == Failure::Kind::kHang) hang_seconds_ = kFurtherHangSeconds;
  discard(workspace_, failure);
  const std::size_t handlers_return = config_.table().facts.properties.size();
  if (handlers_return >= 32)
    throw NotApplicable("/protocol", "",
                        "expected at most 31 properties and invariants, to trace a handler that " + failure.text);
  Step step;
  step.failure = failure.text;
  if (correct_.contains(self)) step.broken.insert(handlers_return);
  std::span<const std::uint64_t> tape = choices.taken();
  while (!tape.empty() && tape.back() == 0) tape = tape.first(tape.size() - 1);  // choices beyond a tape are 0
  step.choices.assign(tape.begin(), tape.end());
  return step;
}

void StepTable::add_effects(ProcessId self, const Input& input, const Effects<Erased>* effects, Step& step) {
  if (effects != nullptr && correct_.contains(self))
    step.broken = signatures_.add_sent<Erased>(self, *effects, workspace_->local.signatures);
  std::vector<std::uint32_t> outputs;
  if (input.kind == EventKind::kRestart) monitors_.add_crash_or_restart(self, outputs);
  for (const parley::Effect<Erased>& effect :
       effects != nullptr ? *effects : std::span<const parley::Effect<Erased>>()) {
    add_actions(self, effect, step.actions);
    if (const auto* emit = std::get_if<Emit<Erased>>(&effect); emit != nullptr && correct_.contains(self))
      outputs.push_back(monitors_.number_output(self, emit->output));
  }
  if (input.kind == EventKind::kCrash || step.cut != 0) monitors_.add_crash_or_restart(self, outputs);
  if (!outputs.empty()) step.actions.push_back({Action::Kind::kEmit, outputs_.intern(outputs).id});
}

void StepTable::add_actions(ProcessId self, const parley::Effect<Erased>& effect, std::vector<Action>& actions) {
  const auto send_to = [&](const ProcessSet& receivers, const Erased::Message& message) {
    const std::uint32_t content = messages_.number(message);
    receivers.for_each([&](ProcessId to) {
      if (to.value < process_count(config_)) actions.push_back({Action::Kind::kSend, content, to.value});
    });
  };
  if (const auto* send = std::get_if<Send<Erased>>(&effect)) {
    if (send->to.value < process_count(config_)) send_to(ProcessSet{send->to}, send->message);
  } else if (const auto* broadcast = std::get_if<Broadcast<Erased>>(&effect)) {
    ProcessSet others = ProcessSet::first(config_.n);
    others.erase(self);
    send_to(others, broadcast->message);
  } else if (const auto* multicast = std::get_if<Multicast<Erased>>(&effect)) {
    send_to(multicast->to, multicast->message);
  } else if (const auto* set = std::get_if<SetTimer<Erased>>(&effect)) {
    actions.push_back({Action::Kind::kSetTimer, timers_.number(set->timer), self.value, set->after});
  } else if (const auto* cancel = std::get_if<CancelTimer<Erased>>(&effect)) {
    actions.push_back({Action::Kind::kCancelTimer, timers_.number(cancel->timer), self.value});
  }
}

PropertySet StepTable::broken_by_step(std::uint32_t before, std::uint32_t after) {
  const InvariantInput step{.state = facts_[after].inspected, .other = facts_[before].inspected};
  if (step.state == nullptr || step.other == nullptr || (before == after && facts_[after].may_stay)) return {};
  const PropertySet broken = invariants_.violated(InvariantScope::kStep, step);
  if (before == after) facts_[after].may_stay = broken.empty();
  return broken;
}

PropertySet StepTable::broken_jointly(std::span<const std::uint32_t> locals, std::uint32_t process) {
  PropertySet broken;
  if (invariants_.joint().empty() || !correct_.contains(ProcessId{process})) return broken;
  const auto state_of = [&](std::uint32_t local) { return local == kNone ? nullptr : facts_[local].inspected; };
  const auto check_once = [&](InvariantScope scope, std::span<const std::uint32_t> ids, const auto& evaluate) {
    if (invariants_.of(scope).empty()) return;
    const std::uint64_t print = fingerprint(ids.data(), ids.size()) + static_cast<std::uint64_t>(scope);
    if (passed_.contains(print, print)) return;
    broken = broken | evaluate();
    if (broken.empty()) passed_.insert(print, print);
  };
  const void* own = state_of(locals[process]);
  for (const std::uint32_t local : locals) {
    const void* other = state_of(local);
    if (own == nullptr || other == nullptr || own == other) continue;
    check_once(InvariantScope::kPair, std::array{std::min(local, locals[process]), std::max(local, locals[process])},
               [&] {
                 return invariants_.violated(InvariantScope::kPair, {.state = own, .other = other}) |
                        invariants_.violated(InvariantScope::kPair, {.state = other, .other = own});
               });
  }
  check_once(InvariantScope::kAll, locals, [&] {
    std::vector<const void*> states(locals.size());
    std::ranges::transform(locals, states.begin(), state_of);
    if (std::ranges::all_of(states, [](const void* state) { return state == nullptr; })) return PropertySet{};
    return invariants_.violated(InvariantScope::kAll, {.states = states});
  });
  return broken;
}

std::uint32_t StepTable::observe(std::uint32_t monitor, std::uint32_t outputs) {
  const std::uint64_t key = pair_key(monitor, outputs);
  if (observed_.find(key) == kNone) observed_.insert(key, monitors_.observe(monitor, outputs_[outputs]));
  return observed_.find(key);
}

std::size_t StepTable::bytes() const {
  return locals_.bytes() + messages_.bytes() + monitors_.bytes() + inputs_.bytes() + known_.bytes() +
         observed_.bytes() + heap_bytes_;
}

}  // namespace parley::explore::schedules
