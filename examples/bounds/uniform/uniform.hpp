// A uniform broadcast must pass a message on before it delivers it. The other order is only a regular broadcast: a
// server can deliver and crash before anybody else has the message.
#pragma once

#include "../basics.hpp"

namespace parley::uniform {

struct Protocol : bounds::Basics<true> {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 1;
    bool relays_first = true;
  };
  struct State {
    bool has_delivered = false;
  };
  struct Message {};
  static constexpr std::string_view kName = "uniform";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    if (context.self().value == 0) on_message(config, state, context.self(), {}, context);
  }

  static void on_message(const Config& config, State& state, ProcessId /*from*/, const Message& /*message*/,
                         Context<Protocol>& context) {
    if (std::exchange(state.has_delivered, true)) return;
    if (config.relays_first) context.broadcast({});
    context.emit({1});
    if (!config.relays_first) context.broadcast({});
  }
};

}  // namespace parley::uniform
