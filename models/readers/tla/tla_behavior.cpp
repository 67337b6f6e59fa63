#include "models/readers/tla/tla_behavior.hpp"

#include <algorithm>
#include <utility>

namespace parley {
namespace {

// A variable outside the subscript could change arbitrarily in a "stuttering" step.
void demand_all_variables(const TlaMeaning& meaning, const TlaNode& subscript) {
  std::set<std::string_view> missing(meaning.automaton().shared.begin(), meaning.automaton().shared.end());
  missing.insert(kTlaLocations);
  for (const TlaNode* member : tuple_members(subscript)) {
    if (member->kind != TlaKind::kName) meaning.fail_expected(*member, "a variable in the subscript");
    missing.erase(member->token.text);
  }
  if (!missing.empty())
    meaning.fail(subscript.token,
                 "expected a subscript of all variables, found one without '" + std::string(*missing.begin()) + "'");
}

TlaFairness read_fairness(TlaMeaning& meaning, const TlaNode& node, const TlaNode* process) {
  if (node.kind != TlaKind::kFairness) meaning.fail_expected(node, "[][Next]_vars, WF_ and SF_ as conjuncts only");
  demand_all_variables(meaning, node.children[1]);
  TlaFairness result{.place = node.token, .per_process = process != nullptr, .rules = {}};
  for (TlaRule& read : read_tla_action(meaning, node.children[0], process))
    result.rules.push_back(std::move(read.rule));
  return result;
}

void place_processes(const TlaMeaning& meaning, const std::vector<const TlaNode*>& starts, TlaBehavior& behavior) {
  std::set<std::uint32_t> filled;
  for (const TlaNode* start : starts) filled.insert(meaning.location(*start));
  LinearExpr sum;
  for (const std::uint32_t location : filled) sum.terms.push_back({{SymbolKind::kLocation, location}, 1});
  behavior.inits.push_back(compare(sum, Relation::kEqual, meaning.symbol(kTlaProcessCount)));
  for (std::uint32_t i = 0; i < meaning.automaton().locations.size(); ++i)
    if (!filled.contains(i))
      behavior.inits.push_back(compare(symbol_expr({SymbolKind::kLocation, i}), Relation::kEqual, constant_expr(0)));
  behavior.places_processes = true;
}

}  // namespace

bool describes_behavior(const TlaNode& node) {
  return node.kind == TlaKind::kBoxAction || node.kind == TlaKind::kFairness ||
         std::ranges::any_of(node.children, describes_behavior);
}

void read_tla_behavior(TlaMeaning& meaning, const TlaNode& node, TlaBehavior& behavior) {
  for (const TlaNode* part : operands_of(node, "/\\")) {
    if (part->kind == TlaKind::kBoxAction) {
      if (behavior.next) meaning.fail(part->token, "expected one [][Next]_vars, found a second");
      demand_all_variables(meaning, part->children[1]);
      behavior.next = read_tla_action(meaning, part->children[0]);
    } else if (part->kind == TlaKind::kForAll && describes_behavior(*part)) {
      meaning.demand_processes(part->children[0]);
      for (const TlaNode* condition : operands_of(part->children[1], "/\\"))
        behavior.fairness.push_back(read_fairness(meaning, *condition, part));
    } else if (describes_behavior(*part)) {
      behavior.fairness.push_back(read_fairness(meaning, *part, nullptr));
    } else if (const auto starts = meaning.codomain(*part)) {
      meaning.charge(part->token, meaning.automaton().locations.size());
      place_processes(meaning, *starts, behavior);
    } else {
      Formula formula = meaning.formula(*part, kTlaProperty);
      std::vector<Formula>& list = is_temporal(formula) ? behavior.premises : behavior.inits;
      list.push_back(std::move(formula));
    }
  }
}

}  // namespace parley
