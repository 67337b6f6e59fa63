// Servers whose log is a copy, as from a backup or a move. A copy may lack votes and acknowledgements that the server
// gave later. So the server keeps its log, draws a new id for its folder, and is silent until one of two things:
//
// Admission. A leader admits it like an empty server. The argument of joining.hpp does not need the log to be empty.
//
// Recall. This needs no leader, so it serves where most or all folders are copies. The server asks all others for their
// terms and the ends of their logs. The answers name its new id, so they are younger than the copy's start. Once every
// member has answered, going by the most up-to-date of those logs:
//  1. That log's end becomes its floor. Whatever it acknowledged came from a leader among them, so an entry that is
//     or will be committed precedes the floor, if any folder still has it.
//  2. It adopts the latest of the terms, and gives no vote in it. Any vote that it has forgotten went to one of them,
//     who is in that term or a later one.
#pragma once

#include "protocols/consensus/raft/raft.hpp"

namespace parley::raft {

// At the start. A copy of a folder that had not joined is no longer known to be new. REQUIRES: it has a standing.
void note_copy(Server& server, FolderId id, Context<Protocol>& context);

// REQUIRES: is_restoring(server). Asks those that have not answered, and again after a while.
void ask_for_readmission(const Config& config, Server& server, Context<Protocol>& context);
void end_restoring(const Config& config, Server& server, Term term, LogPosition floor, Context<Protocol>& context);

void on_recall(const Config& config, Server& server, ProcessId from, const Recall& recall, Context<Protocol>& context);
void on_recollection(const Config& config, Server& server, ProcessId from, const Recollection& answer,
                     Context<Protocol>& context);

}  // namespace parley::raft
