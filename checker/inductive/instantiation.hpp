// Model-based quantifier instantiation, shallowest terms first, over Z3's quantifier-free solver.
#pragma once

#include <vector>

#include "checker/inductive/candidate.hpp"
#include "checker/inductive/solver.hpp"

namespace parley::first_order {

// Z3 solves the ground instances so far; instances that are false in its model are added, until there are none or no
// model is left. Z3 sees only instances of the clauses, so their choice affects speed alone.
class Instantiation {
 public:
  // `bounds` replaces those of the query.
  Instantiation(Encoding& encoding, const Query& query, const Universe& bounds);

  bool supported() const { return clauses_.supported(); }
  // Adds instances to the solver, which must be empty. `work` is counted, not timed.
  // A run that it returns is not yet confirmed.
  Answer solve(z3::solver& solver, std::size_t work, const Resources& resources);
  // The counted work of solve().
  std::size_t spent() const { return spent_; }

 private:
  bool add_instances(z3::solver& solver, Candidate& candidate, std::size_t end, std::size_t depth);
  std::vector<std::size_t> core(const z3::solver& solver) const;
  z3::expr_vector variables_of(const Clause& clause) const;
  std::string certificate() const;

  Encoding& encoding_;
  const Query& query_;
  Clauses clauses_;
  std::size_t bound_clauses_ = 0;  // the first ones
  std::vector<bool> used_;         // by lemma
  z3::expr_vector labels_;
  std::vector<std::vector<z3::expr_vector>> history_;  // instances by clause, if a certificate is wanted
  std::size_t instances_ = 0;
  std::size_t spent_ = 0;
};

// The Boolean constant that stands for a lemma in an unsat core, and the lemmas of the solver's last core.
z3::expr lemma_label(z3::context& context, std::size_t lemma);
std::vector<std::size_t> labelled_core(const z3::solver& solver);

// Z3's count of the work done in the solver's context.
std::size_t work_of(const z3::solver& solver);

// A standalone SMT-LIB 2 query.
std::string to_smt2(const z3::expr_vector& assertions);

}  // namespace parley::first_order
