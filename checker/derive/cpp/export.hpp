// The Context of a symbolic build, and the Export of its protocol (runtime.hpp).
#pragma once

#include "checker/derive/cpp/values.hpp"
#include "protocols/core/process.hpp"

namespace parley::derive::cpp {

template <class P>
class SymbolicContext {
 public:
  using Message = typename P::Message;
  using Timer = TimerType<P>;

  explicit SymbolicContext(Operand self) : self_{Number::of(self)} {}

  Id self() const { return self_; }

  template <class M = Message>
  void send(Id to, M&& message, const char* file = __builtin_FILE(), int line = __builtin_LINE()) {
    act<Message>(Act::kSend, std::forward<M>(message), to, file, line);
  }
  template <class M = Message>
  void broadcast(M&& message, const char* file = __builtin_FILE(), int line = __builtin_LINE()) {
    act<Message>(Act::kBroadcast, std::forward<M>(message), {}, file, line);
  }
  // A proof lets a timer fire at any time, so its duration is dropped.
  template <class T = Timer>
  void set_timer(T&& timer, TickRange after, const char* file = __builtin_FILE(), int line = __builtin_LINE()) {
    check(after.least <= after.most, "a timer's range is empty", file, line);
    act<Timer>(Act::kSetTimer, std::forward<T>(timer), {}, file, line);
  }
  template <class T = Timer>
  void set_timer(T&& timer, Ticks, const char* file = __builtin_FILE(), int line = __builtin_LINE()) {
    act<Timer>(Act::kSetTimer, std::forward<T>(timer), {}, file, line);
  }
  template <class T = Timer, ChronoDuration D>
  void set_timer(T&& timer, D, const char* file = __builtin_FILE(), int line = __builtin_LINE()) {
    act<Timer>(Act::kSetTimer, std::forward<T>(timer), {}, file, line);
  }
  template <class T = Timer>
  void cancel_timer(T&& timer, const char* file = __builtin_FILE(), int line = __builtin_LINE()) {
    act<Timer>(Act::kCancelTimer, std::forward<T>(timer), {}, file, line);
  }
  template <class O = typename P::Output>
  void emit(O&& output, const char* file = __builtin_FILE(), int line = __builtin_LINE()) {
    act<typename P::Output>(Act::kEmit, std::forward<O>(output), {}, file, line);
  }
  std::uint64_t choose(std::uint64_t bound) { return runtime->choose(bound); }

  // A proof covers no restart, so nothing reads a record again. But what was moved into it is gone from the state.
  template <class R = RecordType<P>>
  void persist([[maybe_unused]] R&& record) {
    if constexpr (!std::is_reference_v<R>) {
      [[maybe_unused]] const R taken(std::forward<R>(record));
    }
  }
  template <class... Values>
  void log(std::string_view, const Values&...) const {}

  template <class M = Message>
  void multicast(const Set&, M&&) {
    refused<void>("multicast is not followed; use broadcast or send");
  }
  Ticks now() { return refused<Ticks>("clocks are not followed; use a timer, which the proof lets fire at any time"); }
  template <class T>
  Signed<T> sign(const T&) const {
    return refused<Signed<T>>("signatures are not followed in C++; count the senders of messages");
  }

 private:
  template <class Whole, class Part>
  static void act(Act kind, Part&& part, Id to, const char* file, int line) {
    Whole whole{};
    whole = std::forward<Part>(part);
    runtime->act(kind, std::addressof(whole), to.value.operand(), file, line);
  }

  Id self_;
};

// Optional members are found by name, as in the plain build: a call that does not compile here must be an error.
template <class P>
struct Exported {
  using Config = typename P::Config;
  using State = typename P::State;
  using Problem = typename P::Problem;

  static constexpr bool kHasCounts = requires(Config config) {
    { config.n } -> std::same_as<Number&>;
    { config.t } -> std::same_as<Number&>;
  };
  static_assert(kHasCounts, "Parley: n and t are no Counts");
  static constexpr reflect::ValueOps kConfigOps = ops_of<Config>(nullptr);

  template <class T>
  static T& as(void* value) {
    return *static_cast<T*>(value);
  }
  template <class T>
  static const T& as(const void* value) {
    return *static_cast<const T*>(value);
  }

  static void set_size(void* config, Operand n, Operand t) {
    as<Config>(config).n = Number::of(n);
    as<Config>(config).t = Number::of(t);
  }
  static void start(const void* config, void* state, Operand self) {
    SymbolicContext<P> context(self);
    [[maybe_unused]] const DurableType<P> durable{};
    if constexpr (!members_detail::OmitsInitial<P>)
      as<State>(state) = P::initial(as<Config>(config), context.self(), durable);
    P::on_start(as<Config>(config), as<State>(state), context);
  }
  static void on_message(const void* config, void* state, Operand self, Operand from, const void* message) {
    SymbolicContext<P> context(self);
    Id sender{Number::of(from)};
    P::on_message(as<Config>(config), as<State>(state), sender, as<typename P::Message>(message), context);
  }
  static void on_timer(const void* config, void* state, Operand self, const void* timer) {
    [[maybe_unused]] SymbolicContext<P> context(self);
    if constexpr (!members_detail::OmitsOnTimer<P>)
      P::on_timer(as<Config>(config), as<State>(state), as<TimerType<P>>(timer), context);
  }
  static bool within_bounds(const void* config, const void* state) {
    if constexpr (requires { P::within_bounds(as<Config>(config), as<State>(state)); })
      return P::within_bounds(as<Config>(config), as<State>(state));
    return true;
  }

  static void start_monitor(const void* config, void* monitor) {
    [[maybe_unused]] const Set correct = Set::of(Tally::Base::kCorrect);
    if constexpr (!members_detail::OmitsProblem<P>) as<Problem>(monitor) = P::problem(as<Config>(config), correct);
  }
  static void observe(void* monitor, Operand who, const void* output) {
    Id emitter{Number::of(who)};
    as<Problem>(monitor).observe(emitter, as<typename P::Output>(output));
  }
  static PropertySet failing(const void* monitor, bool is_liveness) {
    if constexpr (has_liveness_property<Problem>())
      if (is_liveness) return as<Problem>(monitor).unfulfilled();
    return as<Problem>(monitor).broken();
  }
  static PropertySet unpromised(const void* monitor) {
    if constexpr (requires { as<Problem>(monitor).unpromised(); }) return as<Problem>(monitor).unpromised();
    return {};
  }

  static constexpr Export kExport{.runtime = &runtime,
                                  .config = &kConfigOps,
                                  .state = &kOps<State>,
                                  .monitor = &kOps<Problem>,
                                  .message = &kOps<typename P::Message>,
                                  .timer = &kOps<TimerType<P>>,
                                  .output = &kOps<typename P::Output>,
                                  .set_size = &set_size,
                                  .start = &start,
                                  .on_message = &on_message,
                                  .on_timer = &on_timer,
                                  .within_bounds = &within_bounds,
                                  .start_monitor = &start_monitor,
                                  .observe = &observe,
                                  .failing = &failing,
                                  .unpromised = &unpromised};
};

}  // namespace parley::derive::cpp
