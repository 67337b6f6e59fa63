// A behavior specification of TLA+, Init /\ [][Next]_vars /\ fairness, taken apart.
#pragma once

#include <optional>
#include <vector>

#include "models/readers/tla/tla_fairness.hpp"

namespace parley {

inline constexpr TaScope kTlaProperty{.locations = true, .shared = true, .temporal = true, .where = "a specification"};

struct TlaBehavior {
  std::vector<Formula> inits;
  bool places_processes = false;  // `inits` bound the number and the locations of the processes
  std::optional<std::vector<TlaRule>> next;
  std::vector<TlaFairness> fairness;
  std::vector<Formula> premises;  // the other temporal conjuncts
};

// Contains [][A]_v, WF_ or SF_.
bool describes_behavior(const TlaNode& node);

// Adds the conjuncts of an expanded formula. Throws InputError.
void read_tla_behavior(TlaMeaning& meaning, const TlaNode& node, TlaBehavior& behavior);

}  // namespace parley
