// The learning step of counterexample-guided synthesis.
#pragma once

#include <span>
#include <z3++.h>

#include "checker/smt/counterexample.hpp"
#include "checker/smt/terms.hpp"
#include "models/automata/sketch.hpp"

namespace parley {

struct Refutation {
  std::span<const std::int64_t> candidate;
  const ThresholdAutomaton& automaton;  // the sketch under the candidate
  std::size_t specification;
  const Counterexample& run;
};

// A condition on the unknowns (`unknowns.parameters`) under which the same run is still a counterexample: the symbolic
// counterpart of refute_counterexample. Throws ArithmeticOverflow.
z3::expr generalize(z3::context& context, const Sketch& sketch, const SymbolicConfiguration& unknowns,
                    const Refutation& refutation);

}  // namespace parley
