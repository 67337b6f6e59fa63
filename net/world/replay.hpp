// Carries a trace out again, step by step, and says where, if anywhere, it does not happen as recorded. Traces come
// from files: whatever they hold, replay reports it and never aborts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "faults/dormant.hpp"
#include "net/world/invariant_watch.hpp"
#include "net/world/loop.hpp"
#include "net/world/trace.hpp"
#include "net/world/world.hpp"
#include "support/contain.hpp"

namespace parley::world {

enum class Divergence : std::uint8_t {
  kNone,
  kUnreadable,  // the bytes of a message or timer belong to no value of the protocol, or a process does not exist
  kImpossible,  // the event cannot happen in the state reached
  kChoices,     // the step asked for other choices than were recorded
  kState,       // the step led to another state
  kViolation,   // the recorded violation does not happen
  kLoop,        // the steps that are to go on for ever do not lead back, or leave something undone that must happen
};

struct ReplayResult {
  Divergence divergence = Divergence::kNone;
  std::size_t step = 0;     // where it diverged; otherwise the number of steps
  std::string explanation;  // empty when nothing diverged
  PropertySet broken;       // as after the last step carried out
  PropertySet witnessed;
  PropertySet unfulfilled;    // of a loop: as Loop::unfulfilled
  std::uint64_t starved = 0;  // messages that a loop never delivers: more than may be lost make it unfair
  std::vector<std::pair<std::string, double>> measures = {};  // the problem's own metrics, after the last step
  std::optional<Failure> failure = {};                        // of the handler in step number `step`
  PropertySet tested = {};
  std::uint64_t dormant_stops = 0;  // faults/dormant.hpp
  std::size_t untested_from = 0;    // with Trace::owed_from: the step after the last that tested the violated property
  PropertySet sampled = {};         // the invariants, if so many steps were not held against them:
  std::size_t uninspected = 0;

  bool agrees() const { return divergence == Divergence::kNone; }
};

inline std::optional<std::size_t> find_property(std::span<const PropertyInfo> properties, std::string_view name) {
  for (std::size_t index = 0; index < properties.size(); ++index)
    if (properties[index].name == name) return index;
  return std::nullopt;
}

// The property of M with that name.
template <class M>
std::optional<std::size_t> find_property(std::string_view name) {
  return find_property(M::kProperties, name);
}

namespace replay_detail {

template <Process P>
class Replayer {
 public:
  Replayer(const Trace& trace, const typename P::Config& config)
      : trace_(trace), world_(config, correct_in(trace, process_count(config)), trace.stopped), watch_(config, {~0U}) {}

  ReplayResult run() {
    result_.failure = contain([this] { run_steps(); }, progress_);
    result_.broken = world_.monitor().broken() | watch_.broken();
    result_.witnessed = witnessed_in(world_.monitor());
    result_.tested = result_.tested | world_.tested();
    result_.unfulfilled = unfulfilled_in(world_.monitor());
    if (trace_.owed_from && result_.untested_from <= *trace_.owed_from && *trace_.owed_from <= result_.step)
      result_.unfulfilled = result_.unfulfilled | violation();
    if constexpr (requires { world_.monitor().measures(); })
      for (const auto& [name, value] : world_.monitor().measures()) result_.measures.emplace_back(name, value);
    if (result_.failure) return std::move(result_);
    if constexpr (requires { typename P::Honest; })
      result_.dormant_stops = faults::dormant_stops(world_.config().plan, world_);
    if (result_.agrees() && trace_.loop_from) judge_loop();
    if (result_.agrees()) judge();
    return std::move(result_);
  }

 private:
  void run_steps() {
    for (; result_.step < trace_.steps.size() && result_.agrees(); ++progress_) {
      if (trace_.loop_from == result_.step) loop_.emplace(world_);
      step(trace_.steps[result_.step]);
      if (result_.agrees()) ++result_.step;
      if (trace_.owed_from) note_tested();
    }
    if (!trace_.failure || !result_.agrees()) return;
    step(trace_.failure->step);
    diverge(Divergence::kViolation, "the handler " + trace_.failure->what + " when it was recorded, but not now");
  }

  PropertySet violation() const {
    const std::optional<std::size_t> index = find_property(facts_of<P>(world_.config()).properties, trace_.violation);
    return index ? PropertySet::of(*index) : PropertySet{};
  }

  void note_tested() {
    const PropertySet tested = world_.take_tested();
    result_.tested = result_.tested | tested;
    if (!(tested & violation()).empty()) result_.untested_from = result_.step;
  }

  void diverge(Divergence divergence, std::string explanation) {
    result_.divergence = divergence;
    result_.explanation = std::move(explanation);
  }

