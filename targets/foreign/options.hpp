// The target of nodes that are other programs. The names of its options are Maelstrom's, where it has them. verbs.cpp
// runs them under a workload (workloads/), on the wall clock (real_time/) or, if they are deterministic, as a protocol
// (protocol.hpp) in the common campaign.
#pragma once

#include "targets/core/target.hpp"
#include "targets/histories/options.hpp"

namespace parley::targets {

struct ForeignCommand {
  std::filesystem::path bin;  // empty: none
  std::vector<std::string> arguments;
  std::string workload = "lin-kv";
  std::uint32_t nodes = 3;
  std::string concurrency;  // a number, or a multiple of the nodes such as 2n; empty: the default
  std::string topology = "grid";
  std::vector<std::string> nemesis;
  std::optional<double> latency;
  std::string latency_dist = "uniform";
  std::string availability = "0";  // a share, or total
  double rate = 50;
  double time_limit = 10;
  std::optional<double> nemesis_interval;
  double recovery_time = 15;
  std::uint32_t reruns = 3;
  std::optional<std::uint32_t> test_count;
  bool log_stderr = false;
  std::string language = "c++";
  bool virtual_time = false;
  std::vector<std::string> node_names;
  std::optional<std::uint32_t> key_count;
  bool log_sends = false;
  bool log_receipts = false;
  IsolationOptions isolation;
  std::optional<std::uint32_t> max_txn_length;
  std::optional<std::uint32_t> max_writes_per_key;
  std::optional<double> heavy_rate;          // of the last runs in virtual time
  std::vector<std::string> byzantine_nodes;  // empty: all
};

// The words --bin and --arg with their values; none without a program.
std::vector<std::string> program_words(const ForeignCommand& given);

// REQUIRES: `app` has the verbs attack, conform, export, replay, test and new.
void add_foreign_options(CLI::App& app, ForeignCommand& given);

extern const TargetType kNodesTarget;

// The entry point. Throws InputError.
Target open_nodes(Command command);

struct NodesTarget : modules::Plugin {
  static constexpr const char* kName = "foreign";
  decltype(&open_nodes) open = open_nodes;
};

}  // namespace parley::targets
