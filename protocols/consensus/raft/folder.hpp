// What a server's folder records about itself and its cluster, and the messages about it. The rules: joining.hpp.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "protocols/consensus/raft/log.hpp"
#include "protocols/core/added.hpp"
#include "protocols/core/node_signals.hpp"

namespace parley::raft {

// Drawn at random when a server finds its folder empty or copied, and never 0. Of another type than terms: stored
// traces depend on which messages have the same shape (protocols/core/mutate.hpp).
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

// Whether the server had another folder before this one.
enum class Past : std::uint8_t {
  kUnknown,
  kLost,    // only a simulation knows that
  kCopied,  // it has joined, but its log is a copy (restoring.hpp)
};

struct Folder {
  FolderId id = 0;
  Added<Index> diverged_at = {};  // the server has stopped serving (divergence.hpp)
  bool has_seen_cluster = false;  // it then founds no other
  Added<Past> past = {};          // none: it is new, or has joined
  std::optional<Origin> origin;   // none until the server has joined
  LogPosition floor;              // it supports no candidate with an older log, not even itself
};

struct Join {
  FolderId folder = 0;
};
// `empty_folder` is the sender's, if that is new and it knows of no cluster either. None: there is a cluster.
struct JoinReply {
  FolderId folder = 0;
  std::optional<FolderId> empty_folder;
};
// The sender knows of no cluster, and has heard the same from these folders.
struct Census {
  FolderIds folders;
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
// A server whose log is a copy asks how far the others are.
struct Recall {
  FolderId folder = 0;
};
struct Recollection {
  FolderId folder = 0;           // that asked
  std::optional<Origin> origin;  // none: the sender's folder is empty
  Term term = 0;
  LogPosition end;     // of its log
  ProcessSet members;  // according to that log
};
// A checksum of the leader's registers after the entries up to `index`.
struct Audit {
  Term term = 0;
  Index index = 0;
  std::int64_t checksum = 0;
};

struct JoinDue {};
struct FoundingDue {};
// The operator says that this server never had another folder. A node holds this timer until then.
struct FirstStartConfirmed {};
// A client begins to ask servers which cluster they belong to.
struct SurveyDue {};

struct CensusTally {
  FolderIds folders;
  ProcessSet agreed;  // the servers that have named exactly these
};

struct RecallTally {
  ProcessSet answered;
  Term term = 0;       // the latest of theirs
  LogPosition end;     // of the most up-to-date log
  ProcessSet members;  // according to that log
};

struct Survey {
  std::optional<Origin> origin;  // the first that the client was told
  ProcessSet strangers;          // servers that told another
};

// The entry that a leader appended when that folder asked to join.
struct Barrier {
  FolderId folder = 0;
  LogPosition position;
};

// Only `folder` is durable.
struct Standing {
  Folder folder;
  Added<RecallTally> recall = {};  // while its log is a copy
  FolderIds empty_voters;          // while joining: those that answered with a new folder, spares too
  Added<Audit> audit = {};         // of an index that this server has yet to commit
  bool has_waited = false;         // for the other voters
  ProcessSet verified;             // peers of this cluster
  ProcessSet strangers;            // peers of another one
  Added<CensusTally> census = {};  // while joining, once a folder turns up that may not be new
  std::map<ProcessId, Barrier> barriers;
};

}  // namespace parley::raft
