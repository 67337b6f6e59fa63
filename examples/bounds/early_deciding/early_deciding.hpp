// Uniform consensus needs f + 2 rounds in a run with f crashes, one more than plain consensus. A server that has seen a
// round without a new crash knows the least value, but may take it along if it decides at once.
#pragma once

#include "../basics.hpp"

namespace parley::early_deciding {

struct Protocol : bounds::Basics<true> {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 2;
    std::uint32_t extra_rounds = 1;
  };
  struct State {
    std::uint32_t least = 0;
    std::uint32_t round = 0;
    std::uint32_t heard = 0;
    std::uint32_t heard_before = 0;
    std::uint32_t sure_for = 0;  // rounds
  };
  struct Message {
    std::uint32_t value = 0;
  };
  struct Timer {};
  static constexpr std::string_view kName = "early_deciding";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    state = {.least = std::min(context.self().value, 1U), .heard_before = config.n - 1};
    context.broadcast({state.least});
    context.set_timer({}, Ticks{10});
  }

  static void on_message(const Config& /*config*/, State& state, ProcessId /*from*/, const Message& message,
                         Context<Protocol>& /*context*/) {
    state.least = std::min(state.least, message.value);
    ++state.heard;
  }

  static void on_timer(const Config& config, State& state, const Timer& /*timer*/, Context<Protocol>& context) {
    if (state.sure_for > 0 || state.heard == state.heard_before) ++state.sure_for;
    state.heard_before = std::exchange(state.heard, 0);
    if (++state.round > config.t) return context.emit({state.least});
    if (state.sure_for > config.extra_rounds) context.emit({state.least});
    context.broadcast({state.least});
    context.set_timer({}, Ticks{10});
  }
};

}  // namespace parley::early_deciding
