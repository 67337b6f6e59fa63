// Ends a cluster's run by time or by work done, for workloads that no property ends.
#pragma once

#include <cstdint>

namespace parley::experiment {

// The run ends at the first of these.
struct RunLength {
  double seconds = 0;            // from tick 0
  std::uint64_t operations = 0;  // completed by all nodes together; 0: no limit
};

}  // namespace parley::experiment
