// Phase 1, once for all slots: who leads.
#include <algorithm>

#include "protocols/consensus/multi_paxos/handlers.hpp"
#include "protocols/consensus/multi_paxos/rules.hpp"

namespace parley::multi_paxos {

namespace {

Votes votes_behind(const Votes& votes, Slot slot) {
  if (slot >= votes.size()) return {};
  return Votes(votes.begin() + static_cast<std::ptrdiff_t>(slot), votes.end());
}

bool may_stand(const Config& config, ProcessId self, std::uint64_t round) {
  return (config.max_round == 0 || round <= config.max_round) &&
         (config.candidates == 0 || self.value < config.candidates);
}

void take_promise(const Config& config, Server& server, ProcessId from, const Votes& votes, PaxosContext& context) {
  if (server.told.size() < votes.size()) server.told.resize(votes.size());
  for (std::size_t at = 0; at < votes.size(); ++at) remember_latest(server.told[at], votes[at]);
  server.promises.insert(from);
  if (server.promises.size() >= promise_quorum(config)) begin_leadership(config, server, context);
}

}  // namespace

// Rivals that refuse each other wait twice as long after each attempt: in the end one of them is left alone for long
// enough, however slow the network is.
void arm_election_timer(const Config& config, const Server& server, PaxosContext& context) {
  constexpr std::uint32_t kMostDoublings = 6;
  const std::uint64_t factor = std::uint64_t{1} << std::min(server.failures, kMostDoublings);
  context.set_timer(ElectionTimeout{},
                    TickRange{{config.election_ticks_min * factor}, {config.election_ticks_max * factor}});
}

void save_promise(const Config& config, const Server& server, PaxosContext& context) {
  context.persist(Promised{server.promised});
  context.emit(problems::Voted{number_of(config, server.promised), 0, {}});
}

void become_follower(const Config& config, Server& server, std::optional<ProcessId> leader, PaxosContext& context) {
  if (server.role == Role::kLeader) context.cancel_timer(HeartbeatDue{});
  server.role = Role::kFollower;
  server.leader = leader;
  if (leader) server.failures = 0;
  server.promises = {};
  server.told.clear();
  server.accepted.clear();
  arm_election_timer(config, server, context);
}

void on_election_timeout(const Config& config, Server& server, PaxosContext& context) {
  const std::uint64_t round = std::max(server.highest_round, server.promised.round) + 1;
  if (server.role == Role::kLeader || !may_stand(config, context.self(), round)) return;
  server.promised = {round, context.self()};
  server.role = Role::kCandidate;
  server.leader.reset();
  server.promises = {};
  server.told.clear();
  save_promise(config, server, context);
  ++server.failures;
  arm_election_timer(config, server, context);
  context.broadcast(Prepare{server.promised, server.chosen});
  take_promise(config, server, context.self(), votes_behind(server.votes, server.chosen), context);
}

// Who lacks more than a window of what is chosen is not promised anything: it is to learn first, and a promise stays a
// message of bounded size. Whoever knows most is refused by nobody for this.
void on_prepare(const Config& config, Server& server, ProcessId from, const Prepare& prepare, PaxosContext& context) {
  if (prepare.ballot < server.promised) return context.send(from, Refused{server.promised});
  if (!may_join(server, prepare.ballot)) return;
  if (server.chosen > prepare.chosen + config.window) {
    // This server must outbid that candidate, which could otherwise stay one round ahead for ever.
    server.highest_round = std::max(server.highest_round, prepare.ballot.round);
    return;
  }
  server.promised = prepare.ballot;
  become_follower(config, server, std::nullopt, context);
  save_promise(config, server, context);
  context.send(from, Promise{prepare.ballot, votes_behind(server.votes, prepare.chosen)});
}

void on_promise(const Config& config, Server& server, ProcessId from, const Promise& promise, PaxosContext& context) {
  if (server.role != Role::kCandidate || promise.ballot != server.promised) return;
  take_promise(config, server, from, promise.votes, context);
}

void on_refused(const Config& config, Server& server, const Refused& refused, PaxosContext& context) {
  server.highest_round = std::max(server.highest_round, refused.promised.round);
  if (server.role == Role::kFollower || refused.promised < server.promised) return;
  become_follower(config, server, std::nullopt, context);
}

}  // namespace parley::multi_paxos
