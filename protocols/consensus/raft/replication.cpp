// Log replication (section 5.3) and commitment (section 5.4.2), from the leader's and the followers' side.
#include <algorithm>
#include <utility>

#include "protocols/consensus/bulk.hpp"
#include "protocols/consensus/raft/divergence.hpp"
#include "protocols/consensus/raft/flow_control.hpp"
#include "protocols/consensus/raft/handlers.hpp"
#include "protocols/consensus/raft/membership.hpp"
#include "protocols/consensus/raft/safety.hpp"

namespace parley::raft {

namespace {

void send_reply(const Config& config, const Server& leader, ProcessId client,
                const problems::RegisterOperation& operation, Reply reply, RaftContext& context) {
  if (operation.text && operation.text->name == kMemberPrefix && reply.result.done)
    reply.result.text = member_report(config, leader, context.self());
  context.send(client, std::move(reply));
}

void apply_up_to(const Config& config, Server& server, Index commit, RaftContext& context) {
  while ((!config.guard_folders || check_audit(config, server, context)) && server.commit < commit) {
    const Entry& entry = server.log.at(++server.commit);
    context.emit(problems::Applied{server.commit, entry.term, entry.command});
    if (!entry.command) continue;
    const Session& session = config.guard_folders ? execute_guarded(server.machine, *entry.command)
                                                  : execute(server.machine, *entry.command);
    // A session beyond this request means that the client has its answer.
    if (server.role == Role::kLeader && answers(session, entry.command->request, entry.command->operation))
      send_reply(config, server, entry.command->client, entry.command->operation, {session.request, session.result},
                 context);
  }
  if (server.members && server.members->uncommitted != 0 && server.members->uncommitted <= server.commit)
    update_members(config, server);
}

std::size_t bulk_committed_after(const Config& config, const Server& server, Index after) {
  std::size_t bytes = 0;
  for (Index index = after + 1; index <= server.commit; ++index)
    if (const auto& command = server.log.at(index).command)
      bytes += consensus::bulk_of(command->operation, consensus::limits_of(config));
  return bytes;
}

bool has_committed_departure(const Config& config, const Server& server, Index after) {
  for (Index index = after + 1; index <= server.commit; ++index) {
    const std::optional<Command>& command = server.log.at(index).command;
    const std::optional<MemberChange> change = command ? change_of(command->operation, config.n) : std::nullopt;
    if (change && change->role == MemberRole::kNone) return true;
  }
  return false;
}

// `before` is the commit index before this step. Only a snapshot tells a restarted server that a removal is committed,
// and without that a moved cluster would wait for the removed server (restoring.hpp).
bool is_snapshot_due(const Config& config, const Server& server, Index before) {
  if (config.snapshot_entries == 0) return false;
  if (server.commit - server.snapshot >= config.snapshot_entries) return true;
  if (config.guard_folders && server.members && has_committed_departure(config, server, before)) return true;
  return consensus::limits_bulk(config, server.machine) && bulk_committed_after(config, server, before) > 0 &&
         bulk_committed_after(config, server, server.snapshot) >= std::size_t{2} * config.checkpoint_bytes;
}

void count_ahead(Server& leader) {
  leader.ahead = static_cast<std::uint32_t>(
      std::count_if(leader.progress.begin(), leader.progress.end(),
                    [&](const Progress& follower) { return follower.match > leader.commit; }));
}

void reset_progress(Server& leader, ProcessId follower, Index next) {
  leader.progress[follower] = {next, 0, false};
  count_ahead(leader);
}

// The log keeps what follows the snapshot before, so that a follower that is a little behind needs no snapshot.
void compact(const Config& config, Server& server, Index before, RaftContext& context) {
  if (!is_snapshot_due(config, server, before)) return;
  const Term term = server.log.term_at(server.commit);
  context.persist(Compaction{{server.commit, term, server.machine}, server.snapshot});
  discard(server.log, server.snapshot, server.commit, term);
  server.snapshot = server.commit;
}

// A leader that is no voter steps down once that is committed (thesis, 4.2.2).
void advance_commit(const Config& config, Server& leader, RaftContext& context) {
  const std::uint32_t own = leader.log.last_index() > leader.commit ? 1 : 0;
  const std::uint32_t quorum = commit_quorum(config, leader);
  if (leader.ahead + own < quorum) return;
  MatchIndexes matches;
  matches.reserve(config.n);
  for (const Progress& progress : leader.progress) matches.push_back(progress.match);
  matches[context.self().value] = leader.log.last_index();
  for (ProcessId id{0}; leader.members && id.value < config.n; ++id.value)
    if (!is_voter(leader, id)) matches[id.value] = 0;
  const Index replicated = replicated_index(matches, quorum);
  if (!may_commit(config, leader, replicated)) return;
  const Index before = leader.commit;
  apply_up_to(config, leader, replicated, context);
  count_ahead(leader);
  compact(config, leader, before, context);
  if (!is_voter(leader, context.self()) && leader.members->uncommitted == 0) become_follower(config, leader, context);
}

// What the leader has applied by now: newer than the snapshot it keeps, and at hand.
// It is all of the store, so it is not repeated blindly: who was sent something and has not answered, and may be down
// for hours, is only asked whether it has the log's beginning, and gets the snapshot when it has refused that.
void send_snapshot(Server& leader, const ProcessSet& to, RaftContext& context) {
  ProcessSet silent;
  ProcessSet lacking;
  to.for_each([&](ProcessId id) { (std::exchange(leader.progress[id].waiting, true) ? silent : lacking).insert(id); });
  const Log& log = leader.log;
  if (!silent.empty())
    context.multicast(silent, AppendEntries{leader.term, log.base, log.base_term, {}, leader.commit});
  if (!lacking.empty())
    context.multicast(lacking,
                      InstallSnapshot{leader.term, {leader.commit, log.term_at(leader.commit), leader.machine}});
}

// One payload for all of `to`, whose next index is `next`.
void send_entries(const Config& config, Server& leader, const ProcessSet& to, Index next, RaftContext& context) {
  const Index prev = next - 1;
  if (prev < leader.log.base) return send_snapshot(leader, to, context);
  AppendEntries append{leader.term, prev, leader.log.term_at(prev), take_batch(config, leader, to, prev),
                       leader.commit};
  if (!append.entries.empty()) to.for_each([&](ProcessId id) { leader.progress[id].waiting = true; });
  if (to.size() + 1 == config.n) {
    context.broadcast(std::move(append));
  } else {
    context.multicast(to, std::move(append));
  }
}

// To all of `to`, one payload for each group with an equal next index.
void replicate(const Config& config, Server& leader, ProcessSet to, RaftContext& context) {
  while (!to.empty()) {
    std::optional<Index> next;
    ProcessSet group;
    ProcessSet others;
    to.for_each([&](ProcessId id) {
      if (!next) next = leader.progress[id].next;
      (leader.progress[id].next == *next ? group : others).insert(id);
    });
    send_entries(config, leader, group, *next, context);
    to = std::move(others);
  }
}

void append_to_own_log(Server& leader, Entry entry, RaftContext& context) {
  context.persist(LogChange{leader.log.last_index(), {entry}});
  leader.log.entries.push_back(std::move(entry));
}

ProcessSet followers(const Config& config, const Server& leader, ProcessId self) {
  ProcessSet others = leader.members ? leader.members->voters : ProcessSet::first(config.n);
  if (leader.members) leader.members->learners.for_each([&](ProcessId id) { others.insert(id); });
  if (leader.standing) leader.standing->strangers.for_each([&](ProcessId id) { others.erase(id); });
  others.erase(self);
  return others;
}

// Retries must not fill the log. With the session, which knows what is committed, no request enters a log twice; the
// session is checked again at execution, so that exactly-once does not rest on this.
bool is_under_way(const Server& leader, ProcessId client, std::uint32_t request) {
  const auto first = leader.log.entries.begin() + static_cast<std::ptrdiff_t>(leader.commit - leader.log.base);
  return std::any_of(first, leader.log.entries.end(), [&](const Entry& entry) {
    return entry.command && entry.command->client == client && entry.command->request == request;
  });
}

// The registers of the membership are written by changes alone.
bool is_register_operation(const Config& config, const problems::RegisterOperation& operation) {
  if (names_member(operation) && operation.call != problems::RegisterCall::kGet) return false;
  return consensus::is_valid_operation(config, operation);
}

// Of the change that the leader has just appended. A server that joins or leaves may have lost its log.
void adopt_change(const Config& config, Server& leader, const MemberChange& change, ProcessId self) {
  const bool stays = is_member(leader, change.server) && change.role != MemberRole::kNone;
  update_members(config, leader);
  if (!stays && change.server != self) reset_progress(leader, change.server, leader.log.last_index());
}

// Steps 3 to 5 of AppendEntries (figure 2): drop what conflicts, append what is missing, follow the leader's commit.
// Answers only when the entries are durable.
void take_entries(const Config& config, Server& server, ProcessId from, const AppendEntries& append,
                  RaftContext& context) {
  const std::size_t held = common_prefix(server.log, append.prev_index, append.entries);
  const Index after = append.prev_index + held;
  const Index last = append.prev_index + append.entries.size();
  if (held < append.entries.size()) {
    if (after < server.commit) return;  // no leader asks for that (Leader Completeness): a message gone wrong
    const auto missing = std::span(append.entries).subspan(held);
    context.persist(LogChange{after, {missing.begin(), missing.end()}});
    replace_after(server.log, after, missing);
    if ((server.members && server.members->uncommitted > after) || has_member_entry(missing))
      update_members(config, server);
  }
  context.send(from, Accepted{server.term, last});
  const Index before = server.commit;
  apply_up_to(config, server, std::min(append.commit, last), context);
  compact(config, server, before, context);
}

// The same without the entries that this log has discarded: they are committed, so the leader has the same ones (Leader
// Completeness).
AppendEntries behind_base(const AppendEntries& append, const Log& log) {
  const std::size_t known = std::min<std::size_t>(log.base - append.prev_index, append.entries.size());
  AppendEntries rest{append.term, log.base, log.base_term, {}, append.commit};
  rest.entries.assign(append.entries.begin() + static_cast<std::ptrdiff_t>(known), append.entries.end());
  return rest;
}

// Whether `from` leads the term of this server, which then follows it. `index` is what the refusal of an older leader's
// message names.
bool follow(const Config& config, Server& server, ProcessId from, Term term, Index index, RaftContext& context) {
  join_newer_term(config, server, term, context);
  if (term < server.term) return context.send(from, Refused{server.term, index, 0}), false;
  if (server.role == Role::kLeader) return false;  // a second leader of the term: Election Safety excludes it
  // A vote from a backup can elect one all the same. Followers stay with the first, so one of the two steps down.
  if (config.guard_folders && server.leader && *server.leader != from) return false;
  server.role = Role::kFollower;                   // a candidate recognises the winner (section 5.2)
  server.votes = {};
  server.leader = from;
  arm_election_timer(config, context);
  return true;
}

}  // namespace

// "Leaders: upon election" (figure 2), with a no-op: a leader learns what is committed by committing an entry of its
// own term (section 8).
void begin_leadership(const Config& config, Server& server, RaftContext& context) {
  server.role = Role::kLeader;
  server.leader = context.self();
  server.votes = {};
  server.progress = PerProcess<Progress>(config.n, Progress{server.log.last_index() + 1, 0, false});
  server.progress[context.self()] = {};
  server.ahead = 0;
  context.emit(problems::LeaderElected{server.term});
  context.cancel_timer(ElectionTimeout{});
  arm_quorum_timer(config, server, context);
  begin_flow_control(config, context);
  append_to_own_log(server, Entry{server.term, std::nullopt}, context);
  on_heartbeat_due(config, server, context);
  advance_commit(config, server, context);
}

void on_heartbeat_due(const Config& config, Server& server, RaftContext& context) {
  if (server.role != Role::kLeader) return;
  context.set_timer(HeartbeatDue{}, Ticks{config.heartbeat_ticks});
  ProcessSet others = followers(config, server, context.self());
  for (ProcessId id{0}; server.flows && id.value < config.n; ++id.value) {
    const std::optional<Index> end = large_batch_end(server, id);
    if (!end || !others.contains(id)) continue;
    context.multicast(ProcessSet{id}, AppendEntries{server.term, *end, server.log.term_at(*end), {}, server.commit});
    others.erase(id);
  }
  replicate(config, server, std::move(others), context);
}

void on_append_entries(const Config& config, Server& server, ProcessId from, const AppendEntries& append,
                       RaftContext& context) {
  if (!follow(config, server, from, append.term, append.prev_index, context)) return;
  if (!check_entries(config, server, append, context)) return;
  if (append.prev_index < server.log.base) {
    take_entries(config, server, from, behind_base(append, server.log), context);
  } else if (matches(server.log, append.prev_index, append.prev_term)) {
    take_entries(config, server, from, append, context);
  } else {
    context.send(from, Refused{server.term, append.prev_index, conflict_hint(server.log, append.prev_index)});
  }
}

// Figure 13 of the extended version. What is committed here already is in the snapshot as well, and stays.
void on_install_snapshot(const Config& config, Server& server, ProcessId from, const InstallSnapshot& install,
                         RaftContext& context) {
  const Snapshot& snapshot = install.snapshot;
  if (!follow(config, server, from, install.term, snapshot.index, context)) return;
  if (!check_snapshot(config, server, snapshot, context)) return;
  if (snapshot.index > server.commit) {
    context.persist(Compaction{snapshot, snapshot.index});
    discard(server.log, snapshot.index, snapshot.index, snapshot.term);
    server.machine = fetch_machine(snapshot.machine, server.machine, config.checkpoint_bytes);
    server.commit = server.snapshot = snapshot.index;
    update_members(config, server);
    context.emit(problems::Restored{snapshot.index});
  }
  context.send(from, Accepted{server.term, snapshot.index});
}

// Only news counts: a repeated reply must not set off another message, or duplicates would breed.
void on_accepted(const Config& config, Server& server, ProcessId from, const Accepted& accepted, RaftContext& context) {
  if (!is_member(server, from)) return;
  join_newer_term(config, server, accepted.term, context);
  if (server.role != Role::kLeader || accepted.term != server.term) return;
  note_answer(server, from);
  Progress& progress = server.progress[from];
  if (accepted.index <= progress.match || accepted.index > server.log.last_index()) return;
  if (progress.match <= server.commit && accepted.index > server.commit) ++server.ahead;
  progress = {std::max(progress.next, accepted.index + 1), accepted.index, progress.waiting};
  note_batch_accepted(server, from);
  if (accepted.index > server.commit) advance_commit(config, server, context);
  if (server.role != Role::kLeader || progress.waiting) return;
  if (progress.next <= server.log.last_index()) replicate(config, server, ProcessSet{from}, context);
}

// "If AppendEntries fails because of log inconsistency: decrement nextIndex and retry" (figure 2, leaders).
void on_refused(const Config& config, Server& server, ProcessId from, const Refused& refused, RaftContext& context) {
  if (!is_member(server, from)) return;
  join_newer_term(config, server, refused.term, context);
  if (server.role != Role::kLeader || refused.term != server.term) return;
  note_answer(server, from);
  Progress& progress = server.progress[from];
  if (progress.next <= server.log.base) {
    progress.waiting = false;  // the next heartbeat brings the snapshot: one, however many refusals have queued up
    return;
  }
  if (large_batch_end(server, from) == refused.prev_index && may_repeat_batch(server, from))
    return replicate(config, server, ProcessSet{from}, context);
  if (refused.prev_index + 1 != progress.next) return;
  if (progress.next == progress.match + 1) {
    // It has lost its log, or this refusal is late. A timer decides, which also keeps this step as old traces have it.
    if (refused.hint == 0 && progress.match > 0)
      context.set_timer(LogLost{from, progress.match}, Ticks{config.heartbeat_ticks / 2});
    if (refused.hint > 0) context.set_timer(LogShortened{from, progress.match}, Ticks{config.heartbeat_ticks / 2});
    return;
  }
  progress.next = std::max(progress.match, std::min(refused.prev_index - 1, refused.hint)) + 1;
  progress.waiting = false;
  replicate(config, server, ProcessSet{from}, context);
}

// Counting less is safe even if the log is intact. The next heartbeat starts over.
void on_log_lost(Server& server, const LogLost& lost) {
  if (server.role == Role::kLeader && server.progress[lost.follower].match == lost.match)
    reset_progress(server, lost.follower, 1);
}

// The next heartbeat asks at the same place, and a second refusal backs up from there.
void on_log_shortened(Server& server, const LogShortened& shortened) {
  if (server.role == Role::kLeader && server.progress[shortened.follower].match == shortened.match)
    reset_progress(server, shortened.follower, shortened.match + 1);
}

void append_barrier(const Config& config, Server& leader, ProcessId joiner, RaftContext& context) {
  append_to_own_log(leader, Entry{leader.term, std::nullopt}, context);
  reset_progress(leader, joiner, leader.log.last_index());
  on_heartbeat_due(config, leader, context);
  advance_commit(config, leader, context);
}

void on_request(const Config& config, Server& server, ProcessId from, const Request& request, RaftContext& context) {
  const std::optional<MemberChange> change = change_of(request.operation, config.n);
  if (!change && !is_register_operation(config, request.operation)) return;
  if (server.role != Role::kLeader) {
    if (server.leader) context.send(from, Redirect{request.request, *server.leader});
    return;
  }
  const Session session = session_of(server.machine, from);
  if (auto result = reply_to_used(server.machine, session, request.request, request.operation))
    send_reply(config, server, from, request.operation, {request.request, *std::move(result)}, context);
  if (request.request <= session.request || is_under_way(server, from, request.request)) return;
  if (change && !may_change(config, server, *change)) return;  // the client asks again
  const Index before = server.log.last_index();
  server.log.entries.push_back({server.term, Command{from, request.request, request.operation}});
  if (change) adopt_change(config, server, *change, context.self());
  ProcessSet idle = followers(config, server, context.self());
  for (std::uint32_t id = 0; id < config.n; ++id) {
    const Progress& progress = server.progress[ProcessId{id}];
    if (progress.waiting || progress.next <= server.log.base) idle.erase(ProcessId{id});
  }
  // The entries may leave before they are durable here: the leader writes while its followers do (Ongaro's thesis,
  // section 10.2.1). If it forgets them, it has lost the term as well, so no others take their place in it.
  replicate(config, server, std::move(idle), context);
  context.persist(LogChange{before, {server.log.entries.back()}});
  advance_commit(config, server, context);
}

}  // namespace parley::raft
