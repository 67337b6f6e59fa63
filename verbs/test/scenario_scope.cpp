#include "verbs/test/scenario_scope.hpp"

#include <fmt/format.h>
#include <map>

namespace parley::verbs {

// No text depends on the scenario, so that those of many can be counted.
world::Scope scenario_scope(const scenario::Scenario& scenario, const scenario::Played& played, bool has_searched) {
  const faults::campaign::Ending& ending = played.run.ending;
  const bool has_healed = played.last_line == 0;
  world::Scope scope;
  scope.on.push_back({"scenario", "those that the scenario states"});
  scope.fault("experiment", has_searched, "those of the experiment, in a few runs around the scenario", "all others");
  scope.limit("one_run", !has_searched, "one run, with one order of events and one seed");
  scope.limit("skipped_lines", !played.skipped.empty(), "steps that are not possible were left out");
  scope.limit("properties", scenario.has(scenario::Action::kExpectProperty), "only the expected properties");
  scope.limit("scripted", scenario.has(scenario::Action::kScripted), "no healthy phase, so no check of liveness");
  scope.limit("healthy_delay", has_healed && played.run.healing.delays.empty(), "healthy messages take one tick");
  scope.limit("skipped_time", ending.has_skipped_time, "an idle loop was skipped, and no safety checked after it");
  scope.limit("settling", ending.calm_steps != 0 && !played.violates(),
              "an eventually always property is watched for 80 times attack/max_steps steps, not for a later relapse");
  scope.limit("workload", ending.leaves_workload, "the run ended with operations unanswered");
  scope.limit("unfinished", played.has_pending_events && !played.violates() && !played.unmet,
              "the run ended with timers armed or messages in flight");
  return scope;
}

world::Scope joint_scenario_scope(std::span<const world::Scope> scopes) {
  world::Scope joint;
  for (const auto list : {&world::Scope::on, &world::Scope::off, &world::Scope::limits}) {
    std::map<std::string, std::size_t> counts;
    for (const world::Scope& scope : scopes)
      for (const world::Scope::Item& item : scope.*list)
        if (counts[item.name]++ == 0) (joint.*list).push_back(item);
    for (world::Scope::Item& item : joint.*list)
      if (counts[item.name] < scopes.size())
        item.text += fmt::format(" ({} of {} scenarios)", counts[item.name], scopes.size());
  }
  return joint;
}

}  // namespace parley::verbs
