// The options of the verbs that run a sweep. sweep.hpp expands a document into one experiment for each combination of
// values, run_sweep.hpp runs each point by itself, and repetitions.hpp merges repeated real runs.
#pragma once

#include <string>
#include <vector>

namespace parley::verbs {

struct SweepCommand {
  std::vector<std::string> only;  // parts of the labels of the points to run; empty: all
};

}  // namespace parley::verbs
