#include "checker/derive/cpp/lockstep.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <numeric>

#include "checker/derive/instance_records.hpp"
#include "checker/derive/steps.hpp"
#include "protocols/core/codec.hpp"
#include "protocols/core/print.hpp"
#include "protocols/core/process.hpp"
#include "protocols/core/random.hpp"
#include "support/contain.hpp"

namespace parley::derive::cpp {
namespace {

// The walks of the process, and then those of the monitor, end so many steps after the last new control.
constexpr std::size_t kLockstepPatience = 100'000;
// Either takes a few seconds. Only a protocol whose proof takes as long gets that far.
constexpr std::size_t kLockstepSteps = 1'000'000;
constexpr std::size_t kLockstepPaths = 300'000;
// A step counts records, and so many take as long as the rest of it.
constexpr std::uint32_t kRecordsOfStep = 32;
// A walk ends after so many bursts in a row that lead to no new control.
constexpr int kIdleBursts = 8;
// Of messages, among which a burst chooses.
constexpr int kDrawsOfBurst = 24;

// What a step does to others, without the numbers of either build: a kind, a receiver and an encoded value.
using Deed = std::tuple<Effect::Kind, Who, Bytes>;

// The path of a step that leaves within_bounds has no timers.
std::vector<Deed> deeds_of(const Effects<Erased>& effects, bool with_timers) {
  using Kind = Effect::Kind;
  std::vector<Deed> deeds;
  const auto add = [&](Kind kind, Who to, const reflect::Value& value) {
    deeds.emplace_back(kind, to, reflect::bytes_of(value.ref()));
  };
  for (const parley::Effect<Erased>& effect : effects) {
    if (const auto* one = std::get_if<Send<Erased>>(&effect))
      add(Kind::kSend, static_cast<Who>(one->to.value), one->message);
    if (const auto* all = std::get_if<Broadcast<Erased>>(&effect)) add(Kind::kSend, kAllOthers, all->message);
    if (const auto* some = std::get_if<Multicast<Erased>>(&effect)) add(Kind::kSend, kAnonymous, some->message);
    if (const auto* emit = std::get_if<Emit<Erased>>(&effect)) add(Kind::kEmit, kSelf, emit->output);
    if (!with_timers) continue;
    if (const auto* set = std::get_if<SetTimer<Erased>>(&effect)) add(Kind::kSetTimer, kSelf, set->timer);
    if (const auto* cancel = std::get_if<CancelTimer<Erased>>(&effect)) add(Kind::kCancelTimer, kSelf, cancel->timer);
  }
  return deeds;
}

// Where both builds stand in one walk.
struct Walk {
  const ErasedConfig& config;
  InstanceRecords records;
  std::uint32_t self = 0;  // of a monitor, the process that emits
  Item control = 0;
  std::unique_ptr<reflect::Value> plain = std::make_unique<reflect::Value>();  // the state, or the monitor
  std::vector<Input> own_inputs = {};                                          // timers, and messages to itself
  double haste = 0;  // the odds of taking one of those before a burst
  std::vector<Item> outputs = {};
};

class Lockstep {
 public:
  Lockstep(const Code& code, std::vector<std::int64_t> integers) : code_(code), machine_(code, {std::move(integers)}) {}

  void run(std::span<const ErasedConfig> instances) {
    begin();
    for (const auto walk_through : {&Lockstep::walk_process, &Lockstep::walk_monitor})
      for (steps_ = new_paths_ = last_news_ = 0; has_steps_left(); ++steps_) {
        if (words_.is_stale) begin();
        const ErasedConfig& config = instances[std::min(rng_.below(instances.size()), rng_.below(instances.size()))];
        // The code itself may name a process that the smallest instances lack.
        if (std::ranges::any_of(words_.names, [&](Who name) { return std::cmp_greater_equal(name, config.n); }))
          continue;
        Walk walk{config, InstanceRecords(words_, config.n, config.t)};
        (this->*walk_through)(walk);
      }
  }

 private:
  bool has_steps_left() const { return steps_ < std::min(last_news_ + kLockstepPatience, kLockstepSteps); }

  // Outputs keep their numbers, and so do the histories.
  void begin() {
    machine_.begin();
    paths_.clear();
    heard_.clear();
    bursts_.clear();
    targets_.clear();
    if (!words_.is_byzantine) return;
    heard_.resize(words_.messages.size());
    std::ranges::iota(heard_, 0);
  }

  template <class Range>
  std::ranges::range_reference_t<const Range> pick(const Range& range) {
    return *std::next(range.begin(), static_cast<std::ptrdiff_t>(rng_.below(range.size())));
  }

  std::vector<std::uint32_t> shuffled(std::uint32_t n) {
    std::vector<std::uint32_t> ids(n);
    std::ranges::iota(ids, 0);
    for (std::uint32_t id = 1; id < n; ++id) std::swap(ids[id], ids[rng_.below(id + 1)]);
    return ids;
  }

