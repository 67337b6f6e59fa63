// The first-order half of model_standing.hpp.
#include <algorithm>

#include "checker/inductive/verify.hpp"
#include "experiment/interrupt.hpp"
#include "experiment/ranks.hpp"
#include "support/streams.hpp"
#include "verbs/conform/model_standing.hpp"

namespace parley::verbs {

ModelStanding prove_or_watch(conform::ExecutableModel& compiled, unsigned threads, const std::atomic<bool>& stop) {
  std::vector<first_order::Invariant> goals = compiled.model.invariants;
  if (goals.empty()) return {compiled.file, {kNoSafetyProperty}};
  if (std::ranges::any_of(goals, &first_order::Invariant::safety))
    std::erase_if(goals, [](const first_order::Invariant& goal) { return !goal.safety; });
  const experiment::StopRelay relay(stop);
  first_order::Options options{.resources = {standing_deadline(), relay.token(), threads}, .depth = 0};
  for (const first_order::Invariant& goal : goals) options.properties.push_back(goal.name);
  const first_order::Report report = first_order::verify(compiled.model, options);
  for (const std::string& warning : report.warnings)
    if (experiment::is_first_rank()) support::complain(fmt::format("warning: {}: {}", compiled.file, warning));
  ModelStanding standing{compiled.file};
  for (std::size_t i = 0; i < goals.size(); ++i) {
    const first_order::Finding& finding = report.findings.at(i);
    if (finding.verdict == Verdict::kHolds) continue;
    standing.gaps.push_back(proof_gap(finding.property, finding.verdict, finding.note));
    if (!conform::watch_property(compiled, goals[i])) standing.gaps.back() += " and cannot be evaluated on a run";
  }
  return standing;
}

}  // namespace parley::verbs
