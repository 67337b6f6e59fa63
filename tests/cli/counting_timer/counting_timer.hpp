// Every process sends numbered heartbeats, and finishes when a count that only its timer carries equals `far`.
#pragma once

#include "parley/protocol.hpp"

namespace parley::counting_timer {

struct Finished {};

struct Monitor {
  static constexpr std::array kProperties{PropertyInfo{"finishes", PropertyKind::kEventually, "all finish"}};
  ProcessSet waiting;

  void observe(ProcessId who, const Finished& /*finished*/) { waiting.erase(who); }
  static PropertySet broken() { return {}; }
  PropertySet unfulfilled() const { return PropertySet::of_if(!waiting.empty(), 0); }
};

struct Protocol {
  struct Config {
    std::uint32_t n = 2;
    std::uint64_t far = 123'456'789;
  };
  struct Count {
    std::uint64_t beats = 0;
  };
  using State = Count;
  using Message = Count;
  using Timer = Count;
  using Output = Finished;
  using Problem = Monitor;
  static constexpr std::string_view kName = "counting_timer";
  static constexpr Ticks kBeat{10};

  static Problem problem(const Config& /*config*/, const ProcessSet& correct) { return {correct}; }
  static void on_start(const Config& /*config*/, State& /*state*/, Context<Protocol>& context) {
    context.set_timer(Count{}, kBeat);
  }
  static void on_message(const Config& /*config*/, State& /*state*/, ProcessId /*from*/, const Message& /*message*/,
                         Context<Protocol>& /*context*/) {}
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
    context.broadcast({++state.beats});
    context.set_timer(Count{timer.beats + 1}, kBeat);
    if (timer.beats == config.far) context.emit({});
  }
};

}  // namespace parley::counting_timer
