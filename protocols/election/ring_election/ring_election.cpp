#include "protocols/election/ring_election/ring_election.hpp"

#include "support/overloaded.hpp"

namespace parley::ring_election {

namespace {

constexpr std::uint64_t kManyNames = std::uint64_t{1} << 32;
constexpr std::uint32_t kMostPhase = 31;  // of Hirschberg and Sinclair: 2^31 hops go round any ring

ProcessId neighbour(const Config& config, ProcessId self, bool clockwise) {
  return ProcessId{(self.value + (clockwise ? 1 : config.n - 1)) % config.n};
}

void pass(const Config& config, const Probe& probe, Context<Protocol>& context) {
  context.send(neighbour(config, context.self(), probe.clockwise), probe);
}

std::uint64_t given_name(const Config& config, Context<Protocol>& context) {
  const std::uint64_t self = context.self().value;
  if (config.names == Names::kAscending) return self;
  if (config.names == Names::kDescending) return config.n - 1 - self;
  return context.choose(config.draws != 0 ? config.draws : kManyNames) * config.n + self;
}

// Of Itai and Rodeh's, and of Hirschberg and Sinclair's, who go two ways.
void begin_phase(const Config& config, State& state, Context<Protocol>& context) {
  Candidate& own = state.candidate;
  if (config.algorithm == Algorithm::kItaiRodeh) {
    ++own.phase;
    own.name = 1 + context.choose(config.draws != 0 ? config.draws : config.n);
  }
  state.replies = 0;
  const Token token{own.phase, own.name, 1, true};
  pass(config, {token, true}, context);
  if (config.algorithm == Algorithm::kHirschbergSinclair) pass(config, {token, false}, context);
}

void learn(const Config& config, State& state, std::uint64_t leader, bool leads, Context<Protocol>& context) {
  state = {};
  state.is_over = true;
  context.emit({leader, leads});
  const ProcessId next = neighbour(config, context.self(), true);
  context.send(next, Announcement{leader});
}

Fate meet(const Config& config, State& state, Token& token) {
  if (config.algorithm == Algorithm::kItaiRodeh) return meet_drawn(state.candidate, token, config.n);
  const bool reaches_all = config.algorithm == Algorithm::kChangRoberts || token.phase >= kMostPhase;
  return meet_probe(state.candidate.name, token, reaches_all ? kNoReach : std::uint32_t{1} << token.phase);
}

void on_probe(const Config& config, State& state, Probe probe, Context<Protocol>& context) {
  switch (meet(config, state, probe.token)) {
    case Fate::kSwallowed:
      break;
    case Fate::kPassed:
      ++probe.token.hops;
      pass(config, probe, context);
      break;
    case Fate::kAnswered:
      context.send(neighbour(config, context.self(), !probe.clockwise), Reply{probe.token.name, !probe.clockwise});
      break;
    case Fate::kElected:
      learn(config, state, probe.token.name, true, context);
      break;
    case Fate::kAgain:
      if (config.most_phases == 0 || state.candidate.phase < config.most_phases) begin_phase(config, state, context);
      break;
  }
}

void on_reply(const Config& config, State& state, const Reply& reply, Context<Protocol>& context) {
  if (reply.name != state.candidate.name) {
    context.send(neighbour(config, context.self(), reply.clockwise), reply);
  } else if (++state.replies == 2) {
    ++state.candidate.phase;
    begin_phase(config, state, context);
  }
}

}  // namespace

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (config.algorithm != Algorithm::kItaiRodeh) state.candidate.name = given_name(config, context);
  begin_phase(config, state, context);
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  const auto is_from = [&](bool clockwise) { return from == neighbour(config, context.self(), !clockwise); };
  if (state.is_over) return;
  std::visit(Overloaded{
                 [&](const Probe& probe) {
                   if (is_from(probe.clockwise)) on_probe(config, state, probe, context);
                 },
                 [&](const Reply& reply) {
                   if (is_from(reply.clockwise)) on_reply(config, state, reply, context);
                 },
                 [&](const Announcement& announcement) {
                   if (is_from(true)) learn(config, state, announcement.name, false, context);
                 },
             },
             message);
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (config.n < 2) return ConfigProblem{"n", "must be at least 2"};
  if (config.draws > kManyNames) return ConfigProblem{"draws", "must be at most 2^32; 0 selects the default"};
  if (config.t != 0) return ConfigProblem{"t", "must be 0: a ring tolerates no faults", true};
  return std::nullopt;
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  Problem problem;
  problem.correct = correct;
  problem.known = PerProcess<std::optional<std::uint64_t>>(config.n);
  return problem;
}

static_assert(Process<Protocol>);

}  // namespace parley::ring_election
