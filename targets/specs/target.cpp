#include "experiment/scope.hpp"
#include "modules/tool.hpp"
#include "targets/specs/follow_in_spec.hpp"
#include "targets/specs/spec_job.hpp"
#include "targets/specs/tlc/run_tlc.hpp"

namespace parley::targets {
namespace {

template <VerbOutcome (*kVerb)(const VerbCall&)>
VerbOutcome on_large_stack(const VerbCall& call) try {
  VerbOutcome outcome;
  finite::Budget::with_large_stack([&] { outcome = kVerb(call); });
  return outcome;
} catch (const modules::BuildInterrupted&) {
  VerbResult result = verbs::empty_result(call.command);
  result.verdicts.push_back(
      experiment::unknown_verdict("all_specifications", experiment::VerdictReason::kCutShort, "stopped while parsing"));
  experiment::add_scope({{}, {}, {{"instance", "nothing was checked"}}}, result);
  call.listener.decided(result.file, result.verdicts.front());
  return told(std::move(result));
}

// With --mapping, the target of mappings has claimed the command.
VerbOutcome refuse_test(const VerbCall& call) {
  const auto is_run = [](const std::filesystem::path& file) { return file.native().ends_with(".itf.json"); };
  const auto run = std::ranges::find_if(call.command.files, is_run);
  throw InputError((run == call.command.files.end() ? call.command.files.front() : *run).string(), "",
                   "expected --mapping FILE with the trace of a model");
}

}  // namespace

Target open_specification(Command command) {
  static constexpr Target::Verb kVerbs[] = {{"attack", on_large_stack<attack_spec>},
                                            {"explore", on_large_stack<explore_spec>},
                                            {"simulate", on_large_stack<simulate_spec>},
                                            {"tour", on_large_stack<tour_spec>},
                                            {"verify", on_large_stack<verify_spec>},
                                            {"replay", on_large_stack<replay_spec_run>},
                                            {"test", refuse_test},
                                            {"tlc", run_tlc}};
  return {std::move(command), kVerbs};
}

finite::FollowedRuns follow_in_spec(const std::filesystem::path& module, const std::string& class_path,
                                    const finite::RunsToFollow& runs, const std::atomic<bool>& stop,
                                    verbs::Listener* listener) try {
  verbs::Listener silent;
  Command command;
  command.verb = "conform";
  command.files = {module};
  command.own<FiniteCommand>().tlc = class_path;
  command.threads = 1;
  finite::FollowedRuns found;
  finite::Budget::with_large_stack([&] {
    SpecJob job({command, stop, listener == nullptr ? silent : *listener});
    const finite::Turn turn(job.workshop);
    found = follow_runs(job.workshop, runs);
    found.warnings = job.report.warnings;
    found.warnings.insert(found.warnings.end(), job.spec.warnings.begin(), job.spec.warnings.end());
  });
  return found;
} catch (const modules::BuildInterrupted&) {
  return {{}, "stopped while parsing"};
}

}  // namespace parley::targets
