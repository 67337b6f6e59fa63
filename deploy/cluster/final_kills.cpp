#include "deploy/cluster/final_kills.hpp"

#include <algorithm>

#include "experiment/engines/instance.hpp"
#include "experiment/modules/parameters_in_effect.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "support/error.hpp"

namespace parley::cli {
namespace {

// A plan can name neither a process that joins late nor a client that the parameters do not count. The trace's steps
// still show when the process joined.
nlohmann::json with_final_crash(const Experiment& experiment, std::uint32_t process, std::uint64_t tick) {
  nlohmann::json document = experiment.document;
  document["faults"]["crashes"].push_back({{"process", process}, {"at_tick", tick}});
  document.erase("joins");
  for (const sim::Join& join : experiment.joins)
    if (join.process.value != process)
      document["joins"].push_back({{"process", join.process.value}, {"at_tick", join.at_tick}});
  if (process < experiment.n) return document;
  const nlohmann::json clients = parameters_in_effect(experiment)["clients"];
  if (clients.is_number()) document["parameters"]["clients"] = clients;
  return document;
}

}  // namespace

void record_final_kills(const FinalKills& kills, const Experiment& experiment, world::Trace& trace) {
  using Running = faults::Mixed<Erased>;
  for (const auto& [process, tick] : kills) {
    nlohmann::json document = with_final_crash(parse_experiment(trace.experiment, experiment.file), process, tick);
    try {
      Experiment planned = parse_experiment(document, experiment.file);
      find_protocol(planned).validate(planned);
      const ProcessSet observed = Running::correct(Running::Config(honest_config<Erased>(planned), planned.faults));
      if (!observed.contains(ProcessId{process}) && std::ranges::count(trace.faulty, process) == 0)
        trace.faulty.push_back(process);
    } catch (const InputError&) {
      continue;  // no plan can have this crash, for example of a Byzantine process, so the given plan stands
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
