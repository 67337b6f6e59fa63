// Histories that have split. A server whose disk was rolled back has forgotten votes and acknowledgements and cannot
// know it, so it can elect a leader that lacks committed entries, or a second leader of one term. Raft would then let
// replicas differ for good: it takes entries of equal index and term for equal. Under guard_folders a follower checks:
//  1. that the leader contradicts none of its committed entries (Leader Completeness, figure 3 of the paper);
//  2. that entries of equal index and term hold the same command (Log Matching);
//  3. that its registers have the leader's checksum at the same index (State Machine Safety). This covers entries that
//     are not sent again, or were discarded.
// No check fails unless a server broke a promise. The follower may hold the only copy of acknowledged writes, so it
// keeps its log, marks its folder and takes no more part. The operator chooses between the histories.
#pragma once

#include "protocols/consensus/raft/raft.hpp"

namespace parley::raft {

inline bool has_diverged(const Server& server) {
  return server.standing && server.standing->folder.diverged_at;
}

// Each stops the server if it returns false. REQUIRES: the message is from the leader of the server's term.
bool check_entries(const Config& config, Server& server, const AppendEntries& append, Context<Protocol>& context);
bool check_snapshot(const Config& config, Server& server, const Snapshot& snapshot, Context<Protocol>& context);

void send_audit(const Config& config, const Server& leader, Context<Protocol>& context);
void on_audit(const Config& config, Server& server, ProcessId from, const Audit& audit, Context<Protocol>& context);
// Whenever the commit index has grown by one. Stops the server if it returns false.
bool check_audit(const Config& config, Server& server, Context<Protocol>& context);

// As execute(), and tells the client of a gap in its session (consensus::forgotten_requests).
const Session& execute_guarded(Machine& machine, const Command& command);

}  // namespace parley::raft
