// Decides the many similar queries of inference, with smallest counterexamples.
#pragma once

#include <array>
#include <optional>

#include "checker/inductive/grounding.hpp"

namespace parley::first_order {

// Grounding is quick to find counterexamples and Solver to find proofs, so they take turns. Only Solver answers kNo.
class StepSolver {
 public:
  StepSolver(const Model& model, const Resources& resources);

  // REQUIRES: the query comes from query_of().
  Answer solve(Query query);
  std::size_t work() const;

 private:
  Answer ground(const Query& query, std::size_t turn);
  Answer prove_from(const Query& query, const std::vector<std::size_t>& lemmas);

  const Model& model_;
  const Resources& resources_;
  Solver solver_;
  Universe sizes_;                                      // the most elements that counterexamples have needed
  std::array<std::optional<Grounding>, 2> groundings_;  // with those, and with one more in each sort
  std::size_t ground_work_ = 0;
};

}  // namespace parley::first_order
