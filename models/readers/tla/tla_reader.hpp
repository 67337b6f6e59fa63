// Reads threshold automata in the subset of TLA+ that TACO reads: a function from processes to locations, counters, and
// rules of one process. docs/models.md describes the subset.
#pragma once

#include <string_view>

#include "models/automata/threshold_automaton.hpp"

namespace parley {

// Every theorem is a specification, and so is every Boolean definition that nothing uses. Throws
// InputError(file_name, "line L, column C", expectation). Any bytes are safe to read.
ThresholdAutomaton read_tla(std::string_view text, std::string_view file_name);

// With a TLC configuration, whose invariants and properties take the place of the unused definitions.
ThresholdAutomaton read_configured_tla(std::string_view text, std::string_view file_name, std::string_view config,
                                       std::string_view config_name);

}  // namespace parley
