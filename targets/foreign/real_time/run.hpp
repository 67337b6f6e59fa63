// One run of a workload in real time: requests under faults until the time limit, then final requests without faults.
#pragma once

#include <atomic>

#include "targets/foreign/figures/record.hpp"
#include "targets/foreign/real_time/router.hpp"
#include "targets/foreign/workloads/monitor.hpp"

namespace parley::foreign {

struct RealTimeRun {
  WorkloadMonitor monitor;
  Journal journal = {};
  RunRecord record = {};
  RouterCounts counts = {};
  std::uint64_t requests = 0;
  bool wants_extension = false;  // then nothing was run
  bool is_complete = false;      // it ended neither at a violation of safety nor by the stop flag
  std::string exit = {};
  std::string shortfall = {};  // how the run missed the demanded availability
  std::vector<std::string> silent_nodes = {};
  double startup_seconds = 0;
  double cpu_seconds = 0;  // Parley's own, from the first request on
  PropertySet tested = PropertySet::of(property::kAvailability);
  PropertySet excused = {};   // their deadlines were unfair, because the machine was overloaded
  std::string exit_log = {};  // the end of the log of the node that exited

  // Whether each property of the workload has been put to the test.
  bool is_tested() const;
  PropertySet failed() const;
  PropertySet violated() const { return {failed().bits & ~excused.bits}; }
};

// Throws EnvironmentError.
RealTimeRun run_in_real_time(const Program& program, const Instance& instance, std::uint64_t seed,
                             const std::atomic<bool>& stop);

}  // namespace parley::foreign
