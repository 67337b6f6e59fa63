// Raft's own invariants, checked over the servers' states after every event: the five of figure 3, what must never
// fall, that memory equals what is durable, and that registers are the outcome of all that is committed, whether it was
// applied entry by entry or came with a snapshot.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "net/world/world.hpp"
#include "protocols/consensus/raft/raft.hpp"
#include "protocols/core/equal.hpp"

namespace parley::raft::testing {

class Invariants {
 public:
  explicit Invariants(std::uint32_t n) : before_(n) {}

  // The first broken invariant after `event`, empty when all hold.
  template <class P>
  std::string broken(const world::World<P>& world, const world::Event<P>& event) {
    if (event.process.value >= before_.size() || event.kind == world::EventKind::kCrash) return {};
    const auto& local = world.local(event.process);
    const Server& now = std::get<Server>(local.state.part);
    Server& before = before_[event.process.value];
    std::string problem = memory_is_durable(now, local.durable);
    if (problem.empty()) problem = compare(before, now, event.kind == world::EventKind::kRestart);
    if (problem.empty() && !(now.log == before.log)) problem = log_matching(world, now.log);
    if (problem.empty()) problem = commit(before, now, event.kind == world::EventKind::kRestart);
    if (problem.empty() && now.role == Role::kLeader && before.role != Role::kLeader) problem = leader_complete(now);
    before = now;
    return problem;
  }

 private:
  static std::string memory_is_durable(const Server& now, const Durable& durable) {
    const bool same = now.term == durable.term && now.voted_for == durable.voted_for && now.log == durable.log &&
                      now.snapshot == durable.snapshot.index;
    return same ? "" : "a server acts on what is not durable";
  }

  static std::string compare(const Server& before, const Server& now, bool restarted) {
    if (now.term < before.term) return "a term fell";
    if (now.term == before.term && before.voted_for && now.voted_for != before.voted_for)
      return "a second vote in a term";
    if (restarted && !(now.log == before.log)) return "a restart changed the log";
    const bool campaigns = now.role == Role::kCandidate || now.role == Role::kPreCandidate;
    if (!campaigns && !now.votes.empty()) return "votes outlive the candidacy";
    if ((now.role == Role::kLeader) != (now.progress.size() > 0)) return "progress without leadership";
    if (std::ptrdiff_t{now.ahead} !=
        std::count_if(now.progress.begin(), now.progress.end(),
                      [&](const Progress& follower) { return follower.match > now.commit; }))
      return "the followers ahead of the commit index are miscounted";
    if (before.role == Role::kLeader && now.role == Role::kLeader && !extends(now.log, before.log))
      return "a leader changed its log (leader append-only)";
    return {};
  }

  // Each entry committed anywhere stays what it is, everywhere.
  std::string commit(const Server& before, const Server& now, bool restarted) {
    if (!restarted && now.commit < before.commit) return "a commit index fell";
    if (now.commit > now.log.last_index()) return "an entry beyond the log is committed";
    if (now.snapshot > now.commit || now.log.base > now.snapshot) return "what is discarded is in no snapshot";
    for (Index index = now.log.base + 1; index <= now.commit; ++index) {
      if (index > committed_.size()) {
        commit_first(now.log.at(index));
      } else if (!(committed_[index - 1] == now.log.at(index))) {
        return "a committed entry changed (state machine safety)";
      }
    }
    return equal(now.machine, machines_[now.commit]) ? "" : "registers are not the outcome of the committed entries";
  }

  void commit_first(const Entry& entry) {
    committed_.push_back(entry);
    machines_.push_back(machines_.back());
    if (entry.command) execute(machines_.back(), *entry.command);
  }

  std::string leader_complete(const Server& leader) const {
    const Log all{committed_};
    return extends(leader.log, all) ? "" : "a leader lacks a committed entry (leader completeness)";
  }

  // If two logs contain an entry with the same index and term, they are identical up to it.
  template <class P>
  std::string log_matching(const world::World<P>& world, const Log& changed) const {
    for (std::uint32_t id = 0; id < before_.size(); ++id) {
      const Log& other = world.local(ProcessId{id}).durable.log;
      const Index base = std::max(changed.base, other.base);
      Index index = std::min(changed.last_index(), other.last_index());
      while (index > base && changed.term_at(index) != other.term_at(index)) --index;
      for (; index > base; --index)
        if (!(changed.at(index) == other.at(index))) return "logs differ before a common entry (log matching)";
    }
    return {};
  }

  // As far as both have their entries.
  static bool extends(const Log& log, const Log& prefix) {
    if (log.last_index() < prefix.last_index()) return false;
    for (Index index = std::max(log.base, prefix.base) + 1; index <= prefix.last_index(); ++index)
      if (!(log.at(index) == prefix.at(index))) return false;
    return true;
  }

  std::vector<Server> before_;
  Entries committed_;
  std::vector<Machine> machines_{1};  // by commit index
};

}  // namespace parley::raft::testing
