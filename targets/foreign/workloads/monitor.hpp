// The properties of Maelstrom's workloads, as a monitor (protocols/core/property.hpp) of requests and replies.
// client.hpp draws the requests; registers.hpp and transactions.hpp turn them into histories for the common checkers.
#pragma once

#include <map>
#include <set>
#include <variant>

#include "checker/history/kv_history.hpp"
#include "targets/foreign/workloads/client.hpp"
#include "targets/foreign/workloads/logs.hpp"
#include "targets/foreign/workloads/transactions.hpp"

namespace parley::foreign {

struct Response {
  std::string body;
};
// A deterministic node's assertion that `key` has this value, and no other, at every node and time.
struct Claim {
  std::string key;
  std::string value;
};
struct Restarted {};
struct PowerCut {};  // was the cause of the restart
struct Entered {
  Phase phase = Phase::recovery;
};
// For --availability: a node has received or answered a request. Its own clock leaves out the clients' links.
struct Timed {
  std::int64_t request = 0;
  std::uint64_t milliseconds = 0;
};
using Output = std::variant<Request, Response, Claim, Restarted, Entered, Timed, PowerCut>;

// Indexes into WorkloadMonitor::kProperties.
namespace property {
enum : std::uint8_t {
  kWellFormed,
  kEcho,
  kUniqueness,
  kValidity,
  kLinearizability,
  kAgreement,
  kAvailability,
  kConvergence,
  kProgress,
  kClaimed,
  kUndecided,
  kRestarted,
  kReread,
  kIsolation,
  kUniqueOffsets,
  kLogOrder,
  kCommittedOffsets,
  kDelivery
};
}

struct OpenRequest {
  ProcessId client;
  Request request;
  std::uint64_t invoked = 0;
  std::size_t place = 0;  // in the history of its key, or of the transactions
  std::optional<std::uint64_t> received = {};
  bool is_late = false;
};

// What the final requests of a run in virtual time have shown.
struct RecoveryWatch {
  bool has_phases = false;
  std::string overdue_read = {};      // why convergence has missed its deadline in this recovery
  std::uint64_t fruitless_polls = 0;  // that got no further in a log that lacks messages
  std::uint64_t final_errors = 0;
  bool has_polled_on = false;  // with the latest output: delivery is unfinished, but does not stall
};

// --availability in virtual time, for the requests of the faulty phase.
struct ServedShare {
  static constexpr std::uint64_t kWhole = 1'000'000;

  std::uint64_t demanded = 0;  // of kWhole
  std::uint64_t milliseconds = 0;
  std::uint64_t asked = 0;
  std::uint64_t served = 0;

  // A short run may fail as many requests as one of a hundred.
  bool is_missed() const {
    return (asked - served) * kWhole > (kWhole - demanded) * std::max<std::uint64_t>(asked, 100);
  }
};

struct WorkloadMonitor {
  static constexpr std::array<PropertyInfo, 18> kProperties{{
      {"well_formed", PropertyKind::kAlways, "each reply has the type and the fields that its request calls for",
       "a request that succeeds"},
      {"echo", PropertyKind::kAlways, "a reply repeats its request's text", "a request that succeeds"},
      {"uniqueness", PropertyKind::kAlways, "no id is generated twice", "two generated ids"},
      {"validity", PropertyKind::kAlways, "a read reflects only updates that were requested and not refused",
       "a read after an acknowledged update"},
      {"linearizability", PropertyKind::kAlways, "each key is a linearizable register",
       "a read or cas of a key after an acknowledged write"},
      {"agreement", PropertyKind::kAlways, "all claims about a key have the same value", "a claim"},
      {"availability", PropertyKind::kEventually, "requests succeed once the faults have ended", "a request"},
      {"convergence", PropertyKind::kEventually, "all nodes read the same, including every acknowledged update",
       "a read after an acknowledged update"},
      {"progress", PropertyKind::kSometimes, "a request other than a read succeeds"},
      {"claimed", PropertyKind::kSometimes, "a node makes a claim"},
      {"undecided", PropertyKind::kSometimes, "the search for a linearization reaches its limit"},
      {"restarted", PropertyKind::kSometimes, "a node restarts"},
      // Never reported. While it is unfulfilled, a run goes on.
      {"reread", PropertyKind::kEventually, "each written key is read after the last fault"},
      {"isolation", PropertyKind::kAlways, "the transactions satisfy the chosen consistency models",
       "a read of another transaction's write"},
      {"unique_offsets", PropertyKind::kAlways, "each offset of a log has one message, and each message one offset",
       "a poll that returns a message"},
      {"log_order", PropertyKind::kAlways, "offsets increase, and no poll skips a message",
       "a poll that returns a message"},
      {"committed_offsets", PropertyKind::kAlways, "no committed offset lies beyond an uncommitted message",
       "a listed offset after a commit"},
      {"delivery", PropertyKind::kEventually, "each acknowledged message can be polled after the faults",
       "a poll that returns a message"},
  }};

