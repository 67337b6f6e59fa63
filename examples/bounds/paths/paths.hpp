// A message gets past t Byzantine relays only on 2t + 1 disjoint paths. The receiver needs t + 1 equal copies, and t
// may never come. Each server is one path between two clients.
#pragma once

#include "../basics.hpp"

namespace parley::paths {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 1;
    std::uint32_t clients = 2;
  };
  struct State {
    ProcessSet relays;
  };
  struct Message {};
  static constexpr std::string_view kName = "paths";

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& /*state*/, Context<Protocol>& context) {
    if (context.self().value == config.n) context.broadcast({});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (from.value == config.n) return context.send({config.n + 1}, message);
    if (context.self().value > config.n && state.relays.insert(from) && state.relays.size() > config.t)
      context.emit({1});
  }

  static Problem problem(const Config& config, const ProcessSet& /*correct*/) {
    return {ProcessSet{ProcessId{config.n + 1}}};
  }
};

}  // namespace parley::paths
