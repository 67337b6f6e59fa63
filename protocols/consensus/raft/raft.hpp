// Raft (D. Ongaro, J. Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014), figure 2:
// election, replication, commitment by counting entries of the current term, recovery from what is durable. Processes
// 0 .. n-1 are the servers; up to t < n/2 of them may be down. Clients (n .. n+clients-1) use the replicated registers
// through sessions; reads go through the log as well.
//
// Remote procedure calls become pairs of messages. A leader has at most one message with entries under way to a
// follower; the heartbeat sends again what was lost. Committed entries are applied in the step that commits them, so
// the paper's lastApplied always equals commitIndex between steps. Logs are compacted by snapshots (section 7 of the
// extended version), each sent in one message. Membership changes: membership.hpp. Lost folders: joining.hpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

#include "protocols/consensus/raft/folder.hpp"
#include "protocols/consensus/raft/invariants.hpp"
#include "protocols/consensus/raft/log.hpp"
#include "protocols/consensus/raft/state_machine.hpp"
#include "protocols/consensus/register_settings.hpp"
#include "protocols/consensus/retry_backoff.hpp"
#include "protocols/core/process.hpp"

namespace parley::raft {

struct Config {
  std::uint32_t n = 3;
  std::uint32_t t = 1;
  std::uint32_t clients = 1;
  // What each client does: `operations` operations, one after the other, on keys 0 .. keys-1 with values 1 .. values.
  std::uint32_t operations = 1;
  std::uint32_t keys = 1;
  std::uint32_t values = 2;
  std::uint32_t calls = 3;  // 1: put alone; 2: put and get; 3: compare-and-set as well
  std::uint64_t election_ticks_min = 150;
  std::uint64_t election_ticks_max = 300;
  std::uint64_t heartbeat_ticks = 50;
  bool first_stands = false;        // server 0 stands for election as it starts: no time-out passes without a leader
  bool pre_vote = false;            // who would not win does not stand: a server that was away deposes no leader
  std::uint64_t retry_ticks = 400;  // a client asks again after this long to twice as long
  // A client rests this long to twice as long before each operation; 0: not at all. With a rest, 0 operations mean any
  // number of them, for stores that serve the outside.
  std::uint64_t think_ticks = 0;
  std::uint32_t text_bytes = 0;  // the longest name and value of registers that hold text; 0: they hold numbers
  std::uint32_t max_batch = 0;   // entries in one message; 0: see batch_limit()
  // A server snapshots its registers after so many entries, and discards those before the snapshot before; 0: never.
  std::uint64_t snapshot_entries = 0;
  // What-if switches. 0 stands for a majority; true gives up the rule that figure 8 shows to be needed.
  std::uint32_t vote_quorum = 0;
  std::uint32_t commit_quorum = 0;
  bool commit_earlier_terms = false;
  std::uint64_t max_term = 0;  // no server stands for election beyond it; 0: no bound (for exploration)
  std::uint32_t spares = 0;    // the last servers, which start outside the cluster
  // The first clients use no registers: client i takes server n-1-i through the roles learner, voter, none, in a cycle.
  std::uint32_t operators = 0;
  std::uint32_t checkpoint_bytes = consensus::kMaxCheckpointBytes;  // scales all limits in bytes (bulk.hpp)
  // An empty folder may be a lost one, even at the first start. `parley node` sets it; other engines know what is new.
  bool guard_folders = false;
};

// One batch is in flight per follower, so a smaller one than the clients can fill would cap the rate on long links.
inline std::uint32_t batch_limit(const Config& config) {
  return config.max_batch != 0 ? config.max_batch : std::max(64U, config.clients);
}

// --- messages ---

struct RequestVote {
  Term term = 0;
  Index last_index = 0;
  Term last_term = 0;
};
// Not granted: the candidate's term is over.
struct Vote {
  Term term = 0;
  bool granted = false;
};
struct AppendEntries {
  Term term = 0;
  Index prev_index = 0;
  Term prev_term = 0;
  Entries entries;
  Index commit = 0;
};
// The log of the sender of this reply equals the leader's up to `index`.
struct Accepted {
  Term term = 0;
  Index index = 0;
};
// Nothing matches at `prev_index`; it may at `hint`.
struct Refused {
  Term term = 0;
  Index prev_index = 0;
  Index hint = 0;
};
// The registers and sessions after the entries up to `index`, of which the last is of `term`.
struct Snapshot {
  Index index = 0;
  Term term = 0;
  Machine machine;
};
// For a follower that lacks what the leader has discarded.
struct InstallSnapshot {
  Term term = 0;
  Snapshot snapshot;
};
struct Request {
  std::uint32_t request = 0;
  problems::RegisterOperation operation;
};
struct Reply {
  std::uint32_t request = 0;
  problems::RegisterResult result;
};
struct Redirect {
  std::uint32_t request = 0;
  ProcessId leader;
};
// Whether the receiver would vote for the sender in `vote.term`, which neither has begun (Ongaro's thesis,
// section 9.6).
struct PreVote {
  RequestVote vote;
};
struct PreVoteGranted {
  Term term = 0;
};

struct ElectionTimeout {};
struct HeartbeatDue {};
struct RetryDue {};
struct QuorumDue {};
struct FlowDue {};
// The follower refused with an empty log, though it had matched up to `match`.
struct LogLost {
  ProcessId follower;
  Index match = 0;
};
// The same with a shorter log, as from a backup.
struct LogShortened {
  ProcessId follower;
  Index match = 0;
};

// --- what survives a crash ---

// What a client asked last; request 0: nothing yet, above Config::operations: all is answered.
struct Pending {
  std::uint32_t request = 0;
  problems::RegisterOperation operation;
};

// Clients use `pending`, servers the others.
struct Durable {
  Term term = 0;
  std::optional<ProcessId> voted_for;
  Log log;
  Pending pending;
  Snapshot snapshot;
  Added<Folder> folder = {};

