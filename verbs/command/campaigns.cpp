#include "verbs/command/campaigns.hpp"

#include "experiment/evidence.hpp"
#include "verbs/command/settle.hpp"

namespace parley::verbs {

VerbResult Campaigns::run(const driver::Route& route, const driver::Budget& budget, const Subject& /*subject*/) {
  VerbResult result = driver::run_in_memory(route, {.budget = budget, .stop = &stop_});
  qualify(route, result);
  return result;
}

void Campaigns::qualify(const driver::Route& route, VerbResult& result) const {
  if (route.is_search && command_.program.empty()) {
    if (!has_own_budget(command_)) experiment::require_enough_runs(result);
    experiment::note_shallow_pass(result);
  }
  result.verb = command_.verb;
}

}  // namespace parley::verbs
