// A reliable broadcast needs t + 1 servers that pass the message on, its sender included. Each crash can end one of
// them halfway.
#pragma once

#include "../basics.hpp"

namespace parley::best_effort {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 2;
    std::uint32_t relays = 3;
  };
  struct State {
    bool has_delivered = false;
  };
  struct Message {
    std::uint32_t hops = 0;
  };
  static constexpr std::string_view kName = "best_effort";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    if (context.self().value == 0) on_message(config, state, context.self(), {}, context);
  }

  static void on_message(const Config& config, State& state, ProcessId /*from*/, const Message& message,
                         Context<Protocol>& context) {
    if (std::exchange(state.has_delivered, true)) return;
    context.emit({1});
    if (message.hops < config.relays) context.broadcast({message.hops + 1});
  }
};

}  // namespace parley::best_effort
