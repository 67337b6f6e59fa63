// A scenario as Z3 formulas, and a Z3 model as a run.
#pragma once

#include <optional>
#include <string>
#include <vector>
#include <z3++.h>

#include "models/first_order/assignments.hpp"
#include "models/first_order/run.hpp"

namespace parley::first_order {

// A finite structure for Z3 terms.
class Interpretation {
 public:
  virtual ~Interpretation() = default;
  virtual const Universe& universe() const = 0;
  // The values of a quantifier-free term whose de Bruijn variables range over `domain`.
  virtual Table table(z3::expr term, const std::vector<SortId>& domain, SortId range) = 0;
};

// A symbol's value in a state is a quantifier-free term over its arguments. A step keeps the term of an unmodified
// symbol and substitutes assignments, falling back to a fresh function. The whole transition is asserted as well, and
// implies its assignments, so the substitution neither adds nor loses runs.
class Encoding {
 public:
  Encoding(z3::context& context, const Model& model, const Scenario& scenario);

  const z3::expr_vector& assertions() const { return assertions_; }
  z3::expr encode(const Fact& fact) { return encode(*fact.formula, fact.state); }
  const std::vector<z3::sort>& sorts() const { return sorts_; }
  // Limits the size of each declared sort that has a positive bound.
  z3::expr_vector at_most(const Universe& bounds);
  // Nothing if a table is too large or an integer exceeds 64 bits.
  std::optional<Run> decode(Interpretation& values);
  std::optional<Run> decode(const z3::model& solution);

 private:
  struct Alternative {
    std::size_t transition;
    z3::expr taken;
    z3::expr_vector arguments;
  };

  z3::expr constant(const std::string& name, SortId sort);
  z3::expr formal(SymbolId symbol, std::size_t argument);
  z3::expr fresh_function(SymbolId symbol, std::size_t state);
  z3::expr encode(const Node& node, std::size_t state);
  z3::expr assigned(const Assignment& assignment, std::size_t state, const z3::expr& otherwise);
  void bind_parameters(const Alternative& alternative);
  void add_step(const std::vector<Call>& calls);
  void add_next_state();
  void require(const z3::expr& condition, const Term& formula, std::size_t state);

  z3::context& context_;
  const Model& model_;
  std::vector<z3::sort> sorts_;
  std::vector<z3::expr> variables_;
  std::vector<std::vector<z3::expr>> states_;  // by state and symbol
  std::vector<std::vector<Alternative>> steps_;
  z3::expr_vector assertions_;
  std::size_t constants_ = 0;
};

}  // namespace parley::first_order
