// The parts of Raft's handlers, for its own sources only.
#pragma once

#include "protocols/consensus/raft/raft.hpp"

namespace parley::raft {

using RaftContext = Context<Protocol>;

// election.cpp
void arm_election_timer(const Config& config, RaftContext& context);
// "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to follower" (figure 2, all
// servers). Durable when it returns.
void join_newer_term(const Config& config, Server& server, Term term, RaftContext& context);
// It votes for nobody else in its present term.
void forgo_vote(Server& server, RaftContext& context);
void become_follower(const Config& config, Server& server, RaftContext& context);
void arm_quorum_timer(const Config& config, const Server& leader, RaftContext& context);
void on_quorum_due(const Config& config, Server& server, RaftContext& context);
void on_election_timeout(const Config& config, Server& server, RaftContext& context);
void on_request_vote(const Config& config, Server& server, ProcessId from, const RequestVote& request,
                     RaftContext& context);
void on_vote(const Config& config, Server& server, ProcessId from, const Vote& vote, RaftContext& context);
void on_pre_vote(const Server& server, ProcessId from, const RequestVote& request, RaftContext& context);
// After a request for a vote or pre-vote, at a server that is no voter by its own log.
void stand_in_for(const Config& config, Server& server, const RequestVote& request, RaftContext& context);
void on_pre_vote_granted(const Config& config, Server& server, ProcessId from, const PreVoteGranted& granted,
                         RaftContext& context);
void on_hand_over(const Config& config, Server& server, ProcessId from, const Redirect& order, RaftContext& context);

// replication.cpp
void begin_leadership(const Config& config, Server& server, RaftContext& context);
void on_heartbeat_due(const Config& config, Server& server, RaftContext& context);
void on_append_entries(const Config& config, Server& server, ProcessId from, const AppendEntries& append,
                       RaftContext& context);
void on_install_snapshot(const Config& config, Server& server, ProcessId from, const InstallSnapshot& install,
                         RaftContext& context);
void on_accepted(const Config& config, Server& server, ProcessId from, const Accepted& accepted, RaftContext& context);
void on_refused(const Config& config, Server& server, ProcessId from, const Refused& refused, RaftContext& context);
void on_log_lost(Server& server, const LogLost& lost);
void on_log_shortened(Server& server, const LogShortened& shortened);
// An entry without a command, after the leader has learnt that `joiner` has no log.
void append_barrier(const Config& config, Server& leader, ProcessId joiner, RaftContext& context);
void on_request(const Config& config, Server& server, ProcessId from, const Request& request, RaftContext& context);

}  // namespace parley::raft
