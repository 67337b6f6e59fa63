// One bit of sequence number suffices on a link that duplicates messages, but not if it also reorders them. An old copy
// then passes for the next message but one.
#pragma once

#include "../basics.hpp"

namespace parley::one_bit {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 0;
  };
  struct State {
    std::uint32_t next = 0;
  };
  struct Message {
    std::uint32_t bit = 0;
    std::uint32_t payload = 0;
  };
  static constexpr std::string_view kName = "one_bit";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& /*config*/, State& /*state*/, Context<Protocol>& context) {
    if (context.self().value == 0) context.send({1}, {});
  }

  static void on_message(const Config& /*config*/, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (message.bit != state.next % 2 || ++state.next > 3) return;
    if (context.self().value == 0) return context.send(from, {state.next % 2, state.next});
    context.emit({message.payload});
    context.send(from, {message.bit});
  }
};

}  // namespace parley::one_bit
