// What `member` asks of a Raft cluster: the leader's report until the members' health is known, then the change, if
// any.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "deploy/store/store_cluster.hpp"
#include "protocols/consensus/raft/member_registers.hpp"

namespace parley::deploy {

// Ends the store's run when it is done or has a refusal.
class MemberRequests {
 public:
  MemberRequests(StoreCluster& store, std::optional<raft::MemberChange> change);

  const std::string& refusal() const { return refusal_; }
  bool has_report() const { return !report_.servers.empty(); }
  bool is_done() const { return has_report() && !change_; }

  // REQUIRES: has_report().
  raft::MemberRole role_of(std::size_t server) const { return report_.servers[server].role; }
  // Whether it has stored an entry that this command caused, so a server that died just before does not count.
  bool is_healthy(std::size_t server) const { return report_.servers[server].match >= first_index_; }

 private:
  void ask_for_report();
  void take_report(const std::string& text);
  void try_change(const raft::MemberChange& change);
  void ask_again();
  void refuse(std::string why);
  std::string wrong_role(const raft::MemberChange& change) const;
  std::string missing_quorum(const raft::MemberChange& change) const;

  StoreCluster& store_;
  std::optional<raft::MemberChange> change_;
  boost::asio::steady_timer pause_;
  raft::MemberReport report_;
  std::uint64_t first_index_ = 0;
  std::chrono::steady_clock::time_point give_up_at_;
  std::string refusal_;
};

}  // namespace parley::deploy
