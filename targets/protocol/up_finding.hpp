// `up` for a finding: a trace with a violation, or a scenario.
#pragma once

#include <functional>

#include "deploy/cluster/conductor.hpp"
#include "verbs/command/command.hpp"

namespace parley::targets {

// Any other trace stands for its experiment.
bool names_finding(const Command& command);

// `follow` makes the cluster and calls follow_finding(). The second runs it on this machine.
VerbResult run_up_finding(const Command& command, const std::atomic<bool>& stop,
                          const std::function<VerbResult(const deploy::StagedFinding&)>& follow);
VerbResult run_up_finding(const Command& command, const std::atomic<bool>& stop);

}  // namespace parley::targets
