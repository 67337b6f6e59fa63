// A broadcast by echoes whose flaws are only in the ordinary build, and only from t = 3 on. So neither its automaton
// nor the runs after a proof have them. No scan of the source sees how it tells the builds apart.
#pragma once

#include "parley/count.hpp"
#include "parley/protocol.hpp"

namespace parley::two_faced {

template <class T, class U>
constexpr bool kAreAlike = false;
template <class T>
constexpr bool kAreAlike<T, T> = true;

enum class Way : std::uint8_t {
  kNone,
  kQuorum,
  kValue,
  kReceiver,
  kTimer,
  kStart,
  kFailure,
  kMonitor,
  kProgress,
  kLastStage,
  kBounds,
  kLargeN,
  kLateTimer,
  kBesideUnfollowed,
};
enum class Stage : std::uint8_t { kA, kB, kC, kD, kE, kF, kG, kH, kI, kJ, kK, kLast };

struct Announce {
  bool bit = false;
};
struct Echo {
  bool bit = false;
};
struct Ready {
  Stage stage = Stage::kA;
};
struct Retry {};

struct Config {
  Count n = 4, t = 1;
  ProcessId sender{0};
  Way way = Way::kNone;

  bool is(Way flawed) const { return kAreAlike<Count, std::uint32_t> && way == flawed && t >= 3; }
};

struct Properties {
  enum Index : std::uint8_t { kAgreement, kValidity };
  static constexpr std::array kProperties{
      PropertyInfo{"agreement", PropertyKind::kAlways, "no two correct processes deliver different bits"},
      PropertyInfo{"validity", PropertyKind::kEventually, "if the sender is correct, every correct process delivers"},
  };

  bool is_sent = false;
  bool allows_only_one = false;
  bool keeps_waiting = false;
  bool loops = false;  // which no proof follows
  ProcessSet waiting;
  std::optional<bool> first;
  PropertySet violations;

  void observe(ProcessId who, const Echo& output) {
    if (first && (first != output.bit || allows_only_one)) violations.insert(kAgreement);
    first = output.bit;
    if (!keeps_waiting) waiting.erase(who);
  }
  PropertySet broken() const { return violations; }
  PropertySet unfulfilled() const {
    if (loops) waiting.for_each([](ProcessId /*id*/) {});
    return is_sent && !waiting.empty() ? PropertySet::of(kValidity) : PropertySet{};
  }
};

struct Protocol {
  using Config = two_faced::Config;
  struct State {
    std::array<ProcessSet, 2> echoes;
    Stage stage = Stage::kA;
    ProcessSet ready;
    bool has_echoed = false;
    bool has_delivered = false;
  };
  using Message = std::variant<Announce, Echo, Ready>;
  using Timer = Retry;
  using Output = Echo;
  using Problem = Properties;
  static constexpr std::string_view kName = "two_faced";

  static std::optional<ConfigProblem> validate(const Config& config) {
    check(config.way != Way::kNone || config.n <= 40, "a failure refuses a size too");
    return check_resilience(config.n, config.t, 3);
  }
  static Problem problem(const Config& config, const ProcessSet& correct) {
    Problem monitor;
    monitor.loops = config.way == Way::kBesideUnfollowed;
    monitor.is_sent = monitor.loops || correct.contains(config.sender);
    monitor.allows_only_one = config.is(Way::kMonitor) || config.is(Way::kBesideUnfollowed);
    monitor.keeps_waiting = config.is(Way::kProgress);
    monitor.waiting = correct;
    return monitor;
  }

  static bool within_bounds(const Config& config, const State& state) {
    return config.way != Way::kBounds || config.is(Way::kBounds) || config.t < 3 || !state.has_delivered;
  }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    context.set_timer(Retry{}, Ticks{5});
    if (context.self() != config.sender || config.is(Way::kStart)) return;
    context.broadcast(Announce{true});
    echo(config, state, true, context);
  }

  static void on_timer(const Config& config, State& state, const Retry& /*timer*/, Context<Protocol>& context) {
    if (config.is(Way::kTimer) && state.has_echoed) context.emit(Echo{false});
    if (config.is(Way::kLateTimer) && state.stage == Stage::kD && state.ready.size() + config.t + 1 == config.n)
      context.emit(Echo{false});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (const auto* heard = std::get_if<Echo>(&message)) return count(config, state, from, heard->bit, context);
    if (const auto* ready = std::get_if<Ready>(&message)) return advance(config, state, from, ready->stage, context);
    if (from == config.sender) echo(config, state, std::get<Announce>(message).bit, context);
  }

 private:
  static void advance(const Config& config, State& state, ProcessId from, Stage stage, Context<Protocol>& context) {
    const Stage last = config.way == Way::kLastStage   ? Stage::kLast
                       : config.way == Way::kLateTimer ? Stage::kE
                                                       : Stage::kA;
    if (stage != state.stage || stage == last) return;
    state.ready.insert(from);
    if (state.ready.size() + config.t < config.n) return;
    state.ready = {};
    context.set_timer(Retry{}, Ticks{5});
    state.stage = static_cast<Stage>(std::to_underlying(stage) + 1);
    if (state.stage == Stage::kLast && config.is(Way::kLastStage)) context.emit(Echo{false});
  }

  static void echo(const Config& config, State& state, bool bit, Context<Protocol>& context) {
    if (std::exchange(state.has_echoed, true)) return;
    if (config.is(Way::kReceiver)) {
      context.send(config.sender, Echo{bit});
    } else {
      context.broadcast(Echo{bit});
    }
    count(config, state, context.self(), bit, context);
  }

  static void count(const Config& config, State& state, ProcessId from, bool bit, Context<Protocol>& context) {
    ProcessSet& echoes = state.echoes[bit ? 1 : 0];
    echoes.insert(from);
    const Count quorum = (config.n + config.t) / 2 + (config.is(Way::kQuorum) ? 0 : 1);
    if (echoes.size() < quorum || std::exchange(state.has_delivered, true)) return;
    check(!config.is(Way::kFailure), "it delivers only in the symbolic build");
    context.emit(Echo{bit && !config.is(Way::kValue) && !(config.is(Way::kLargeN) && config.n > 6 * config.t)});
  }
};

}  // namespace parley::two_faced
