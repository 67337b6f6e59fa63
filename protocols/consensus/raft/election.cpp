// Leader election (section 5.2) with the election restriction (section 5.4.1), and pre-vote (Ongaro's thesis, section
// 9.6).
#include <limits>
#include <utility>

#include "protocols/consensus/raft/divergence.hpp"
#include "protocols/consensus/raft/hand_over.hpp"
#include "protocols/consensus/raft/handlers.hpp"
#include "protocols/consensus/raft/membership.hpp"
#include "protocols/consensus/raft/safety.hpp"

namespace parley::raft {

namespace {

template <class Message>
void ask_voters(const Config& config, const Server& server, const Message& message, RaftContext& context) {
  if (config.n == 1) return;
  if (!server.members) return context.broadcast(message);
  ProcessSet others = server.members->voters;
  others.erase(context.self());
  if (!others.empty()) context.multicast(std::move(others), message);
}

bool may_stand(const Config& config, const Server& server) {
  const Term last = config.max_term != 0 ? config.max_term : std::numeric_limits<Term>::max();
  return server.role != Role::kLeader && server.term < last && has_rejoined(server);
}

void save_term_and_vote(const Server& server, RaftContext& context) {
  context.persist(TermAndVote{server.term, server.voted_for});
}

// To whoever judges the run. REQUIRES: it is durable.
void tell_vote(const Server& server, RaftContext& context) {
  context.emit(problems::Voted{server.term, 0, server.voted_for});
}

// The caller saves term and vote before it sends.
bool adopt_newer_term(const Config& config, Server& server, Term term, RaftContext& context) {
  if (term <= server.term) return false;
  server.term = term;
  server.voted_for.reset();
  become_follower(config, server, context);
  return true;
}

void stand(const Config& config, Server& server, RaftContext& context);

void count_vote(const Config& config, Server& server, ProcessId from, RaftContext& context) {
  if (!is_voter(server, from)) return;
  server.votes.insert(from);
  if (server.votes.size() < vote_quorum(config, server)) return;
  server.role == Role::kCandidate ? begin_leadership(config, server, context) : stand(config, server, context);
}

// Begins to collect the votes, or the promises of votes, of a majority.
void campaign(const Config& config, Server& server, Role role, RaftContext& context) {
  server.role = role;
  server.leader.reset();
  server.votes = {};
  arm_election_timer(config, context);
}

// Candidates, figure 2: increment currentTerm, vote for self, reset election timer, send RequestVote to all others.
void stand(const Config& config, Server& server, RaftContext& context) {
  ++server.term;
  server.voted_for = context.self();
  save_term_and_vote(server, context);
  tell_vote(server, context);
  campaign(config, server, Role::kCandidate, context);
  ask_voters(config, server, RequestVote{server.term, server.log.last_index(), server.log.last_term()}, context);
  count_vote(config, server, context.self(), context);
}

void seek_office(const Config& config, Server& server, RaftContext& context) {
  if (!may_stand(config, server)) return;
  if (!config.pre_vote) return stand(config, server, context);
  campaign(config, server, Role::kPreCandidate, context);
  const RequestVote vote{server.term + 1, server.log.last_index(), server.log.last_term()};
  ask_voters(config, server, PreVote{vote}, context);
  count_vote(config, server, context.self(), context);
}

// A voter that is being removed may be the only one whose log has the change, so it still stands (thesis, 4.2.2).
bool stands_at_timeout(const Server& server, ProcessId self) {
  return is_voter(server, self) || server.members->leaving.contains(self);
}

}  // namespace

void become_follower(const Config& config, Server& server, RaftContext& context) {
  if (server.role == Role::kLeader) {
    context.cancel_timer(HeartbeatDue{});
    context.cancel_timer(QuorumDue{});
    server.heard.reset();
    server.flows.reset();
    arm_election_timer(config, context);
  }
  server.role = Role::kFollower;
  server.leader.reset();
  server.votes = {};
  server.progress = {};
  server.ahead = 0;
}

void arm_election_timer(const Config& config, RaftContext& context) {
  context.set_timer(ElectionTimeout{}, TickRange{{config.election_ticks_min}, {config.election_ticks_max}});
}

// A leader that nobody can succeed has no reason to step down.
void arm_quorum_timer(const Config& config, const Server& leader, RaftContext& context) {
  if (config.n > 1 && leader.term != config.max_term) context.set_timer(QuorumDue{}, Ticks{config.election_ticks_max});
}

// CheckQuorum: a leader that no quorum has answered for an election timeout steps down. Otherwise the followers that
// it still reaches would refuse pre-votes for ever, and keep a connected majority from electing another. The election
// vouches for the first period.
void on_quorum_due(const Config& config, Server& server, RaftContext& context) {
  if (server.role != Role::kLeader) return;
  if (server.heard) {
    std::uint32_t voters = 0;
    server.heard->for_each([&](ProcessId id) { voters += is_voter(server, id) ? 1U : 0U; });
    if (voters < commit_quorum(config, server)) return become_follower(config, server, context);
  }
  server.heard.emplace().insert(context.self());
  arm_quorum_timer(config, server, context);
  send_audit(config, server, context);
}

void join_newer_term(const Config& config, Server& server, Term term, RaftContext& context) {
  if (!adopt_newer_term(config, server, term, context)) return;
  save_term_and_vote(server, context);
  tell_vote(server, context);
}

// Its own name stands for a vote that it may have given and forgotten.
void forgo_vote(Server& server, RaftContext& context) {
  if (server.voted_for || server.term == 0) return;
  server.voted_for = context.self();
  save_term_and_vote(server, context);
  tell_vote(server, context);
}

void on_election_timeout(const Config& config, Server& server, RaftContext& context) {
  if (!stands_at_timeout(server, context.self()) || !has_rejoined(server))
    return become_follower(config, server, context);
  seek_office(config, server, context);
}

// A candidate whose log promotes this server may need its vote, and never gets it if this log is newer and lacks the
// promotion. So this server stands instead. Like a leaving voter, it needs a majority of the voters without itself and
// steps down after its first commit (thesis, 4.2.2).
void stand_in_for(const Config& config, Server& server, const RequestVote& request, RaftContext& context) {
  if (stands_at_timeout(server, context.self()) || server.leader || server.role != Role::kFollower) return;
  if (request.term < server.term || at_least_as_up_to_date(request.last_term, request.last_index, server.log)) return;
  // If committed entries outdate the candidate, voters have them too, and standing would only reset their timers.
  if (std::pair(request.last_term, request.last_index) < std::pair(server.log.term_at(server.commit), server.commit))
    return;
  seek_office(config, server, context);
}

// Refuses aloud only where the candidate can learn a newer term; another refusal would tell it nothing.
void on_request_vote(const Config& config, Server& server, ProcessId from, const RequestVote& request,
                     RaftContext& context) {
  // A removed server may never learn of it, and must not depose a live leader (thesis, 4.2.3).
  if (server.leader && !is_voter(server, from)) return;
  const bool newer = adopt_newer_term(config, server, request.term, context);
  const bool granted = may_vote(server, from, request);
  const bool fresh = granted && !server.voted_for;
  if (fresh) server.voted_for = from;
  if (newer || fresh) save_term_and_vote(server, context);
  if (newer || granted) tell_vote(server, context);
  if (granted) arm_election_timer(config, context);
  if (granted || request.term < server.term) context.send(from, Vote{server.term, granted});
  stand_in_for(config, server, request, context);
}

void on_vote(const Config& config, Server& server, ProcessId from, const Vote& vote, RaftContext& context) {
  if (!is_voter(server, from)) return;
  join_newer_term(config, server, vote.term, context);
  if (server.role != Role::kCandidate || vote.term != server.term || !vote.granted) return;
  count_vote(config, server, from, context);
}

// Changes nothing here. Who hears from a leader refuses, in silence; to whom the term is over it is told.
void on_pre_vote(const Server& server, ProcessId from, const RequestVote& request, RaftContext& context) {
  if (request.term <= server.term) return context.send(from, Vote{server.term, false});
  if (!server.leader && may_support(server, request)) context.send(from, PreVoteGranted{request.term});
}

void on_pre_vote_granted(const Config& config, Server& server, ProcessId from, const PreVoteGranted& granted,
                         RaftContext& context) {
  if (server.role == Role::kPreCandidate && granted.term == server.term + 1) count_vote(config, server, from, context);
}

// The thesis calls this message TimeoutNow. It skips the pre-vote, which servers that know a leader would refuse.
void on_hand_over(const Config& config, Server& server, ProcessId from, const Redirect& order, RaftContext& context) {
  if (order.request != kHandOverRequest || order.leader != context.self() || server.leader != from) return;
  if (is_voter(server, context.self()) && may_stand(config, server)) stand(config, server, context);
}

}  // namespace parley::raft
