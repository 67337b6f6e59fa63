#include "verbs/replay/recorded_crash.hpp"

#include <algorithm>

#include "modules/instance.hpp"
#include "modules/parameters_in_effect.hpp"
#include "support/error.hpp"
#include "verbs/core/protocol_entry.hpp"

namespace parley::verbs {
namespace {

// The crashes of one process must not overlap. The plan only has to say who is faulty, so a crash for good goes behind
// all planned ones, even if those never came.
faults::CrashFault fitted(faults::CrashFault crash, const faults::FaultPlan& plan) {
  for (const faults::CrashFault& planned : plan.crashes)
    if (planned.process == crash.process && planned.restart_at_tick && !crash.restart_at_tick)
      crash.at_tick = std::max(crash.at_tick, Ticks{planned.restart_at_tick->count + 1});
  return crash;
}

// A plan can name neither a process that joins late nor a client that the parameters do not count. The trace's steps
// still show when the process joined.
nlohmann::json with_crash(const Experiment& experiment, const faults::CrashFault& crash) {
  nlohmann::json document = experiment.document;
  spell_out_churn(experiment, document);
  nlohmann::json& crashes = document["faults"]["crashes"];
  nlohmann::json added{{"process", crash.process.value}, {"at_tick", crash.at_tick.count}};
  if (crash.restart_at_tick) added["restart_at_tick"] = crash.restart_at_tick->count;
  if (crashes.is_null()) crashes = nlohmann::json::array();
  // Those of one process must be in order. Nothing follows a crash for good.
  const auto is_later = [&](const nlohmann::json& one) {
    return crash.restart_at_tick && one.value("process", nlohmann::json()) == crash.process.value &&
           one.value("at_tick", std::uint64_t{0}) > crash.at_tick.count;
  };
  crashes.insert(std::find_if(crashes.begin(), crashes.end(), is_later), std::move(added));
  document.erase("joins");
  for (const sim::Join& join : experiment.joins)
    if (join.process != crash.process)
      document["joins"].push_back({{"process", join.process.value}, {"at_tick", join.at_tick}});
  if (crash.process.value < experiment.n) return document;
  const nlohmann::json clients = modules::parameters_in_effect(experiment)["clients"];
  if (clients.is_number()) document["parameters"]["clients"] = clients;
  return document;
}

}  // namespace

void spell_out_churn(const Experiment& experiment, nlohmann::json& document) {
  if (!experiment.churn || document.at("churn").erase("share") == 0) return;
  nlohmann::json& churned = document["churn"]["processes"] = nlohmann::json::array();
  experiment.churn->processes.for_each([&](ProcessId id) { churned.push_back(id.value); });
}

void record_crash(const faults::CrashFault& crash, const std::filesystem::path& file, world::Trace& trace) {
  using Running = faults::Mixed<Erased>;
  const Experiment before = experiment::parse_experiment(trace.experiment, file);
  nlohmann::json document = with_crash(before, fitted(crash, before.faults));
  try {
    Experiment planned = experiment::parse_experiment(document, file);
    find_protocol(planned).validate(planned);
    const ProcessSet observed =
        Running::correct(Running::Config(modules::honest_config<Erased>(planned), planned.faults));
    if (!observed.contains(crash.process) && std::ranges::count(trace.faulty, crash.process.value) == 0)
      trace.faulty.push_back(crash.process.value);
  } catch (const InputError&) {  // it is faulty already
    return;
  }
  trace.experiment = std::move(document);
}

}  // namespace parley::verbs
