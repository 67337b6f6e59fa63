// A vote must be on disk before it is sent. Otherwise the voter, p2, can crash in between and vote again.
#pragma once

#include "../basics.hpp"

namespace parley::write_ahead {

struct Ballot {
  bool is_cast = false;
};
inline void apply(Ballot& ballot, const Ballot& record) {
  ballot = record;
}

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 0;
    bool writes_first = true;
  };
  using State = Ballot;
  struct Message {};
  using Durable = Ballot;
  using Record = Ballot;
  static constexpr std::string_view kName = "write_ahead";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& durable) { return durable; }

  static void on_start(const Config& /*config*/, State& /*state*/, Context<Protocol>& context) {
    if (context.self().value != 2) context.send({2}, {});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& /*message*/,
                         Context<Protocol>& context) {
    if (from.value == 2) return context.emit({context.self().value});
    if (std::exchange(state.is_cast, true)) return;
    if (config.writes_first) context.persist(state);
    context.send(from, {});
    if (!config.writes_first) context.persist(state);
  }
};

}  // namespace parley::write_ahead
