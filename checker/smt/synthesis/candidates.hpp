// The values of a model's unknowns that its assumptions admit and no counterexample has excluded, kept in Z3.
#pragma once

#include <optional>
#include <vector>
#include <z3++.h>

#include "checker/smt/limits.hpp"
#include "checker/smt/synthesis/generalize.hpp"
#include "models/readers/model_template.hpp"

namespace parley {

struct UnknownBounds {
  std::optional<std::int64_t> low;
  std::optional<std::int64_t> high;
};

// All members throw z3::exception when the limits are reached. The model must outlive the set.
class CandidateSet {
 public:
  CandidateSet(const ModelTemplate& model, const Limits& limits);

  // The model's assumptions that are linear in the unknowns and name nothing else; unknown i is parameter i.
  const Formula& constraint() const { return constraint_; }
  // The least and greatest value of each unknown in the set; none beyond +-2^30.
  std::vector<UnknownBounds> bounds();
  // A member within the box, if there is one.
  std::optional<std::vector<std::int64_t>> pick(const std::vector<UnknownBounds>& box);

  void exclude(const std::vector<std::int64_t>& candidate);
  void exclude(const Refutation& refutation);

 private:
  std::optional<std::vector<std::int64_t>> solve(const z3::expr& condition);
  std::optional<std::int64_t> maximum(const z3::expr& term);

  const Sketch& sketch_;
  Limits limits_;
  Formula constraint_;
  z3::context context_;
  z3::solver solver_;
  SymbolicConfiguration unknowns_;
  Watch watch_;
};

}  // namespace parley