  // Adaptive corruption shows as a planned stop, after which the adversary speaks for the process.
  bool is_correct(ProcessId id) const {
    if (!world_.correct().contains(id)) return false;
    if constexpr (requires { typename P::Honest; })
      return world_.local(id).up || !faults::only_stopping(world_.config().plan).contains(id);
    return true;
  }

  void step(const TraceStep& recorded) {
    const std::optional<Event<P>> event = event_of<P>(recorded, value_ops_of<P>(world_.config()));
    if (!event || event->process.value >= world_.size())
      return diverge(Divergence::kUnreadable, "the event is none of this protocol and size");
    const bool is_request = trace_.engine == "node" && event->key.from == event->process;  // of an application
    if (event->kind == EventKind::kInject && is_correct(event->key.from) && !is_request)
      return diverge(Divergence::kImpossible, "a message is made up for a process that is correct");
    const Refusal refusal = world_.refusal(*event);
    if (refusal != Refusal::kNone) return diverge(Divergence::kImpossible, std::string(to_string(refusal)));
    Choices choices = Choices::lenient(recorded.choices);
    watch_.apply(world_, *event, choices, inspects(recorded, event->process));
    if (event->kind != EventKind::kCrash &&
        (choices.used() != recorded.choices.size() || choices.taken() != recorded.choices))
      return diverge(Divergence::kChoices, "recorded " + std::to_string(recorded.choices.size()) +
                                               " choices, the step asked for " + std::to_string(choices.used()) +
                                               " or for smaller ones");
    if (loop_) loop_->observe(world_, *event);
    const typename P::State& state = world_.local(event->process).state;
    if (recorded.digest != 0 && recorded.digest != digest_of_state(state))
      return diverge(Divergence::kState, "the state is " + text_of<P>(state) + ", of another digest than was recorded");
    const bool terse = recorded.state.empty() && trace_.engine == "node";
    if (!terse) compare_states(state, recorded);
  }

  // Invariants cost as much as the state is large, and a log grows with the run. So beyond a budget they are judged
  // only where the trace has paid that already.
  bool inspects(const TraceStep& recorded, ProcessId process) {
    constexpr std::size_t kMostBytes = std::size_t{64} << 20;  // of states; they take about a second
    if (!recorded.state.empty() || recorded.digest != 0) return true;
    if (watch_.is_idle() || !world_.correct().contains(process)) return false;
    if (inspected_bytes_ <= kMostBytes) {
      inspected_bytes_ += encode(world_.local(process).state).size();
      return true;
    }
    result_.sampled = facts_of<P>(world_.config()).invariants();
    ++result_.uninspected;
    return false;
  }

  void compare_states(const typename P::State& state, const TraceStep& recorded) {
    if (to_hex(encode(state)) != recorded.state)
      diverge(Divergence::kState, "the state is " + contrast(text_of<P>(state), recorded_state(recorded)));
  }

  std::string recorded_state(const TraceStep& recorded) const {
    if (const std::optional<Bytes> bytes = from_hex(recorded.state))
      if (const auto state = decode<typename P::State>(*bytes, {}, value_ops_of<P>(world_.config())).value)
        return text_of<P>(*state);
    return "no state of this protocol";
  }

  void judge_loop() {
    if (!loop_) return diverge(Divergence::kLoop, "the loop has no steps");
    result_.starved = loop_->starved_messages();
    result_.unfulfilled = loop_->unfulfilled();
    if (!loop_->is_closed(world_)) return diverge(Divergence::kLoop, "the loop does not lead back to where it began");
    if (loop_->starves_a_timer()) diverge(Divergence::kLoop, "a timer is armed throughout the loop and never fires");
  }

  void judge() {
    if (trace_.violation.empty()) return;  // recorded for something else: the verdicts say what is broken
    if (((result_.broken | result_.unfulfilled) & violation()).empty())
      diverge(Divergence::kViolation, "the recorded violation of " + trace_.violation + " does not happen");
  }

  const Trace& trace_;
  World<P> world_;
  InvariantWatch<P> watch_;
  std::uint32_t progress_ = 0;
  std::size_t inspected_bytes_ = 0;
  std::optional<Loop<P>> loop_;  // once it has begun
  ReplayResult result_;
};

}  // namespace replay_detail

template <Process P>
ReplayResult replay(const Trace& trace, const typename P::Config& config) {
  auto replayer = std::make_unique<replay_detail::Replayer<P>>(trace, config);
  ReplayResult result = replayer->run();
  if (result.failure) discard(replayer, *result.failure);
  return result;
}

}  // namespace parley::world
