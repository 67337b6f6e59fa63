#include "protocols/aggregation/coded_gradient/coded_gradient.hpp"

#include <string>
#include <utility>

#include "protocols/aggregation/secure_sum.hpp"

namespace parley::coded_gradient {

namespace {

Compute task_of(const State& state) {
  return {state.durable.taken + 1, state.durable.model};
}

void take_step(const Config& config, State& state, Context<Protocol>& context) {
  StepTaken step{state.durable.taken + 1, {}, state.durable.model, decode(config, state.answers)};
  for (const auto& [id, coded] : state.answers) step.answered.insert(id);
  state.answers.clear();
  state.durable.taken = step.round;
  state.durable.model = aggregation::descend(std::move(state.durable.model), step.gradient, workers_of(config));
  context.emit(std::move(step));  // first, so that a crash repeats the step rather than hides it
  context.persist(state.durable);
  if (state.durable.taken < config.rounds) context.broadcast(task_of(state));
}

void serve(const Config& config, State& state, ProcessId from, const Protocol::Message& message,
           Context<Protocol>& context) {
  if (state.durable.taken == config.rounds) return;
  if (std::holds_alternative<Rejoin>(message)) return context.send(from, task_of(state));
  const auto* coded = std::get_if<Coded>(&message);
  if (coded == nullptr || coded->round != state.durable.taken + 1 || !is_coded(config, coded->gradient)) return;
  state.answers.emplace(from, coded->gradient);
  if (state.answers.size() + config.t >= workers_of(config)) take_step(config, state, context);
}

}  // namespace

Protocol::State Protocol::initial(const Config& config, ProcessId, const Durable& durable) {
  State state{durable, {}};
  if (durable.model.empty()) state.durable.model.assign(config.length, 0);
  return state;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  const bool restarted = std::exchange(state.durable.started, true);
  if (context.self() == kServer) {
    if (state.durable.taken < config.rounds) context.broadcast(task_of(state));
  } else if (restarted) {
    context.send(kServer, Rejoin{});
  } else {
    context.persist(Record{true, 0, {}});
  }
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (from.value >= config.n) return;
  if (context.self() == kServer) return serve(config, state, from, message, context);
  const auto* task = std::get_if<Compute>(&message);
  if (task == nullptr || from != kServer || task->model.size() != config.length) return;
  context.send(kServer, Coded{task->round, encode(config, context.self(), task->round, task->model)});
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (config.n < 3 || config.n > gradient_coding::kMostWorkers + 1)
    return ConfigProblem{
        "n", "must be from 3 to " + std::to_string(gradient_coding::kMostWorkers + 1) + ": a server and workers"};
  if (config.t + 2 > config.n) return ConfigProblem{"t", "must be below the number of workers"};
  if (auto problem = aggregation::check_sums(config)) return problem;
  if (config.parts == 0 || config.parts > 4) return ConfigProblem{"parts", "must be from 1 to 4"};
  const std::string problem = gradient_coding::problem_of(config.design, workers_of(config), config.degree);
  if (!problem.empty())
    return ConfigProblem{"design", problem + "; n = " + std::to_string(config.n) + " are a server and " +
                                       std::to_string(workers_of(config)) + " workers"};
  const gradient_coding::Workers all = (gradient_coding::Workers{1} << workers_of(config)) - 1;
  if (!gradient_coding::exact_decoder(code_of(config), all))
    return ConfigProblem{"degree", "must be smaller, or workers fewer: decoding needs more than 128 bits"};
  return std::nullopt;
}

std::uint64_t Protocol::state_bytes(const Config& config) {
  return (std::uint64_t{config.n} + 2) * (std::uint64_t{config.length} * 8 + 64);
}

}  // namespace parley::coded_gradient
