// How long Parley and its nodes were ready to run but had no CPU, from Linux's scheduler statistics.
#pragma once

#include <chrono>
#include <map>
#include <string>

namespace parley::foreign {

class CpuWaits {
 public:
  // Reads the counters of all threads of this process and its descendants. They are zero if the kernel has none.
  static CpuWaits sample();

  // The share of the time since `earlier` that the worst affected thread waited. `stalled` is time in which Parley
  // did not run for any reason, such as a frozen machine.
  double share_since(const CpuWaits& earlier, std::chrono::nanoseconds stalled) const;
  // Leaves out the descendants that have had so much CPU time since `earlier`.
  void forget_processes_that_ran(const CpuWaits& earlier, std::chrono::nanoseconds least);

 private:
  std::chrono::steady_clock::time_point taken_ = std::chrono::steady_clock::now();
  std::map<std::string, std::chrono::nanoseconds> by_thread_;
  std::map<std::string, std::chrono::nanoseconds> ran_;  // by process
  std::map<std::string, std::string> process_of_;
};

}  // namespace parley::foreign
