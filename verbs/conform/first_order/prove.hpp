// A protocol's first-order proof as one verdict, for `tour`.
#pragma once

#include "checker/inductive/solver.hpp"
#include "experiment/result.hpp"
#include "verbs/conform/proof.hpp"

namespace parley::verbs {

// Adds a verdict on all invariants of the model, named by its file. If they hold, its note is the proof's scope.
void add_proof(const Proof& proof, const first_order::Resources& resources, VerbResult& result);

}  // namespace parley::verbs
