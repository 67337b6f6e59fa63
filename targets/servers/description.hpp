// How to run a cluster of unchanged servers, and its clients (docs/server-descriptions.md). Commands come from here
// alone, never from a finding.
#pragma once

#include <filesystem>

#include "targets/servers/log_rule.hpp"
#include "targets/servers/placeholders.hpp"

namespace parley::servers {

// The name of a workload in Python wherever no path may stand.
inline constexpr const char* kOwnWorkload = "own";

inline constexpr const char* kJoiner = "joiner";  // the role of a node that has joined during the run

// What the command line or a finding may override.
struct TestSettings {
  std::uint32_t nodes = 3;
  std::string workload = "lin-kv";
  std::optional<std::uint32_t> concurrency;  // none: two clients for each node
  double rate = 40;
  double warm_up = 0;
  double recovery_time = 30;
  std::vector<std::string> consistency_models = {"strict-serializable"};
  std::optional<double> max_outage;
  std::optional<std::uint32_t> quorum;  // healthy members that must keep that bound; none: a majority
  // These only shape the plans that are drawn.
  std::optional<double> latency;
  std::optional<std::vector<std::string>> nemesis;
  std::uint32_t max_faults = 3;
  bool limits_faults = false;  // max_faults was given, so it binds long runs too
  double max_fault_seconds = 3600;

  std::uint32_t clients() const { return concurrency.value_or(2 * nodes); }
  nlohmann::json to_json() const;
};

struct NodeDescription {
  std::map<std::string, std::string> files;
  std::vector<Words> setup;
  std::vector<Words> start;
  Words client;
  std::map<std::string, Words> actions;
  Words join = {};
  Words leave = {};
};

struct Description {
  std::filesystem::path file;
  TestSettings settings;
  std::vector<NodeDescription> nodes;
  std::vector<Words> prepare;
  std::map<std::string, std::string> environment;
  bool is_supervised = false;  // a server that exits is started again
  bool has_journal = true;     // otherwise a power cut may lose all that POSIX allows
  std::filesystem::path workload_file = {};
  std::vector<LogRule> log_rules = {};
  bool reads_assertions = false;
  std::string damaged_files = "*";
  std::optional<std::map<std::string, std::string>> upgraded_variables = {};
  std::map<std::string, std::string> upgraded_environment = {};
  // A node that joins or is upgraded is described anew, from these.
  std::shared_ptr<const nlohmann::json> document = {};
  Scope scope = {};  // at the start

  bool has(std::string_view key) const { return document != nullptr && document->contains(key); }
  // Throws InputError.
  NodeDescription describe(const Scope& situation) const;
  // Each node at the start, as a joiner, and upgraded.
  std::vector<NodeDescription> variants() const;

  std::filesystem::path folder() const { return absolute(file).parent_path(); }
  std::vector<Words> commands() const;
};

inline constexpr const char* kEnvironmentFingerprint = "the environment (PATH)";

// `assignments` are NAME=VALUE for variables. Both throw InputError.
Description parse_description(const support::Place& document, const support::Place& overrides,
                              const std::vector<std::string>& assignments);
// Its path outside the nodes' sandbox. Throws InputError.
std::string find_program(const Description& description, const std::string& name);
// Digests of the description and of each program and file that its commands name. Also refuses a missing program.
std::map<std::string, std::string> fingerprints_of(const Description& description);

}  // namespace parley::servers
