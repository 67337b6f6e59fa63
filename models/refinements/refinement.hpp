// The interface of a refinement mapping from a protocol to a first-order model. A mapping is one .cpp file that defines
// `parley_refinement` and is linked into the protocol's module; it instantiates no engine. See docs/conform.md.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <type_traits>
#include <variant>

#include "models/refinements/abstract_run.hpp"
#include "protocols/core/optional_members.hpp"

namespace parley {

// A message that was sent, a record that became durable, or an output.
struct ObservedEffect {
  enum class Kind : std::uint8_t { kSend, kPersist, kEmit };

  Kind kind = Kind::kSend;
  const void* value = nullptr;
  std::optional<ProcessId> to = {};  // none unless the message has one receiver
};

// One handler call. Faults have been applied: a power loss cuts the effects short, though not the state.
struct ObservedStep {
  ProcessId process = {};
  bool is_start = false;  // or restart
  ProcessId from = {};
  const void* received = nullptr;
  const void* state = nullptr;  // after the step
  const void* durable = nullptr;
  std::span<const ObservedEffect> effects = {};
};

// Observes one run: the steps of correct processes, in causal order.
class StepObserver {
 public:
  StepObserver() = default;
  virtual ~StepObserver() = default;
  StepObserver(const StepObserver&) = delete;
  StepObserver& operator=(const StepObserver&) = delete;

  virtual void observe(const ObservedStep& step) = 0;
  virtual void finish() {}
};

// The base of a mapping for protocol P, with typed access to steps. An accessor returns null for anything but a T,
// which is P's type or one of its alternatives.
template <class P>
class Mapping : public StepObserver {
 public:
  using Config = typename P::Config;

  // All three outlive the mapping.
  Mapping(const Config& config, const ProcessSet& correct, AbstractRun& run)
      : config_(config), correct_(correct), run_(run) {}

 protected:
  static const typename P::State& state_of(const ObservedStep& step) {
    return *static_cast<const typename P::State*>(step.state);
  }
  static const DurableType<P>& durable_of(const ObservedStep& step) {
    return *static_cast<const DurableType<P>*>(step.durable);
  }
  template <class T>
  static const T* received(const ObservedStep& step) {
    return step.received == nullptr ? nullptr : as<T, typename P::Message>(step.received);
  }
  template <class T>
  static const T* sent(const ObservedEffect& effect) {
    return effect.kind == ObservedEffect::Kind::kSend ? as<T, typename P::Message>(effect.value) : nullptr;
  }
  template <class T>
  static const T* persisted(const ObservedEffect& effect) {
    return effect.kind == ObservedEffect::Kind::kPersist ? as<T, RecordType<P>>(effect.value) : nullptr;
  }
  template <class T>
  static const T* emitted(const ObservedEffect& effect) {
    return effect.kind == ObservedEffect::Kind::kEmit ? as<T, typename P::Output>(effect.value) : nullptr;
  }

  const Config& config() const { return config_; }
  // Those that neither lie nor forget.
  const ProcessSet& correct() const { return correct_; }
  AbstractRun& run() const { return run_; }

 private:
  template <class T, class Whole>
  static const T* as(const void* value) {
    if constexpr (std::is_same_v<T, Whole>) {
      return static_cast<const T*>(value);
    } else {
      return std::get_if<T>(static_cast<const Whole*>(value));
    }
  }

  const Config& config_;
  const ProcessSet& correct_;
  AbstractRun& run_;
};

struct Refinement {
  std::unique_ptr<StepObserver> (*begin)(const void* config, const ProcessSet& correct, AbstractRun& run) = nullptr;
  // Immutable binary relations that mean `<` on the elements of their sort, separated by spaces.
  std::string_view orders = {};
};

template <class Derived>
constexpr Refinement refinement_by(std::string_view orders = {}) {
  return {[](const void* config, const ProcessSet& correct, AbstractRun& run) -> std::unique_ptr<StepObserver> {
            return std::make_unique<Derived>(*static_cast<const typename Derived::Config*>(config), correct, run);
          },
          orders};
}

}  // namespace parley

// NOLINTNEXTLINE(readability-identifier-naming): the loader looks it up by this name
extern "C" [[gnu::visibility("default")]] const parley::Refinement parley_refinement;
