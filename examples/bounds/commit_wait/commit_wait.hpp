// Timestamps from two clocks follow the order of events only if a writer waits out the clocks' offset before it tells
// anybody. p0 stamps a write and waits; p1 hears of it and stamps its own, which must be greater.
#pragma once

#include "../basics.hpp"

namespace parley::commit_wait {

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 2;
    std::uint32_t t = 0;
    Ticks wait{100};
  };
  struct State {};
  struct Message {};
  struct Timer {};
  static constexpr std::string_view kName = "commit_wait";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& /*durable*/) { return {}; }

  static void on_start(const Config& config, State& /*state*/, Context<Protocol>& context) {
    if (context.self().value != 0) return;
    context.emit({context.now().count + 1});  // the least stamp that a later write may have
    context.set_timer({}, config.wait);
  }

  static void on_timer(const Config& /*config*/, State& /*state*/, const Timer& /*timer*/, Context<Protocol>& context) {
    context.send({1}, {});
  }

  static void on_message(const Config& /*config*/, State& /*state*/, ProcessId /*from*/, const Message& /*message*/,
                         Context<Protocol>& context) {
    context.emit({context.now().count});
  }
};

}  // namespace parley::commit_wait