  static constexpr bool kEndsWithAdded = true;
};

// Records carry whole values, so carrying one out twice in a row changes nothing.
struct TermAndVote {
  Term term = 0;
  std::optional<ProcessId> voted_for;
};
// The entries behind `after` are replaced: truncation and append in one.
struct LogChange {
  Index after = 0;
  InlineVector<Entry, 1> entries;  // mostly one
};
// The log keeps what is behind `keep_after`, if it has the snapshot's last entry.
struct Compaction {
  Snapshot snapshot;
  Index keep_after = 0;
};
using Record = std::variant<TermAndVote, LogChange, Pending, Compaction, Folder>;

// REQUIRES: all records before `record` were applied.
void apply(Durable& durable, const Record& record);

// --- state ---

// Pre-candidates are followers that ask whether they would win.
enum class Role : std::uint8_t { kFollower, kCandidate, kLeader, kPreCandidate };

// What a leader knows of a follower (nextIndex and matchIndex). Invariant: match < next.
struct Progress {
  Index next = 1;
  Index match = 0;
  bool waiting = false;  // entries from `next` on are under way
};

// A leader's link to a follower (flow_control.hpp).
struct Flow {
  std::uint64_t window = 0;   // bytes in a batch
  Index sent = 0;             // the end of the last batch
  bool is_full = false;       // the window cut that batch short
  bool is_congested = false;  // the last period passed without an answer
  // In this period:
  bool has_answered = false;
  bool has_repeated = false;
};

// The latest configuration in a server's log.
struct Membership {
  ProcessSet voters;
  ProcessSet learners;
  ProcessSet leaving;     // voters whose removal is not known to be committed
  Index uncommitted = 0;  // the entry of the latest change; 0 once it is committed
};

// Invariants: (1) `term`, `voted_for` and `log` equal what is durable; (2) commit <= log.last_index(), and `machine` is
// the outcome of the entries up to `commit`; (3) `votes` is empty but in candidates and pre-candidates, `progress` but
// in leaders (the leader's own entry is unused); (4) `ahead` is the number of those in `progress` that match beyond
// `commit`; (5) log.base <= snapshot <= commit.
struct Server {
  Term term = 0;
  std::optional<ProcessId> voted_for;
  Log log;
  Added<Standing> standing = {};  // none: a member of the configured cluster from its beginning
  Index commit = 0;
  Added<PerProcess<Flow>> flows = {};  // of a leader, from its first FlowDue on
  Role role = Role::kFollower;
  std::optional<ProcessId> leader;  // of `term`, where it was heard of since the election timer went off
  ProcessSet votes;
  PerProcess<Progress> progress;
  Added<ProcessSet> heard = {};  // by a leader, since its last QuorumDue; none before the first
  std::uint32_t ahead = 0;  // so that most replies are known to commit nothing without a look at all followers
  Machine machine;
  Added<Membership> members;  // none: all n servers vote
  Index snapshot = 0;  // that of the last one, which is durable
};

struct Precautions {
  std::optional<Survey> survey;                    // under guard_folders, from SurveyDue on
  std::optional<consensus::RetryBackoff> backoff;  // under has_backoff(), from FlowDue on
};

// A client follows one redirection (`redirected`) and then waits for its retry, so that servers with outdated knowledge
// of each other cannot keep it running in circles.
struct Client {
  Pending pending;
  std::optional<ProcessId> server;  // asked last; none before the first request and after the last
  Added<Precautions> precautions = {};
  bool redirected = false;
};

struct State {
  std::variant<Server, Client> part;
};

struct Protocol {
  using Config = raft::Config;
  using State = raft::State;
  using Durable = raft::Durable;
  using Record = raft::Record;
  using Message = std::variant<RequestVote, Vote, AppendEntries, Accepted, Refused, Request, Reply, Redirect,
                               InstallSnapshot, PreVote, PreVoteGranted, Join, JoinReply, Admit, Hello, Audit, Census,
                               Recall, Recollection>;
  using Timer = std::variant<ElectionTimeout, HeartbeatDue, RetryDue, consensus::AskDue, LogLost, LogShortened,
                             JoinDue, FoundingDue, QuorumDue, FirstStartConfirmed, SurveyDue, FlowDue>;
  using Output = problems::ReplicatedLogOutput;
  using Problem = problems::ReplicatedLog;

