#include "experiment/cluster/final_kills.hpp"

#include <algorithm>

#include "experiment/engines/instance.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "support/error.hpp"

namespace parley::cli {

void record_final_kills(const FinalKills& kills, const Experiment& experiment, world::Trace& trace) {
  using Running = faults::Mixed<Erased>;
  for (const auto& [process, tick] : kills) {
    nlohmann::json document = trace.experiment;
    document["faults"]["crashes"].push_back({{"process", process}, {"at_tick", tick}});
    try {
      Experiment planned = parse_experiment(document, experiment.file);
      find_protocol(planned).validate(planned);
      const ProcessSet observed = Running::correct(Running::Config(honest_config<Erased>(planned), planned.faults));
      if (!observed.contains(ProcessId{process}) && std::ranges::count(trace.faulty, process) == 0)
        trace.faulty.push_back(process);
    } catch (const InputError&) {
      continue;  // no plan could have this crash, as the process is faulty already, so it excuses nothing more
    }
    trace.experiment = std::move(document);
  }
}

Experiment with_recorded_faults(Experiment experiment, const world::Trace& trace) {
  if (trace.experiment == experiment.document) return experiment;
  Experiment planned = parse_experiment(trace.experiment, experiment.file);
  find_protocol(planned).validate(planned);  // a crash may void a promise
  experiment.faults = std::move(planned.faults);
  experiment.properties = std::move(planned.properties);
  experiment.document = trace.experiment;
  return experiment;
}

}  // namespace parley::cli
