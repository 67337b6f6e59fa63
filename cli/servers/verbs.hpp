// `attack`, `replay`, `test` and `new` with --servers: clusters of unchanged TCP servers.
#pragma once

#include <set>

#include "cli/foreign/verbs.hpp"

namespace parley::cli {

struct ServersCommand {
  std::filesystem::path description;  // empty: none
  bool writes_starter = false;
  std::optional<double> max_outage;
  std::set<std::string> shared_options;  // those of --bin that were given; they override the description

  bool applies() const { return writes_starter || !description.empty(); }
};

int run_servers(const Command& command, const ServersCommand& given, const ForeignCommand& shared,
                const std::atomic<bool>& stop);

}  // namespace parley::cli
