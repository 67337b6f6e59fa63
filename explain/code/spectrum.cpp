#include "explain/code/spectrum.hpp"

#include <cmath>

namespace parley::explain {

Spectrum::ConditionSet Spectrum::held_in(const ObservedStep& step) const {
  ConditionSet held(1);
  for (const ConditionId id : step.conditions)
    if (const auto known = indexes_.find(id); known != indexes_.end()) held.set(known->second);
  return held;
}

// From the end, so that the conditions nearest to the violation always find room.
void Spectrum::make_cells() {
  std::vector<ConditionSet> made(rows_.size());
  for (std::size_t at = counterexample_.steps.size(); at-- > 0;) {
    const ObservedStep& step = counterexample_.steps[at];
    for (const ConditionId id : step.conditions)
      if (conditions_.size() < kMaxConditions && indexes_.emplace(id, conditions_.size()).second)
        conditions_.push_back(id);
    const ConditionSet held = held_in(step);
    for (const std::uint32_t site : step.sites) {
      const ConditionSet fresh = held & ~made[site];
      if (fresh.none()) continue;
      made[site] |= held;
      for (std::size_t condition = 0; condition < conditions_.size(); ++condition)
        if (fresh[condition]) rows_[site].push_back({condition, at});
    }
  }
}

void Spectrum::add(const ObservedRun& run) {
  if (total_.failing == 0) {
    counterexample_ = run;
    make_cells();
  }
  const auto outcome = run.fails ? &RunCounts::failing : &RunCounts::passing;
  ++(total_.*outcome);
  std::vector<ConditionSet> seen(rows_.size());
  for (const ObservedStep& step : run.steps) {
    const ConditionSet held = held_in(step);
    for (const std::uint32_t site : step.sites) seen[site] |= held;
  }
  for (std::size_t site = 0; site < rows_.size(); ++site)
    for (Cell& cell : rows_[site]) cell.runs.*outcome += seen[site][cell.condition] ? 1U : 0U;
}

double Spectrum::suspicion(RunCounts runs) const {
  return runs.failing / std::sqrt(static_cast<double>(total_.failing) * (runs.failing + runs.passing));
}

}  // namespace parley::explain
