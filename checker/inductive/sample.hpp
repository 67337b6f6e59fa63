// States against which lemmas are tested before the solver sees them.
#pragma once

#include <utility>
#include <vector>

#include "checker/inductive/cubes.hpp"
#include "checker/inductive/walker.hpp"

namespace parley::first_order {

// A batch with the tables of the predicates, each computed on first use.
class Sample {
 public:
  Sample(const Model& model, const std::vector<Predicate>& predicates, Batch batch);

  const Universe& universe() const { return batch_.universe; }
  const Lanes& used() const { return batch_.used; }
  std::size_t bytes() const { return columns_ * sizeof(Lanes); }
  bool violates(const Term& formula) const { return static_cast<bool>(tabulate({negate(formula)})[0]); }

  // Where the literal is true if the cube's variables have these values.
  Lanes where(const Literal& literal, const std::vector<std::size_t>& values) {
    const Predicate& predicate = predicates_[literal.predicate];
    LaneTable& table = tables_[literal.predicate];
    if (table.empty()) {
      table = tabulate(predicate);
      columns_ += table.size();
    }
    std::size_t entry = 0;
    for (std::size_t i = 0; i < literal.arguments.size(); ++i)
      entry = entry * batch_.universe[predicate.domain[i]] + values[literal.arguments[i]];
    return literal.positive ? table[entry] : ~table[entry];
  }

 private:
  LaneTable tabulate(const Predicate& predicate) const;

  const Model& model_;
  const std::vector<Predicate>& predicates_;
  Batch batch_;
  std::vector<LaneTable> tables_;  // by predicate
  std::size_t columns_ = 0;
};

// Searches samples for elements that satisfy a cube.
class Matcher {
 public:
  explicit Matcher(const Cube& cube);

  // The lanes in which values() satisfy the cube; none if a bounded search finds no values. Adds its effort to `work`.
  Lanes match(Sample& sample, std::size_t& work);
  const std::vector<std::size_t>& values() const { return values_; }

 private:
  Lanes extend(Sample& sample, std::size_t bound, Lanes among, std::size_t& work);

  std::vector<SortId> sorts_;
  std::vector<std::size_t> first_;            // by variable: its rank in its sort, which is the value tried first
  std::vector<std::size_t> order_;            // of the variables in use
  std::vector<std::vector<Literal>> stages_;  // by the number of bound variables that they need
  std::vector<std::size_t> values_;
};

}  // namespace parley::first_order
