// A register on Byzantine servers without signatures needs n > 4t if it reads in one round. A client writes 1 to n - t
// servers, reads from n - t, and believes what t + 1 of them say.
#pragma once

#include "../basics.hpp"

namespace parley::masking {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 5;
    std::uint32_t t = 1;
    std::uint32_t clients = 1;
  };
  struct State {
    bool value = false;
    ProcessSet written;
    ProcessSet read;
    std::uint32_t ones = 0;
  };
  struct Message {
    bool is_read = false;
    bool value = false;
  };
  static constexpr std::string_view kName = "masking";

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& /*state*/, Context<Protocol>& context) {
    if (context.self().value == config.n) context.broadcast({false, true});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    const std::uint32_t quorum = config.n - config.t;
    if (from.value == config.n) return context.send(from, {message.is_read, state.value |= message.value});
    if (context.self().value != config.n) return;
    if (!message.is_read && state.written.insert(from) && state.written.size() == quorum) {
      context.emit({1});
      context.broadcast({true});
    }
    if (!message.is_read || !state.read.insert(from)) return;
    state.ones += message.value ? 1 : 0;
    if (state.read.size() == quorum) context.emit({state.ones > config.t ? 1U : 0U});
  }
};

}  // namespace parley::masking
