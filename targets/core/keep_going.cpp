#include "targets/core/keep_going.hpp"

#include "targets/core/search_route.hpp"
#include "verbs/driver/driver.hpp"

namespace parley::cli {

// NOLINTNEXTLINE(performance-unnecessary-value-param): a released signature
VerbResult keep_attacking(Experiment experiment, VerbOptions verb, const OneAttack& attack) {
  const driver::Plan plan{
      .budget = driver::search_budget(experiment, verb), .keeps_going = true, .stop = verb.stop, .ranks = verb.ranks};
  VerbResult result = run_in_memory(driver::search_route(experiment, verb, attack), plan);
  result.verb = "attack";
  result.file = experiment.file.string();
  result.seed = verb.seed;
  return result;
}

}  // namespace parley::cli
