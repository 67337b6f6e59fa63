#include "protocols/consensus/raft/restoring.hpp"

#include <algorithm>
#include <utility>

#include "protocols/consensus/raft/divergence.hpp"
#include "protocols/consensus/raft/founding.hpp"
#include "protocols/consensus/raft/handlers.hpp"
#include "protocols/consensus/raft/joining.hpp"
#include "protocols/consensus/raft/membership.hpp"

namespace parley::raft {
namespace {

// A learner may have been promoted in a newer log, and a voter that is leaving still stands.
ProcessSet possible_candidates(const Config& config, const Server& server) {
  if (!server.members) return ProcessSet::first(config.n);
  ProcessSet all = server.members->voters;
  for (const ProcessSet* more : {&server.members->learners, &server.members->leaving})
    more->for_each([&](ProcessId id) { all.insert(id); });
  return all;
}

LogPosition end_of_log(const Server& server) {
  return {server.log.last_term(), server.log.last_index()};
}

RecallTally& recall_of(const Config& config, Server& server, ProcessId self) {
  Added<RecallTally>& tally = server.standing->recall;
  if (!tally) tally = RecallTally{{self}, server.term, end_of_log(server), possible_candidates(config, server)};
  return *tally;
}

bool have_all_answered(const RecallTally& tally) {
  bool all = true;
  tally.members.for_each([&](ProcessId id) { all = all && tally.answered.contains(id); });
  return all;
}

}  // namespace

void note_copy(Server& server, FolderId id, RaftContext& context) {
  Folder& folder = server.standing->folder;
  folder.id = id;
  folder.past = is_joining(server) ? Past::kUnknown : Past::kCopied;
  context.persist(folder);
}

void ask_for_readmission(const Config& config, Server& server, RaftContext& context) {
  const RecallTally& tally = recall_of(config, server, context.self());
  if (have_all_answered(tally)) return end_restoring(config, server, tally.term, tally.end, context);
  const Standing& standing = *server.standing;
  for (ProcessId id{0}; id.value < config.n; ++id.value) {
    if (id == context.self() || standing.strangers.contains(id)) continue;
    context.send(id, Join{standing.folder.id});
    if (!tally.answered.contains(id)) context.send(id, Recall{standing.folder.id});
  }
  context.set_timer(JoinDue{}, Ticks{config.heartbeat_ticks});
}

// The term is durable before the folder counts as restored.
void end_restoring(const Config& config, Server& server, Term term, LogPosition floor, RaftContext& context) {
  join_newer_term(config, server, term, context);
  forgo_vote(server, context);
  Standing& standing = *server.standing;
  standing.recall.reset();
  standing.folder.past.reset();
  standing.folder.floor = floor;
  context.persist(standing.folder);
  context.cancel_timer(JoinDue{});
  take_part(config, server, context);
}

// A server that has diverged will not lead, and nor will a learner, so their logs must not become a floor.
void on_recall(const Config& config, Server& server, ProcessId from, const Recall& recall, RaftContext& context) {
  if (has_diverged(server)) return;
  std::optional<Origin> origin;
  if (is_joining(server)) {
    note_cluster(server.standing->folder, context);
  } else {
    origin = origin_of(config, server);
  }
  const bool may_lead = is_voter(server, context.self()) || server.members->leaving.contains(context.self());
  const LogPosition end = may_lead ? end_of_log(server) : LogPosition{};
  context.send(from,
               Recollection{recall.folder, std::move(origin), server.term, end, possible_candidates(config, server)});
}

void on_recollection(const Config& config, Server& server, ProcessId from, const Recollection& answer,
                     RaftContext& context) {
  if (!is_restoring(server) || answer.folder != server.standing->folder.id) return;
  if (answer.origin && !is_same_cluster(*answer.origin, origin_of(config, server)))
    return void(server.standing->strangers.insert(from));
  RecallTally& tally = recall_of(config, server, context.self());
  tally.answered.insert(from);
  tally.term = std::max(tally.term, answer.term);
  if (std::pair(answer.end.term, answer.end.index) > std::pair(tally.end.term, tally.end.index)) {
    tally.end = answer.end;
    tally.members = answer.members;
  }
  if (have_all_answered(tally)) end_restoring(config, server, tally.term, tally.end, context);
}

}  // namespace parley::raft
