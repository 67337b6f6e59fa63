// Finds the point of no return of a counterexample.
#pragma once

#include <optional>

#include "explain/code/neighbours.hpp"

namespace parley::explain {

// A step after which the run fails even if no further fault happens, while before it such a run passes. None if a run
// without any fault fails too, or if the search needs more than `budget` steps.
std::optional<std::size_t> find_decisive_step(const Script& script, Symptom symptom, std::size_t budget);

}  // namespace parley::explain
