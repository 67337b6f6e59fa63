// `conform --tla`: a trace, or a sample of a campaign, against a TLA+ specification.
#include <chrono>
#include <fmt/format.h>
#include <set>

#include "support/error.hpp"
#include "support/streams.hpp"
#include "support/text_file.hpp"
#include "targets/mappings/context.hpp"
#include "targets/mappings/mapping.hpp"
#include "targets/mappings/sample.hpp"
#include "targets/mappings/tla_modules.hpp"
#include "targets/mappings/tlc.hpp"
#include "targets/specs/follow_in_spec.hpp"
#include "verbs/conform/safety_monitor.hpp"

namespace parley::targets {
namespace {

constexpr std::uint64_t kDefaultSample = 100;

struct RunsToCheck {
  std::size_t count = 0;
  mappings::RunSource events;
  FunctionRef<world::Trace(std::size_t run)> trace;
  FunctionRef<void(VerbResult&)> add_violations;  // of the protocol's own safety properties
  std::string gap = {};                           // why these are not all the runs that were asked for
};

void check_module_name(const std::filesystem::path& file) {
  if (file.extension() != ".tla" || !mappings::is_identifier("M" + file.stem().string()))
    throw InputError(file.string(), "", "expected a TLA+ module, in a file such as Paxos.tla");
}

class TlaCheck {
 public:
  explicit TlaCheck(const SpecContext& context)
      : result(context.empty_result()),
        context_(context),
        job_{context.given.tla, context.given.mapping, context.given.tlc, context.command.out / "tlc", &context.stop} {
    check_module_name(job_.spec);
    if (!job_.mapping.empty()) check_module_name(job_.mapping);
    spec_text_ = support::read_text_file(job_.spec, 16);
    if (!job_.class_path.empty()) return;
    job_.follow = [listener = context.listener, told = std::set<std::string>()](const auto&... given) mutable {
      finite::FollowedRuns found = modules::plugin<SpecsPlugin>().follow(given..., listener);
      for (const std::string& warning : found.warnings)
        if (told.insert(warning).second) support::complain("warning: " + warning);
      return found;
    };
    if (const char* path = secure_getenv("PARLEY_TLC")) job_.class_path = path;  // for its folders of modules
  }

  VerbOutcome run(const RunsToCheck& runs) {
    if (job_.mapping.empty()) return write_skeleton(runs);
    const mappings::Validation found = mappings::validate_runs(job_, runs.count, runs.events);
    result.metrics.insert({{"runs", runs.count},
                           {"conforming_runs", found.accepted},
                           {"rejected_runs", found.rejected},
                           {"steps", found.events},
                           {"actions", found.actions}});
    if (found.earliest) return reject(runs, found);
    runs.add_violations(result);
    std::string gap = found.error.empty() ? runs.gap : found.error;
    if (gap.empty() && found.actions == 0) gap = "TraceActions maps no event to an action";
    if (gap.empty() && !found.has_moved) gap = "no action of TraceTake changes a variable";
    if (gap.empty() && !found.compares) gap = "TraceMatches is TRUE, so nothing was compared";
    const std::string scope =
        found.narrowed == 0
            ? ""
            : fmt::format(", {} with stand-ins for integers beyond {} bits, whose arithmetic is not checked",
                          found.narrowed, job_.width().bits);
    add_verdict(
        gap.empty() ? Verdict::kHolds : Verdict::kUnknown,
        fmt::format("{} of {} runs conform{}{}{}", found.accepted, runs.count, scope, gap.empty() ? "" : "; ", gap));
    return {result};
  }

  VerbResult result;

 private:
  void add_verdict(Verdict verdict, std::string note) {
    result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin_).count();
    result.verdicts.insert(result.verdicts.begin(),
                           {std::string(kConformanceVerdict), verdict, result.seconds, std::move(note)});
  }

  // The user may be editing an earlier skeleton in place.
  VerbOutcome write_skeleton(const RunsToCheck& runs) {
    const std::string spec = job_.spec.stem().string();
    const std::filesystem::path module = context_.command.out / (spec + "Trace.tla");
    const mappings::TlaOutline outline = mappings::outline_of_module(spec_text_);
    mappings::write_events(job_, 0, runs.count, runs.events);
    result.facts["events"] = (job_.folder / mappings::kEventsFile).string();
    for (const experiment::KeptFile& file :
         {experiment::KeptFile{spec + "Trace.tla", mappings::skeleton_module(spec + "Trace", spec, outline)},
          experiment::KeptFile{spec + "Trace.cfg", mappings::skeleton_config(outline)}})
      if (!std::filesystem::exists(context_.command.out / file.name)) result.files.push_back(file);
    add_verdict(Verdict::kUnknown,
                fmt::format("complete the trace module {}, and name it with --mapping", module.string()));
    return {result};
  }

