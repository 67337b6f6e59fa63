// The options of the verbs that run a sweep.
#pragma once

#include <string>
#include <vector>

namespace parley::verbs {

struct SweepCommand {
  std::vector<std::string> only;  // parts of the labels of the points to run; empty: all
};

}  // namespace parley::verbs