  // Null if the walk cannot go on.
  const std::vector<Path>* paths_of(Who name, Item control, const Record& own, const Input& input) {
    auto known = paths_.find(std::tie(name, control, own, input));
    if (known == paths_.end()) {
      if (new_paths_ >= kLockstepPaths || words_.is_stale) return nullptr;
      const auto is_feasible = [&](const Constraints& condition) {
        return arithmetic_.is_feasible(joined(facts_of(words_), condition));
      };
      std::vector<Path> found = machine_.paths(name, control, own, {input}, is_feasible);
      new_paths_ += found.size() + 1;
      known = paths_.emplace(std::tuple{name, control, own, input}, std::move(found)).first;
    }
    return words_.is_stale ? nullptr : &known->second;
  }

  // One of those that the records allow, which differ in their draws. Null if the walk ends.
  const Path* next_path(Walk& walk, Who name, const Record& own, const Input& input, std::uint32_t origin) {
    steps_ += 1 + walk.config.n / kRecordsOfStep;
    const std::vector<Path>* paths = has_steps_left() ? paths_of(name, walk.control, own, input) : nullptr;
    if (paths == nullptr) return nullptr;
    std::vector<const Path*> allowed;
    for (const Path& path : *paths)
      if (walk.records.allows(path, origin)) allowed.push_back(&path);
    if (allowed.empty()) throw difference(walk, input, machine_.place_of_handler(input.kind));
    const Path* path = pick(allowed);
    return path->ending == Path::Ending::kReturns || path->ending == Path::Ending::kLeavesBounds ? path : nullptr;
  }

  NotDerivable difference(const Walk& walk, const Input& input, const SourceLine& place) const {
    using Kind = Input::Kind;
    std::string occasion = "at the start";
    if (input.kind == Kind::kProperty) {
      occasion = "on " + words_.properties[input.item].name;
    } else if (input.kind != Kind::kStart && input.kind != Kind::kMonitorStart) {
      occasion = "after " + reflect::text_of(machine_.value_of(input));
    }
    return code_.places->obstacle_at(
        place, fmt::format("the symbolic build and the ordinary one differ at n = {}, t = {}, {}; look for operands "
                           "that change the state or call choose, or for code that tells a Count from a std::uint32_t",
                           walk.config.n, walk.config.t, occasion));
  }

  template <class Value>
  Value plain_value(const Walk& walk, const Input& input) const {
    Value value = Value::default_of(walk.config.table());
    reflect::assign_bytes(value.ref(), reflect::bytes_of(machine_.value_of(input)));
    return value;
  }

  // False if it fails.
  static bool run_plain(Walk& walk, FunctionRef<void()> work) {
    constexpr std::uint32_t kWithinOneStep = 0;
    const std::optional<Failure> failure = contain(work, kWithinOneStep);
    if (failure) discard(walk.plain, *failure);
    return !failure;
  }

  bool plain_agrees(Walk& walk, const Path& path, std::uint32_t origin) const {
    bool is_inside = true;
    Effects<Erased> effects;
    Choices choices = Choices::lenient(path.draws);
    Context<Erased> context(ProcessId{walk.self}, effects, choices);
    const ProtocolTable& table = walk.config.table();
    EffectSink sink(table, context);
    const void* config = walk.config.value.get();
    const auto step = [&] {
      if (path.input.kind == Input::Kind::kStart) {
        *walk.plain = Erased::initial(walk.config, context.self(), Erased::Durable::default_of(table));
        table.on_start(config, walk.plain->data(), sink);
      } else if (path.input.kind == Input::Kind::kTimer) {
        table.on_timer(config, walk.plain->data(), plain_value<Erased::Timer>(walk, path.input).data(), sink);
      } else {
        table.on_message(config, walk.plain->data(), ProcessId{origin},
                         plain_value<Erased::Message>(walk, path.input).data(), sink);
      }
      is_inside = table.within_bounds == nullptr || table.within_bounds(config, walk.plain->data());
    };
    return run_plain(walk, step) && is_inside == machine_.state_of(path.control).has_value() &&
           deeds_of(effects, is_inside) == symbolic_deeds(walk, path, origin);
  }

  static Input input_of(const Effect& effect) {
    using Kind = Input::Kind;
    return {effect.kind == Effect::Kind::kSend   ? Kind::kMessage
            : effect.kind == Effect::Kind::kEmit ? Kind::kOutput
                                                 : Kind::kTimer,
            effect.item};
  }

