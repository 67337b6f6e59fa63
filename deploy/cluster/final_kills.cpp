#include "deploy/cluster/final_kills.hpp"

#include "verbs/core/protocol_entry.hpp"
#include "verbs/replay/recorded_crash.hpp"

namespace parley::deploy {

void record_final_kills(const FinalKills& kills, const Experiment& experiment, world::Trace& trace) {
  for (const auto& [process, tick] : kills)
    verbs::record_crash({ProcessId{process}, Ticks{tick}, {}}, experiment.file, trace);
}

Experiment with_recorded_faults(Experiment experiment, const world::Trace& trace) {
  if (trace.experiment == experiment.document) return experiment;
  Experiment planned = experiment::parse_experiment(trace.experiment, experiment.file);
  verbs::find_protocol(planned).validate(planned);  // a crash may void a promise
  experiment.faults = std::move(planned.faults);
  experiment.properties = std::move(planned.properties);
  experiment.document = trace.experiment;
  return experiment;
}

}  // namespace parley::deploy
