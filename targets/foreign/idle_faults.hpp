// Reports faults that were asked for but affected nothing, so that nobody takes them for withstood.
#pragma once

#include <set>

#include "experiment/result.hpp"
#include "net/world/scope.hpp"
#include "targets/foreign/workloads/settings.hpp"

namespace parley::foreign {

// `struck` has names of --nemesis. Adds a line for each other fault, and the JSON member "faults_never_struck".
void report_idle_faults(const Instance& instance, const std::set<std::string_view>& struck, VerbResult& result);

// Names the nodes that were Byzantine in some run.
void add_byzantine_scope(const std::vector<std::string>& nodes, world::Scope& scope);

}  // namespace parley::foreign
