#include <algorithm>
#include <utility>

#include "protocols/consensus/directed/acceptance.hpp"
#include "protocols/consensus/directed/exact.hpp"
#include "protocols/consensus/directed/vote.hpp"
#include "protocols/consensus/directed_consensus/algorithms.hpp"

namespace parley::directed_consensus {

namespace {

std::uint32_t bit_of(const Endorsement& endorsement) {
  return std::uint32_t{1} << directed::pair_of(endorsement.origin.value, endorsement.value != 0);
}

bool has_signed(const Chain& chain, ProcessId process) {
  return std::any_of(chain.signatures.begin(), chain.signatures.end(),
                     [&](const Signed<Endorsement>& signature) { return signature.signer() == process; });
}

void take(Exact& state, const Signed<Accepted>& report) {
  const bool is_known = std::any_of(state.reports.begin(), state.reports.end(),
                                    [&](const Signed<Accepted>& known) { return known.signer() == report.signer(); });
  if (!is_known) state.reports.push_back(report);
}

// What has been accepted since the round before, chains with one's own signature.
void say(const Config& config, Exact& state, Context<Protocol>& context) {
  Relay relay{state.round, {}, {}};
  for (Chain& chain : std::exchange(state.chains, {})) {
    if (!has_signed(chain, context.self()))
      chain.signatures.push_back(context.sign(Endorsement(chain.signatures[0].statement())));
    if (state.round <= chain_rounds(config)) relay.chains.push_back(std::move(chain));
  }
  if (state.round > chain_rounds(config)) {
    relay.reports.assign(state.reports.begin() + state.passed_on, state.reports.end());
    state.passed_on = static_cast<std::uint32_t>(state.reports.size());
  }
  const ProcessSet to = listeners(config, context.self());
  const bool is_silent = relay.chains.empty() && relay.reports.empty() && !config.explicit_silence;
  if (!is_silent && !to.empty()) context.multicast(to, std::move(relay));
}

void decide(const Config& config, Exact& state, Context<Protocol>& context) {
  directed::Ballots ballots;
  ballots.own = state.accepted;
  for (const Signed<Accepted>& report : state.reports) {
    ballots.reported |= directed::only(report.signer().value);
    ballots.sets[report.signer().value] = report.statement().pairs;
  }
  const directed::ExactInstance instance(graph_of(config), config.t);
  context.cancel_timer(RoundOver{});
  context.emit({directed::majority(directed::set_to_vote_on(instance.sources, ballots)) ? 1U : 0U});
  const std::uint32_t round = state.round;
  state = {};
  state.round = round;
}

void end_round(const Config& config, Exact& state, Context<Protocol>& context) {
  ++state.round;
  state.heard.erase(state.heard.begin());
  if (state.round == chain_rounds(config) + 1) take(state, context.sign(Accepted{state.accepted}));
  if (state.round > rounds(config)) return decide(config, state, context);
  say(config, state, context);
}

bool is_over(const Config& config, const Exact& state, ProcessId self) {
  if (state.round <= state.clock) return true;
  const std::uint32_t expected = speakers(config, self).size();
  return config.explicit_silence && state.heard[0].size() >= expected;
}

void advance(const Config& config, Exact& state, Context<Protocol>& context) {
  while (state.round <= rounds(config) && is_over(config, state, context.self())) end_round(config, state, context);
}

void accept(const Config& config, Exact& state, const Relay& relay) {
  for (const Chain& chain : relay.chains) {
    const std::optional<Endorsement> endorsement = endorsed(config, chain, relay.round);
    if (!endorsement || (state.accepted & bit_of(*endorsement)) != 0) continue;
    state.accepted |= bit_of(*endorsement);
    state.chains.push_back(chain);
  }
}

}  // namespace

std::optional<Endorsement> endorsed(const Config& config, const Chain& chain, std::uint32_t least) {
  if (chain.signatures.empty() || chain.signatures.size() > config.n) return std::nullopt;
  const Endorsement first = chain.signatures[0].statement();
  ProcessSet signers;
  for (const Signed<Endorsement>& signature : chain.signatures) {
    const Endorsement& one = signature.statement();
    const bool agrees = one.origin == first.origin && one.value == first.value;
    if (!agrees || signature.signer().value >= config.n || !signers.insert(signature.signer())) return std::nullopt;
  }
  if (first.value > 1 || !signers.contains(first.origin) || !directed::has_enough_signers(signers.size(), least))
    return std::nullopt;
  return first;
}

void start_exact(const Config& config, Exact& state, Context<Protocol>& context) {
  context.set_timer(RoundOver{}, Ticks{config.round_ticks});
  const Endorsement own{context.self(), input_of(config, context.self()) ? std::uint8_t{1} : std::uint8_t{0}};
  state.accepted = bit_of(own);
  state.chains.push_back({{context.sign(own)}});
  say(config, state, context);
  advance(config, state, context);
}

// Of a process, the first message of a round counts. One that is ahead counts at once: its chains are long enough.
void on_relay(const Config& config, Exact& state, ProcessId from, const Relay& relay, Context<Protocol>& context) {
  if (relay.round < state.round || relay.round > rounds(config) || !speakers(config, context.self()).contains(from))
    return;
  if (!state.heard[relay.round - state.round].insert(from)) return;
  if (relay.round <= chain_rounds(config)) {
    accept(config, state, relay);
  } else {
    for (const Signed<Accepted>& report : relay.reports)
      if (report.signer().value < config.n) take(state, report);
  }
  advance(config, state, context);
}

void on_round_over(const Config& config, Exact& state, Context<Protocol>& context) {
  if (state.round > rounds(config)) return;
  context.set_timer(RoundOver{}, Ticks{config.round_ticks});
  ++state.clock;
  advance(config, state, context);
}

}  // namespace parley::directed_consensus
