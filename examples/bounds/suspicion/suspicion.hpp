// A failure detector that asks must wait for two delays. With a shorter timeout, p0 suspects p1 although it is alive.
#pragma once

#include "../basics.hpp"

namespace parley::suspicion {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 0;
    Ticks timeout{20};
  };
  struct State {
    bool has_answer = false;
  };
  struct Message {};
  struct Timer {};
  static constexpr std::string_view kName = "suspicion";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& /*state*/, Context<Protocol>& context) {
    if (context.self().value == 1) return context.emit({1});
    context.send({1}, {});
    context.set_timer({}, config.timeout);
  }

  static void on_message(const Config& /*config*/, State& state, ProcessId from, const Message& /*message*/,
                         Context<Protocol>& context) {
    state.has_answer = true;
    if (context.self().value == 1) context.send(from, {});
  }

  static void on_timer(const Config& /*config*/, State& state, const Timer& /*timer*/, Context<Protocol>& context) {
    context.emit({state.has_answer ? 1U : 0U});
  }
};

}  // namespace parley::suspicion
