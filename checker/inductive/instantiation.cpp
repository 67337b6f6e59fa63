#include "checker/inductive/instantiation.hpp"

#include <limits>

namespace parley::first_order {
namespace {

constexpr std::size_t kUnlimited = std::numeric_limits<std::size_t>::max();
constexpr std::size_t kNoLemma = kUnlimited;
constexpr std::size_t kInstancesPerClause = 32;  // in one round

}  // namespace

std::size_t work_of(const z3::solver& solver) {
  const z3::stats statistics = solver.statistics();
  for (unsigned i = 0; i < statistics.size(); ++i)
    if (statistics.key(i) == "rlimit count")
      return statistics.is_uint(i) ? statistics.uint_value(i) : static_cast<std::size_t>(statistics.double_value(i));
  return 0;
}

z3::expr lemma_label(z3::context& context, std::size_t lemma) {
  return context.bool_const(("lemma!" + std::to_string(lemma)).c_str());
}

std::vector<std::size_t> labelled_core(const z3::solver& solver) {
  std::vector<std::size_t> lemmas;
  for (const z3::expr label : solver.unsat_core()) {
    const std::string name = label.decl().name().str();
    lemmas.push_back(std::stoul(name.substr(name.find('!') + 1)));
  }
  return lemmas;
}

std::string to_smt2(const z3::expr_vector& assertions) {
  z3::context& context = assertions.ctx();
  const z3::array<Z3_ast> list(assertions);
  const z3::expr last = context.bool_val(true);
  const char* text = Z3_benchmark_to_smtlib_string(context, "", "ALL", "unknown", "", list.size(), list.ptr(), last);
  context.check_error();
  return text;
}

Instantiation::Instantiation(Encoding& encoding, const Query& query, const Universe& bounds)
    : encoding_(encoding),
      query_(query),
      clauses_(encoding.sorts()),
      used_(query.lemmas.size()),
      labels_(encoding.assertions().ctx()) {
  for (const z3::expr bound : encoding.at_most(bounds)) clauses_.add(bound, kNoLemma);
  bound_clauses_ = clauses_.all().size();
  for (const z3::expr assertion : encoding.assertions()) clauses_.add(assertion, kNoLemma);
}

z3::expr_vector Instantiation::variables_of(const Clause& clause) const {
  z3::expr_vector variables(labels_.ctx());
  for (const std::size_t gate : clauses_.gates()[clause.body].variables)
    variables.push_back(clauses_.gates()[gate].term);
  return variables;
}

// The clauses stay quantified. Each gets a trigger on a new relation, whose facts name the instances that were used.
// These relations occur in no clause, so they guide another solver without changing the query's answer.
std::string Instantiation::certificate() const {
  z3::context& context = labels_.ctx();
  z3::expr_vector assertions(context);
  for (std::size_t i = 0; i < clauses_.all().size(); ++i) {
    const z3::expr& body = clauses_.gates()[clauses_.all()[i].body].term;
    const z3::expr_vector variables = variables_of(clauses_.all()[i]);
    const std::size_t origin = clauses_.all()[i].origin;
    if (origin != kNoLemma && !used_[origin]) continue;
    if (variables.empty()) assertions.push_back(body);
    if (variables.empty() || i >= history_.size() || history_[i].empty()) continue;
    z3::sort_vector domain(context);
    for (const z3::expr variable : variables) domain.push_back(variable.get_sort());
    const z3::func_decl hint = context.function(("hint!" + std::to_string(i)).c_str(), domain, context.bool_sort());
    const z3::expr trigger = hint(variables);
    const z3::array<Z3_app> bound(variables);
    Z3_ast term = trigger;
    Z3_pattern pattern = Z3_mk_pattern(context, 1, &term);
    const z3::ast owner(context, Z3_pattern_to_ast(context, pattern));
    assertions.push_back(
        z3::to_expr(context, Z3_mk_forall_const(context, 1, bound.size(), bound.ptr(), 1, &pattern, body)));
    for (const z3::expr_vector& terms : history_[i]) assertions.push_back(hint(terms));
  }
  return to_smt2(assertions);
}

bool Instantiation::add_instances(z3::solver& solver, Candidate& candidate, std::size_t end, std::size_t depth) {
  const std::size_t before = instances_;
  history_.resize(clauses_.all().size());
  for (std::size_t i = 0; i < end; ++i) {
    const Clause& clause = clauses_.all()[i];
    const bool labelled = clause.origin != kNoLemma && query_.wants_core;
    const std::size_t limit = i < bound_clauses_ ? kUnlimited : kInstancesPerClause;
    for (const z3::expr_vector& terms : candidate.false_instances(clause, depth, limit)) {
      const z3::expr instance = z3::expr(clauses_.gates()[clause.body].term).substitute(variables_of(clause), terms);
      if (query_.wants_certificate) history_[i].push_back(terms);
      solver.add(labelled ? z3::implies(lemma_label(solver.ctx(), clause.origin), instance) : instance);
      if (labelled && !used_[clause.origin]) labels_.push_back(lemma_label(solver.ctx(), clause.origin));
      if (clause.origin != kNoLemma) used_[clause.origin] = true;
      ++instances_;
    }
  }
  return instances_ > before;
}

std::vector<std::size_t> Instantiation::core(const z3::solver& solver) const {
  if (query_.wants_core && !query_.wants_certificate) return labelled_core(solver);
  std::vector<std::size_t> lemmas;
  for (std::size_t lemma = 0; lemma < used_.size(); ++lemma)
    if (used_[lemma]) lemmas.push_back(lemma);
  return lemmas;
}

Answer Instantiation::solve(z3::solver& solver, std::size_t work, const Resources& resources) {
  if (!supported()) return {};
  for (const Clause& clause : clauses_.all())
    if (clause.order.empty()) solver.add(clauses_.gates()[clause.body].term);
  const std::size_t start = work_of(solver);
  std::size_t spent = 0;
  for (std::size_t round = 0; !resources.exhausted(); ++round) {
    const z3::check_result result = solver.check(labels_);
    spent_ = spent + (work_of(solver) - start) / 4;
    if (result == z3::unsat) return {Satisfiable::kNo, {}, core(solver), query_.wants_certificate ? certificate() : ""};
    if (result == z3::unknown || spent_ > work) break;
    // Most obligations are refuted in the first rounds, without the cost of translating any lemma.
    constexpr std::size_t kLemmaRound = 2;
    for (std::size_t lemma = 0; round == kLemmaRound && lemma < used_.size(); ++lemma)
      for (const Term& part : conjuncts(query_.lemmas[lemma].formula))
        clauses_.add(encoding_.encode({part, query_.lemmas[lemma].state}), lemma);
    if (!supported()) break;
    Candidate candidate(clauses_, solver.get_model());
    bool added = add_instances(solver, candidate, bound_clauses_, kUnlimited);
    for (std::size_t depth = 0; !added && (depth == 0 || candidate.skipped_deeper()); ++depth)
      added = add_instances(solver, candidate, clauses_.all().size(), depth);
    if (candidate.too_large()) break;
    if (!added && round >= kLemmaRound) return {Satisfiable::kYes, encoding_.decode(candidate)};
    // A round has a fixed cost, reads a model of all instances, and evaluates the clauses.
    spent += 200 + instances_ + candidate.evaluations() / 100;
  }
  return {};
}

}  // namespace parley::first_order
