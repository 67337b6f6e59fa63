#include "protocols/consensus/directed_consensus/directed_consensus.hpp"

#include <algorithm>

#include "protocols/consensus/directed/conditions.hpp"
#include "protocols/consensus/directed/exact.hpp"
#include "protocols/consensus/directed_consensus/algorithms.hpp"

namespace parley::directed_consensus {

namespace {

std::optional<ConfigProblem> check_inputs(const Config& config) {
  const bool are_bits =
      std::all_of(config.inputs.begin(), config.inputs.end(), [](char c) { return c == '0' || c == '1'; });
  if (config.inputs.empty() || (are_bits && config.inputs.size() == config.n)) return std::nullopt;
  return ConfigProblem{"inputs", "must be a bit for each of the " + std::to_string(config.n) + " processes, or empty"};
}

std::optional<ConfigProblem> check_graph(const Config& config) {
  const bool exact = config.algorithm == Algorithm::kExact;
  const directed::Condition condition = exact ? directed::Condition::kAuthSync : directed::Condition::kAuthAsync;
  directed::Checker checker(config.n, std::min(config.t, config.n), false);
  const directed::Digraph graph = graph_of(config);
  if (checker.holds(condition, graph)) return std::nullopt;
  std::string why = "exceeds what the topology tolerates: " + std::string(directed::to_string(condition)) + " fails";
  if (const auto found = checker.smallest_violation(condition, graph)) {
    const directed::Nodes removed = found->shared_faults | found->u_faults | found->v_faults;
    why += removed == 0 ? ", even with no process removed" : " without " + directed::to_string_of(removed);
  }
  return ConfigProblem{"t", why, true};
}

}  // namespace

directed::Digraph graph_of(const Config& config) {
  directed::Digraph graph(config.n);
  for (std::uint32_t from = 0; from < config.n; ++from)
    for (std::uint32_t to = 0; to < config.n; ++to)
      if (from != to && config.topology.has_link(ProcessId{from}, ProcessId{to})) graph.add(from, to);
  return graph;
}

ProcessSet listeners(const Config& config, ProcessId process) {
  ProcessSet found;
  for (std::uint32_t id = 0; id < config.n; ++id)
    if (id != process.value && config.topology.has_link(process, ProcessId{id})) found.insert(ProcessId{id});
  return found;
}

ProcessSet speakers(const Config& config, ProcessId process) {
  ProcessSet found;
  for (std::uint32_t id = 0; id < config.n; ++id)
    if (id != process.value && config.topology.has_link(ProcessId{id}, process)) found.insert(ProcessId{id});
  return found;
}

bool input_of(const Config& config, ProcessId process) {
  return config.inputs.empty() ? process.value % 2 != 0 : config.inputs[process.value] == '1';
}

State Protocol::initial(const Config& config, ProcessId, const Durable&) {
  if (config.algorithm == Algorithm::kExact) {
    Exact state;
    state.heard.resize(rounds(config));
    return state;
  }
  Approximate state;
  state.rounds.resize(config.halvings);
  return state;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (auto* exact = std::get_if<Exact>(&state)) return start_exact(config, *exact, context);
  start_approximate(config, std::get<Approximate>(state), context);
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (auto* exact = std::get_if<Exact>(&state)) {
    if (const auto* relay = std::get_if<Relay>(&message)) on_relay(config, *exact, from, *relay, context);
    return;
  }
  if (!speakers(config, context.self()).contains(from)) return;
  auto& approximate = std::get<Approximate>(state);
  if (const auto* saying = std::get_if<Saying>(&message)) on_saying(config, approximate, saying->value, context);
  if (const auto* report = std::get_if<Report>(&message)) on_report(config, approximate, report->heard, context);
}

void Protocol::on_timer(const Config& config, State& state, const Timer&, Context<Protocol>& context) {
  if (auto* exact = std::get_if<Exact>(&state)) on_round_over(config, *exact, context);
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (config.n == 0 || config.n > directed::kMostRunNodes)
    return ConfigProblem{"n", "must be from 1 to " + std::to_string(directed::kMostRunNodes)};
  if (auto problem = check_inputs(config)) return problem;
  if (config.halvings == 0 || config.halvings > 32) return ConfigProblem{"halvings", "must be from 1 to 32"};
  constexpr std::uint64_t kMost = std::uint64_t{1} << 40;
  if (config.round_ticks == 0 || config.round_ticks > kMost)
    return ConfigProblem{"round_ticks", "must be from 1 to 2^40"};
  for (const auto& [name, value] :
       {std::pair("chain_rounds", config.chain_rounds), {"report_rounds", config.report_rounds}})
    if (value > config.n) return ConfigProblem{name, "must be at most n; 0 means n"};
  return check_graph(config);
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  Problem problem;
  problem.correct = correct;
  const bool exact = config.algorithm == Algorithm::kExact;
  problem.distance = exact ? 0 : 1;
  const std::uint64_t one = exact ? 1 : std::uint64_t{1} << config.halvings;
  problem.least_input = one;
  correct.for_each([&](ProcessId id) {
    const std::uint64_t input = input_of(config, id) ? one : 0;
    problem.least_input = std::min(problem.least_input, input);
    problem.greatest_input = std::max(problem.greatest_input, input);
  });
  return problem;
}

Config Protocol::second_face(const Config& config) {
  Config other = config;
  other.inputs.clear();
  for (std::uint32_t id = 0; id < config.n; ++id) other.inputs += input_of(config, ProcessId{id}) ? '0' : '1';
  return other;
}

static_assert(Process<Protocol>);

}  // namespace parley::directed_consensus
