// `replay`: carries out a run again step by step, in the world of its protocol, comparing every state.
#include "net/world/replay.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "deploy/cluster/ended_nodes.hpp"
#include "experiment/glance.hpp"
#include "experiment/settings.hpp"
#include "experiment/traces/foreign_body.hpp"
#include "modules/module.hpp"
#include "support/error.hpp"
#include "targets/protocol/options/source.hpp"
#include "targets/protocol/other_release.hpp"
#include "targets/protocol/retell.hpp"
#include "targets/protocol/verbs.hpp"
#include "verbs/conform/conform_trace.hpp"
#include "verbs/core/missed_faults.hpp"
#include "verbs/explore/plain/explore_plain.hpp"
#include "verbs/replay/read_traces.hpp"

namespace parley::targets {

namespace {

bool diverges(const VerbResult& result) {
  return std::ranges::count(result.verdicts, "replay", &PropertyVerdict::property) > 0;
}

// What a run leaves unfulfilled proves nothing where other code or settings would not have ended it there.
void qualify_verdicts(std::span<const PropertyInfo> properties, const std::string& why, VerbResult& result) {
  for (PropertyVerdict& verdict : result.verdicts) {
    if (verdict.verdict == Verdict::kHolds && verdict.note.empty()) verdict.note = "in the steps that were replayed";
    const std::optional<std::size_t> index = world::find_property(properties, verdict.property);
    if (index && is_liveness(properties[*index].kind) && verdict.verdict == Verdict::kViolated)
      verdict = {verdict.property, Verdict::kUnknown, verdict.seconds, why};
  }
}

// The recorded violation if it recurs, else any other. None if the replay diverges: the file is then no evidence.
std::string replayed_violation(const VerbResult& result, const world::Trace& trace) {
  if (diverges(result)) return "";
  std::string property;
  for (const PropertyVerdict& verdict : result.verdicts)
    if (verdict.verdict == Verdict::kViolated && (property.empty() || verdict.property == trace.violation))
      property = verdict.property;
  return property;
}

VerbOutcome replay_trace(const Command& command) {
  const std::filesystem::path& file = command.files.front();
  if (command.program.empty() && command.source.empty() &&
      experiment::header_of_trace(file)["protocol"] == foreign::kProtocolName)
    throw InputError(file.string(), "",
                     "a trace never names a program to run; add --bin PROGRAM, or view it with parley report DIR");
  verbs::FoundTrace found = verbs::read_traces(command.files);
  world::Trace& trace = found.trace;
  const nlohmann::json recorded = trace.experiment;
  for (const std::string& setting : command.settings) experiment::apply_setting(trace.experiment, setting);
  const Experiment experiment = verbs::experiment_of(trace, file);
  if (!experiment.is_plain) verbs::check_processes(trace, experiment, verbs::find_protocol(experiment));
  VerbResult result = experiment.is_plain ? modules::plugin<verbs::PlainPlugin>().replay(experiment, trace)
                                          : verbs::find_protocol(experiment).replay(experiment, trace);
  verbs::tell_what_is_left_out(found, result);
  end_at_failure(result, trace);
  std::span<const PropertyInfo> properties;
  if (!experiment.is_plain) {
    deploy::judge_ended_nodes(experiment, found, result);
    verbs::report_faults_missing_from(experiment, trace, result);
    retell(experiment, trace, result, is_of_other_release(command.files.front()));
    properties = modules::loaded_module(experiment.protocol).table->facts.properties;
  }
  if (diverges(result)) {
    qualify_verdicts(properties, "the replay diverges", result);
    result.lines.push_back(
        fmt::format("The trace does not match {}, as expected after a bug fix; check the fix with a new search.",
                    command.settings.empty() ? "this code" : "this code with these settings"));
  } else if (trace.experiment != recorded) {
    qualify_verdicts(properties, "the run was recorded with other settings", result);
  }
  if (diverges(result) && command.settings.empty() && std::ranges::all_of(command.files, is_of_other_release)) {
    trace = verbs::read_traces(command.files).trace;
    report_as_recorded(trace, result);
  }
  result.file = file.string();
  result.seed = trace.seed;
  if (!result.traces.empty()) trace = std::exchange(result.traces, {}).front().trace;  // the part before a crash
  ExplainedTraces explained{explain_file(command, trace, command.files, replayed_violation(result, trace))};
  if (explained.front().explanation.property.empty()) explain::add_code(trace, explained.front().explanation);
  return {.result = std::move(result), .explained = std::move(explained)};
}

}  // namespace

VerbOutcome replay_protocol(const VerbCall& call) {
  const SourceCommand& tools = call.command.own<SourceCommand>();
  if (tools.break_at) return only_status(replay_to_breakpoint(call.command, *tools.break_at, tools.argv));
  return replay_trace(call.command);
}

}  // namespace parley::targets
