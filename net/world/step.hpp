// The one transition function of a process, used by the simulator, the explorer, replay and the real node: runs a
// handler, applies what it persists, and leaves sends, timers and outputs to the engine, in order.
//
// A step's records are durable before the effects after them are released. A crash may cut it short (crash.hpp).
#pragma once

#include <functional>
#include <type_traits>
#include <utility>
#include <variant>

#include "net/world/crash.hpp"
#include "protocols/core/facts.hpp"
#include "protocols/core/lent_system.hpp"
#include "protocols/core/process.hpp"

namespace parley::world {

template <Process P>
struct LocalState {
  typename P::State state{};
  DurableType<P> durable{};
  bool up = false;
};

// A process that has never started.
template <Process P>
LocalState<P> unstarted(const typename P::Config& config) {
  return {default_value<typename P::State>(config), default_value<DurableType<P>>(config), false};
}

// All processes of an instance, before they start.
template <Process P>
std::vector<LocalState<P>> all_unstarted(const typename P::Config& config) {
  if constexpr (ErasedProcess<P>) {
    return std::vector<LocalState<P>>(process_count(config), unstarted<P>(config));
  } else {
    return std::vector<LocalState<P>>(process_count(config));
  }
}

// What the correct processes of P run: of a protocol around another one (faults/mixed.hpp), that one.
template <class P>
struct HonestOf {
  using type = P;
};
template <class P>
requires requires {
  typename P::Honest;
}
struct HonestOf<P> {
  using type = typename P::Honest;
};

// A timer in the effects of a correct process, as P has it.
template <class P, class Timer>
TimerType<P> timer_of(const Timer& timer) {
  if constexpr (std::is_same_v<Timer, TimerType<P>>) {
    return timer;
  } else {
    return P::timer_of(timer);
  }
}

// Holds the lent effect buffer; one a thread. The returned effects are valid until the next step.
template <Process P>
class Stepper {
 public:
  using Honest = typename HonestOf<P>::type;

  explicit Stepper(const typename P::Config& config) : config_(&config) {}

  const typename P::Config& config() const { return *config_; }

  void set_signing_key(SigningKey key) { key_ = key; }

  // Applies to every step until the next call. If was_cut() after a step, the caller crashes the process.
  void cut_at(const Cut& cut) {
    const bool cuts = cut != 0 || cut.loses_outputs;
    if (may_cut_ || cuts) cut_ = cut;
    choose_cut_ = nullptr;
    may_cut_ = cuts;
    was_cut_ = false;
  }
  // The same with a cut that is chosen once the step's effects are known.
  void cut_by(std::function<Cut(std::span<const CrashPoint>)> choose) {
    choose_cut_ = std::move(choose);
    may_cut_ = true;
  }
  const Cut& cut() const { return cut_; }
  bool was_cut() const { return was_cut_; }

  // The first step of `self`, or the first after a crash: everything but `durable` is forgotten.
  Effects<P>& start(ProcessId self, LocalState<P>& local, Choices& choices) {
    if constexpr (requires { P::before_start(*config_, self, local.durable); })
      P::before_start(*config_, self, local.durable);
    return run(effects_, self, local, choices, [&](Context<P>& context) {
      local.state = initial_state<P>(*config_, self, std::as_const(local.durable));
      local.up = true;
      P::on_start(*config_, local.state, context);
    });
  }

  Effects<P>& deliver(ProcessId self, LocalState<P>& local, ProcessId from, const typename P::Message& message,
                      Choices& choices) {
    return run(effects_, self, local, choices,
               [&](Context<P>& context) { P::on_message(*config_, local.state, from, message, context); });
  }

  Effects<P>& fire(ProcessId self, LocalState<P>& local, const TimerType<P>& timer, Choices& choices) {
    return run(effects_, self, local, choices,
               [&](Context<P>& context) { call_on_timer<P>(*config_, local.state, timer, context); });
  }

  // The same for engines in a hurry: a correct process of a wrapper steps without it, and `take` is given the effects
  // as they are, Effects<Honest>&, which are equal but for their timers (timer_of). Else Effects<P>&.
  // As a call it would cost a small protocol 3% of its speed.
  template <class Take>
  [[gnu::always_inline]] void deliver(ProcessId self, LocalState<P>& local, ProcessId from,
                                      const typename P::Message& message, Choices& choices, Take&& take) {
    if constexpr (kWraps) {
      if (typename Honest::State* state = P::correct_state(local.state)) [[likely]]
        return take(run(honest_effects_, self, local, choices, [&](Context<Honest>& context) {
          Honest::on_message(config_->honest, *state, from, message, context);
        }));
    }
    take(deliver(self, local, from, message, choices));
  }

  // Loses all but `durable`; the engine discards the timers of `local`.
  static void crash(LocalState<P>& local) {
    reset_value(local.state);
    local.up = false;
  }

 private:
  enum class Lending : std::uint8_t { kNo, kYes, kUnknown };

  static constexpr bool kWraps = !std::is_same_v<P, Honest>;

  template <class Q, class Handler>
  Effects<Q>& run(Effects<Q>& effects, ProcessId self, LocalState<P>& local, Choices& choices, Handler&& handler) {
    effects.clear();
    choices.begin_step();
    Context<Q> context(self, effects, choices, key_);
    LentSystem system;
    if (lending_ != Lending::kNo) [[unlikely]]
      lend(system, self, choices);
    handler(context);
    system.take_back();
    if (may_cut_) [[unlikely]]
      cut_short(effects, self);
    if constexpr (!std::is_same_v<RecordType<P>, NoRecord>) {
      for (const Effect<Q>& effect : effects)
        if (const auto* persist = std::get_if<Persist<Q>>(&effect)) apply(local.durable, persist->record);
    }
    return effects;
  }

  [[gnu::noinline]] void lend(LentSystem& system, ProcessId self, Choices& choices) {
    if (lending_ == Lending::kUnknown)
      lending_ = borrows_system(facts_of<P>(*config_).name) ? Lending::kYes : Lending::kNo;
    if (lending_ == Lending::kYes) system.lend(self, choices);
  }

  template <class Q>
  [[gnu::cold, gnu::noinline]] void cut_short(Effects<Q>& effects, ProcessId self) {
    const std::vector<CrashPoint> points = crash_points<Q>(effects, self, config_->n);
    if (choose_cut_) cut_ = choose_cut_(points);
    const CrashPoint* point = find_point(points, cut_);
    was_cut_ = point != nullptr;
    if (was_cut_) interrupt<Q>(effects, *point, cut_.reached);
    if (cut_.loses_outputs)
      std::erase_if(effects, [](const Effect<Q>& effect) { return std::holds_alternative<Emit<Q>>(effect); });
  }

  const typename P::Config* config_;
  Cut cut_;
  std::function<Cut(std::span<const CrashPoint>)> choose_cut_;
  bool may_cut_ = false;
  bool was_cut_ = false;
  Lending lending_ = Lending::kUnknown;
  SigningKey key_;
  Effects<P> effects_;
  Effects<Honest> honest_effects_;  // of a wrapper
};

}  // namespace parley::world
