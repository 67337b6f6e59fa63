// A Byzantine broadcast needs n > 3t. Nobody can wait for more than n - t echoes, and two such quorums must share a
// correct server.
#pragma once

#include "../basics.hpp"

namespace parley::echo {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 4;
    std::uint32_t t = 1;
  };
  struct State {
    bool has_echoed = false;
    std::array<ProcessSet, 2> echoes;
  };
  struct Message {
    bool is_echo = false;
    bool value = false;
  };
  static constexpr std::string_view kName = "echo";

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& /*state*/, Context<Protocol>& context) {
    if (context.self().value == 0) context.multicast(ProcessSet::first(config.n), {false, true});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    const std::uint64_t value = message.value ? 1 : 0;
    if (message.is_echo) {
      if (state.echoes[value].insert(from) && state.echoes[value].size() == config.n - config.t) context.emit({value});
    } else if (from.value == 0 && !std::exchange(state.has_echoed, true)) {
      context.multicast(ProcessSet::first(config.n), {true, message.value});
    }
  }
};

}  // namespace parley::echo
