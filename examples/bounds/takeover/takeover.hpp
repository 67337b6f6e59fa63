// A lease must be waited out for more than (1 + drift)^2 times its length: the holder's clock may be slow, and its
// successor's fast. p0 writes as its lease ends, and p1 as it takes over.
#pragma once

#include "../basics.hpp"

namespace parley::takeover {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 0;
    Ticks lease{100};
    Ticks wait{122};
    Ticks heartbeat{0};  // unrelated; 0: none
  };
  struct State {};
  struct Message {};
  enum class Timer : std::uint8_t { kWrite, kHeartbeat };
  static constexpr std::string_view kName = "takeover";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& /*state*/, Context<Protocol>& context) {
    context.set_timer(Timer::kWrite, context.self().value == 0 ? config.lease : config.wait);
    if (config.heartbeat.count > 0) context.set_timer(Timer::kHeartbeat, config.heartbeat);
  }

  static void on_message(const Config& /*config*/, State& /*state*/, ProcessId /*from*/, const Message& /*message*/,
                         Context<Protocol>& /*context*/) {}

  static void on_timer(const Config& config, State& /*state*/, const Timer& timer, Context<Protocol>& context) {
    timer == Timer::kWrite ? context.emit({context.self().value}) : context.set_timer(timer, config.heartbeat);
  }
};

}  // namespace parley::takeover