  std::vector<Deed> symbolic_deeds(const Walk& walk, const Path& path, std::uint32_t origin) const {
    std::vector<Deed> deeds;
    for (const Effect& effect : path.effects) {
      Who to = effect.to;
      if (effect.kind == Effect::Kind::kSend && (to == kSelf || to == kAnonymous))
        to = static_cast<Who>(to == kSelf ? walk.self : origin);
      deeds.emplace_back(effect.kind, to, reflect::bytes_of(machine_.value_of(input_of(effect))));
    }
    return deeds;
  }

  // Without liars, a process gets only what the code sends, and need not stand anything else.
  void note_effect(Walk& walk, const Effect& effect) {
    const Input input = input_of(effect);
    if (effect.kind == Effect::Kind::kEmit) return walk.outputs.push_back(effect.item);
    if (effect.kind != Effect::Kind::kSend) std::erase(walk.own_inputs, input);
    if (effect.kind == Effect::Kind::kCancelTimer) return;
    if (effect.to == kSelf) return walk.own_inputs.push_back(input);
    if (!std::ranges::contains(heard_, effect.item)) heard_.push_back(effect.item);
  }

  // These return whether the walk goes on.
  bool step_process(Walk& walk, const Input& input, std::uint32_t origin) {
    const Path* path = next_path(walk, walk.records.name_of(walk.self), walk.records.of(walk.self), input, origin);
    if (path == nullptr) return false;
    if (!plain_agrees(walk, *path, origin)) throw difference(walk, input, path->place);
    walk.records.take(*path, walk.self, origin);
    walk.control = path->control;
    for (const Effect& effect : path->effects) note_effect(walk, effect);
    return machine_.state_of(walk.control).has_value();
  }

  bool take_own_input(Walk& walk) {
    std::swap(walk.own_inputs[rng_.below(walk.own_inputs.size())], walk.own_inputs.back());
    const Input input = walk.own_inputs.back();
    walk.own_inputs.pop_back();
    return step_process(walk, input, walk.self);
  }

  void count_burst(Item control) {
    if (bursts_[control]++ == 0) last_news_ = steps_;
  }

  // The controls after the paths that do anything. As a guide, those for any one own record will do.
  const Items& targets_of(Walk& walk, const Input& input) {
    const auto [entry, is_new] = targets_.try_emplace({walk.control, input});
    if (!is_new) return entry->second;
    if (const auto* paths = paths_of(walk.records.name_of(walk.self), walk.control, walk.records.of(walk.self), input))
      for (const Path& path : *paths)
        if (path.control != walk.control || !path.effects.empty()) entry->second.insert(path.control);
    return entry->second;
  }

  // Most messages are for another round or stage, so a blind choice would not get far. Of those on which the process
  // may act, this takes the one that leads where walks have spent the fewest bursts, which keeps them from dead ends.
  Item promising_message(Walk& walk) {
    const Who name = walk.records.name_of(walk.self);
    Item message = pick(heard_);
    std::optional<Item> aim;
    for (int draw = 0; draw < kDrawsOfBurst; ++draw) {
      const Who origin = words_.names.empty() || rng_.chance(0.5) ? kAnonymous : pick(words_.names);
      if (origin == name && name != kAnonymous) continue;
      const Input input{Input::Kind::kMessage, pick(heard_), origin};
      for (const Item target : targets_of(walk, input))
        if (!aim || bursts_[target] < bursts_[*aim]) std::tie(aim, message) = std::pair(target, input.item);
    }
    if (aim) count_burst(*aim);  // or a control that no counts lead to would draw all bursts
    return message;
  }

  // A step that is compared and then taken back.
  void try_step(Walk& walk, const Input& input, std::uint32_t origin) {
    const Path* path = next_path(walk, walk.records.name_of(walk.self), walk.records.of(walk.self), input, origin);
    if (path == nullptr) return;
    auto kept = std::exchange(walk.plain, std::make_unique<reflect::Value>(*walk.plain));
    if (!plain_agrees(walk, *path, origin)) throw difference(walk, input, path->place);
    walk.plain = std::move(kept);
  }

  // A timer or another message may meet a count at its very threshold, which a burst soon passes.
  void glance_aside(Walk& walk) {
    if (!walk.own_inputs.empty()) try_step(walk, pick(walk.own_inputs), walk.self);
    const auto sender = static_cast<std::uint32_t>(rng_.below(walk.config.n));
    if (sender != walk.self)
      try_step(walk, {Input::Kind::kMessage, pick(heard_), walk.records.name_of(sender)}, sender);
  }

  bool take_burst(Walk& walk) {
    while (!walk.own_inputs.empty() && rng_.chance(walk.haste))
      if (!take_own_input(walk)) return false;
    if (heard_.empty()) return true;
    count_burst(walk.control);
    const Item message = rng_.chance(0.75) ? promising_message(walk) : pick(heard_);
    std::vector<std::uint32_t> senders = shuffled(walk.config.n);
    std::erase(senders, walk.self);
    if (rng_.chance(0.5)) senders.resize(1 + rng_.below(senders.size()));
    return std::ranges::all_of(senders, [&](std::uint32_t sender) {
      if (!step_process(walk, {Input::Kind::kMessage, message, walk.records.name_of(sender)}, sender)) return false;
      glance_aside(walk);
      return true;
    });
  }

