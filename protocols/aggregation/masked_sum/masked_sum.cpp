#include "protocols/aggregation/masked_sum/masked_sum.hpp"

#include "protocols/aggregation/masked_sum/rules.hpp"

namespace parley::masked_sum {

Protocol::State Protocol::initial(const Config&, ProcessId, const Durable& durable) {
  State state;
  state.user.round = durable.entered;
  state.progress = durable;
  return state;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  aggregation::repeat_last_sum(state.progress, context);
  if (context.self() == kServer) return start_serving(config, state, context);
  if (state.user.round == 0) return enter_round(config, state, 1, context);
  context.send(kServer, Rejoin{state.progress.outcomes.size()});
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (context.self() == kServer) {
    if (is_user(config, from)) serve(config, state, from, message, context);
  } else if (from == kServer) {
    follow(config, state, message, context);
  }
}

void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  lose_patience(config, state, timer, context);
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (config.n < 3 || config.n > 256) return ConfigProblem{"n", "must be from 3 to 256: a server and users"};
  if (auto problem = aggregation::check_sums(config)) return problem;
  if (config.patience_ticks == 0) return ConfigProblem{"patience_ticks", "must be at least 1"};
  if (config.threshold >= config.n)
    return ConfigProblem{"threshold", "must be from 0 to n - 1 = " + std::to_string(config.n - 1)};
  const std::uint64_t least = std::uint64_t{3} * config.t + 2;
  if (config.n >= least) return std::nullopt;
  return ConfigProblem{"n",
                       "must be greater than 3 t + 1, with the server, so at least " + std::to_string(least) +
                           " for t = " + std::to_string(config.t),
                       true};
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  return Problem::of({.workload = aggregation::workload_of(config),
                      .rounds = config.rounds,
                      .least_members = threshold(config),
                      .relies_on = kServer,
                      .learners = ProcessSet::first(config.n)},
                     correct);
}

// The server holds everybody's shares for everybody; a user holds one of each.
std::uint64_t Protocol::state_bytes(const Config& config) {
  return std::uint64_t{config.n} * (std::uint64_t{config.length} * 8 + 400) + config.n * std::uint64_t{160};
}

}  // namespace parley::masked_sum
