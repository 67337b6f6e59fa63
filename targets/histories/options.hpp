// The target of recorded histories. check.hpp decides their linearizability or isolation, and anomaly_page.hpp draws
// the anomalies of transactions.
#pragma once

#include <string>
#include <vector>

#include "targets/core/target.hpp"

namespace parley::targets {

struct CheckCommand {
  std::string initial;  // the value that keys start with, or "any"
};

// `check` and `attack --bin` share these.
struct IsolationOptions {
  std::vector<std::string> models;  // empty: the default
  bool ignores_unwritten_reads = false;
};

// Returns the names of the options.
std::vector<std::string> add_isolation_options(CLI::App& verb, IsolationOptions& given);
void add_check_options(CLI::App& verb, Command& command);

extern const TargetType kHistoryTarget;

// The entry point. Throws InputError.
Target open_histories(Command command);

struct HistoriesPlugin : modules::Plugin {
  static constexpr const char* kName = "histories";
  decltype(&open_histories) open = open_histories;
};

}  // namespace parley::targets
