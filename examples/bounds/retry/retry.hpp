// Attempts with a fixed timeout succeed only if it covers a round trip. Otherwise every answer may come too late, for
// ever.
#pragma once

#include "../basics.hpp"

namespace parley::retry {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 0;
    Ticks timeout{20};
  };
  struct State {
    std::uint64_t attempt = 0;
  };
  using Message = State;
  struct Timer {};
  static constexpr std::string_view kName = "retry";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    context.self().value == 0 ? on_timer(config, state, {}, context) : context.emit({1});
  }

  static void on_message(const Config& /*config*/, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (context.self().value == 1) return context.send(from, message);
    if (message.attempt != state.attempt) return;
    context.cancel_timer({});
    context.emit({1});
  }

  static void on_timer(const Config& config, State& state, const Timer& /*timer*/, Context<Protocol>& context) {
    context.send({1}, {++state.attempt});
    context.set_timer({}, config.timeout);
  }
};

}  // namespace parley::retry
