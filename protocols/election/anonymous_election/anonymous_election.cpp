#include "protocols/election/anonymous_election/anonymous_election.hpp"

#include <algorithm>

#include "protocols/election/anonymous_election/algorithms.hpp"
#include "support/overloaded.hpp"

namespace parley::anonymous_election {

namespace {

constexpr std::uint32_t kMostSources = 10;  // a digit each

void draw(const Config& config, State& state, Context<Protocol>& context) {
  ++state.phase;
  ProcessSet readers;
  for (std::uint32_t id = 0; id < config.n; ++id)
    if (source_of(config, ProcessId{id}) == context.self()) readers.insert(ProcessId{id});
  if (!readers.empty()) context.multicast(readers, Bits{state.phase, context.choose(std::uint64_t{1} << config.bits)});
}

// A request may be late, since all who read a source ask it.
void on_request(const Config& config, State& state, const Request& request, Context<Protocol>& context) {
  if (context.self().value >= config.n && request.phase == state.phase + 1) draw(config, state, context);
}

// Bits of the next phase may come early: another reader of the source has asked for them.
void on_bits(const Config& config, State& state, const Bits& bits, Context<Protocol>& context) {
  if (state.is_over || bits.phase != state.phase + 1) return;
  if (config.algorithm == Algorithm::kEnumeration) return begin_enumeration(config, state, bits.bits, context);
  state.next = bits.bits;
  if (!is_under_way(config, state)) begin_views(config, state, context);
}

}  // namespace

ProcessId source_of(const Config& config, ProcessId process) {
  const std::uint32_t source = config.word.empty() ? process.value % config.clients
                                                   : static_cast<std::uint32_t>(config.word[process.value] - '0');
  return ProcessId{config.n + source};
}

Ports::Ports(const Config& config, ProcessId self) : neighbours_(config.topology.neighbours(self, config.n)) {
  while (first_ < size() && neighbours_[first_] < self) ++first_;
}

std::uint32_t Ports::of(ProcessId neighbour) const {
  std::uint32_t port = 0;
  while ((*this)[port] != neighbour) ++port;
  return port;
}

State Protocol::initial(const Config& config, ProcessId self, const Durable&) {
  State state;
  if (self.value >= config.n) return state;
  const std::uint32_t ports = Ports(config, self).size();
  if (config.algorithm == Algorithm::kEnumeration) {
    state.enumeration.heard.resize(ports);
  } else {
    state.views.rounds.resize(ports);
  }
  return state;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (context.self().value >= config.n) draw(config, state, context);
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  const bool is_node = context.self().value < config.n;
  const bool is_neighbour = is_node && config.topology.neighbours(context.self(), config.n).contains(from);
  std::visit(Overloaded{
                 [&](const Bits& bits) {
                   if (is_node && from == source_of(config, context.self())) on_bits(config, state, bits, context);
                 },
                 [&](const Request& request) { on_request(config, state, request, context); },
                 [&](const Colours& colours) {
                   if (is_neighbour && config.algorithm == Algorithm::kViews)
                     on_colours(config, state, from, colours, context);
                 },
                 [&](const Numbered& numbered) {
                   if (is_neighbour && config.algorithm == Algorithm::kEnumeration)
                     on_numbered(config, state, from, numbered, context);
                 },
             },
             message);
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (config.n < 2) return ConfigProblem{"n", "must be at least 2"};
  if (config.clients == 0 || config.clients > kMostSources) return ConfigProblem{"clients", "must be from 1 to 10"};
  const auto is_source = [&](char digit) { return digit >= '0' && digit < static_cast<char>('0' + config.clients); };
  if (!config.word.empty() &&
      (config.word.size() != config.n || !std::all_of(config.word.begin(), config.word.end(), is_source)))
    return ConfigProblem{"word", "must name a source below " + std::to_string(config.clients) + " for each of the " +
                                     std::to_string(config.n) + " processes, by one digit, or be empty"};
  if (config.bits == 0 || config.bits > 32) return ConfigProblem{"bits", "must be from 1 to 32"};
  if (config.taken_for_n == 1 || config.taken_for_n > config.n)
    return ConfigProblem{"taken_for_n", "must be from 2 to n = " + std::to_string(config.n) + ", or 0 for n"};
  if (config.t != 0) return ConfigProblem{"t", "must be 0: every message counts", true};
  return std::nullopt;
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  Problem problem;
  correct.for_each([&](ProcessId id) {
    if (id.value < config.n) problem.correct.insert(id);
  });
  problem.known = PerProcess<std::optional<std::uint64_t>>(config.n);
  return problem;
}

static_assert(Process<Protocol>);

}  // namespace parley::anonymous_election
