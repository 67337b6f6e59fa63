// Consensus in synchronous rounds needs t + 1 of them. In each of t rounds, a crashing server can tell the least value
// to just one other.
#pragma once

#include "../basics.hpp"

namespace parley::flooding {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 1;
    std::uint32_t rounds = 2;
    Ticks round{10};
  };
  struct State {
    std::uint32_t least = 0;
    std::uint32_t round = 0;
  };
  struct Message {
    std::uint32_t value = 0;
  };
  struct Timer {};
  static constexpr std::string_view kName = "flooding";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    state.least = std::min(context.self().value, 1U);
    on_timer(config, state, {}, context);
  }

  static void on_message(const Config& /*config*/, State& state, ProcessId /*from*/, const Message& message,
                         Context<Protocol>& /*context*/) {
    state.least = std::min(state.least, message.value);
  }

  static void on_timer(const Config& config, State& state, const Timer& /*timer*/, Context<Protocol>& context) {
    if (state.round++ == config.rounds) return context.emit({state.least});
    context.broadcast({state.least});
    context.set_timer({}, config.round);
  }
};

}  // namespace parley::flooding
