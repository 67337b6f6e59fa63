// Implicit rankings and timers, after Lotan, Elad, Padon and Shoham (github.com/neta-elad/implicit-rankings-timers).
#pragma once

#include "checker/inductive/liveness/goals.hpp"

namespace parley::first_order {

// Sufficient conditions on a step, and a necessary one on a state.
struct RankChange {
  Term falls;
  Term does_not_rise;
  Term is_positive;
};

// Adds the goals that make the rank an ordinal: its orders are strict, and its sums have finitely many terms.
RankChange compare_ranks(const Rank& rank, Tableau& tableau, std::vector<Goal>& goals);

}  // namespace parley::first_order