  void walk_process(Walk& walk) {
    const bool is_named = !words_.names.empty() && rng_.chance(0.25);
    walk.self = static_cast<std::uint32_t>(is_named ? static_cast<std::uint64_t>(pick(words_.names))
                                                    : rng_.below(walk.config.n));
    const Who name = walk.records.name_of(walk.self);
    walk.haste = rng_.chance(0.5) ? 0.5 : 0.05;  // a timer that stays armed meets more states
    bool goes_on = step_process(walk, {Input::Kind::kStart}, walk.self);
    Items controls;
    for (int idle = 0; goes_on && idle < kIdleBursts; idle = controls.insert(walk.control).second ? 0 : idle + 1)
      goes_on = take_burst(walk);
    histories_[name].insert(std::move(walk.outputs));
  }

  // Only the paths on which a property fails are given, so the records must allow one.
  bool judge(Walk& walk) {
    const ProtocolTable& table = walk.config.table();
    for (Item item = 0; item < words_.properties.size(); ++item) {
      if (!words_.properties[item].obstacle.empty()) continue;
      const auto failing = words_.properties[item].is_safety ? table.broken : table.unfulfilled;
      bool fails = false;
      const bool returns = run_plain(walk, [&] { fails = failing(walk.plain->data()).contains(item); });
      if (returns && !fails) continue;
      next_path(walk, kAnonymous, {}, {Input::Kind::kProperty, item}, 0);
      if (!returns) return false;
    }
    return true;
  }

  bool step_monitor(Walk& walk, const Input& input, FunctionRef<void()> plain) {
    const bool is_output = input.kind == Input::Kind::kOutput;
    const Path* path = is_output
                           ? next_path(walk, walk.records.name_of(walk.self), walk.records.of(walk.self), input, 0)
                           : next_path(walk, kAnonymous, {}, input, 0);
    if (path == nullptr) return false;
    if (!run_plain(walk, plain)) throw difference(walk, input, path->place);
    if (is_output) walk.records.take(*path, walk.self, walk.self);
    walk.control = path->control;
    return judge(walk);
  }

  // Processes mostly emit alike, or nearly every walk would break agreement at once.
  void walk_monitor(Walk& walk) {
    const std::vector<std::uint32_t> ids = shuffled(walk.config.n);
    ProcessSet correct;
    for (const std::uint32_t id : std::span(ids).subspan(rng_.below(walk.config.t + 1))) {
      correct.insert(ProcessId{id});
      walk.records.of(id) = words_.correct;
    }
    if (!step_monitor(walk, {Input::Kind::kMonitorStart}, [&] { *walk.plain = Erased::problem(walk.config, correct); }))
      return;
    const std::vector<Item>* history = nullptr;
    for (const std::uint32_t id : shuffled(walk.config.n)) {
      const std::set<std::vector<Item>>& known = histories_[walk.records.name_of(id)];
      if (known.empty() || (!words_.is_uniform && !correct.contains(ProcessId{id}))) continue;
      if (history == nullptr || !known.contains(*history) || rng_.below(walk.config.n) == 0) history = &pick(known);
      walk.self = id;
      for (const Item output : *history) {
        const Input input{Input::Kind::kOutput, output};
        const auto observe = [&] {
          walk.config.table().observe(walk.plain->data(), ProcessId{id},
                                      plain_value<Erased::Output>(walk, input).data());
        };
        if (!step_monitor(walk, input, observe)) return;
      }
    }
  }

  const Code& code_;
  Machine machine_;  // without twins, so its paths are exact
  const Vocabulary& words_ = machine_.vocabulary();
  Arithmetic arithmetic_;
  Rng rng_{1};  // a proof does not depend on --seed
  std::map<std::tuple<Who, Item, Record, Input>, std::vector<Path>, std::less<>> paths_;
  std::vector<Item> heard_;                               // the messages that may come from others
  std::map<Who, std::set<std::vector<Item>>> histories_;  // the outputs of the walks of processes with this name
  std::map<Item, std::size_t> bursts_;                    // by the control in which they began, or at which they aimed
  std::map<std::pair<Item, Input>, Items> targets_;
  std::size_t steps_ = 0;
  std::size_t last_news_ = 0;  // the step
  std::size_t new_paths_ = 0;
};

}  // namespace

void require_equal_builds(const Code& code, std::vector<std::int64_t> integers,
                          std::span<const ErasedConfig> instances) {
  Lockstep(code, std::move(integers)).run(instances);
}

}  // namespace parley::derive::cpp
