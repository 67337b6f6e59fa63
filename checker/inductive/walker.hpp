// Random runs of a first-order model, one in each lane.
#pragma once

#include <vector>

#include "checker/inductive/lanes.hpp"
#include "models/first_order/simulator.hpp"

namespace parley::first_order {

// Up to Lanes::kCount states.
struct Batch {
  Universe universe;
  LaneState packed;
  Lanes used = ~Lanes{};
  std::vector<State> states = {};  // as given to pack(), if the model has integers
};

// Every step is checked against its transition. Simulator supplies the runs that lanes cannot: those with integers, or
// with next values that only a search finds.
class Walker {
 public:
  Walker(const Model& model, std::uint64_t seed);

  Batch batch_of(const Universe& universe, const std::vector<State>& states) const;
  // Reachable states in a random universe.
  std::vector<Batch> anywhere(std::size_t max_elements);
  // Reachable states in the universe of `target`. Some runs share its immutable symbols, and some steer towards it.
  std::vector<Batch> towards(const Universe& universe, const State& target);
  // The state itself, and states reachable from it.
  std::vector<Batch> onwards(const Universe& universe, const State& state);
  std::size_t work() const { return work_; }

 private:
  struct Action {
    std::vector<std::vector<Term>> guards;  // by the number of leading parameters that they need
    std::vector<Assignment> assignments;
    Term effect = {};
  };
  class Walk;

  void simulate(Run run, std::vector<Batch>& batches);

  const Model& model_;
  Rng rng_;
  Simulator simulator_;
  std::vector<Action> actions_;  // by transition
  std::vector<Assignment> initial_assignments_;
  std::vector<Assignment> derivations_;
  std::vector<Term> initial_;  // conjuncts, axioms included
  bool integers_ = false;
  bool missed_steps_ = false;
  std::size_t work_ = 0;
};

}  // namespace parley::first_order
