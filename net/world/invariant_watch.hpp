// Judges a protocol's invariants (protocols/core/invariant.hpp) on the processes of one run.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "net/world/event.hpp"
#include "net/world/signature_log.hpp"
#include "net/world/step.hpp"
#include "protocols/core/invariant.hpp"

namespace parley::world {

// One process among all; addresses are null where there is nothing to inspect.
struct Inspection {
  const void* config = nullptr;
  ProcessId self = {};
  const void* durable = nullptr;
  const void* before = nullptr;
  std::span<const void* const> states = {};
};

// Those of `wanted` that fail at this process. Invariant number k is property number first + k.
PropertySet failing_invariants(std::span<const Invariant> invariants, std::size_t first, PropertySet wanted,
                               const Inspection& inspection);

template <Process P>
class InvariantWatch {
 public:
  using Honest = typename HonestOf<P>::type;

  // `config` must outlive this object. Only the invariants among `judged` are evaluated.
  InvariantWatch(const typename P::Config& config, PropertySet judged)
      : config_(&config),
        invariants_(invariants_of<Honest>(honest_config())),
        first_(facts_of<P>(config).first_invariant),
        wanted_{judged.bits & facts_of<P>(config).invariants().bits} {
    for (std::size_t index = 0; index < invariants_.size(); ++index)
      compares_steps_ |= wanted_.contains(first_ + index) && invariants_[index].scope == InvariantScope::kStep;
  }

  // In place of those that the plan in the configuration restarts without durable state.
  void set_forgetful(ProcessSet forgetful) { forgetful_ = std::move(forgetful); }

  bool is_idle() const { return wanted_ == broken_; }
  PropertySet broken() const { return broken_; }
  void reset() {
    broken_ = {};
    has_before_ = false;
    signatures_.clear();
  }

  // Before a step at a message or a timer, which inspect() then judges too. May copy the state.
  void before(const LocalState<P>& local) {
    const auto* state = compares_steps_ && !is_idle() ? state_of(local) : nullptr;
    has_before_ = state != nullptr;
    if (has_before_) before_ = *state;
  }

  // Judges `self`, alone and against the others. Linear in the number of processes.
  void inspect(ProcessId self, std::span<const LocalState<P>> locals, const ProcessSet& correct) {
    const void* before = std::exchange(has_before_, false) ? address_of(*before_) : nullptr;
    if (is_idle() || !counts(self, correct)) return;
    states_.assign(locals.size(), nullptr);
    for (std::uint32_t id = 0; id < locals.size(); ++id)
      if (const auto* state = state_of(locals[id]); state != nullptr && counts(ProcessId{id}, correct))
        states_[id] = address_of(*state);
    const Inspection inspection{address_of(honest_config()), self, address_of(locals[self.value].durable), before,
                                states_};
    broken_ = broken_ | failing_invariants(invariants_, first_, {wanted_.bits & ~broken_.bits}, inspection);
  }

  bool follows_signatures() const { return !signature_rules_.empty(); }

  // After every step, inspected or not. `log` belongs to the run.
  template <class Q>
  void note_sent(ProcessId self, const LocalState<P>& local, const Effects<Q>& effects, const ProcessSet& correct,
                 SignatureLog& log) {
    if (follows_signatures() && counts(self, correct) && state_of(local) != nullptr)
      broken_ = broken_ | signature_rules_.add_sent<Q>(self, effects, log);
  }

  // Carries out an event of a World and judges the step.
  template <class World>
  const Effects<P>& apply(World& world, const Event<P>& event, Choices& choices, bool reads_states = true) {
    if (reads_states) before(world.local(event.process));
    const Effects<P>& effects = world.apply(event, choices);
    note_sent<P>(event.process, world.local(event.process), effects, world.correct(), signatures_);
    if (reads_states && event.cut == 0) inspect(event.process, world.locals(), world.correct());
    return effects;
  }

 private:
  static constexpr bool kWraps = !std::is_same_v<P, Honest>;

  template <class T>
  static const void* address_of(const T& value) {
    if constexpr (!ErasedProcess<P>) {
      return &value;
    } else if constexpr (walk_detail::IsErased<T>) {
      return value.data();
    } else {
      return value.value.get();
    }
  }

  const typename Honest::Config& honest_config() const {
    if constexpr (kWraps) {
      return config_->honest;
    } else {
      return *config_;
    }
  }

  bool counts(ProcessId id, const ProcessSet& correct) const {
    if constexpr (requires { config_->forgetful; })
      if ((forgetful_ ? *forgetful_ : config_->forgetful).contains(id)) return false;
    return correct.contains(id);
  }

  const typename Honest::State* state_of(const LocalState<P>& local) const {
    if (!local.up) return nullptr;
    if constexpr (kWraps) {
      return P::inspected_state(*config_, local.state);
    } else {
      return &local.state;
    }
  }

  const typename P::Config* config_;
  std::span<const Invariant> invariants_;
  std::size_t first_;
  PropertySet wanted_;
  PropertySet broken_;
  std::optional<ProcessSet> forgetful_;
  SignatureRules signature_rules_{invariants_, first_, wanted_};
  SignatureLog signatures_;  // of apply()
  bool compares_steps_ = false;
  bool has_before_ = false;
  std::optional<typename Honest::State> before_;  // keeps its storage from step to step
  std::vector<const void*> states_;
};

}  // namespace parley::world