  VerbOutcome reject(const RunsToCheck& runs, const mappings::Validation& found) {
    const mappings::Rejection& rejection = *found.earliest;
    if (!rejection.step) {
      runs.add_violations(result);
      rejection.broken.empty() ? add_verdict(Verdict::kUnknown, "no state satisfies TraceInit")
                               : add_verdict(Verdict::kViolated, "the initial state breaks " + rejection.broken);
      return {result};
    }
    const std::size_t last = *rejection.step;
    world::Trace trace = runs.trace(rejection.run);
    trace.steps.resize(last + 1);
    trace.violation.clear();
    trace.failure.reset();
    trace.loop_from = trace.repeats_from = std::nullopt;
    const Experiment experiment = verbs::experiment_of(trace, result.file);
    if (world::is_terse(trace)) verbs::find_protocol(experiment).complete(experiment, trace, SIZE_MAX);
    const world::TraceStep& step = trace.steps.back();
    const std::string event = fmt::format("p{} handles the {}", step.process,
                                          step.kind == world::EventKind::kDeliver ? "message" : name_of(step.kind));
    std::string why = rejection.action.empty() ? "TraceMatches is false after it"
                                               : fmt::format("the action {} is not enabled", rejection.action);
    if (!rejection.broken.empty()) why = "it breaks " + rejection.broken;
    explain::Section section{
        "The rejected step",
        {{{}, event, step.text}, {{}, why}, {{}, fmt::format("the state is {:.2000}", rejection.state)}}};
    add_verdict(Verdict::kViolated,
                fmt::format("{} of {} runs are rejected; the earliest at step {} (line {}): {}{}{:.200}: {}",
                            found.rejected, found.rejected + found.accepted, last, last + 2, event,
                            step.text.empty() ? "" : " ", step.text, why));
    result.metrics["first_rejected_step"] = static_cast<double>(last);
    result.traces.push_back({"conform-rejected.trace.jsonl", std::move(trace)});
    return context_.departure(result, "each run is a behaviour of " + job_.spec.stem().string(), std::move(section));
  }

  const SpecContext& context_;
  mappings::TlcJob job_;
  std::string spec_text_;
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
};

VerbOutcome conform_recorded_run(const SpecContext& context) {
  const Command& command = context.command;
  if (command.runs || !command.settings.empty())
    throw InputError(command.files.front().string(), "", "expected an experiment with --runs or --set, found a trace");
  TlaCheck check(context);
  const verbs::FoundTrace found = verbs::read_traces(command.files);
  const Experiment experiment = context.prepare(found.trace);
  check.result.seed = found.trace.seed;
  verbs::tell_what_is_left_out(found, check.result);
  const auto add_violations = [&](VerbResult& result) {
    for (const PropertyVerdict& verdict : verbs::safety_findings(experiment, found.trace))
      result.verdicts.push_back(verdict);
  };
  return check.run(
      {1, [&](std::size_t, mappings::EventSink sink) { mappings::for_each_event(experiment, found.trace, sink); },
       [&](std::size_t) { return found.trace; }, add_violations,
       found.trace.failure ? "the handler of the last step did not return" : ""});
}

VerbOutcome conform_sample(const SpecContext& context) {
  const Command& command = context.command;
  if (command.files.size() > 1) throw InputError(command.files[1].string(), "", "expected one experiment at a time");
  TlaCheck check(context);
  const Experiment given = experiment::read_experiment(command.files.front(), command.settings);
  const std::vector<Experiment> instances = given.is_plain || given.is_study ? std::vector{given} : given.attacked();
  const verbs::AdaptCampaign adapt = context.prepare(instances.front());
  verbs::refuse_missing_links(verbs::find_protocol(given), given);
  VerbOptions options = verbs::verb_options(command, given, context.stop);
  options.runs = command.runs.value_or(kDefaultSample);
  const mappings::CampaignSample sample(instances.front(), options, adapt);
  const faults::Coverage& coverage = sample.campaign().coverage;
  VerbResult& result = check.result;
  result.seed = options.seed;
  result.metrics = {
      {"crashes", coverage.crashes}, {"withheld", coverage.withheld}, {"duplicated", coverage.duplicated}};
  if (instances.size() > 1)
    result.lines.push_back(fmt::format("only the first of {} instances in /attack/parameters ran", instances.size()));
  const auto add_violations = [&](VerbResult& into) {
    if (std::optional<world::Trace> trace = sample.counterexample()) {
      into.verdicts.push_back({trace->violation, Verdict::kViolated, 0, "parley attack finds a shorter run"});
      into.traces.push_back({"conform-counterexample.trace.jsonl", *std::move(trace), true});
    } else if (sample.campaign().finding) {
      into.lines.emplace_back("some runs stall or fail, which this check leaves to parley attack");
    }
  };
  std::string gap;
  if (sample.size() < options.runs)
    gap = coverage.failed_runs > 0 ? fmt::format("a handler did not return in {} others", coverage.failed_runs)
                                   : "the campaign ended early";
  return check.run({sample.size(), [&](std::size_t run, mappings::EventSink sink) { sample.for_each_event(run, sink); },
                    [&](std::size_t run) { return sample.trace(run); }, add_violations, gap});
}

}  // namespace

VerbOutcome check_against_tla(const SpecContext& context) {
  return context.command.files.front().extension() == ".json" ? conform_sample(context) : conform_recorded_run(context);
}

}  // namespace parley::targets
