// Tiny protocols with known answers that lie far away: after many heartbeats, restarts or messages. They share one
// compilation.
#pragma once

#include "parley/protocol.hpp"

namespace parley::horizons {

enum class Horizon : std::uint8_t {
  // Every process sends numbered heartbeats, and finishes:
  kByClock,
  kAtCount,  // when a count of its own equals `far`
  kNever,
  // The others finish at a timeout, which p0 can put off:
  kByHigherViews,
  kSoManyTimes,
  kBackOff,      // p0 asks p1, and doubles its timeout until the latest request is answered
  kLateMessage,  // p0 writes once, after `far` ticks, and p1 finishes when it reads that
  // An alarm is raised by:
  kCrashInWindow,  // a crash within 5 ticks of the tick `far`
  kManyStarts,     // a process that has started `far` times
  kZeroDrawn,
  kWrappedNumber,  // an old message with a number modulo `far`
  kUnnamedTimer,   // the second of two timers whose values are no enumerators
  kAllVote,        // a vote of 7 from every process
};

enum class Event : std::uint8_t { kStarted, kAlarm, kFinished };

struct Monitor {
  static constexpr std::array kProperties{PropertyInfo{"silence", PropertyKind::kAlways, "nobody raises an alarm"},
                                          PropertyInfo{"finishes", PropertyKind::kEventually, "all finish"}};
  ProcessSet waiting;
  bool has_alarm = false;

  void observe(ProcessId who, const Event& event) {
    has_alarm |= event == Event::kAlarm;
    if (event == Event::kFinished) waiting.erase(who);
  }
  PropertySet broken() const { return PropertySet::of_if(has_alarm, 0); }
  PropertySet unfulfilled() const { return PropertySet::of_if(!waiting.empty(), 1); }
};

struct Disk {
  std::uint64_t number = 0;
};

inline void apply(Disk& disk, const Disk& record) {
  disk = record;
}

struct Protocol {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 0;
    Horizon horizon = Horizon::kNever;
    std::uint64_t far = 1000;
  };
  struct State {
    std::uint64_t stored = 0;
    std::uint64_t sent = 0;
    std::uint64_t count = 0;
    ProcessSet voters = {};
  };
  struct Message {
    std::uint64_t number = 0;
  };
  enum class Timer : std::uint8_t { kHeartbeat, kTimeout, kEndOfWindow };
  using Durable = Disk;
  using Record = Disk;
  using Output = Event;
  using Problem = Monitor;
  static constexpr std::string_view kName = "horizons";
  static constexpr Ticks kBeat{10};
  static constexpr Ticks kPatience{100};

  static Problem problem(const Config& /*config*/, const ProcessSet& correct) { return {correct}; }
  static std::vector<ProcessId> fallible(const Config& /*config*/) { return {ProcessId{0}}; }
  static State initial(const Config& /*config*/, ProcessId /*self*/, const Disk& disk) {
    return {.stored = disk.number};
  }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    const bool is_first = context.self().value == 0;
    context.emit(Event::kStarted);
    switch (config.horizon) {
      case Horizon::kByHigherViews:
      case Horizon::kSoManyTimes:
        return context.set_timer(Timer::kTimeout, kPatience);
      case Horizon::kBackOff:
        return is_first ? on_timer(config, state, Timer::kTimeout, context) : context.emit(Event::kFinished);
      case Horizon::kLateMessage:
        if (is_first && state.stored == 0) context.set_timer(Timer::kTimeout, Ticks{config.far});
        return context.emit(is_first ? Event::kFinished : Event::kStarted);
      case Horizon::kCrashInWindow:
        context.set_timer(Timer::kHeartbeat, kBeat);
        return state.stored == 0 ? context.set_timer(Timer::kTimeout, Ticks{config.far}) : context.emit(Event::kAlarm);
      case Horizon::kManyStarts:
        context.persist({state.stored + 1});
        return context.emit(state.stored == config.far ? Event::kAlarm : Event::kStarted);
      case Horizon::kZeroDrawn:
        return context.emit(context.choose(config.far) == 0 ? Event::kAlarm : Event::kStarted);
      case Horizon::kWrappedNumber:
        return is_first ? context.send({1}, {0}) : void();
      case Horizon::kUnnamedTimer:
        context.set_timer(Timer{100}, kBeat);
        return context.set_timer(Timer{200}, kPatience);
      case Horizon::kAllVote:
        return context.multicast(ProcessSet::first(config.n), {7});
      default:
        return context.set_timer(Timer::kHeartbeat, kBeat);
    }
  }

  static bool is_at_deadline(const Config& config, State& state, Context<Protocol>& context) {
    if (config.horizon == Horizon::kByClock) return context.now().count >= config.far;
    return config.horizon == Horizon::kAtCount && ++state.count == config.far;
  }

  static void on_heartbeat(const Config& config, State& state, Context<Protocol>& context) {
    context.set_timer(Timer::kHeartbeat, kBeat);
    if (config.horizon != Horizon::kCrashInWindow) ++state.sent;
    context.broadcast({state.sent});
    if (is_at_deadline(config, state, context)) context.emit(Event::kFinished);
  }

  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
    if (timer == Timer::kHeartbeat) return on_heartbeat(config, state, context);
    if (config.horizon == Horizon::kUnnamedTimer)
      return context.emit(timer == Timer{200} ? Event::kAlarm : Event::kStarted);
    if (timer == Timer::kEndOfWindow) return context.persist({0});
    if (config.horizon <= Horizon::kSoManyTimes) return context.emit(Event::kFinished);
    if (config.horizon == Horizon::kBackOff) {
      context.send({1}, {++state.sent});
      return context.set_timer(timer, Ticks{std::uint64_t{4} << std::min<std::uint64_t>(state.sent, 60)});
    }
    context.persist({1});
    config.horizon == Horizon::kLateMessage ? context.send({1}, {0}) : context.set_timer(Timer::kEndOfWindow, Ticks{5});
  }

  // Stop and wait. The receiver sees only the remainder of a number.
  static void on_data(const Config& config, State& state, const Message& message, Context<Protocol>& context) {
    if (context.self().value == 0) {
      if (message.number == state.sent && state.sent < 2 * config.far) context.send({1}, {++state.sent});
    } else if (message.number % config.far == state.count % config.far) {
      context.emit(message.number == state.count ? Event::kStarted : Event::kAlarm);
      context.send({0}, {state.count++});
    }
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (config.horizon == Horizon::kByHigherViews && message.number > state.count) {
      state.count = message.number;
      context.set_timer(Timer::kTimeout, kPatience);
    } else if (from.value == 0 && config.horizon == Horizon::kSoManyTimes && state.count < config.far) {
      context.send(from, {++state.count});
      context.set_timer(Timer::kTimeout, kPatience);
    } else if (config.horizon == Horizon::kBackOff && context.self().value == 1) {
      context.send(from, message);
    } else if (config.horizon == Horizon::kLateMessage ||
               (config.horizon == Horizon::kBackOff && message.number == state.sent)) {
      context.cancel_timer(Timer::kTimeout);
      context.emit(Event::kFinished);
    } else if (config.horizon == Horizon::kWrappedNumber) {
      on_data(config, state, message, context);
    } else if (config.horizon == Horizon::kAllVote && message.number == 7) {
      state.voters.insert(from);
      context.emit(state.voters.size() == config.n ? Event::kAlarm : Event::kStarted);
    }
  }
};

}  // namespace parley::horizons