  Workload workload = Workload::kEcho;
  std::optional<std::uint32_t> byzantine = {};
  std::uint32_t nodes = 0;
  bool is_deterministic = false;
  Numbering numbering = {};

  PropertySet violated = {};
  PropertySet seen = {};
  std::string reason = {};  // of the first violation
  std::string last_error = {};
  std::string last_stray = {};
  std::uint64_t time = 0;
  std::map<std::int64_t, OpenRequest> open = {};  // those without a reply, or with an indefinite error
  std::uint64_t successes = 0;
  std::uint64_t stray_replies = 0;
  std::uint64_t final_successes = 0;
  std::set<std::uint32_t> available = {};
  std::set<Function> answered = {};
  std::map<std::string, std::string> claims = {};
  std::map<std::string, std::int64_t> ids = {};  // with the node that generated each

  std::set<std::int64_t> elements = {};  // acknowledged, or seen by a read
  std::int64_t acknowledged_sum = 0;
  std::int64_t least_sum = 0;
  std::int64_t greatest_sum = 0;
  std::uint64_t last_update = 0;
  std::map<std::uint32_t, std::vector<std::int64_t>> final_reads = {};  // by node, since the last update; sorted
  bool has_converged = false;
  bool has_had_time = false;  // since the last update, to converge: the next read must be complete

  std::map<std::int64_t, history::KvHistory> registers = {};
  std::set<std::int64_t> unchecked_keys = {};
  std::set<std::int64_t> written_keys = {};
  std::map<std::int64_t, std::uint64_t> unread = {};  // keys that await a read invoked after this time
  std::uint64_t rereads = 0;                          // reads that have got further with one of those

  TransactionLog transactions = {};
  std::map<std::int64_t, Log> logs = {};

  Roster roster = {};
  bool is_thorough = false;
  std::int64_t owed_below = 0;       // requests with a lower id must succeed
  std::set<std::int64_t> owed = {};  // those that have not yet
  std::int64_t latest_success = 0;   // the highest id

  RecoveryWatch recovery = {};
  ServedShare share = {};

  static WorkloadMonitor of(const Instance& instance);
  std::uint32_t correct_nodes() const { return nodes - (byzantine ? 1 : 0); }

  bool is_of_sets() const { return workload == Workload::kBroadcast || workload == Workload::kGSet; }
  bool is_of_counter() const { return workload == Workload::kGCounter || workload == Workload::kPnCounter; }

  void observe(ProcessId who, const Output& output);
  PropertySet broken() const { return violated; }
  PropertySet witnessed() const { return seen; }
  PropertySet unfulfilled() const;
  PropertySet unpromised() const;
  PropertySet tested_by(ProcessId who, const Output& output) const;
  PropertySet tested_by_reply(ProcessId client, const Reply& reply) const;

  // observe() in parts. complete() leaves linearizability and isolation to the two checks.
  void invoke(ProcessId client, const Request& request);
  void complete(ProcessId client, const Reply& reply, std::string_view body);
  void check_registers();
  void check_transactions();

  // A fault may have destroyed data, so earlier replies no longer show that the nodes have recovered.
  void note_fault_end();
  void enter(Phase phase);
  void demand_rereads();
  void note_write(std::int64_t key);
  // Whether the key awaits a read as late as this one.
  bool is_due(std::int64_t key, const OpenRequest& call) const;
  void note_reread(std::int64_t key, const OpenRequest& call);

  // The type of a request that has never got a result; empty if all have.
  std::string_view unanswered_type() const;

  std::string explain_final_read(std::uint32_t node) const;
  // Why a property is broken or unfulfilled, in lines for people.
  std::vector<std::string> explain(std::size_t index) const;
};

}  // namespace parley::foreign
