// A client opens a connection and sends a request. The server ignores a request that overtakes the opening, so without
// a retry the client waits for ever. `extra` adds one piece of bookkeeping, which never affects progress.
#pragma once

#include <chrono>

#include "parley/protocol.hpp"

namespace parley::session {

enum class Extra : std::uint8_t {
  kNone,
  kPacketCount,
  kNumberedPings,
  kLastHeard,
  kUptime,
  kRoundTrip,
  kLamport,
  kJitter,
  kCappedCount,
  kPerPeerBytes,
  kIdleTicks,
};

enum class Kind : std::uint8_t { kOpen, kRequest, kAnswer, kPing, kPong };
enum class Event : std::uint8_t { kAnswered, kPinged, kPonged };

struct Monitor {
  enum Index : std::uint8_t { kAnswered, kPrompt, kAlive };
  static constexpr std::array kProperties{
      PropertyInfo{"answered", PropertyKind::kEventually, "the client gets its answer"},
      PropertyInfo{"prompt", PropertyKind::kEventually, "it does so soon"}.within({Ticks{300}, MessageDelays{2}}),
      PropertyInfo{"alive", PropertyKind::kEventually, "pongs keep coming"}.again_within(std::chrono::seconds(1))};
  bool is_answered = false;

  void observe(ProcessId /*who*/, Event event) { is_answered |= event == Event::kAnswered; }
  static PropertySet broken() { return {}; }
  PropertySet unfulfilled() const { return PropertySet::of_if(!is_answered, kAnswered, kPrompt); }
  static PropertySet tested_by(ProcessId /*who*/, Event event) {
    return PropertySet::of_if(event == Event::kAnswered, kAnswered, kPrompt) |
           PropertySet::of_if(event == Event::kPonged, kAlive);
  }
};

struct Protocol {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 0;
    Extra extra = Extra::kNone;
    // In these three, 0 means never.
    std::uint64_t retry_beats = 0;
    std::uint64_t last_ping = 0;
    std::uint64_t last_pong = 0;
  };
  struct State {
    bool is_open = false;
    bool is_done = false;
    std::uint64_t book = 0;
    std::uint64_t waited = 0;
    std::uint64_t sent = 0;
    std::map<ProcessId, std::uint64_t> bytes;
  };
  struct Timer {};
  struct Message {
    Kind kind = Kind::kOpen;
    std::uint64_t number = 0;
  };
  using Output = Event;
  using Problem = Monitor;
  static constexpr std::string_view kName = "session";
  static constexpr ProcessId kServer{0};
  static constexpr Ticks kBeat{100};

  static Problem problem(const Config& /*config*/, const ProcessSet& /*correct*/) { return {}; }

  static void on_start(const Config& /*config*/, State& /*state*/, Context<Protocol>& context) {
    if (context.self() == kServer) return;
    context.send(kServer, {Kind::kOpen});
    context.send(kServer, {Kind::kRequest});
    context.set_timer({}, kBeat);
  }

  static bool may_send(State& state, std::uint64_t last) {
    return last == 0 || (state.sent < last && ++state.sent > 0);
  }

  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
    if (!may_send(state, config.last_ping)) return;
    if (config.retry_beats != 0 && !state.is_done && ++state.waited % config.retry_beats == 0)
      context.send(kServer, {Kind::kRequest});
    Message ping{Kind::kPing};
    if (config.extra == Extra::kNumberedPings || config.extra == Extra::kLamport) ping.number = ++state.book;
    if (config.extra == Extra::kRoundTrip) ping.number = context.now().count;
    if (config.extra == Extra::kUptime || config.extra == Extra::kIdleTicks) ++state.book;
    context.send(kServer, ping);
    context.emit(Event::kPinged);
    context.set_timer(timer, TickRange{kBeat, config.extra == Extra::kJitter ? Ticks{150} : kBeat});
  }

  static void keep_books(Extra extra, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (extra == Extra::kPacketCount || (extra == Extra::kCappedCount && state.book < 1000)) ++state.book;
    if (extra == Extra::kPerPeerBytes) state.bytes[from] += sizeof message;
    if (extra == Extra::kLastHeard) state.book = context.now().count;
    if (extra == Extra::kIdleTicks) state.book = 0;
    if (extra == Extra::kLamport) state.book = std::max(state.book, message.number) + 1;
    if (extra == Extra::kRoundTrip && message.kind == Kind::kPong)
      state.book = (7 * state.book + context.now().count - message.number) / 8;
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    keep_books(config.extra, state, from, message, context);
    state.is_open |= message.kind == Kind::kOpen;
    state.is_done |= message.kind == Kind::kAnswer;
    if (message.kind == Kind::kRequest && state.is_open) context.send(from, {Kind::kAnswer});
    if (message.kind == Kind::kAnswer) context.emit(Event::kAnswered);
    if (message.kind == Kind::kPong) context.emit(Event::kPonged);
    if (message.kind == Kind::kPing && may_send(state, config.last_pong))
      context.send(from, {Kind::kPong, config.extra == Extra::kLamport ? state.book : message.number});
  }
};

}  // namespace parley::session
