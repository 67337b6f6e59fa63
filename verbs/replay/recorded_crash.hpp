// A real run may have crashes that nobody planned. It is judged as if they had been planned.
#pragma once

#include "experiment/experiment.hpp"
#include "net/world/trace.hpp"

namespace parley::verbs {

// Adds it to the crashes of the trace's experiment, so that a later replay gives the same verdicts. Does nothing if no
// plan can have this crash, for example of a Byzantine process. `file` is that of the experiment.
void record_crash(const faults::CrashFault& crash, const std::filesystem::path& file, world::Trace& trace);

// Before the crashes in a document of this experiment change: a share of churn is taken of the processes without any.
void spell_out_churn(const Experiment& experiment, nlohmann::json& document);

}  // namespace parley::verbs
