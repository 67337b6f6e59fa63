// One run in the simulator that the library holds for all protocols, so that a test need not compile its own.
// tests/net/sim tests the typed one.
#pragma once

#include "modules/hot_loops.hpp"

namespace parley::modules {
extern template Simulator simulator_of<Erased>(const ErasedConfig&, const faults::FaultPlan&);
}

namespace parley::test {

template <Process P>
sim::RunResult simulated(const typename P::Config& config, const sim::Options& options,
                         const faults::FaultPlan& plan = {}) {
  return modules::simulator_of<Erased>(erase_config<P>(config), plan)(options);
}

}  // namespace parley::test
