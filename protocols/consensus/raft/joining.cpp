#include "protocols/consensus/raft/joining.hpp"

#include <string>

#include "protocols/consensus/raft/divergence.hpp"
#include "protocols/consensus/raft/founding.hpp"
#include "protocols/consensus/raft/handlers.hpp"
#include "protocols/consensus/raft/membership.hpp"
#include "protocols/consensus/raft/restoring.hpp"
#include "protocols/core/copied_log.hpp"
#include "support/error.hpp"

namespace parley::raft {
namespace {

Origin configured_origin(const Config& config) {
  return {config.n, config.n - config.spares, {}};
}

bool has_identity(const Server& server) {
  return server.standing && server.standing->folder.origin && !server.standing->folder.origin->founders.empty();
}

bool fits_servers(const Config& config, const Origin& origin) {
  return origin.voters > 0 && origin.voters <= origin.servers && origin.servers <= config.n;
}

FolderId folder_id_of(std::uint64_t choice) {
  return 1 + static_cast<FolderId>(choice % kFolderIds);
}

void enter_cluster(const Config& config, Server& server, const Origin& origin, LogPosition floor,
                   RaftContext& context) {
  join_newer_term(config, server, floor.term, context);  // durable before the folder counts as joined
  const Folder folder{server.standing->folder.id, {}, true, {}, origin, floor};
  server.standing.emplace().folder = folder;
  context.persist(folder);
  context.cancel_timer(JoinDue{});
  context.cancel_timer(FoundingDue{});
  context.cancel_timer(FirstStartConfirmed{});
  update_members(config, server);
}

void begin_joining(const Config& config, Server& server, RaftContext& context) {
  Folder& folder = server.standing->folder;
  if (folder.id == 0) {
    const std::uint64_t choice = context.choose(2 * kFolderIds);
    folder.id = folder_id_of(choice);
    if (choice >= kFolderIds) folder.past = Past::kUnknown;
    context.persist(folder);
  }
  context.emit(problems::Restored{0});
  if (server.term == 0) context.emit(problems::Voted{});  // else a crash cut its admission short
  on_join_due(config, server, context);
  begin_founding(config, server, context);
}

// The floor with which this server can admit that folder now.
std::optional<LogPosition> admission_of(const Config& config, Server& server, ProcessId joiner, FolderId folder,
                                        RaftContext& context) {
  const FolderIds founders = origin_of(config, server).founders;
  if (founders.contains(joiner) && founders.at(joiner) == folder) return LogPosition{};
  if (server.role != Role::kLeader) return std::nullopt;
  Barrier& barrier = standing_of(config, server).barriers[joiner];
  if (barrier.folder != folder || barrier.position.term != server.term) {
    barrier = {folder, {server.term, server.log.last_index() + 1}};
    append_barrier(config, server, joiner, context);
  }
  if (server.commit < barrier.position.index) return std::nullopt;
  return barrier.position;
}

}  // namespace

void note_cluster(Folder& folder, RaftContext& context) {
  if (!std::exchange(folder.has_seen_cluster, true)) context.persist(folder);
}

void take_part(const Config& config, Server& server, RaftContext& context) {
  if (has_identity(server) && config.n > 1) context.broadcast(Hello{origin_of(config, server), false});
  const bool stands = config.first_stands && server.term == 0 && context.self() == ProcessId{0};
  stands ? on_election_timeout(config, server, context) : arm_election_timer(config, context);
}

Standing& standing_of(const Config& config, Server& server) {
  if (!server.standing) server.standing.emplace().folder.origin = configured_origin(config);
  return *server.standing;
}

Origin origin_of(const Config& config, const Server& server) {
  if (!server.standing) return configured_origin(config);
  return server.standing->folder.origin.value_or(configured_origin(config));
}

void read_folder(const Config& config, const Durable& durable, Server& server) {
  if (!durable.folder) {
    if (config.guard_folders && durable.term == 0) server.standing.emplace();
    return;
  }
  const Folder& folder = *durable.folder;
  if (folder.origin && !fits_servers(config, *folder.origin))
    throw InputError("the cluster file", "/nodes",
                     "expected the " + std::to_string(folder.origin->servers) +
                         " servers that the log knows; a removed server stays in the list");
  if (folder.id != 0 || folder.diverged_at || !folder.origin ||
      !is_same_cluster(*folder.origin, configured_origin(config)))
    server.standing.emplace().folder = folder;
}

void start_server(const Config& config, Server& server, RaftContext& context) {
  if (const auto copy = copied_log(context.choices()); copy && !has_diverged(server)) {
    standing_of(config, server);
    note_copy(server, folder_id_of(*copy), context);
  }
  if (is_joining(server)) return begin_joining(config, server, context);
  if (config.guard_folders) {
    // A log of an earlier release gets its origin here, and the list of servers may have grown.
    Folder folder = server.standing ? server.standing->folder : Folder{};
    folder.origin.emplace(origin_of(config, server)).servers = config.n;
    context.persist(std::move(folder));
  } else if (has_diverged(server) || is_restoring(server) || (has_identity(server) && !has_rejoined(server))) {
    // The operator rebuilds the cluster from this log, so the log that reached the floor may be gone.
    Folder& folder = server.standing->folder;
    folder.diverged_at.reset();
    folder.past.reset();
    folder.floor = {};
    context.persist(folder);
  }
  // The state machine begins at the last snapshot. Term 0 means that nothing ever happened here.
  if (server.term > 0) context.emit(problems::Restored{server.commit});
  is_restoring(server) ? ask_for_readmission(config, server, context) : take_part(config, server, context);
}

void found_cluster(const Config& config, Server& server, const Origin& origin, RaftContext& context) {
  enter_cluster(config, server, origin, {}, context);
  for (const auto& [founder, folder] : origin.founders)
    if (founder != context.self()) context.send(founder, Admit{folder, origin, {}});
  take_part(config, server, context);
}

bool listens_to(const Config& config, Server& server, ProcessId from, RaftContext& context) {
  if (!server.standing) return true;
  if (has_diverged(server)) return false;
  Standing& standing = *server.standing;
  if (is_joining(server)) {
    note_cluster(standing.folder, context);
    return false;
  }
  if (has_identity(server) ? standing.verified.contains(from) : !standing.strangers.contains(from))
    return !is_restoring(server);
  context.send(from, Hello{origin_of(config, server), false});
  return false;
}

void on_join_due(const Config& config, Server& server, RaftContext& context) {
  if (is_restoring(server)) return ask_for_readmission(config, server, context);
  if (!is_joining(server) || config.n == 1) return;
  context.broadcast(Join{server.standing->folder.id});
  context.set_timer(JoinDue{}, Ticks{config.heartbeat_ticks});
}

void on_founding_due(const Config& config, Server& server, RaftContext& context) {
  if (!is_joining(server)) return;
  server.standing->has_waited = true;
  try_founding(config, server, context);
}

void on_join(const Config& config, Server& server, ProcessId from, const Join& join, RaftContext& context) {
  if (is_joining(server)) return answer_as_empty(server, from, join, context);
  if (server.standing) {
    server.standing->verified.erase(from);
    server.standing->strangers.erase(from);
  }
  const std::optional<LogPosition> floor = admission_of(config, server, from, join.folder, context);
  if (!floor) return context.send(from, JoinReply{join.folder, std::nullopt});
  context.send(from, Admit{join.folder, origin_of(config, server), *floor});
}

void on_join_reply(const Config& config, Server& server, ProcessId from, const JoinReply& reply, RaftContext& context) {
  if (!is_joining(server) || reply.folder != server.standing->folder.id) return;
  if (!reply.empty_folder) return note_cluster(server.standing->folder, context);
  server.standing->empty_voters[from] = *reply.empty_folder;
  try_founding(config, server, context);
}

void on_admit(const Config& config, Server& server, ProcessId from, const Admit& admit, RaftContext& context) {
  if (is_restoring(server) && admit.folder == server.standing->folder.id &&
      is_same_cluster(admit.origin, origin_of(config, server)))
    return end_restoring(config, server, admit.floor.term, admit.floor, context);
  if (!is_joining(server) || admit.folder != server.standing->folder.id || !fits_servers(config, admit.origin)) return;
  enter_cluster(config, server, admit.origin, admit.floor, context);
  server.standing->verified.insert(from);
  take_part(config, server, context);
}

void on_hello(const Config& config, Server& server, ProcessId from, const Hello& hello, RaftContext& context) {
  Standing& standing = standing_of(config, server);
  if (is_joining(server)) return note_cluster(standing.folder, context);
  // Without the guard, a new server takes its peers' word. That is how a cluster that lost a majority is rebuilt.
  if (!config.guard_folders && !has_identity(server) && server.log.last_index() == 0 &&
      fits_servers(config, hello.origin)) {
    standing.folder.origin = hello.origin;
    context.persist(standing.folder);
    update_members(config, server);
  }
  const Origin origin = origin_of(config, server);
  const bool is_same = is_same_cluster(origin, hello.origin);
  (is_same ? standing.verified : standing.strangers).insert(from);
  (is_same ? standing.strangers : standing.verified).erase(from);
  if (!hello.is_reply) context.send(from, Hello{origin, true});
}

}  // namespace parley::raft
