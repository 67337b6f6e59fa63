// TLA+ computes in integers, a threshold automaton in natural numbers. They agree if nothing becomes negative.
#pragma once

#include "checker/smt/limits.hpp"
#include "checker/smt/system.hpp"

namespace parley {

// Both return whether the proof succeeded, and throw InputError when a value can be negative.
bool starts_natural(const ThresholdAutomaton& automaton, const Limits& limits);
// REQUIRES: find_implications.
bool stays_natural(const System& system, const Limits& limits);

// A name that the assumptions allow to be negative, although verdicts cover natural numbers only; empty if none.
std::string natural_by_convention(const ThresholdAutomaton& automaton, const Limits& limits);

}  // namespace parley
