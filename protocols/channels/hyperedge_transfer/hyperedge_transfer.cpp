#include "protocols/channels/hyperedge_transfer/hyperedge_transfer.hpp"

#include <string>
#include <utility>

#include "protocols/channels/hyperedge_transfer/handlers.hpp"
#include "protocols/channels/hyperedge_transfer/rules.hpp"

namespace parley::hyperedge_transfer {

State Protocol::initial(const Config& config, ProcessId self, const Durable& /*durable*/) {
  if (self == chain_of(config)) {
    Chain chain;
    for (const Edge edge : kEdges) chain.contracts[index_of(edge)].dispute.newest = opening(config, edge);
    return chain;
  }
  Party party;
  for (const Edge edge : kEdges) {
    party.edges[index_of(edge)].root = opening(config, edge);
    party.edges[index_of(edge)].votes.fill(PerProcess<std::optional<Signed<Root>>>(config.n));
  }
  return party;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (auto* party = std::get_if<Party>(&state)) start_party(config, *party, context);
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (auto* party = std::get_if<Party>(&state)) on_party_message(config, *party, from, message, context);
  if (auto* chain = std::get_if<Chain>(&state)) on_chain_message(config, *chain, from, message, context);
}

void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  if (auto* party = std::get_if<Party>(&state)) close_edge(config, party->edges[index_of(timer.edge)], context);
  if (auto* chain = std::get_if<Chain>(&state)) settle_edge(config, chain->contracts[index_of(timer.edge)], context);
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  constexpr std::uint64_t kMax = std::uint64_t{1} << 40;
  if (config.n < 3 || config.n > 1000) return ConfigProblem{"n", "must be from 3 to 1,000"};
  if (config.t >= config.n) return ConfigProblem{"t", "must be below n"};
  if (config.clients != 1) return ConfigProblem{"clients", "must be 1: the chain"};
  if (config.payments == 0 || config.payments > 100'000) return ConfigProblem{"payments", "must be from 1 to 100,000"};
  for (const auto& [name, value] : {std::pair{"first_deposit", config.first_deposit},
                                    {"second_deposit", config.second_deposit},
                                    {"window_ticks", config.window_ticks}})
    if (value > kMax) return ConfigProblem{name, "must be at most 2^40"};
  if (config.amount == 0 || config.amount > config.first_deposit)
    return ConfigProblem{"amount", "must be from 1 to first_deposit, " + std::to_string(config.first_deposit)};
  if (config.patience_ticks == 0 || config.patience_ticks > kMax)
    return ConfigProblem{"patience_ticks", "must be from 1 to 2^40"};
  return std::nullopt;
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  return {config, correct, {}, PerProcess<std::set<std::uint32_t>>(process_count(config)), {}};
}

Config Protocol::second_face(const Config& config) {
  Config other = config;
  other.amount = config.amount == 1 ? 2 : config.amount - 1;
  return other;
}

static_assert(Process<Protocol>);

}  // namespace parley::hyperedge_transfer
