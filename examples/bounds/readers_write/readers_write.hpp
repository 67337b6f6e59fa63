// Two reads of a replicated register keep their order only if the first writes its value back to w servers, and r + w >
// n. A writer has reached only p0.
#pragma once

#include "../basics.hpp"

namespace parley::readers_write {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 0;
    std::uint32_t clients = 1;
    std::uint32_t r = 2;
    std::uint32_t w = 2;
  };
  struct State {
    bool value = false;
    std::uint32_t phase = 0;  // read, write back, read
    std::uint32_t answers = 0;
  };
  struct Message {
    std::uint32_t phase = 0;
    bool value = false;
  };
  static constexpr std::string_view kName = "readers_write";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& state, Context<Protocol>& context) {
    state.value = context.self().value == 0;
    if (context.self().value == config.n) context.broadcast({});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (from.value == config.n) return context.send(from, {message.phase, state.value |= message.value});
    if (message.phase != state.phase) return;
    if (state.phase != 1) state.value |= message.value;
    if (++state.answers < (state.phase == 1 ? config.w : config.r)) return;
    if (state.phase > 0) context.emit({std::exchange(state.value, false) ? 1U : 0U});
    state.answers = 0;
    if (++state.phase < 3) context.broadcast({state.phase, state.value});
  }
};

}  // namespace parley::readers_write
