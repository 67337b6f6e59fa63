// The simulator for the erased protocol, apart from entry.cpp because it is optimised further.
#include "verbs/simulate/simulate.hpp"

namespace parley::verbs {

template Simulator simulator_of<Erased>(const ErasedConfig&, const faults::FaultPlan&);
template VerbResult simulate<Erased>(const Experiment&, const VerbOptions&);

}  // namespace parley::verbs
