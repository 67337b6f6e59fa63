// Servers with an empty folder. Such a server may have voted, promised terms and acknowledged entries, and cannot know.
// It takes no part in Raft until it joins, in one of two ways. Both name the folder's id, so that no answer to an
// earlier folder counts.
//
// Admission. A leader of term T appends a barrier entry after it hears of the folder, and admits the server once that
// entry is committed. The server adopts T, and supports only candidates whose log is as up to date as the barrier.
// It was silent meanwhile, so a majority without it accepted the barrier in term T, after the loss. Therefore:
//  1. No leader of a later term was elected before the loss, or one of that majority would have refused. So whatever
//     the lost folder acknowledged, and is or will be committed, precedes the barrier, and the floor protects it.
//  2. A candidate beyond T that holds a forgotten vote asked for it with a log that lacks the barrier. It needs one of
//     that majority too, who had not voted beyond T before the barrier and refuses such a log after it. So that
//     candidacy fails, and neither a second vote nor an acknowledgement in an earlier term does harm.
//  3. Candidates up to T lack the barrier, so they get no second vote.
// This assumes that no vote outlives the folders of both its sender and its receiver. Nodes queue messages in memory.
//
// Founding. See founding.hpp. Servers of two clusters ignore each other, so no log is overwritten.
//
// A folder that is a copy: see restoring.hpp.
#pragma once

#include <utility>

#include "protocols/consensus/raft/raft.hpp"

namespace parley::raft {

inline bool is_joining(const Server& server) {
  return server.standing && !server.standing->folder.origin;
}

inline bool is_restoring(const Server& server) {
  return server.standing && server.standing->folder.past && *server.standing->folder.past == Past::kCopied;
}

// Whether a log that ends there holds all that this server may have forgotten.
inline bool reaches_floor(const Server& server, Term last_term, Index last_index) {
  if (!server.standing) return true;
  const LogPosition& floor = server.standing->folder.floor;
  return std::pair(last_term, last_index) >= std::pair(floor.term, floor.index);
}

inline bool has_rejoined(const Server& server) {
  return !is_joining(server) && !is_restoring(server) &&
         reaches_floor(server, server.log.last_term(), server.log.last_index());
}

// Made on first use: the state holds no standing as long as the configuration says it all.
Standing& standing_of(const Config& config, Server& server);
// The folder prevails over the configuration.
Origin origin_of(const Config& config, const Server& server);

// Throws InputError if the configuration has fewer servers than the folder knows.
void read_folder(const Config& config, const Durable& durable, Server& server);
void start_server(const Config& config, Server& server, Context<Protocol>& context);
void take_part(const Config& config, Server& server, Context<Protocol>& context);
void note_cluster(Folder& folder, Context<Protocol>& context);
void found_cluster(const Config& config, Server& server, const Origin& origin, Context<Protocol>& context);

// Whether the server takes part in Raft with `from`. If it cannot tell yet, it asks.
bool listens_to(const Config& config, Server& server, ProcessId from, Context<Protocol>& context);

void on_join_due(const Config& config, Server& server, Context<Protocol>& context);
void on_founding_due(const Config& config, Server& server, Context<Protocol>& context);
void on_join(const Config& config, Server& server, ProcessId from, const Join& join, Context<Protocol>& context);
void on_join_reply(const Config& config, Server& server, ProcessId from, const JoinReply& reply,
                   Context<Protocol>& context);
void on_admit(const Config& config, Server& server, ProcessId from, const Admit& admit, Context<Protocol>& context);
void on_hello(const Config& config, Server& server, ProcessId from, const Hello& hello, Context<Protocol>& context);

}  // namespace parley::raft
