// `replay`: carries out a run again step by step, and draws it: a trace in the world of its protocol, comparing every
// state, or a counterexample of `verify` in its model.
#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/command.hpp"
#include "cli/output.hpp"
#include "cli/report/page.hpp"
#include "cli/report/trace/explained.hpp"
#include "cli/result/settle.hpp"
#include "cli/verbs/conform_trace.hpp"
#include "cli/verbs/first_order_run.hpp"
#include "cli/verbs/other_release.hpp"
#include "cli/verbs/retell.hpp"
#include "cli/verbs/run_study.hpp"
#include "experiment/engines/missed_faults.hpp"
#include "experiment/engines/read_traces.hpp"
#include "experiment/exploration/explore_plain.hpp"
#include "experiment/modules/module.hpp"
#include "experiment/settings.hpp"
#include "experiment/traces/foreign_body.hpp"
#include "experiment/verify/model_run.hpp"
#include "net/world/replay.hpp"
#include "support/error.hpp"
#include "targets/kinds.hpp"

namespace parley::cli {

namespace {

// Writes the page of what was replayed beside other results; what was found is said first.
int finish_replay(const Command& command, VerbResult result, Page page, const std::string& name) {
  page.title = "Parley: replay of " + command.files.front().filename().string();
  settle_result(command, result);
  page.results.push_back(to_json(result));
  const auto status = static_cast<ExitStatus>(finish(command, result));
  return status_after_storing(status, [&] {
    const std::filesystem::path drawn = command.out / (name + ".html");
    write_text(drawn, to_html(page));
    if (!command.quiet) say("page: {}\n", drawn.string());
  });
}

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

int replay_trace(const Command& command) {
  const std::filesystem::path& file = command.files.front();
  if (command.program.empty() && command.source.empty() && header_of_trace(file)["protocol"] == foreign::kProtocolName)
    throw InputError(file.string(), "",
                     "a trace never names a program to run; add --bin PROGRAM, or view it with parley report DIR");
  FoundTrace found = read_traces(command.files);
  world::Trace& trace = found.trace;
  const nlohmann::json recorded = trace.experiment;
  for (const std::string& setting : command.settings) apply_setting(trace.experiment, setting);
  const Experiment experiment = experiment_of(trace, file);
  if (!experiment.is_plain) check_processes(trace, experiment, find_protocol(experiment));
  VerbResult result =
      experiment.is_plain ? replay_plain(experiment, trace) : find_protocol(experiment).replay(experiment, trace);
  tell_what_is_left_out(found, result);
  end_at_failure(result, trace);
  std::span<const PropertyInfo> properties;
  if (!experiment.is_plain) {
    report_faults_missing_from(experiment, trace, result);
    retell(experiment, trace, result, is_of_other_release(command.files.front()));
    properties = loaded_module(experiment.protocol).table->facts.properties;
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
    trace = read_traces(command.files).trace;
    report_as_recorded(trace, result);
  }
  result.file = file.string();
  result.seed = trace.seed;
  if (!result.traces.empty()) trace = std::exchange(result.traces, {}).front().trace;  // the part before a crash
  ExplainedTraces explained{explain_file(command, trace, command.files, replayed_violation(result, trace))};
  if (explained.front().explanation.property.empty()) explain::add_code(trace, explained.front().explanation);
  return finish_explained(command, result, explained);
}

int replay_model_run(const Command& command) {
  const std::filesystem::path& file = command.files.front();
  if (command.files.size() > 1)
    throw InputError(command.files[1].string(), "", "expected one counterexample at a time");
  const auto begin = std::chrono::steady_clock::now();
  ModelRunFile run = read_model_run(file);
  const auto refuted = refute_counterexample(run.automaton, run.specification(), run.counterexample);
  VerbResult result = empty_result("replay", file);
  result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  if (refuted) {
    result.verdicts.push_back({"replay", Verdict::kViolated, result.seconds, "no counterexample: " + *refuted});
    return finish(command, result);
  }
  result.verdicts.push_back({run.specification().name, Verdict::kViolated, result.seconds, "as " + run.model});
  result.metrics["steps"] = static_cast<double>(run.counterexample.steps.size() + run.counterexample.loop.size());
  if (!command.quiet) say_text(to_table(run.automaton, run.counterexample));
  Page page;
  page.model_runs.push_back(std::move(run));
  return finish_replay(command, result, std::move(page), file.stem().string());
}

int replay_study_case(const Command& command, const std::atomic<bool>& stop) {
  const std::filesystem::path& file = command.files.front();
  if (command.files.size() > 1) throw InputError(command.files[1].string(), "", "expected one case at a time");
  VerbOptions options;
  options.threads = command.threads;
  options.stop = &stop;
  const nlohmann::json document = read_json_file(file);
  const Place root(document, file.string());
  VerbResult result = replay_study(root, options);
  Page page;
  page.experiment = document.at("experiment");
  page.stories.push_back({file.filename().string(), read_story(root)});
  return finish_replay(command, result, std::move(page), file.stem().stem().string());
}

}  // namespace

int run_replay(const Command& command, const std::atomic<bool>& stop) {
  const InputKind* kind = kind_of_input(command.files.front());
  if (kind == nullptr || kind->target == Target::kProtocol) return replay_trace(command);
  if (!command.settings.empty())
    throw InputError(command.files.front().string(), "", "expected the trace of a protocol with --set");
  if (kind->target == Target::kFirstOrder) return replay_first_order_run(command);
  return kind->target == Target::kStudy ? replay_study_case(command, stop) : replay_model_run(command);
}

}  // namespace parley::cli
