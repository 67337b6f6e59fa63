#include "checker/smt/naturals.hpp"

#include <algorithm>

#include "checker/smt/contradiction.hpp"
#include "checker/smt/engines.hpp"
#include "checker/smt/terms.hpp"
#include "models/automata/folding.hpp"
#include "support/error.hpp"

namespace parley {
namespace {

[[noreturn]] void refuse_negative(const ThresholdAutomaton& automaton, const std::string& place,
                                  const std::string& name) {
  throw InputError(
      file_of(automaton), place,
      "expected natural numbers, found that '" + name + "' can be negative (supported TLA+ subset: docs/models.md)");
}

struct NegativeStart {
  z3::check_result answer = z3::unknown;
  std::string name = {};  // if sat
};

// Whether an initial state gives a negative value to a shared variable, or to a parameter that `may_be_negative` names.
template <class Predicate>
NegativeStart find_negative_start(const ThresholdAutomaton& automaton, Predicate may_be_negative,
                                  const Limits& limits) {
  z3::context context;
  z3::solver solver(context, z3::solver::simple());
  const Watch watch(context, limits);
  std::vector<z3::expr> negative;
  const auto declare = [&](const std::string& name, bool is_signed) {
    z3::expr variable = context.int_const(name.c_str());
    if (is_signed) {
      negative.push_back(variable < 0);
    } else {
      solver.add(variable >= 0);
    }
    return variable;
  };
  SymbolicConfiguration start;
  for (std::size_t i = 0; i < automaton.parameters.size(); ++i)
    start.parameters.push_back(declare(automaton.parameters[i], may_be_negative(i)));
  for (const std::string& name : automaton.shared) start.shared.push_back(declare(name, true));
  for (const std::string& name : automaton.locations) start.counters.emplace_back(declare(name, false));
  for (const Formula& assumption : automaton.assumptions) solver.add(integer_term_of(context, assumption, start));
  for (const Formula& init : automaton.inits) solver.add(integer_term_of(context, init, start));
  solver.add(any_of(context, negative));
  const z3::check_result answer = solver.check();
  for (const z3::expr& claim : negative)
    if (answer == z3::sat && solver.get_model().eval(claim, true).is_true())
      return {answer, claim.arg(0).decl().name().str()};
  return {answer};
}

}  // namespace

bool starts_natural(const ThresholdAutomaton& automaton, const Limits& limits) {
  const auto is_signed = [&](std::size_t i) { return std::ranges::count(automaton.source.signed_parameters, i) > 0; };
  const NegativeStart found = find_negative_start(automaton, is_signed, limits);
  if (found.answer == z3::sat) refuse_negative(automaton, "ASSUME and Init", found.name);
  return found.answer == z3::unsat;
}

std::string natural_by_convention(const ThresholdAutomaton& automaton, const Limits& limits) {
  const auto any = [](std::size_t /*parameter*/) { return true; };
  try {
    return find_negative_start(automaton, any, limits).name;
  } catch (const z3::exception&) {
    if (!limits.reached()) throw;
    return {};
  }
}

// The first step below 0 would start in a configuration that the automaton reaches too.
bool stays_natural(const System& system, const Limits& limits) {
  const auto at_least = [](Symbol symbol, std::int64_t bound) {
    return compare(symbol_expr(symbol), Relation::kGreaterEqual, constant_expr(bound));
  };
  for (const Rule& rule : system.automaton.rules)
    for (const Update& update : rule.updates) {
      if (update.amount >= 0) continue;
      const Formula safe = implies(fold_and({at_least({SymbolKind::kLocation, rule.from}, 1), rule.guard}),
                                   at_least({SymbolKind::kShared, update.shared}, -update.amount));
      const Verdict verdict = decide("auto", system, {rule.id, always(safe)}, limits).verdict;
      if (verdict == Verdict::kViolated)
        refuse_negative(system.automaton, rule.id, system.automaton.shared[update.shared]);
      if (verdict == Verdict::kUnknown) return false;
    }
  return true;
}

}  // namespace parley
