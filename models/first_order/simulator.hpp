// Random runs of a first-order model over a finite universe, without a solver.
#pragma once

#include <vector>

#include "models/first_order/assignments.hpp"
#include "models/first_order/evaluator.hpp"
#include "protocols/core/random.hpp"

namespace parley::first_order {

// Sound but incomplete: the evaluator confirms every state and step, and a search that takes too long gives up.
class Simulator {
 public:
  Simulator(const Model& model, std::uint64_t seed);

  // A run of one initial state, with at most `max_elements` in each sort; of no state if none was found.
  Run start(std::size_t max_elements);
  // Appends up to `steps` steps, each of which changes the state.
  void extend(Run& run, std::size_t steps);

 private:
  struct Search;

  bool advance(Run& run, std::size_t transition);
  bool choose_arguments(Search& search, Step& step, std::size_t known);
  void assign(Search& search, const Assignment& assignment) const;
  bool complete(Search& search, const std::vector<Term>& constraints);
  bool fill(Search& search, std::size_t filled);

  const Model& model_;
  Rng rng_;
  std::vector<Term> initial_;                         // over the next state
  std::vector<std::vector<Term>> constraints_;        // by transition
  std::vector<Term> guards_;                          // by transition
  std::vector<std::vector<Assignment>> assignments_;  // by transition
};

}  // namespace parley::first_order
