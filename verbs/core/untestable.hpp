// Properties that an instance gives no occasion to test, such as that of light clients where there are none.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "experiment/experiment.hpp"
#include "experiment/result.hpp"

namespace parley::verbs {

// Sets aside the untested properties that the monitor of every instance calls untestable, unless the experiment names
// its properties. `faulty` adds to the processes that the fault plan names. REQUIRES: at least one instance.
VerbResult without_untestable(const std::vector<Experiment>& instances, VerbResult result,
                              std::span<const std::uint32_t> faulty = {});

}  // namespace parley::verbs
