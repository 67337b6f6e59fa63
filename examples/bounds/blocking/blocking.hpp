// Two-phase commit survives restarts, but blocks if its coordinator, p0, stays down. All vote yes. A coordinator that
// times out aborts.
#pragma once

#include "../basics.hpp"

namespace parley::blocking {

struct Log {
  std::optional<bool> commits;
};
inline void apply(Log& log, const Log& record) {
  log = record;
}

struct Protocol : bounds::Basics<> {
  struct Config {
    std::uint32_t n = 3;
    std::uint32_t t = 0;
  };
  struct State {
    Log log;
    ProcessSet votes = {};
  };
  struct Message {
    std::optional<bool> commits;  // none: a vote, which also asks for the decision
  };
  struct Timer {};
  using Durable = Log;
  using Record = Log;
  static constexpr std::string_view kName = "blocking";
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& /*config*/, ProcessId /*self*/, const Durable& durable) { return {durable}; }

  static void on_start(const Config& /*config*/, State& state, Context<Protocol>& context) {
    if (context.self().value != 0) return context.send({0}, {});
    state.log.commits ? decide(state, false, context) : context.set_timer({}, Ticks{10});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context) {
    if (message.commits) return context.emit({*message.commits ? 1U : 0U});
    if (state.log.commits) return context.send(from, {state.log.commits});
    if (state.votes.insert(from) && state.votes.size() == config.n - 1) decide(state, true, context);
  }

  static void on_timer(const Config& /*config*/, State& state, const Timer& /*timer*/, Context<Protocol>& context) {
    if (!state.log.commits) decide(state, false, context);
  }

  static void decide(State& state, bool commits, Context<Protocol>& context) {
    state.log = {state.log.commits.value_or(commits)};
    context.persist(state.log);
    context.broadcast({state.log.commits});
    context.emit({state.log.commits == true ? 1U : 0U});
  }
};

}  // namespace parley::blocking
