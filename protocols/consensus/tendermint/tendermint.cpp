#include "protocols/consensus/tendermint/tendermint.hpp"

#include "protocols/consensus/tendermint/handlers.hpp"

namespace parley::tendermint {
namespace {

using consensus::Client;
using ClientPart = consensus::ClientPart<Config, Context<Protocol>, consensus::AskFirst::kAll>;

}  // namespace

// Without the signatures' bytes, which a replay does not have.
Digest id_of(const Block& block) {
  return consensus::digest_of(symbolic(block));
}

void apply(Durable& durable, const Record& record) {
  std::visit(Overloaded{[&](const Prevote& vote) {
                          durable.voted = {vote.height, vote.round, Step::kPrevote};
                        },
                        [&](const Precommit& vote) {
                          durable.voted = {vote.height, vote.round, Step::kPrecommit};
                          if (vote.block != kNil) durable.locked_round = vote.round;
                        },
                        [&](const ValidBlock& value) {
                          durable.polkas[durable.voted.height].push_back(value.polka);
                          if (value.round() > durable.valid.round()) durable.valid = value;
                        },
                        [&](const Commit& commit) {
                          durable.chain.push_back(commit);
                          durable.voted = {durable.tip() + 1};
                          durable.locked_round = 0;
                          durable.valid = {};
                        },
                        [&](const Checkpoint& checkpoint) { prune(durable, checkpoint); },
                        [&](const consensus::Pending& pending) { durable.pending = pending; }},
             record);
}

Protocol::State Protocol::initial(const Config& config, ProcessId self, const Durable& durable) {
  if (self.value >= config.n) return Client{durable.pending, false, 0, {}};
  Validator validator;
  validator.kept = durable;
  validator.seen = PerProcess<Position>(config.n);
  validator.seen[self] = validator.position = durable.voted;
  validator.has_moved = durable.voted == Position{};  // after a restart, it asks at once what it has missed
  return validator;
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state)) return ClientPart{config, *client, context}.start();
  const Node node{config, std::get<Validator>(state), context};
  restore(node);
  batch_window(node).start(config);
  on_status_due(node);
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state)) {
    if (const auto* reply = std::get_if<consensus::Reply>(&message))
      ClientPart{config, *client, context}.on_reply(from, *reply);
    return;
  }
  const Node node{config, std::get<Validator>(state), context};
  std::visit(
      Overloaded{[&](const consensus::ClientRequest& asked) { node.self.store.admit(config, asked.request, context); },
                 [](const consensus::Reply&) {},
                 [&](const auto& content) {
                   if (from.value < config.n) handle(node, from, content);
                 }},
      message);
  advance(node);
}

void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state)) return ClientPart{config, *client, context}.on_timer(timer);
  const Node node{config, std::get<Validator>(state), context};
  if (std::holds_alternative<consensus::WindowDue>(timer)) return batch_window(node).on_due(config.n);
  const auto* timeout = std::get_if<Timeout>(&timer);
  timeout != nullptr ? on_timeout(node, timeout->step) : on_status_due(node);
  advance(node);
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (auto problem = consensus::validate_store(config)) return problem;
  if (config.checkpoint_heights == 0) return ConfigProblem{"checkpoint_heights", "must be at least 1"};
  return Committee(config).validate(config.t);
}

AccountableLog Protocol::problem(const Config& config, const ProcessSet& correct) {
  return AccountableLog::of(problems::ReplicatedLog::of(config.n, config.clients, config.operations, correct), config);
}

std::vector<Gauge> Protocol::gauges(const State& state) {
  const auto* self = std::get_if<Validator>(&state);
  if (self == nullptr) return {};
  return {{"height", self->position.height},
          {"round", self->position.round},
          {"accused", self->accused.size()},
          {"pruned", self->kept.pruned()},
          {"log_end", self->kept.tip()}};
}

}  // namespace parley::tendermint
