#include "checker/smt/dead_resets.hpp"

#include "checker/smt/encoding.hpp"
#include "models/automata/folding.hpp"

namespace parley {

// The first configuration that enables such a rule is reached without one. It satisfies what the target demands
// always, and the way there meets condition (T) of bound.hpp.
System without_dead_resets(const System& system, const Prop& target, const Limits& limits) {
  std::vector<Formula> enabled;
  for (const GuardedRule& rule : system.rules)
    if (fires_alone(rule))
      enabled.push_back(fold_and({compare(symbol_expr({SymbolKind::kLocation, rule.from}), Relation::kGreater, {}),
                                  system.automaton.rules[rule.original].guard}));
  if (enabled.empty()) return system;
  System monotone = system;
  std::erase_if(monotone.rules, fires_alone);
  find_directions(monotone);

  Prop prefix{PropKind::kAnd, {}, {{PropKind::kFinally, {}, {to_nnf(fold_or(enabled), false)}}}};
  for (const Prop& part : target.kind == PropKind::kAnd ? target.children : std::vector{target})
    if (!is_temporal(part.kind == PropKind::kAlways ? part.children.front() : part)) prefix.children.push_back(part);

  constexpr unsigned kBudget = 4'000'000;  // Z3's steps
  z3::context context;
  const Watch watch(context, limits);
  const SegmentEncoding encoding(context, monotone, prefix, {SegmentKind::kTail});
  z3::solver solver(context, z3::solver::simple());
  solver.set("rlimit", kBudget);
  for (const z3::expr& assertion : encoding.assertions()) solver.add(assertion);
  return solver.check() == z3::unsat ? monotone : system;
}

}  // namespace parley
