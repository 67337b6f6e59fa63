// How servers with empty folders found a cluster. Silence proves nothing: those that do not answer may hold one. So a
// voter founds only on one of two proofs, and never after it has heard of a cluster.
//
// A majority of new folders. A folder is new if its server never had another, which only the world outside can tell
// (Past, in folder.hpp). Two such majorities share a folder, so they found the same cluster. They first wait a while
// for the other servers, because a voter that misses the founding needs a leader's admission.
//
// A census. Every server, spares included, names the folders of all, and says that its own is still empty. It says so
// after the youngest of them was made, so at that moment no server held a cluster. One round of answers would not
// do: a server could answer, found a cluster with a second one, and that one could lose its folder and answer too.
//
// The founders' folders are older than the cluster and have promised nothing, so any member admits them at once.
// If a folder is lost during the founding, two sets of founders may differ in it. Each folder joins only one of them,
// so at most one has a majority.
#pragma once

#include "protocols/consensus/raft/raft.hpp"

namespace parley::raft {

bool is_same_cluster(const Origin& a, const Origin& b);

// Whether it has waited in vain for the others, and cannot tell a first start from a lost folder.
bool awaits_confirmation(const Server& server);

// REQUIRES, for these two: is_joining(server).
void begin_founding(const Config& config, Server& server, Context<Protocol>& context);
void answer_as_empty(const Server& server, ProcessId to, const Join& join, Context<Protocol>& context);

void try_founding(const Config& config, Server& server, Context<Protocol>& context);
void on_first_start_confirmed(const Config& config, Server& server, Context<Protocol>& context);
void on_census(const Config& config, Server& server, ProcessId from, const Census& census, Context<Protocol>& context);

}  // namespace parley::raft
