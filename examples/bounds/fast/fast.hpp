// Deciding on n - t equal votes in one step needs n > 3t with crashes, and n > 5t with Byzantine servers. One client
// decides so. The other recovers: it takes the majority of any n - t votes, which must be that value.
#pragma once

#include "../basics.hpp"

namespace parley::fast {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 6;
    std::uint32_t t = 1;
    std::uint32_t clients = 2;
  };
  struct State {
    ProcessSet voters;
    std::uint32_t ones = 0;
  };
  struct Message {
    bool value = false;
  };
  static constexpr std::string_view kName = "fast";

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& /*state*/, Context<Protocol>& context) {
    if (context.self().value < config.n)
      context.multicast(ProcessSet{ProcessId{config.n}, ProcessId{config.n + 1}}, {context.choose(2) == 1});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    const std::uint32_t quorum = config.n - config.t;
    if (context.self().value < config.n || state.voters.size() == quorum || !state.voters.insert(from)) return;
    state.ones += message.value ? 1 : 0;
    const bool may_decide = context.self().value > config.n || state.ones % quorum == 0;
    if (state.voters.size() == quorum && may_decide) context.emit({2 * state.ones > quorum ? 1U : 0U});
  }
};

}  // namespace parley::fast
