// A broadcast of one bit by echoes, with durable state and the standard monitor, which then sees faulty processes too.
#pragma once

#include "parley/count.hpp"
#include "parley/protocol.hpp"
#include "protocols/core/problems/reliable_broadcast.hpp"

namespace parley::logged {

struct Echo {
  bool bit = false;
};

struct Log {
  std::vector<Echo> echoed;
  bool has_delivered = false;
};
inline void apply(Log& log, const Log& record) {
  log = record;
}

struct Protocol {
  struct Config {
    Count n = 4, t = 1;
    ProcessId sender{0};
    Count least = 0;  // in place of a quorum, unless it is 0
    bool names_correct = true;
    bool moves_log = false;  // which empties it
  };
  struct State {
    std::array<ProcessSet, 2> echoes;
    Log log;
  };
  using Durable = Log;
  using Record = Log;
  using Message = Echo;
  using Output = problems::BroadcastDelivered;
  using Problem = problems::ReliableBroadcast;
  static constexpr std::string_view kName = "logged";
  static constexpr bool kStandsLiars = true;

  static State initial(const Config&, ProcessId, const Durable& durable) { return {{}, durable}; }
  static std::optional<ConfigProblem> validate(const Config& config) { return check_resilience(config.n, config.t, 3); }
  static Problem problem(const Config& config, const ProcessSet& correct) {
    Problem monitor;
    if (config.names_correct) monitor.correct = correct;
    if (correct.contains(config.sender)) monitor.sent = 1;
    return monitor;
  }

  static void on_start(const Config& config, State&, Context<Protocol>& context) {
    if (context.self() == config.sender) context.send(config.sender, Echo{true});
  }

  static void on_message(const Config& config, State& state, ProcessId from, const Echo& echo,
                         Context<Protocol>& context) {
    ProcessSet& alike = state.echoes[echo.bit];
    alike.insert(from);
    if (from == config.sender && state.log.echoed.empty()) {
      state.log.echoed.push_back(echo);
      if (config.moves_log) context.persist(std::move(state.log));
      context.broadcast(echo);
      alike.insert(context.self());
    }
    if (state.log.has_delivered || alike.size() < (config.least != 0 ? config.least : config.n - config.t)) return;
    state.log.has_delivered = true;
    context.persist(state.log);
    context.emit(Output{echo.bit});
  }
};

}  // namespace parley::logged
