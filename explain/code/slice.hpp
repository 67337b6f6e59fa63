// A backward slice of a counterexample, by function: what its violation depends on through calls, fields and messages.
#pragma once

#include "explain/code/run_code.hpp"

namespace parley::explain {

// Each function that `origins` depend on, once. The nearer it is, the stronger its clue.
Clues slice_back(const RunCode& code, const Clues& origins);

}  // namespace parley::explain
