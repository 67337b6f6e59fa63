#include "targets/mappings/context.hpp"

#include "support/error.hpp"
#include "targets/foreign/protocol.hpp"
#include "verbs/conform/conform_trace.hpp"

namespace parley::targets {
namespace {

template <VerbOutcome (*kVerb)(const SpecContext&)>
VerbOutcome in_context(const VerbCall& call) {
  guard_memory_of_steps(call);
  const auto verb = [&](const AttachNodes& attach, const ExplainNodes& explain_nodes) {
    return kVerb({call.command, call.command.own<SpecCommand>(), call.stop, attach, explain_nodes, &call.listener});
  };
  return call.command.program.empty() ? verb({}, {}) : modules::plugin<ForeignPlugin>().run(call.command, verb);
}

}  // namespace

VerbResult SpecContext::empty_result() const {
  return verbs::empty_result(command);
}

verbs::AdaptCampaign SpecContext::prepare(const Experiment& experiment) const {
  if (experiment.is_plain || experiment.is_study)
    throw InputError(experiment.file.string(), "", "expected a protocol, found a study or a plain model");
  if (!attach && experiment.protocol == foreign::kProtocolName)
    throw InputError(experiment.file.string(), "", "expected --bin PROGRAM, because the nodes are other programs");
  return attach ? attach(experiment, verbs::verb_options(command, experiment, stop)) : nullptr;
}

Experiment SpecContext::prepare(const world::Trace& trace) const {
  if (!attach && trace.protocol == foreign::kProtocolName)
    throw InputError(command.files.front().string(), "", "a trace never names a program to run; add --bin PROGRAM");
  Experiment experiment = verbs::experiment_of(trace, command.files.front());
  prepare(experiment);
  verbs::check_processes(trace, experiment, verbs::find_protocol(experiment));
  return experiment;
}

VerbOutcome SpecContext::departure(VerbResult result, const std::string& requirement, explain::Section section) const {
  const experiment::KeptTrace& kept = result.traces.front();
  result.verdicts.front().evidence = (command.out / kept.name).string();
  ExplainedTrace explained = explain_file(command, kept.trace, {command.out / kept.name}, "");
  explain::Explanation& explanation = explained.explanation;
  explanation.property = kConformanceVerdict;
  explanation.sentence = requirement;
  if (!kept.trace.steps.empty()) {
    explanation.key_steps = {kept.trace.steps.size() - 1};
    section.facts.front().step = explanation.key_steps.front();
  }
  explanation.sections = {std::move(section)};
  return {.result = std::move(result), .explained = ExplainedTraces{std::move(explained)}};
}

Target open_mapping(Command command) {
  static constexpr Target::Verb kVerbs[] = {{"conform", in_context<check_against_tla>},
                                            {"export", in_context<export_run>},
                                            {"test", in_context<follow_model_traces>}};
  command.program = program_words(command.own<ForeignCommand>());
  return {std::move(command), kVerbs};
}

}  // namespace parley::targets
