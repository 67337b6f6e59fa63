#include "protocols/consensus/raft/raft.hpp"

#include <string>

#include "protocols/consensus/raft/client.hpp"
#include "protocols/consensus/raft/divergence.hpp"
#include "protocols/consensus/raft/flow_control.hpp"
#include "protocols/consensus/raft/founding.hpp"
#include "protocols/consensus/raft/hand_over.hpp"
#include "protocols/consensus/raft/handlers.hpp"
#include "protocols/consensus/raft/joining.hpp"
#include "protocols/consensus/raft/restoring.hpp"
#include "protocols/consensus/raft/ticks.hpp"
#include "protocols/consensus/register_settings.hpp"
#include "support/overloaded.hpp"

namespace parley::raft {

namespace {

bool is_about_folders(const Protocol::Message& message) {
  return std::holds_alternative<Join>(message) || std::holds_alternative<JoinReply>(message) ||
         std::holds_alternative<Admit>(message) || std::holds_alternative<Hello>(message) ||
         std::holds_alternative<Census>(message) || std::holds_alternative<Recall>(message) ||
         std::holds_alternative<Recollection>(message);
}

// A client that has met two clusters cannot tell which has the data, so it accepts no more answers.
void client_message(const Config& config, Client& client, ProcessId from, const Protocol::Message& message,
                    RaftContext& context) {
  if (has_survey(client)) {
    Survey& survey = *client.precautions->survey;
    if (const auto* hello = std::get_if<Hello>(&message); hello != nullptr && from.value < config.n) {
      if (!survey.origin) survey.origin = hello->origin;
      if (!is_same_cluster(*survey.origin, hello->origin)) survey.strangers.insert(from);
    }
    if (!survey.strangers.empty()) return;
  }
  if (const auto* order = std::get_if<Redirect>(&message); order != nullptr && order->request == kHandOverRequest)
    return on_handed_over(config, client, from, order->leader, context);
  on_client_message(config, client, from, message, context);
}

Precautions& precautions_of(Client& client) {
  return client.precautions ? *client.precautions : client.precautions.emplace();
}

void begin_survey(Client& client, RaftContext& context) {
  precautions_of(client).survey.emplace();
  context.broadcast(Hello{});
}

void server_message(const Config& config, Server& server, ProcessId from, const Protocol::Message& message,
                    RaftContext& context) {
  if (from.value >= config.n && std::holds_alternative<Hello>(message) && !is_joining(server))
    return context.send(from, Hello{origin_of(config, server), true});
  const bool of_client = std::holds_alternative<Request>(message);
  if (of_client != (from.value >= config.n)) return;
  if (!of_client && !is_about_folders(message) && !listens_to(config, server, from, context)) return;
  std::visit(Overloaded{
                 [&](const RequestVote& m) { on_request_vote(config, server, from, m, context); },
                 [&](const Vote& m) { on_vote(config, server, from, m, context); },
                 [&](const AppendEntries& m) { on_append_entries(config, server, from, m, context); },
                 [&](const Accepted& m) { on_accepted(config, server, from, m, context); },
                 [&](const Refused& m) { on_refused(config, server, from, m, context); },
                 [&](const Request& m) { on_request(config, server, from, m, context); },
                 [&](const InstallSnapshot& m) { on_install_snapshot(config, server, from, m, context); },
                 [&](const PreVote& m) {
                   on_pre_vote(server, from, m.vote, context);
                   stand_in_for(config, server, m.vote, context);
                 },
                 [&](const PreVoteGranted& m) { on_pre_vote_granted(config, server, from, m, context); },
                 [&](const Join& m) { on_join(config, server, from, m, context); },
                 [&](const JoinReply& m) { on_join_reply(config, server, from, m, context); },
                 [&](const Admit& m) { on_admit(config, server, from, m, context); },
                 [&](const Hello& m) { on_hello(config, server, from, m, context); },
                 [&](const Audit& m) { on_audit(config, server, from, m, context); },
                 [&](const Census& m) { on_census(config, server, from, m, context); },
                 [&](const Recall& m) { on_recall(config, server, from, m, context); },
                 [&](const Recollection& m) { on_recollection(config, server, from, m, context); },
                 [](const Reply&) {},
                 [&](const Redirect& m) { on_hand_over(config, server, from, m, context); },
             },
             message);
}

std::optional<ConfigProblem> validate_quorums(const Config& config) {
  if (config.vote_quorum > config.n)
    return ConfigProblem{"vote_quorum", "must be at most n = " + std::to_string(config.n) + "; 0 means a majority"};
  if (config.commit_quorum > config.n)
    return ConfigProblem{"commit_quorum", "must be at most n = " + std::to_string(config.n) + "; 0 means a majority"};
  return std::nullopt;
}

}  // namespace

void apply(Durable& durable, const Record& record) {
  std::visit(Overloaded{
                 [&](const TermAndVote& change) {
                   durable.term = change.term;
                   durable.voted_for = change.voted_for;
                 },
                 [&](const LogChange& change) { replace_after(durable.log, change.after, change.entries); },
                 [&](const Pending& pending) { durable.pending = pending; },
                 [&](const Folder& folder) { durable.folder = folder; },
                 [&](const Compaction& compaction) {
                   durable.snapshot = compaction.snapshot;
                   discard(durable.log, compaction.keep_after, compaction.snapshot.index, compaction.snapshot.term);
                 },
             },
             record);
}

State Protocol::initial(const Config& config, ProcessId self, const Durable& durable) {
  if (self.value >= config.n) return {Client{durable.pending, std::nullopt}};
  Server server;
  server.term = durable.term;
  server.voted_for = durable.voted_for;
  server.log = durable.log;
  server.commit = server.snapshot = durable.snapshot.index;
  server.machine = durable.snapshot.machine;
  read_folder(config, durable, server);
  update_members(config, server);
  return {std::move(server)};
}

void Protocol::on_start(const Config& config, State& state, Context<Protocol>& context) {
  if (auto* server = std::get_if<Server>(&state.part)) return start_server(config, *server, context);
  if (config.guard_folders) context.set_timer(SurveyDue{}, Ticks{1});
  if (consensus::has_backoff(config) && !consensus::is_over(config, 0)) context.set_timer(FlowDue{}, Ticks{1});
  start_client(config, std::get<Client>(state.part), context);
}

void Protocol::on_message(const Config& config, State& state, ProcessId from, const Message& message,
                          Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state.part)) return client_message(config, *client, from, message, context);
  server_message(config, std::get<Server>(state.part), from, message, context);
}

