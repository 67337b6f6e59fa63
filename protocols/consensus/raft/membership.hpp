// Single-server membership changes (Ongaro's thesis, chapter 4). A server uses the latest configuration in its log,
// committed or not. Learners receive the log, and count in no quorum.
#pragma once

#include <optional>
#include <span>

#include "protocols/consensus/raft/member_registers.hpp"
#include "protocols/consensus/raft/raft.hpp"

namespace parley::raft {

inline bool is_voter(const Server& server, ProcessId id) {
  return !server.members || server.members->voters.contains(id);
}

inline bool is_member(const Server& server, ProcessId id) {
  return is_voter(server, id) || server.members->learners.contains(id);
}

// Derives `server.members` from its registers and its uncommitted entries.
void update_members(const Config& config, Server& server);

bool has_member_entry(std::span<const Entry> entries);

// Whether a leader may append `change` now. Majorities of configurations that differ by one server intersect, so at
// most one change may be uncommitted. That must hold across terms too, so the leader has committed an entry of its own
// term first; examples/explore/raft_membership.json shows the violation without it. For availability, a new voter is
// at most one batch behind, and a voter leaves only if a majority of the others takes part: those that have yet to join
// need such a majority to admit them.
bool may_change(const Config& config, const Server& leader, const MemberChange& change);

// An encoded MemberReport.
std::string member_report(const Config& config, const Server& leader, ProcessId self);

// What the client `self` asks with that number if it is one of Config::operators.
std::optional<MemberChange> scripted_change(const Config& config, ProcessId self, std::uint32_t request);

// `correct` without the servers that may end outside the cluster, and the operators that may wait for a faulty server.
ProcessSet expected_to_finish(const Config& config, const ProcessSet& correct);

std::optional<ConfigProblem> validate_membership(const Config& config);

}  // namespace parley::raft
