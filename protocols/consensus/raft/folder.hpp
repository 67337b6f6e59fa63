// What a server's folder records about itself and its cluster, and the messages about it. The rules: joining.hpp.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "protocols/consensus/raft/log.hpp"
#include "protocols/core/added.hpp"

namespace parley::raft {

// Drawn at random when a server finds its folder empty, and never 0. Of another type than terms: stored traces
// depend on which messages have the same shape (protocols/core/mutate.hpp).
using FolderId = std::int64_t;
using FolderIds = std::map<ProcessId, FolderId>;

// How a cluster began.
struct Origin {
  std::uint32_t servers = 0;
  std::uint32_t voters = 0;  // the first of the servers; the log holds all later changes
  FolderIds founders;        // the cluster's identity; empty if it began without guard_folders
};

struct LogPosition {
  Term term = 0;
  Index index = 0;
};

struct Folder {
  FolderId id = 0;
  Added<Index> diverged_at = {};  // the server has stopped serving (divergence.hpp)
  bool has_seen_cluster = false;  // it then founds no other
  std::optional<Origin> origin;   // none until the server has joined
  LogPosition floor;              // it supports no candidate with an older log, not even itself
};

struct Join {
  FolderId folder = 0;
};
// `empty_folder` is the sender's, if it knows of no cluster either.
struct JoinReply {
  FolderId folder = 0;
  std::optional<FolderId> empty_folder;
};
struct Admit {
  FolderId folder = 0;
  Origin origin;
  LogPosition floor;
};
struct Hello {
  Origin origin;
  bool is_reply = false;
};
// A checksum of the leader's registers after the entries up to `index`.
struct Audit {
  Term term = 0;
  Index index = 0;
  std::int64_t checksum = 0;
};

struct JoinDue {};
struct FoundingDue {};

// The entry that a leader appended when that folder asked to join.
struct Barrier {
  FolderId folder = 0;
  LogPosition position;
};

// Only `folder` is durable.
struct Standing {
  Folder folder;
  FolderIds empty_voters;   // while joining: those that answered so, spares too
  Added<Audit> audit = {};  // of an index that this server has yet to commit
  bool has_waited = false;  // for the other voters
  ProcessSet verified;      // peers of this cluster
  ProcessSet strangers;     // peers of another one
  std::map<ProcessId, Barrier> barriers;
};

}  // namespace parley::raft