void Protocol::on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context) {
  if (auto* client = std::get_if<Client>(&state.part)) {
    if (std::holds_alternative<RetryDue>(timer)) on_retry_due(config, *client, context);
    if (std::holds_alternative<consensus::AskDue>(timer)) on_ask_due(config, *client, context);
    if (std::holds_alternative<SurveyDue>(timer)) begin_survey(*client, context);
    if (std::holds_alternative<FlowDue>(timer)) precautions_of(*client).backoff.emplace();
    return;
  }
  Server& server = std::get<Server>(state.part);
  if (has_diverged(server) || on_order_to_stop(config, server, context)) return;
  if (std::holds_alternative<ElectionTimeout>(timer)) on_election_timeout(config, server, context);
  if (std::holds_alternative<HeartbeatDue>(timer)) on_heartbeat_due(config, server, context);
  if (std::holds_alternative<QuorumDue>(timer)) on_quorum_due(config, server, context);
  if (std::holds_alternative<FlowDue>(timer)) on_flow_due(config, server, context);
  if (const auto* lost = std::get_if<LogLost>(&timer)) on_log_lost(server, *lost);
  if (const auto* shortened = std::get_if<LogShortened>(&timer)) on_log_shortened(server, *shortened);
  if (std::holds_alternative<JoinDue>(timer)) on_join_due(config, server, context);
  if (std::holds_alternative<FoundingDue>(timer)) on_founding_due(config, server, context);
  if (std::holds_alternative<FirstStartConfirmed>(timer)) on_first_start_confirmed(config, server, context);
}

std::vector<Gauge> Protocol::gauges(const State& state) {
  if (const auto* client = std::get_if<Client>(&state.part); client != nullptr && has_survey(*client))
    return {{"strangers", client->precautions->survey->strangers.size()}};
  const auto* server = std::get_if<Server>(&state.part);
  if (server == nullptr) return {};
  std::vector<Gauge> all{{"term", server->term},
                         {"commit_index", server->commit},
                         {"last_index", server->log.last_index()},
                         {"snapshot_index", server->snapshot},
                         {"leads", server->role == Role::kLeader ? 1U : 0U},
                         {"joining", has_rejoined(*server) ? 0U : 1U},
                         {"diverged_at", has_diverged(*server) ? *server->standing->folder.diverged_at : 0U},
                         {"strangers", server->standing ? server->standing->strangers.size() : 0U},
                         // A removed server may never learn of it, but no leader talks to it any more.
                         {"ready", server->leader && has_rejoined(*server) ? 1U : 0U}};
  if (awaits_confirmation(*server)) all.push_back({"not_founded", 1});
  if (is_restoring(*server)) all.push_back({"restoring", 1});
  if (!server->members) return all;
  all.push_back({"voters", server->members->voters.size()});
  // A node's readiness counts connections to these.
  std::uint64_t bits = 0;
  server->members->voters.for_each([&](ProcessId id) { bits |= id.value < 64 ? std::uint64_t{1} << id.value : 0; });
  all.push_back({"voter_bits", bits});
  return all;
}

std::optional<ConfigProblem> Protocol::validate(const Config& config) {
  if (auto problem = validate_quorums(config)) return problem;
  if (auto problem = validate_ticks(config)) return problem;
  if (auto problem = consensus::validate_register(config)) return problem;
  if (auto problem = validate_membership(config)) return problem;
  return check_resilience(config.n, config.t, 2);
}

bool Protocol::lose_folder(const Config& config, ProcessId self, Durable& durable) {
  const FolderId lost = durable.folder ? durable.folder->id : 0;
  durable = {};
  if (self.value >= config.n) return self.value >= config.n + config.operators && consensus::opens_sessions(config);
  // As a node finds it, but the id is no choice: shrinking must not make it repeat.
  durable.folder.emplace().id = lost + 1;
  if (config.guard_folders) durable.folder->past = Past::kLost;
  return config.t > 0;
}

Protocol::Problem Protocol::problem(const Config& config, const ProcessSet& correct) {
  return Problem::of_voters(config.n, config.clients, config.operations, expected_to_finish(config, correct));
}

static_assert(Process<Protocol>);

}  // namespace parley::raft
