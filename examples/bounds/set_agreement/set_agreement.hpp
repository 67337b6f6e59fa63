// Without synchrony, servers that survive t crashes can agree on at most k values only if k > t. Each decides the least
// of the first n - t that it hears.
#pragma once

#include "../basics.hpp"

namespace parley::set_agreement {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 2;
    std::uint32_t k = 2;
  };
  struct State {
    std::uint32_t heard = 1;
    std::uint32_t least = 0;
  };
  struct Message {};
  static constexpr std::string_view kName = "set_agreement";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& /*config*/, State& state, Context<Protocol>& context) {
    state.least = context.self().value;
    context.broadcast({});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& /*message*/,
                         Context<Protocol>& context) {
    state.least = std::min(state.least, from.value);
    if (++state.heard == config.n - config.t) context.emit({state.least});
  }

  static Problem problem(const Config& config, const ProcessSet& correct) { return {correct, config.k}; }
};

}  // namespace parley::set_agreement
