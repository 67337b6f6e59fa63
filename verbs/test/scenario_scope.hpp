// What the verdicts of `parley test` cover.
#pragma once

#include <span>

#include "checker/scenario/runner.hpp"
#include "net/world/scope.hpp"

namespace parley::verbs {

// With `has_searched`, runs around the scenario were made too.
world::Scope scenario_scope(const scenario::Scenario& scenario, const scenario::Played& played, bool has_searched);

// An item that only some of the scopes have says how many.
world::Scope joint_scenario_scope(std::span<const world::Scope> scopes);

}  // namespace parley::verbs
