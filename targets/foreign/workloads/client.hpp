// The requests of Maelstrom's workloads (its doc/workloads.md), and the clients that draw them.
#pragma once

#include <map>

#include "protocols/core/added.hpp"
#include "targets/foreign/workloads/settings.hpp"

namespace parley::foreign {

// NOLINTBEGIN(*-identifier-naming): printed
enum class Function : std::uint8_t {
  echo,
  generate,
  add,
  read,
  write,
  cas,
  txn,
  send,
  poll,
  commit_offsets,
  list_committed_offsets
};
// NOLINTEND(*-identifier-naming)

using Offsets = std::map<std::int64_t, std::int64_t>;  // by key

// Ids are unique in a run. They are what is added to a set, and mostly what is written, so a read names its source.
struct Request {
  Function function = Function::read;
  std::int64_t id = 0;
  std::uint32_t node = 0;
  Added<std::string> argument = {};  // as JSON: a transaction's steps, or the offsets or keys of logs
  std::int64_t key = 0;
  std::int64_t operand = 0;           // a counter's delta, or the value that a cas expects
  Added<std::int64_t> repeated = {};  // written in place of the id
  bool is_final = false;              // made after the faults, or after the updates, have ended

  std::int64_t written() const { return repeated ? *repeated : id; }
  void make_read_of(std::int64_t other_key) { *this = {Function::read, id, node, {}, other_key, 0, {}, is_final}; }
};

// How the id of a request relates to its client, counted from 0, and its msg_id.
struct Numbering {
  std::int64_t clients = 1;
  bool is_per_client = false;  // otherwise the msg_id is the id

  static Numbering of(const Instance& instance) { return {instance.roster.clients, instance.settings.ids_per_client}; }
  std::int64_t nth_id(std::uint32_t client, std::int64_t nth) const {
    return nth * clients + client + (is_per_client ? 0 : 1);
  }
  std::int64_t msg_id(std::int64_t id) const { return is_per_client ? id / clients + 1 : id; }
  // Negative if no request can have this msg_id.
  std::int64_t id(std::uint32_t client, std::int64_t message) const {
    if (message < 1 || message > INT64_MAX / 2 / clients) return -1;
    return is_per_client ? nth_id(client, message - 1) : message;
  }
};

// The members of a reply that clients read, as JSON values.
struct Reply {
  std::string_view type;
  std::optional<std::int64_t> in_reply_to;
  std::string_view code;
  std::string_view result;  // named by result_name()
  std::string_view msg_id = {};
  std::optional<std::string> other_member = {};  // the name of one
  std::string_view result_member = {};
  bool may_report_state = true;

  // Errors 20 and 22 report what the node found.
  bool is_served() const { return code.empty() || (may_report_state && (code == "20" || code == "22")); }
};

std::vector<Function> functions_of(Workload workload);
std::string_view type_of(Workload workload, Function function);
// Empty if the reply has no result.
std::string_view result_name(Workload workload, Function function);
// Maelstrom's doc/protocol.md: after such an error the operation has not happened and never will.
bool is_definite_error(std::int64_t code);
std::string echo_text(const Request& request);
std::string body_of(Workload workload, Numbering numbering, const Request& request);
// The result points into `body`.
Reply read_reply(Workload workload, std::string_view body);
// These return what Maelstrom's schema for a successful reply would reject, or an empty text.
std::string check_members(const Reply& reply, bool has_result);
std::string check_setup_reply(std::string_view body, bool is_init);

// After so many requests, a fresh key replaces the oldest. Short histories keep linearizability cheap to decide.
std::int64_t requests_per_key(const Instance& instance);
// Makes it a read of one key. A log is polled from `offset` on.
void make_reread(const Instance& instance, std::int64_t key, std::int64_t offset, Request& request);

// How long Maelstrom's clients wait. No silence that is shorter counts against the nodes.
inline constexpr double kPatienceMilliseconds = 5000;
// Short, so that clients stay busy during faults, unless a timeout counts against the nodes.
double least_timeout_milliseconds(const Settings& settings);

// Sets and counters get no requests for two thirds of the recovery time. Other workloads skip those two phases.
// NOLINTNEXTLINE(*-identifier-naming): printed
enum class Phase : std::uint8_t { faults, recovery, quiet, final };

// Where a client stands in a run in virtual time. In the final phase it rereads all keys, again and again.
struct Course {
  Phase phase = Phase::faults;
  std::int64_t first_key = 0;
  std::int64_t rereads = 0;    // that are complete
  std::int64_t offset = 0;     // in the log that it is rereading
  std::uint32_t node = 0;      // that it rereads from
  std::uint32_t failures = 0;  // with this key
  bool awaits_reread = false;
};

// Has one request open at a time. It mostly stays with a node that answers, as a stale leader does.
struct Client {
  std::uint32_t index = 0;
  std::int64_t issued = 0;
  std::int64_t awaited = 0;  // the msg_id of the open request; 0: none
  Added<Course> course = {};
  std::uint32_t node = 0;         // counted from the first correct one
  Added<Offsets> positions = {};  // in kafka: where it goes on polling that node
  bool is_served = true;
  Added<std::uint32_t> backoff = {};  // in virtual time: how often its timeout has doubled
  std::int64_t last_value = 0;

  // Gives up the open request, if any. A workload with keys uses `key_count` keys from `first_key` on.
  Request next(const Instance& instance, std::int64_t first_key, bool is_final, Choices& choices);
  // Whether this is the reply to the open request.
  bool accept(const Reply& reply);
};

}  // namespace parley::foreign
