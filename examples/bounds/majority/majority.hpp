// An election that survives t crashes needs n > 2t. A candidate can wait for only n - t votes, and two such quorums
// must meet.
#pragma once

#include "../basics.hpp"

namespace parley::majority {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 5;
    std::uint32_t t = 2;
  };
  struct State {
    bool has_voted = false;
    std::uint32_t votes = 0;
  };
  enum class Message : std::uint8_t { kRequest, kVote };
  static constexpr std::string_view kName = "majority";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& /*state*/, Context<Protocol>& context) {
    if (context.self().value < 2) context.multicast(ProcessSet::first(config.n), Message::kRequest);
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (message == Message::kRequest && !std::exchange(state.has_voted, true)) context.send(from, Message::kVote);
    if (message == Message::kVote && ++state.votes == config.n - config.t) context.emit({context.self().value});
  }
};

}  // namespace parley::majority
