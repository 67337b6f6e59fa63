// This folder runs an experiment as real processes. local_cluster.hpp starts and kills them on loopback, life_cycle.hpp
// leads the run through its phases, and judge.hpp replays their merged trace in the reference interpreter. This header
// has the options of `up` and of the other verbs that run real processes.
#pragma once

#include <filesystem>
#include <string>

namespace parley::deploy {

struct ClusterCommand {
  std::filesystem::path cluster;  // the cluster file; empty: none
  double seconds = 0;             // --time-limit; 0: not given
  std::string metrics;            // an address; empty: none
  bool netns = false;
  bool ssh = false;
};

}  // namespace parley::deploy
