#include "protocols/consensus/raft/membership.hpp"

#include <algorithm>
#include <string>

#include "protocols/consensus/raft/joining.hpp"
#include "protocols/consensus/raft/quorum.hpp"

namespace parley::raft {
namespace {

void set_role(Membership& members, const MemberChange& change) {
  members.voters.erase(change.server);
  members.learners.erase(change.server);
  if (change.role == MemberRole::kVoter) members.voters.insert(change.server);
  if (change.role == MemberRole::kLearner) members.learners.insert(change.server);
}

Membership committed_members(const Config& config, const Server& server) {
  const Machine& machine = server.machine;
  Membership members;
  members.voters = ProcessSet::first(origin_of(config, server).voters);
  for (ProcessId id{0}; id.value < config.n && !machine.texts.empty(); ++id.value) {
    const auto stored = machine.texts.find(member_register(id));
    if (stored == machine.texts.end()) continue;
    if (const std::optional<MemberRole> role = parse_member_role(stored->second)) set_role(members, {id, *role});
  }
  return members;
}

// Whether a majority of the voters other than `leaver` has accepted entries from this leader.
bool leaves_quorum(const Config& config, const Server& leader, ProcessId leaver) {
  std::uint32_t voters = 0;
  std::uint32_t active = 0;
  for (ProcessId id{0}; id.value < config.n; ++id.value) {
    if (id == leaver || !is_voter(leader, id)) continue;
    ++voters;
    if (id == leader.leader || leader.progress[id].match > 0) ++active;
  }
  return active >= majority(voters);
}

}  // namespace

void update_members(const Config& config, Server& server) {
  Membership members = committed_members(config, server);
  members.leaving = members.voters;
  for (Index index = server.commit + 1; index <= server.log.last_index(); ++index) {
    const std::optional<Command>& command = server.log.at(index).command;
    const std::optional<MemberChange> change = command ? change_of(command->operation, config.n) : std::nullopt;
    if (!change) continue;
    set_role(members, *change);
    if (change->role == MemberRole::kVoter) members.leaving.insert(change->server);
    members.uncommitted = index;
  }
  members.voters.for_each([&](ProcessId id) { members.leaving.erase(id); });
  if (members.voters.size() == config.n && members.uncommitted == 0) return server.members.reset();
  server.members.emplace() = std::move(members);
}

bool has_member_entry(std::span<const Entry> entries) {
  return std::ranges::any_of(
      entries, [](const Entry& entry) { return entry.command && names_member(entry.command->operation); });
}

bool may_change(const Config& config, const Server& leader, const MemberChange& change) {
  if (leader.members && leader.members->uncommitted != 0) return false;
  if (leader.log.term_at(leader.commit) != leader.term) return false;
  if (is_voter(leader, change.server))
    return change.role == MemberRole::kVoter || leaves_quorum(config, leader, change.server);
  const Index match = leader.progress[change.server].match;
  return change.role != MemberRole::kVoter || (match > 0 && match + batch_limit(config) >= leader.commit);
}

std::string member_report(const Config& config, const Server& leader, ProcessId self) {
  const Membership members = committed_members(config, leader);
  MemberReport report{leader.commit, {}};
  for (ProcessId id{0}; id.value < config.n; ++id.value) {
    const MemberRole other = members.learners.contains(id) ? MemberRole::kLearner : MemberRole::kNone;
    report.servers.push_back({members.voters.contains(id) ? MemberRole::kVoter : other,
                              id == self ? leader.log.last_index() : leader.progress[id].match});
  }
  const Bytes bytes = encode(report);
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

std::optional<MemberChange> scripted_change(const Config& config, ProcessId self, std::uint32_t request) {
  const std::uint32_t index = self.value - config.n;
  if (index >= config.operators) return std::nullopt;
  const ProcessId server{config.n - 1 - index};
  const auto first = static_cast<std::uint64_t>(initial_role(config.n, config.spares, server));
  return MemberChange{server, static_cast<MemberRole>((first + request) % kMemberRoles.size())};
}

ProcessSet expected_to_finish(const Config& config, const ProcessSet& correct) {
  // A voter that misses the founding needs a majority without itself, so a fault at that time may stop the cluster.
  for (ProcessId id{0}; config.guard_folders && id.value < config.n; ++id.value)
    if (!correct.contains(id)) return {};
  ProcessSet expected = correct;
  for (std::uint32_t index = 0; index < std::max(config.spares, config.operators); ++index) {
    const ProcessId server{config.n - 1 - index};
    const ProcessId client{config.n + index};
    const std::optional<MemberChange> last = scripted_change(config, client, config.operations);
    if (!last || last->role == MemberRole::kNone || !correct.contains(client)) expected.erase(server);
    if (last && !correct.contains(server)) expected.erase(client);
  }
  return expected;
}

std::optional<ConfigProblem> validate_membership(const Config& config) {
  const std::uint32_t changing = std::max(config.spares, config.operators);
  if (changing == 0) return std::nullopt;
  const std::string name = config.spares >= config.operators ? "spares" : "operators";
  if (changing >= config.n) return ConfigProblem{name, "must be less than n = " + std::to_string(config.n)};
  if (config.operators > config.clients)
    return ConfigProblem{"operators", "must be at most clients = " + std::to_string(config.clients)};
  if (config.operators > 0 && config.operations == 0)
    return ConfigProblem{"operators", "must be 0 if operations is 0; a store's members are changed with parley member"};
  if (config.n - changing > std::uint64_t{2} * config.t) return std::nullopt;
  return ConfigProblem{name, "must leave more than 2 t voters, with t = " + std::to_string(config.t), true};
}

}  // namespace parley::raft
