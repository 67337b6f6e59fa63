// Finds the largest inductive subset of a model's invariants.
#pragma once

#include <optional>
#include <vector>

#include "checker/inductive/solver.hpp"

namespace parley::first_order {

// Initiation of an invariant, or its consecution over one transition.
struct Obligation {
  std::size_t invariant = 0;
  std::optional<std::size_t> transition = {};
  std::vector<std::size_t> assumed = {};  // other invariants; after a proof, those that it may have used
  Answer answer = {};
  double seconds = 0;
};

// Its runs are the counterexamples to the obligation.
Query query_of(const Model& model, const Obligation& obligation);

// Whether the transition modifies a symbol of the formula.
bool affects(const Transition& transition, const Term& formula);

struct Induction {
  std::vector<Obligation> obligations;
  std::vector<std::optional<std::size_t>> failed;  // by invariant: the obligation that failed; nothing if it is proved
};

// Drops the invariants that fail and checks again what assumed them, until the rest is inductive (Houdini).
Induction check_induction(const Model& model, SolverPool& pool, bool certificates);

}  // namespace parley::first_order
