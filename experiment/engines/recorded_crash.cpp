#include "experiment/engines/recorded_crash.hpp"

#include <algorithm>

#include "experiment/engines/instance.hpp"
#include "experiment/modules/parameters_in_effect.hpp"
#include "experiment/modules/protocol_entry.hpp"
#include "support/error.hpp"

namespace parley::cli {
namespace {

// A plan can name neither a process that joins late nor a client that the parameters do not count. The trace's steps
// still show when the process joined.
nlohmann::json with_crash(const Experiment& experiment, const faults::CrashFault& crash) {
  nlohmann::json document = experiment.document;
  nlohmann::json& crashes = document["faults"]["crashes"];
  crashes.push_back({{"process", crash.process.value}, {"at_tick", crash.at_tick.count}});
  if (crash.restart_at_tick) crashes.back()["restart_at_tick"] = crash.restart_at_tick->count;
  document.erase("joins");
  for (const sim::Join& join : experiment.joins)
    if (join.process != crash.process)
      document["joins"].push_back({{"process", join.process.value}, {"at_tick", join.at_tick}});
  if (crash.process.value < experiment.n) return document;
  const nlohmann::json clients = parameters_in_effect(experiment)["clients"];
  if (clients.is_number()) document["parameters"]["clients"] = clients;
  return document;
}

}  // namespace

void record_crash(const faults::CrashFault& crash, const std::filesystem::path& file, world::Trace& trace) {
  using Running = faults::Mixed<Erased>;
  nlohmann::json document = with_crash(parse_experiment(trace.experiment, file), crash);
  try {
    Experiment planned = parse_experiment(document, file);
    find_protocol(planned).validate(planned);
    const ProcessSet observed = Running::correct(Running::Config(honest_config<Erased>(planned), planned.faults));
    if (!observed.contains(crash.process) && std::ranges::count(trace.faulty, crash.process.value) == 0)
      trace.faulty.push_back(crash.process.value);
  } catch (const InputError&) {
    return;
  }
  trace.experiment = std::move(document);
}

}  // namespace parley::cli
