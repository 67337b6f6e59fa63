// What a test of a foreign program does. A trace holds these settings as its experiment's parameters; it never holds
// the program.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "net/foreign/message.hpp"
#include "protocols/core/process.hpp"

namespace parley::foreign {

enum class Workload : std::uint8_t {
  kEcho,
  kUniqueIds,
  kBroadcast,
  kGSet,
  kGCounter,
  kPnCounter,
  kLinKv,
  kKafka,
  kListAppend,
  kRwRegister
};

constexpr bool has_transactions(Workload workload) {
  return workload == Workload::kListAppend || workload == Workload::kRwRegister;
}
constexpr bool has_keys(Workload workload) {
  return workload == Workload::kLinKv || workload == Workload::kKafka || has_transactions(workload);
}

// Version 2 rereads keys, repeats values and checks reply schemas. Version 3 gives virtual time the phases of real
// time, and traced nodes a disk and batches. In version 4 a power cut reorders changes of names. In version 5
// `mutate` also alters strings and lists. Earlier ones remain to replay their traces.
inline constexpr std::uint32_t kClientVersion = 5;

struct Settings {
  std::string workload;
  std::uint32_t concurrency = 1;
  std::string topology = "grid";
  std::vector<std::string> nemesis;
  double latency = 0;  // mean, in milliseconds
  double rate = 1;     // requests per second, of all clients together
  double time_limit = 1;
  double nemesis_interval = 1;
  double recovery_time = 1;
  bool deterministic = false;
  std::string latency_dist = "uniform";
  double availability = 0;  // the least share of requests that must succeed
  // Each client counts its msg_ids from 1, and values begin at 0, as in Maelstrom. Earlier traces have it off.
  bool ids_per_client = false;
  std::uint32_t client_version = 1;
  std::uint32_t key_count = 2;               // in use at a time
  std::vector<std::string> node_names = {};  // empty: n0, n1, ...
  std::vector<std::string> consistency_models = {"strict-serializable"};
  bool ignore_unwritten_reads = false;
  std::uint32_t max_txn_length = 4;
  std::uint32_t max_writes_per_key = 16;  // on average
  bool traced = false;                    // deterministic, because the tracer runs the nodes
  std::uint32_t byzantine_node = 0;       // with twins or mutate
};

// Names the setting that is wrong, or "n".
std::optional<ConfigProblem> check_settings(const Settings& settings, std::uint32_t nodes);

// Settings with what follows from them.
struct Instance {
  Settings settings;
  Workload workload = Workload::kEcho;
  Roster roster;
  std::optional<std::uint32_t> byzantine;  // clients avoid this node

  std::uint32_t correct_nodes() const { return roster.nodes - (byzantine ? 1 : 0); }
  std::uint32_t correct_node(std::uint32_t rank) const { return byzantine && rank >= *byzantine ? rank + 1 : rank; }
  bool mutates_any_value() const { return settings.client_version >= 5; }
  bool is_thorough() const { return settings.client_version >= 2; }
  bool has_phases() const { return settings.deterministic && settings.client_version >= 3; }
  bool has_disk() const { return settings.traced && has_phases(); }
  bool reorders_names() const { return has_fault("power") && settings.client_version >= 4; }
  // A tick of virtual time is one message delay.
  double tick_milliseconds() const { return std::max(settings.latency, 1.0); }
  // "kill" includes kill-one and power, and "partition" majorities-ring.
  bool has_fault(std::string_view name) const;
  bool has_sets() const { return workload == Workload::kBroadcast || workload == Workload::kGSet; }
  bool has_counter() const { return workload == Workload::kGCounter || workload == Workload::kPnCounter; }
  bool has_transactions() const { return foreign::has_transactions(workload); }
  bool has_keys() const { return foreign::has_keys(workload); }
  bool converges() const { return has_sets() || has_counter(); }
};

Instance instance_of(Settings settings, std::uint32_t nodes);

// What a node of the broadcast workload is sent after init.
Message topology_message(const Instance& instance, ProcessId node);

}  // namespace parley::foreign