  static constexpr std::string_view kName = "raft";
  static constexpr std::array kUnsafe{unsafe_unless("vote_quorum", "0"), unsafe_unless("commit_quorum", "0"),
                                      unsafe_unless("commit_earlier_terms", "false"), unsafe_unless("max_term", "0")};
  static std::uint32_t quorum(const Config& config) { return (config.n - config.spares) / 2 + 1; }
  // Without pre-votes, a server that reaches only part of the quorum deposes its leaders again and again.
  // Where servers have yet to join, or may leave, not every set of that size is a majority of the voters.
  static bool live_with_quorum(const Config& config) {
    return config.pre_vote && config.max_term == 0 && !config.guard_folders && config.spares + config.operators == 0;
  }
  static constexpr auto kInvariants = kStateInvariants;
  static constexpr auto kRanges = kSafeRanges;
  static constexpr bool kStandsLiars = false;

  static State initial(const Config& config, ProcessId self, const Durable& durable);
  static void on_start(const Config& config, State& state, Context<Protocol>& context);
  static void on_message(const Config& config, State& state, ProcessId from, const Message& message,
                         Context<Protocol>& context);
  static void on_timer(const Config& config, State& state, const Timer& timer, Context<Protocol>& context);

  static std::optional<ConfigProblem> validate(const Config& config);
  static bool lose_folder(const Config& config, ProcessId self, Durable& durable);
  static std::vector<Gauge> gauges(const State& state);
  static Problem problem(const Config& config, const ProcessSet& correct);
};

}  // namespace parley::raft
