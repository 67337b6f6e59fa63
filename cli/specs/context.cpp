#include "cli/specs/context.hpp"

#include "cli/verbs/conform_trace.hpp"
#include "experiment/machine.hpp"
#include "support/error.hpp"
#include "targets/foreign/protocol.hpp"

namespace parley::cli {

VerbResult SpecContext::empty_result() const {
  return cli::empty_result(command);
}

AdaptCampaign SpecContext::prepare(const Experiment& experiment) const {
  if (experiment.is_plain || experiment.is_study)
    throw InputError(experiment.file.string(), "", "expected a protocol, found a study or a plain model");
  if (!attach && experiment.protocol == foreign::kProtocolName)
    throw InputError(experiment.file.string(), "", "expected --bin PROGRAM, because the nodes are other programs");
  return attach ? attach(experiment, verb_options(command, experiment, stop)) : nullptr;
}

Experiment SpecContext::prepare(const world::Trace& trace) const {
  if (!attach && trace.protocol == foreign::kProtocolName)
    throw InputError(command.files.front().string(), "", "a trace never names a program to run; add --bin PROGRAM");
  Experiment experiment = experiment_of(trace, command.files.front());
  prepare(experiment);
  check_processes(trace, experiment, find_protocol(experiment));
  return experiment;
}

int SpecContext::finish_departure(VerbResult& result, const std::string& requirement, explain::Section section) const {
  const KeptTrace& kept = result.traces.front();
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
  return finish_explained(command, result, {std::move(explained)});
}

int run_spec_verb(const Command& command, const SpecCommand& given, const ForeignCommand& program,
                  const std::atomic<bool>& stop) {
  end_when_memory_is_full();
  fail_steps_that_overallocate();
  const auto verb = [&](const Command& named, const AttachNodes& attach, const ExplainNodes& explain_nodes) {
    const SpecContext context{named, given, stop, attach, explain_nodes};
    if (named.verb == "export") return export_trace(context);
    return named.verb == "test" ? test_model_traces(context) : conform_to_tla(context);
  };
  return program.bin.empty() ? verb(command, {}, {}) : with_nodes(command, program, verb);
}

}  // namespace parley::cli
