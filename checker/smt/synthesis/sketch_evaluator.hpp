// Partial evaluation of a sketch in one configuration: what remains is linear in the unknowns.
#pragma once

#include <set>
#include <span>
#include <unordered_map>

#include "models/automata/configuration.hpp"
#include "models/automata/sketch.hpp"

namespace parley {

// In the results, unknown i is parameter i. Where an expression is not linear in some unknowns, they take their values
// from `candidate` and are added to `pinned`: the results are exact for all candidates that agree on those.
// All arguments must outlive the evaluator.
class SketchEvaluator {
 public:
  SketchEvaluator(const Sketch& sketch, const Configuration& configuration, std::span<const std::int64_t> candidate,
                  std::set<std::size_t>& pinned)
      : sketch_(sketch), configuration_(configuration), candidate_(candidate), pinned_(pinned) {}

  // REQUIRES: not temporal; the candidate makes a model. Throws ArithmeticOverflow.
  Formula condition(std::size_t position);
  // The expression as the reader sees it under the candidate, over the model's symbols. Pins its unknowns.
  const LinearExpr& pin(std::size_t position) { return number(position, true); }

 private:
  const LinearExpr& number(std::size_t position, bool pinning);
  LinearExpr compute(const SketchNode& node, bool pinning);
  Formula comparison(const SketchNode& node, Relation relation);

  const Sketch& sketch_;
  const Configuration& configuration_;
  std::span<const std::int64_t> candidate_;
  std::set<std::size_t>& pinned_;
  std::unordered_map<std::size_t, LinearExpr> numbers_;  // definitions are shared, so each node is computed once
};

}  // namespace parley
