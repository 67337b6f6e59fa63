// The verbs that derive an automaton from handlers, beside verify_handlers. symbolic_build.hpp compiles the user's
// folder with symbolic types, unseen_access.hpp looks for code that bypasses them, and automaton_page.hpp draws the
// result.
#pragma once

#include "targets/core/target.hpp"

namespace parley::targets {

// With --engine quorums, only that search. Otherwise the search by messages follows for what it leaves open.
VerbOutcome explore_by_quorums(const VerbCall& call);

}  // namespace parley::targets
