// What looks at single steps of a simulation: the trace, and the protocol's invariants. Most steps skip both.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>

#include "net/sim/options.hpp"
#include "net/sim/run_result.hpp"
#include "net/world/invariant_watch.hpp"
#include "net/world/trace.hpp"

namespace parley::sim {

// signs_once compares a signature with at least so many before it. A run that has forgotten others has this measure.
inline constexpr std::size_t kRecentSignatures = std::size_t{1} << 14;
inline constexpr const char* kForgottenSignatures = "forgotten_signatures";

template <Process P>
class StepWatch {
 public:
  // Both arguments must outlive this object.
  StepWatch(const typename P::Config& config, const Options& options)
      : config_(config),
        options_(options),
        invariants_(config, options.inspections == 0 ? PropertySet{} : options.judged) {
    if (options.record_trace) trace_.emplace();
    plan_after(0);
  }

  void set_forgetful(ProcessSet forgetful) { invariants_.set_forgetful(std::move(forgetful)); }

  // Whether before() and after() must be called for the step that follows `steps` others.
  bool is_due(std::uint64_t steps) const { return steps >= next_due_; }

  void before(std::uint64_t steps, const world::Event<P>& event, const world::LocalState<P>& local) {
    const bool is_handled = event.message.has_value() || event.kind == world::EventKind::kTimer;
    if (is_handled && steps >= next_inspection_) invariants_.before(local);
    event_ = event;
  }

  template <class Q>
  void after(std::uint64_t steps, std::uint64_t tick, const Choices& choices,
             std::span<const world::LocalState<P>> locals, const Effects<Q>& effects, std::uint32_t first_sequence) {
    if (trace_) {
      event_.choices = choices.taken();
      trace_->steps.push_back(
          world::describe_step<P>(tick, event_, locals[event_.process.value], effects, first_sequence));
      trace_bytes_ += world::bytes_of(trace_->steps.back());
    }
    if (steps < next_inspection_) return;
    invariants_.inspect(event_.process, locals, options_.correct);
    plan_after(steps + 1);
  }

  // After every step. A long run forgets its older signatures, so that its memory stays bounded.
  template <class Q>
  void note_sent(ProcessId self, const world::LocalState<P>& local, const Effects<Q>& effects) {
    if (!invariants_.follows_signatures() || effects.empty()) return;
    if (signatures_.size() >= older_slots_.size() + kRecentSignatures) forget_older_signatures();
    invariants_.template note_sent<Q>(self, local, effects, options_.correct, signatures_);
  }

  // Outside the sample of steps.
  void inspect(ProcessId self, std::span<const world::LocalState<P>> locals) {
    invariants_.inspect(self, locals, options_.correct);
  }

  // Inspects a few final states, each against all others, and returns what any inspection found broken.
  PropertySet finish(std::span<const world::LocalState<P>> locals) {
    constexpr std::uint32_t kFinalStates = 4;
    for (std::uint32_t id = 0; id < std::min<std::size_t>(locals.size(), kFinalStates); ++id)
      inspect(ProcessId{id}, locals);
    return invariants_.broken();
  }

  PropertySet finish(std::span<const world::LocalState<P>> locals, RunResult& result) {
    if (forgotten_ > 0) result.measures.emplace_back(kForgottenSignatures, static_cast<double>(forgotten_));
    return finish(locals);
  }

  bool is_full() const { return trace_bytes_ >= options_.most_trace_bytes; }
  std::optional<world::Trace> take_trace() { return std::move(trace_); }

  // Ends the trace with the step that was begun last. Its process may be damaged, so it is not read.
  void note_failure(std::uint64_t tick, const Choices& choices, const std::string& what) {
    if (!trace_) return;
    event_.choices = choices.taken();
    trace_->failure = world::describe_failure<P>(tick, event_, world::unstarted<P>(config_), what);
  }

 private:
  void forget_older_signatures() {
    for (const std::uint64_t slot : std::exchange(older_slots_, {})) forgotten_ += signatures_.erase(slot);
    for (const auto& [slot, content] : signatures_) older_slots_.push_back(slot);
  }

  // An inspection costs as much as the states are large, and they grow with the run, so the gaps grow too.
  void plan_after(std::uint64_t steps) {
    constexpr std::uint64_t kNever = ~std::uint64_t{0};
    constexpr std::uint64_t kFirstGap = 64;
    next_inspection_ = invariants_.is_idle() ? kNever : steps + (steps + kFirstGap) / options_.inspections;
    next_due_ = trace_ ? 0 : next_inspection_;
  }

  const typename P::Config& config_;
  const Options& options_;
  std::uint64_t next_due_ = 0;
  std::uint64_t next_inspection_ = 0;
  world::InvariantWatch<P> invariants_;
  world::SignatureLog signatures_;
  std::vector<std::uint64_t> older_slots_;
  std::uint64_t forgotten_ = 0;
  world::Event<P> event_;
  std::optional<world::Trace> trace_;
  std::uint64_t trace_bytes_ = 0;
};

}  // namespace parley::sim
