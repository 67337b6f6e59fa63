#include "models/readers/tla/tla_fairness.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "models/automata/folding.hpp"
#include "support/strong_components.hpp"

namespace parley {
namespace {

Formula is_positive(SymbolKind kind, std::uint32_t index) {
  return compare(symbol_expr({kind, index}), Relation::kGreater, constant_expr(0));
}

void append_key(std::string& key, const Formula& formula) {
  const auto put = [&](auto number) { key += std::to_string(static_cast<std::int64_t>(number)) + ' '; };
  key += '(';
  put(formula.connective);
  put(formula.comparison.relation);
  put(formula.comparison.expr.constant);
  for (const Term& term : formula.comparison.expr.terms) {
    put(term.symbol.kind);
    put(term.symbol.index);
    put(term.coefficient);
  }
  for (const Formula& child : formula.children) append_key(key, child);
  key += ')';
}

// By location: the targets of its rules that lie on a cycle.
std::vector<std::vector<std::uint32_t>> cyclic_edges(const ThresholdAutomaton& automaton) {
  std::vector<std::vector<std::uint32_t>> next(automaton.locations.size());
  for (const Rule& rule : without_stuttering(automaton.rules)) next[rule.from].push_back(rule.to);
  std::vector<std::uint32_t> root(next.size());
  const auto successors = [&](std::uint32_t location) { return next[location]; };
  for_each_strong_component(next.size(), successors, [&](std::span<const std::uint32_t> members, bool) {
    for (const std::uint32_t member : members) root[member] = members.front();
    return true;
  });
  for (std::size_t from = 0; from < next.size(); ++from)
    std::erase_if(next[from], [&](std::uint32_t to) { return root[from] != root[to]; });
  return next;
}

}  // namespace

std::vector<Rule> without_stuttering(std::vector<Rule> rules) {
  for (Rule& rule : rules) {
    if (rule.from != rule.to || !std::ranges::all_of(rule.updates, &Update::reset)) continue;
    std::vector<Formula> changes;
    changes.reserve(rule.updates.size());
    for (const Update& update : rule.updates) changes.push_back(is_positive(SymbolKind::kShared, update.shared));
    rule.guard = fold_and({rule.guard, fold_or(std::move(changes))});
  }
  std::erase_if(rules, [](const Rule& rule) { return rule.guard == truth(false); });
  return rules;
}

std::set<std::string> step_keys(const std::vector<Rule>& rules) {
  std::set<std::string> keys;
  for (const Rule& rule : without_stuttering(rules)) {
    std::string key = std::to_string(rule.from) + '>' + std::to_string(rule.to);
    for (const Update& update : rule.updates)
      key += ' ' + std::to_string(update.shared) + (update.reset ? '=' : '+') + std::to_string(update.amount);
    append_key(key, rule.guard);
    keys.insert(std::move(key));
  }
  return keys;
}

bool is_safety(const Formula& formula, bool negated) {
  if (formula.connective == (negated ? Connective::kAlways : Connective::kEventually)) return false;
  const bool flips = formula.connective == Connective::kNot || formula.connective == Connective::kImplies;
  for (std::size_t i = 0; i < formula.children.size(); ++i)
    if (!is_safety(formula.children[i], negated != (flips && i == 0))) return false;
  return true;
}

// WF(A) is []<>~ENABLED <<A>> \/ []<><<A>>, and SF(A) is <>[]~ENABLED <<A>> \/ []<><<A>>. Finitely many processes
// take a rule outside all cycles finitely often, which leaves the first disjunct.
Formula fairness_premise(const TlaMeaning& meaning, const TlaFairness& fairness) {
  const auto cyclic = cyclic_edges(meaning.automaton());
  const bool strong = fairness.place.text.starts_with("SF_");
  // Weak fairness of each process is that of each source location, if no process can return there.
  const bool by_location = fairness.per_process && !strong;
  std::map<std::uint32_t, std::vector<Formula>> enabled;
  for (const Rule& rule : without_stuttering(fairness.rules)) {
    if (by_location ? !cyclic[rule.from].empty() : std::ranges::count(cyclic[rule.from], rule.to) > 0)
      meaning.fail(fairness.place,
                   "expected fairness of Next for all liveness properties, or of actions outside "
                   "cycles; found " +
                       describe(fairness.place) + " of " + rule.id);
    enabled[by_location ? rule.from : 0].push_back(
        fold_and({is_positive(SymbolKind::kLocation, rule.from), rule.guard}));
  }
  std::vector<Formula> premises;
  for (auto& [location, ways] : enabled) {
    Formula disabled = fold_not(fold_or(std::move(ways)));
    premises.push_back(strong ? eventually(always(std::move(disabled))) : always(eventually(std::move(disabled))));
  }
  return fold_and(std::move(premises));
}

}  // namespace parley
