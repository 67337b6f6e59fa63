#include "protocols/consensus/raft/founding.hpp"

#include <algorithm>

#include "protocols/consensus/raft/handlers.hpp"
#include "protocols/consensus/raft/joining.hpp"
#include "protocols/consensus/raft/membership.hpp"
#include "protocols/consensus/raft/quorum.hpp"

namespace parley::raft {
namespace {

// In longest election timeouts.
constexpr std::uint64_t kFoundingWait = 4;

bool knows_no_cluster(const Server& server) {
  return is_joining(server) && !server.standing->folder.has_seen_cluster;
}

// Without the guard, a server with a new folder is a member from the beginning.
bool is_new(const Config& config, const Folder& folder) {
  return config.guard_folders && !folder.past;
}

CensusTally& census_of(Standing& standing, ProcessId self) {
  if (!standing.census) standing.census = CensusTally{{{self, standing.folder.id}}, {self}};
  return *standing.census;
}

// The folders that are proved to have promised nothing.
FolderIds unbound_folders(const Config& config, const Standing& standing, ProcessId self) {
  if (standing.census && standing.census->agreed.size() == config.n) return standing.census->folders;
  if (!is_new(config, standing.folder)) return {};
  FolderIds folders = standing.empty_voters;
  folders[self] = standing.folder.id;
  return standing.has_waited || folders.size() == config.n ? folders : FolderIds{};
}

}  // namespace

bool is_same_cluster(const Origin& a, const Origin& b) {
  if (a.voters != b.voters || a.founders.empty() != b.founders.empty()) return false;
  return std::ranges::all_of(a.founders, [&](const auto& founder) {
    const auto other = b.founders.find(founder.first);
    return other == b.founders.end() || other->second == founder.second;
  });
}

bool awaits_confirmation(const Server& server) {
  return knows_no_cluster(server) && server.standing->has_waited && server.standing->folder.past;
}

void begin_founding(const Config& config, Server& server, RaftContext& context) {
  context.set_timer(FoundingDue{}, Ticks{kFoundingWait * config.election_ticks_max});
  if (const Added<Past>& past = server.standing->folder.past; past && knows_no_cluster(server)) {
    census_of(*server.standing, context.self());
    if (*past == Past::kUnknown) context.set_timer(FirstStartConfirmed{}, Ticks{config.election_ticks_max});
  }
  try_founding(config, server, context);
}

void answer_as_empty(const Server& server, ProcessId to, const Join& join, RaftContext& context) {
  const Standing& standing = *server.standing;
  if (standing.folder.has_seen_cluster) return context.send(to, JoinReply{join.folder, std::nullopt});
  if (standing.census) context.send(to, Census{standing.census->folders});
  if (!standing.folder.past) context.send(to, JoinReply{join.folder, standing.folder.id});
}

void try_founding(const Config& config, Server& server, RaftContext& context) {
  if (!knows_no_cluster(server) || !is_voter(server, context.self())) return;
  Origin origin = origin_of(config, server);
  origin.founders = unbound_folders(config, *server.standing, context.self());
  std::erase_if(origin.founders, [&](const auto& empty) { return !is_voter(server, empty.first); });
  if (origin.founders.size() >= majority(origin.voters)) found_cluster(config, server, origin, context);
}

void on_first_start_confirmed(const Config& config, Server& server, RaftContext& context) {
  if (!knows_no_cluster(server)) return;
  server.standing->folder.past.reset();
  context.persist(server.standing->folder);
  try_founding(config, server, context);
}

void on_census(const Config& config, Server& server, ProcessId from, const Census& census, RaftContext& context) {
  if (!knows_no_cluster(server) || !census.folders.contains(from)) return;
  CensusTally& tally = census_of(*server.standing, context.self());
  const FolderId folder = census.folders.at(from);
  if (std::exchange(tally.folders[from], folder) != folder) tally.agreed = {context.self()};
  if (census.folders == tally.folders) tally.agreed.insert(from);
  try_founding(config, server, context);
}

}  // namespace parley::raft
