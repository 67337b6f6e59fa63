// This folder holds what all verbs read and return: the experiment document (experiment.hpp) and the result
// (result.hpp), whose verdicts are qualified by evidence.hpp and strength.hpp. This header tells a result's scope, as
// the JSON member `scope` and as lines for people.
#pragma once

#include "experiment/result.hpp"
#include "net/world/scope.hpp"

namespace parley::experiment {

// An item that the result has already stays as it is.
void add_scope(const world::Scope& scope, VerbResult& result);
world::Scope scope_of(const VerbResult& result);
std::vector<std::string> scope_lines(const VerbResult& result);
// The same for any JSON object.
std::vector<std::string> scope_lines_in(const nlohmann::json& result);

// A fault is off if it is in every part. An item that is not the same in all parts says that it varies.
void merge_scope(const VerbResult& one, VerbResult& all);

}  // namespace parley::experiment
