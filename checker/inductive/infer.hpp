// Searches for invariants that make a model's own inductive.
#pragma once

#include <string>

#include "checker/inductive/solver.hpp"

namespace parley::first_order {

struct Inference {
  bool found = false;
  std::string text = {};  // `invariant` declarations to append to the model; empty if it needs none
};

// Its result is a suggestion: only verify() on the extended text proves anything.
Inference infer(const Model& model, const Resources& resources);

}  // namespace parley::first_order
