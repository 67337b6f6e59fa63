#include "verbs/attack/findings.hpp"

#include "checker/campaign/shrink/finding.hpp"
#include "checker/scenario/scenario.hpp"

namespace parley::verbs {

std::string scenario_name(const std::string& trace_name) {
  return trace_name.substr(0, trace_name.rfind(".trace.jsonl")).append(scenario::kExtension);
}

void add_scenario(const experiment::KeptTrace& kept, VerbResult& result, const ErasedConfig* config,
                  const faults::Circumstances* circumstances) {
  constexpr std::size_t kMostSteps = 5'000;
  const bool is_long =
      (circumstances == nullptr ? kept.trace.steps.size() : circumstances->least.completion_from) > kMostSteps;
  std::string why = is_long ? "the run is too long" : "its steps alone do not show the violation";
  try {
    if (std::string text = is_long ? "" : scenario_text(kept.trace, config, circumstances); !text.empty())
      return result.files.push_back({scenario_name(kept.name), std::move(text)});
  } catch (const std::exception& error) {  // the finding itself must still be reported
    why = error.what();
  }
  result.lines.push_back("no scenario was written for " + kept.name + ": " + why);
}

VerbResult with_scenarios(VerbResult result) {
  if (result.verb != "explore" && result.verb != "simulate") return result;
  for (const experiment::KeptTrace& kept : result.traces)
    if (kept.counterexample && !kept.trace.violation.empty() && kept.trace.experiment.contains("protocol"))
      add_scenario(kept, result);
  return result;
}

}  // namespace parley::verbs
