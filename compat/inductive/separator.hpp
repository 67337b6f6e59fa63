// Finds a short clause that holds in all sampled states and is false in a given one.
// For programs written against 0.2; infer() uses cube_search.hpp.
#pragma once

#include <cstdint>
#include <unordered_set>
#include <vector>

#include "checker/inductive/solver.hpp"
#include "compat/inductive/language.hpp"
#include "models/first_order/evaluator.hpp"

namespace parley::first_order {

// A row holds the truth values of all atoms in one state under one assignment. A clause that is false in a row of the
// given state must include, for each row of each sample, an atom on which the two differ: a hitting set. Rows of
// samples are computed only when they refute a clause.
class Separator {
 public:
  Separator(const Language& language, std::size_t max_variables, std::size_t max_literals);

  void add_sample(const Universe& universe, const State& state);
  std::size_t sample_bytes() const { return bytes_; }
  // With abbreviations expanded; null if none was found.
  Term separate(const Universe& universe, const State& state, const Resources& resources);

 private:
  using Row = std::vector<std::uint64_t>;
  using Stages = std::vector<std::vector<Term>>;  // literals, by how many variables of the prefix they need
  struct Sample {
    Universe universe;
    State state;
  };
  struct Prefix {
    std::vector<VariableId> variables;
    std::vector<Term> atoms = {};
    Row abbreviations = {};
    std::vector<Row> rows = {};     // of samples
    std::vector<Row> targets = {};  // of the state to exclude
  };

  void prepare(Prefix& prefix, const Sample& target) const;
  Term exclude(Prefix& prefix, const Row& target, std::size_t literals, const Resources& resources);
  bool refute(Prefix& prefix, const Row& target, const std::vector<Term>& literals);
  bool falsify(Evaluator& evaluator, const Sample& sample, const Prefix& prefix, const Stages& clause,
               std::size_t bound);

  const Language& language_;
  std::size_t max_literals_;
  std::vector<Prefix> prefixes_;  // shortest first
  std::vector<Sample> samples_;
  std::unordered_set<std::uint64_t> hashes_;
  std::size_t bytes_ = 0;
  std::size_t cursor_ = 0;
};

}  // namespace parley::first_order
