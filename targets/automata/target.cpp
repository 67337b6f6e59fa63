#include <chrono>

#include "targets/automata/options.hpp"
#include "verbs/verify/model_run.hpp"

namespace parley::targets {
namespace {

VerbOutcome replay_model_run(const VerbCall& call) {
  const std::filesystem::path& file = file_to_replay(call.command, "counterexample");
  const auto begin = std::chrono::steady_clock::now();
  const verbs::ModelRunFile run = verbs::read_model_run(file);
  const auto refuted = refute_counterexample(run.automaton, run.specification(), run.counterexample);
  VerbResult result = verbs::empty_result("replay", file);
  result.seconds = std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  if (refuted) {
    result.verdicts.push_back({"replay", Verdict::kViolated, result.seconds, "no counterexample: " + *refuted});
    return {std::move(result)};
  }
  result.verdicts.push_back({run.specification().name, Verdict::kViolated, result.seconds, "as " + run.model});
  result.metrics["steps"] = static_cast<double>(run.counterexample.steps.size() + run.counterexample.loop.size());
  call.listener.tell(to_table(run.automaton, run.counterexample));
  return {.result = std::move(result), .page = VerbOutcome::Page::kReplayedFile};
}

}  // namespace

Target open_automata(Command command) {
  static constexpr Target::Verb kVerbs[] = {
      {"replay", replay_model_run},
      {"synthesize", [](const VerbCall& call) { return modules::plugin<SynthesisPlugin>().run(call); }},
      {"verify", verify_automata}};
  return {std::move(command), kVerbs};
}

}  // namespace parley::targets
