// The target of clusters of unchanged TCP servers. description.hpp says how to start them, and plan.hpp lists a run's
// faults. run.hpp sends requests under those faults and then demands recovery; campaign.hpp confirms and shrinks what
// fails.
#pragma once

#include <set>

#include "targets/foreign/options.hpp"

namespace parley::targets {

struct ServersCommand {
  std::filesystem::path description;  // empty: none
  bool writes_starter = false;
  std::optional<double> max_outage;
  std::set<std::string> shared_options;  // those of --bin that were given; they override the description
};

extern const TargetType kServersTarget;

// The entry point. Throws InputError.
Target open_servers(Command command);

struct ServersPlugin : modules::Plugin {
  static constexpr const char* kName = "servers";
  decltype(&open_servers) open = open_servers;
};

}  // namespace parley::targets
