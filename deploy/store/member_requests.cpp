#include "deploy/store/member_requests.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "protocols/core/codec.hpp"

namespace parley::deploy {
namespace {

// Long enough for a restarted server to reconnect.
constexpr std::chrono::seconds kHealthPatience{5};
constexpr std::chrono::milliseconds kHealthPoll{100};

}  // namespace

MemberRequests::MemberRequests(StoreCluster& store, std::optional<raft::MemberChange> change)
    : store_(store), change_(change), pause_(store.io()) {
  ask_for_report();
}

void MemberRequests::ask_for_report() {
  store_.pool().submit({store::Call::kGet, {std::string(raft::kMemberPrefix), {}, {}}},
                       [this](const store::Answer& answer) { take_report(answer.text); });
}

void MemberRequests::take_report(const std::string& text) {
  std::optional<raft::MemberReport> report = decode<raft::MemberReport>(std::as_bytes(std::span(text))).value;
  if (!report || report->servers.size() != store_.cluster().node_count)
    return refuse("the leader does not report its members; upgrade all nodes first");
  const auto now = std::chrono::steady_clock::now();
  if (!has_report()) {
    first_index_ = report->index;
    give_up_at_ = now + kHealthPatience;
  }
  report_ = *std::move(report);
  if (change_) return try_change(*change_);
  for (std::size_t server = 0; server < report_.servers.size() && now < give_up_at_; ++server)
    if (role_of(server) != raft::MemberRole::kNone && !is_healthy(server)) return ask_again();
  store_.end();
}

void MemberRequests::try_change(const raft::MemberChange& change) {
  const auto finish = [this, change](const store::Answer&) {
    report_.servers[change.server.value].role = change.role;
    change_.reset();
    store_.end();
  };
  // Repeating a command succeeds, as its first run may have timed out after taking effect.
  if (role_of(change.server.value) == change.role) return finish({});
  if (std::string why = wrong_role(change); !why.empty()) return refuse(std::move(why));
  if (std::string why = missing_quorum(change); !why.empty()) {
    // A learner may need long to catch up.
    const bool waits = change.role == raft::MemberRole::kVoter || std::chrono::steady_clock::now() < give_up_at_;
    return waits ? ask_again() : refuse(std::move(why));
  }
  store_.pool().submit({store::Call::kPut, *raft::operation_of(change).text}, finish);
}

void MemberRequests::ask_again() {
  pause_.expires_after(kHealthPoll);
  pause_.async_wait([this](const boost::system::error_code& error) {
    if (!error) ask_for_report();
  });
}

void MemberRequests::refuse(std::string why) {
  refusal_ = std::move(why);
  store_.end();
}

std::string MemberRequests::wrong_role(const raft::MemberChange& change) const {
  using enum raft::MemberRole;
  const raft::MemberRole now = role_of(change.server.value);
  const std::string server = fmt::format("server {}", change.server.value);
  if (now == kNone) return change.role == kVoter ? server + " is not a member; add it first" : "";
  if (now == kLearner) return {};
  if (change.role == kLearner) return server + " is a voter already";
  const auto voters = std::ranges::count(report_.servers, kVoter, &raft::MemberReport::Member::role);
  return voters == 1 ? server + " is the last voter" : "";
}

// A change takes effect when it is appended, so without a majority of the new voters it cannot even be undone.
std::string MemberRequests::missing_quorum(const raft::MemberChange& change) const {
  std::size_t voters = 0;
  std::vector<std::size_t> unhealthy;
  for (std::size_t server = 0; server < report_.servers.size(); ++server) {
    if ((server == change.server.value ? change.role : role_of(server)) != raft::MemberRole::kVoter) continue;
    ++voters;
    if (!is_healthy(server)) unhealthy.push_back(server);
  }
  if (2 * unhealthy.size() < voters) return {};
  return fmt::format(
      "only {} of the remaining {} voters would be healthy, which stops the store; "
      "first restart or remove server {}",
      voters - unhealthy.size(), voters, fmt::join(unhealthy, " or "));
}

}  // namespace parley::deploy
