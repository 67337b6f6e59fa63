// `up` and `load` on several hosts or over a sweep (docs/hosts.md). The controller is the program that the user
// started. It starts an agent on each host, which runs that host's nodes for as long as the connection lasts.
// points.hpp checks the points, controller.cpp runs each as a job (job.hpp), and journal.hpp keeps the finished ones
// for a restart.
#pragma once

#include <atomic>
#include <filesystem>
#include <string>
#include <vector>

#include "deploy/cluster/conductor.hpp"
#include "deploy/fleet/options.hpp"
#include "verbs/command/listener.hpp"
#include "verbs/sweep/sweep.hpp"

namespace parley::deploy {

struct MeasuredSweep {
  VerbResult result;
  std::vector<SweepPoint> points;  // the result has the first of them; none if no run has ended
  std::string failure;             // that ended it early
  // It keeps the output folder locked. Call it once the result is stored, or the same command resumes.
  std::function<void()> close = {};
};

// All throw InputError and EnvironmentError.
MeasuredSweep measure_on_hosts(const VerbCall& call, const HostsCommand& given);
VerbResult follow_on_hosts(const Command& command, const HostsCommand& given, const StagedFinding& finding,
                           const std::atomic<bool>& stop);

// One run of `load` on this machine, with a result that is no sweep. Afterwards, deliver_history() fills the file of
// --history.
VerbResult measure_once(const VerbCall& call, const HostsCommand& given);
void deliver_history(const Command& command);

// Returns the exit status.
int run_agent(const Command& command, const HostsCommand& given, const std::atomic<bool>& stop);

}  // namespace parley::deploy
