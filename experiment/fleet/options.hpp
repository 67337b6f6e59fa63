// Which hosts a run uses, and how it reaches them.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <string>
#include <vector>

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

  // What --launcher srun uses if no host is named; empty outside a Slurm allocation.
  std::string allocation() const {
    const char* const list = std::getenv("SLURM_JOB_NODELIST");  // NOLINT(concurrency-mt-unsafe): nobody sets any
    return launcher == "srun" && list != nullptr ? list : "";
  }
  bool is_local() const { return hosts.empty() && hosts_file.empty() && allocation().empty(); }
};

}  // namespace parley::cli
