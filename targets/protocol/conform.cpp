// `conform`: a recorded run against a model, with the proof of that model.
#include "experiment/interrupt.hpp"
#include "models/readers/ta_reader.hpp"
#include "modules/module.hpp"
#include "targets/first_order/options.hpp"
#include "targets/protocol/verbs.hpp"
#include "verbs/conform/conform_command.hpp"
#include "verbs/conform/conform_trace.hpp"
#include "verbs/conform/first_order/plugin.hpp"
#include "verbs/conform/model_standing.hpp"
#include "verbs/conform/own_automaton.hpp"
#include "verbs/conform/safety_monitor.hpp"
#include "verbs/replay/read_traces.hpp"
#include "verbs/verify/model_file.hpp"
#include "verbs/verify/verify_models.hpp"

namespace parley::targets {
namespace {

ThresholdAutomaton read_automaton(const std::filesystem::path& file) {
  const experiment::EndsAtOnce interruptible;
  ThresholdAutomaton model = verbs::read_model_file(file);
  verbs::print_warnings(model.source);
  return model;
}

// A proof says something about the run only if the protocol's own monitor agrees.
VerbResult with_monitor_and_proof(VerbResult result, const world::Trace& trace, const verbs::ModelStanding& standing,
                                  const std::atomic<bool>& stop) {
  const Experiment experiment = verbs::experiment_of(trace, result.file);
  const bool needs_monitor = !stop.load() || result.verdicts.front().verdict == Verdict::kHolds;
  if (needs_monitor) result = verbs::with_safety_findings(std::move(result), experiment, trace);
  return verbs::with_standing(std::move(result), standing);
}

VerbResult conform_to_automaton(const Command& command, const world::Trace& trace, const std::filesystem::path& file,
                                const std::atomic<bool>& stop) {
  const ThresholdAutomaton model = read_automaton(file);
  VerbResult result = verbs::conform_trace(trace, command.files.front().string(), model, stop);
  return with_monitor_and_proof(std::move(result), trace, verbs::prove_safety(model, command.threads, stop), stop);
}

// Unlike tour, which has steps for them, the verb also checks the run's properties and verifies the model.
VerbResult conform_and_prove(const Command& command, const world::Trace& trace, const std::atomic<bool>& stop) {
  const verbs::ConformCommand& given = command.own<verbs::ConformCommand>();
  if (!given.model.empty() && !is_first_order_model(given.model))
    return conform_to_automaton(command, trace, given.model, stop);
  const Experiment experiment = verbs::experiment_of(trace, command.files.front().string());
  const ProtocolEntry& entry = verbs::find_protocol(experiment);
  if (given.model.empty() && (verbs::refinement_of(entry.name) == nullptr ||
                              (entry.project != nullptr && !verbs::proof_of(entry.name, command.source))))
    return conform_to_automaton(command, trace, verbs::own_automaton(entry, command.source), stop);
  verbs::check_processes(trace, experiment, entry);
  verbs::MappedModel mapped = verbs::read_mapped_model(entry.name, given.model, command.source);
  const verbs::ModelStanding standing =
      modules::plugin<verbs::FirstOrderEngines>().standing(mapped.model, command.threads, stop);
  return with_monitor_and_proof(
      modules::plugin<verbs::FirstOrderEngines>().check_trace(experiment, trace, mapped, &stop), trace, standing, stop);
}

}  // namespace

VerbOutcome conform_protocol(const VerbCall& call) {
  const verbs::FoundTrace found = verbs::read_traces(call.command.files);
  VerbResult result = conform_and_prove(call.command, found.trace, call.stop);
  verbs::tell_what_is_left_out(found, result);
  return {std::move(result)};
}

}  // namespace parley::targets
