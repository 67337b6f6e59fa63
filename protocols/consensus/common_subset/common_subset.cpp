#include "protocols/consensus/common_subset/common_subset.hpp"

#include "protocols/consensus/common_subset/handlers.hpp"
#include "support/overloaded.hpp"

namespace parley::common_subset {
namespace {

Instance instance_of(const Config& config, State& state, ProcessId proposer, Context<Protocol>& context) {
  return {config, proposer, state.broadcasts[proposer], state.agreements[proposer], context};
}

void become_ready(const Instance& at, std::uint64_t value) {
  if (!at.broadcast.readies.voters.contains(at.context.self())) announce(at, Ready{at.proposer, value});
}

// Nobody votes against an input before n - t are in, so the set has at least that many. An agreement decides 1 only if
// a correct process delivered that input, so all others will deliver it too.
void combine(const Config& config, State& state, Context<Protocol>& context) {
  if (state.has_output) return;
  const Committee committee = config;
  std::uint64_t accepted = 0;
  for (ProcessId id{0}; id.value < config.n; ++id.value)
    if (state.agreements[id].decision.value_or(false)) accepted += committee.weight(id);
  if (accepted < committee.total() - config.t) return;
  for (ProcessId id{0}; id.value < config.n; ++id.value) provide_input(instance_of(config, state, id, context), false);
  Subset subset;
  for (ProcessId id{0}; id.value < config.n; ++id.value) {
    const std::optional<bool>& is_included = state.agreements[id].decision;
    if (!is_included) return;
    if (!*is_included) continue;
    if (!state.broadcasts[id].delivered) return;
    subset.inputs[id] = *state.broadcasts[id].delivered;
  }
  state.has_output = true;
  context.emit(std::move(subset));
}

}  // namespace

void handle(const Instance& at, ProcessId, const Initial& initial) {
  if (!at.broadcast.echoes.voters.contains(at.context.self())) announce(at, Echo{at.proposer, initial.value});
}

void handle(const Instance& at, ProcessId from, const Echo& echo) {
  if (count(at.config, at.broadcast.echoes, from, echo.value) > (Committee(at.config).total() + at.config.t) / 2)
    become_ready(at, echo.value);
}

void handle(const Instance& at, ProcessId from, const Ready& ready) {
  const std::uint64_t voters = count(at.config, at.broadcast.readies, from, ready.value);
  if (voters > at.config.t) become_ready(at, ready.value);
  if (voters <= 2 * at.config.t) return;
  at.broadcast.delivered = ready.value;
  provide_input(at, true);
}

State Protocol::initial(const Config& config, ProcessId, const Durable&) {
  return {PerProcess<Agreement>(config.n), PerProcess<Reliable>(config.n)};
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  announce(instance_of(config, state, context.self(), context), Initial{config.first_input + context.self().value});
  combine(config, state, context);
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  const std::uint64_t proposer =
      std::visit(Overloaded{[&](const Initial&) -> std::uint64_t { return from.value; },
                            [](const CoinShare& share) { return share.statement().instance; },
                            [](const auto& content) -> std::uint64_t { return content.proposer.value; }},
                 message);
  if (proposer >= config.n) return;
  const Instance at = instance_of(config, state, {static_cast<std::uint32_t>(proposer)}, context);
  std::visit([&](const auto& content) { handle(at, from, content); }, message);
  advance(at);
  combine(config, state, context);
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  const Committee committee = config;
  if (config.t >= committee.total())
    return ConfigProblem{"t", config.stake.total() == 0 ? "must be less than n" : "must be less than the total stake"};
  return committee.validate(config.t);
}

CommonSubset Protocol::problem(const Config& config, const ProcessSet& correct) {
  CommonSubset monitor{correct, Committee(config).total() - config.t};
  correct.for_each([&](ProcessId id) { monitor.proposed.inputs[id] = config.first_input + id.value; });
  monitor.weights.assign(server_weights(config).begin(), server_weights(config).end());
  return monitor;
}

}  // namespace parley::common_subset
