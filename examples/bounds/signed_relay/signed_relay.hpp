// Even with signatures, a Byzantine broadcast needs t + 1 rounds. This is the case t = 1: the second round shows
// whether p0 has signed two values.
#pragma once

#include "../basics.hpp"

namespace parley::signed_relay {

struct Order {
  bool value = false;
};

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 1;
    std::uint32_t rounds = 2;
  };
  struct State {
    std::set<bool> values;
    std::uint32_t round = 1;
  };
  using Message = Signed<Order>;
  struct Timer {};
  static constexpr std::string_view kName = "signed_relay";

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    context.set_timer({}, Ticks{10});
    if (context.self().value == 0) on_message(config, state, context.self(), context.sign(Order{true}), context);
  }

  static void on_message(const Config& /*config*/, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (message.signer().value != 0 || (from.value == 0 && state.round > 1)) return;
    if (state.values.insert(message.statement().value).second && from.value == 0) context.broadcast(message);
  }

  static void on_timer(const Config& config, State& state, const Timer& /*timer*/, Context<Protocol>& context) {
    if (state.round++ < config.rounds) return context.set_timer({}, Ticks{10});
    context.emit({state.values == std::set{true} ? 1U : 0U});
  }
};

}  // namespace parley::signed_relay
