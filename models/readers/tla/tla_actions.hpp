// A TLA+ action as rules of a threshold automaton.
#pragma once

#include <vector>

#include "models/readers/tla/tla_meaning.hpp"

namespace parley {

struct TlaRule {
  Rule rule;
  Token place;
};

// One rule per disjunct and source location. `process` is the enclosing quantifier over Processes, if there is one.
// REQUIRES: `action` is expanded. Throws InputError.
std::vector<TlaRule> read_tla_action(TlaMeaning& meaning, const TlaNode& action, const TlaNode* process = nullptr);

// The members of a tuple, nested ones flattened; of any other node the node itself.
std::vector<const TlaNode*> tuple_members(const TlaNode& node);

}  // namespace parley
