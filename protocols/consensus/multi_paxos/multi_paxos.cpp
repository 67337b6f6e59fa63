#include "protocols/consensus/multi_paxos/multi_paxos.hpp"

#include <algorithm>
#include <string>

#include "protocols/consensus/multi_paxos/handlers.hpp"
#include "protocols/consensus/raft/client.hpp"
#include "protocols/consensus/raft/ticks.hpp"
#include "protocols/consensus/register_settings.hpp"
#include "support/overloaded.hpp"

namespace parley::multi_paxos {

namespace {

void server_message(const Config& config, Server& server, ProcessId from, const Protocol::Message& message,
                    PaxosContext& context) {
  const bool of_client = std::holds_alternative<Request>(message);
  if (of_client != (from.value >= config.n)) return;
  std::visit(Overloaded{
                 [&](const Prepare& m) { on_prepare(config, server, from, m, context); },
                 [&](const Promise& m) { on_promise(config, server, from, m, context); },
                 [&](const Propose& m) { on_propose(config, server, from, m, context); },
                 [&](const Accepted& m) { on_accepted(config, server, from, m, context); },
                 [&](const Refused& m) { on_refused(config, server, m, context); },
                 [&](const Heartbeat& m) { on_heartbeat(config, server, from, m, context); },
                 [&](const Missing& m) { on_missing(config, server, from, m, context); },
                 [&](const Request& m) { on_request(config, server, from, m, context); },
                 [](const Reply&) {},
                 [](const Redirect&) {},
             },
             message);
}

}  // namespace

void apply(Durable& durable, const Record& record) {
  std::visit(Overloaded{
                 [&](const Promised& promised) { durable.promised = promised.ballot; },
                 [&](const Voted& voted) {
                   durable.promised = voted.ballot;
                   write_votes(durable.votes, voted.ballot, voted.after, voted.commands);
                   durable.chosen = voted.chosen;
                 },
                 [&](const Pending& pending) { durable.pending = pending; },
             },
             record);
}

State Protocol::initial(const Config& config, ProcessId self, const Durable& durable) {
  if (self.value >= config.n) return {Client{durable.pending, std::nullopt}};
  Server server;
  server.promised = durable.promised;
  server.votes = durable.votes;
  server.chosen = durable.chosen;
  for (Slot slot = 1; slot <= durable.chosen; ++slot)
    if (const Command& command = durable.votes[slot - 1].command) raft::execute(server.machine, *command);
  return {std::move(server)};
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state.part)) return start_client(config, *client, context);
  const Server& server = std::get<Server>(state.part);
  if (server.promised.round > 0) context.emit(problems::Restored{server.chosen});
  arm_election_timer(config, server, context);
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state.part))
    return on_client_message(config, *client, from, message, context);
  server_message(config, std::get<Server>(state.part), from, message, context);
}

void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state.part)) {
    if (std::holds_alternative<RetryDue>(timer)) on_retry_due(config, *client, context);
    return;
  }
  Server& server = std::get<Server>(state.part);
  if (std::holds_alternative<ElectionTimeout>(timer)) on_election_timeout(config, server, context);
  if (std::holds_alternative<HeartbeatDue>(timer)) on_heartbeat_due(config, server, context);
}

std::vector<Gauge> Protocol::gauges(const State& state) {
  const auto* server = std::get_if<Server>(&state.part);
  if (server == nullptr) return {};
  return {{"round", server->promised.round},
          {"chosen_slot", server->chosen},
          {"last_slot", server->votes.size()},
          {"leads", server->role == Role::kLeader ? 1U : 0U}};
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  const std::string majority = std::to_string(config.n) + "; 0 means a majority";
  if (config.promise_quorum > config.n) return ConfigProblem{"promise_quorum", "must be at most n = " + majority};
  if (config.accept_quorum > config.n) return ConfigProblem{"accept_quorum", "must be at most n = " + majority};
  if (auto problem = raft::validate_ticks(config)) return problem;
  if (auto problem = consensus::validate_register(config)) return problem;
  if (config.max_batch == 0) return ConfigProblem{"max_batch", "must be at least 1"};
  if (config.window == 0) return ConfigProblem{"window", "must be at least 1"};
  return check_resilience(config.n, config.t, 2);
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  return Problem::of_voters(config.n, config.clients, config.operations, correct);
}

static_assert(Process<Protocol>);

}  // namespace parley::multi_paxos
