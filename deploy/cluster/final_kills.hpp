// An entry of deploy/kills chooses its process during the run. Without a restart that process is faulty, so the run is
// judged as if its crash had been planned.
#pragma once

#include <cstdint>
#include <map>

#include "experiment/experiment.hpp"
#include "net/world/trace.hpp"

namespace parley::deploy {

// By process, the tick at which it was killed for good.
using FinalKills = std::map<std::uint32_t, std::uint64_t>;

// Adds them to the crashes of the trace's experiment, so that a later replay gives the same verdicts.
void record_final_kills(const FinalKills& kills, const Experiment& experiment, world::Trace& trace);

// The experiment with the faults that the trace of its run records.
Experiment with_recorded_faults(Experiment experiment, const world::Trace& trace);

}  // namespace parley::deploy
