// The simulator for the erased protocol, apart from entry.cpp because it is optimised further.
#include "verbs/simulate/simulate.hpp"

namespace parley {

template modules::Simulator modules::simulator_of<Erased>(const ErasedConfig&, const faults::FaultPlan&);
template VerbResult verbs::simulate<Erased>(const Experiment&, const VerbOptions&);

}  // namespace parley
