// Which hosts a run uses, and how it reaches them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace parley::deploy {

struct HostsCommand {
  std::vector<std::string> hosts;
  std::filesystem::path hosts_file;
  std::string launcher = "ssh";
  std::string folder = ".cache/parley/hosts";  // on each host; relative to the home folder
  double login_seconds = 30;                   // for which a host may be silent before its agent has started
  bool predict = false;
  std::vector<std::uint32_t> predicted_sizes;
  std::vector<std::string> load_settings;  // the options of `load` that were given, as for --set
  std::filesystem::path drive;             // agent: generate the load that this file describes
};

}  // namespace parley::deploy
