// A finding happens again on real sockets.
//
// The nodes take one step at a time, in the finding's order, on cues from here (deploy/node/cue.hpp). A node holds
// back what it sends and reports it. When the finding delivers a message, its sender puts it on the link, and the
// receiver verifies it as any other. A message that the finding makes up is signed by the adversary (adversary.hpp),
// and sent by the faulty node. Timers fire on their cues, and a crash is a SIGKILL and a recovery from the node's log.
//
// The verdicts come from the steps that the nodes report, never from those of the finding. They are replayed in the
// reference interpreter, which compares every state.
#pragma once

#include "deploy/cluster/adversary.hpp"
#include "deploy/cluster/life_cycle.hpp"

namespace parley::deploy {

struct StagedFinding {
  world::Trace trace;     // as nodes would record it
  Experiment experiment;  // with the finding's faults, by which the run is judged
  Experiment cluster;     // without all that nodes and launchers do by their clocks
  ProcessSet faulty;      // whose keys the adversary has
};

// `settings` change the finding's experiment. Throws InputError.
StagedFinding stage_finding(world::Trace trace, const std::filesystem::path& file,
                            const std::vector<std::string>& settings);

// Starts a cluster that was made for `finding.cluster`, and leads it for at most so many seconds (0: any). The verdict
// `followed` is unknown, and names the step, unless the nodes took all steps.
VerbResult follow_finding(RunningCluster& cluster, const StagedFinding& finding, FaultyKeys keys, double seconds,
                          const std::atomic<bool>& stop);

}  // namespace parley::deploy
