// Two generals cannot agree over a link that may lose messages, however many they exchange. Whoever sends the last one
// must decide without knowing whether it arrives.
#pragma once

#include "../basics.hpp"

namespace parley::generals {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 0;
    std::uint32_t messages = 5;
  };
  struct State {
    std::uint32_t last = 0;
  };
  struct Message {
    std::uint32_t number = 0;
  };
  struct Timer {};
  static constexpr std::string_view kName = "generals";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& /*config*/, State& state, Context<Protocol>& context) {
    context.set_timer({}, Ticks{100});
    if (context.self().value == 0) context.broadcast({state.last = 1});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    state.last = message.number;
    if (state.last < config.messages) context.send(from, {++state.last});
  }

  static void on_timer(const Config& config, State& state, const Timer& /*timer*/, Context<Protocol>& context) {
    context.emit({state.last == config.messages ? 1U : 0U});
  }
};

}  // namespace parley::generals
