// The options of `up` and of the other verbs that run real processes.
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
