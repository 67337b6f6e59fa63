// `up` and `load` on several hosts or over a sweep (docs/hosts.md). The controller is the program that the user
// started. It starts an agent on each host, which runs that host's nodes for as long as the connection lasts.
#pragma once

#include <atomic>
#include <filesystem>
#include <string>
#include <vector>

#include "cli/command.hpp"

namespace parley::cli {

struct HostsCommand {
  std::vector<std::string> hosts;
  std::filesystem::path hosts_file;
  std::string launcher = "ssh";
  std::string folder = ".cache/parley/hosts";  // on each host; relative to the home folder
  bool predict = false;
  std::vector<std::uint32_t> predicted_sizes;
  std::vector<std::string> load_settings;  // the options of `load` that were given, as for --set
  std::filesystem::path drive;             // agent: generate the load that this file describes
};

int run_controller(const Command& command, const HostsCommand& given, const std::atomic<bool>& stop);
int run_agent(const Command& command, const HostsCommand& given, const std::atomic<bool>& stop);

}  // namespace parley::cli
