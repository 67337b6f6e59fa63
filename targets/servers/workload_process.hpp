// The Python process that runs a user's workload for one run (python/parley_workload.py). It lies outside the cluster.
#pragma once

#include <atomic>
#include <filesystem>

#include "support/json_text.hpp"

namespace parley::servers {

class WorkloadProcess {
 public:
  // Both throw EnvironmentError, also for an exception in the user's code.
  WorkloadProcess(std::filesystem::path file, const std::atomic<bool>& stop);
  // Calls a method of its _Session: a name, then the arguments.
  nlohmann::json call(const nlohmann::json& request);

  ~WorkloadProcess() { end(); }
  WorkloadProcess(const WorkloadProcess&) = delete;
  WorkloadProcess& operator=(const WorkloadProcess&) = delete;

  // Returns its CPU seconds.
  double end();

 private:
  std::string read_line();

  std::filesystem::path file_;
  const std::atomic<bool>& stop_;
  pid_t pid_ = 0;
  int socket_ = -1;
};

}  // namespace parley::servers
