#include "models/readers/tla/tla_actions.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "models/automata/folding.hpp"

namespace parley {
namespace {

constexpr TaScope kActionGuard{.locations = false, .shared = true, .temporal = false, .where = "a guard"};
constexpr TaScope kStutterGuard{.locations = true, .shared = true, .temporal = false, .where = "a guard"};

struct Conjunct {
  const TlaNode* node = nullptr;
  bool negated = false;
};

// One disjunct of an action. An \E among its conjuncts stands for the choice of the process only.
struct Branch {
  Token name;
  std::vector<Conjunct> conjuncts;
};

std::vector<Branch> conjoin(TlaMeaning& meaning, std::vector<Branch> left, const std::vector<Branch>& right) {
  std::vector<Branch> result;
  for (Branch& first : left)
    for (const Branch& second : right) {
      const bool last = &second == &right.back();
      meaning.charge(first.name, 1 + second.conjuncts.size() + (last ? 0 : first.conjuncts.size()));
      result.push_back(
          {right.size() > 1 ? second.name : first.name, last ? std::exchange(first.conjuncts, {}) : first.conjuncts});
      result.back().conjuncts.insert(result.back().conjuncts.end(), second.conjuncts.begin(), second.conjuncts.end());
    }
  return result;
}

std::vector<Branch> branches_of(TlaMeaning& meaning, const TlaNode& node, Token name) {
  if (!is_action(node)) return {{name, {{&node}}}};
  if (node.definition != nullptr) name = *node.definition;
  std::vector<Branch> result;
  const auto append = [&](const TlaNode& part, std::optional<Conjunct> condition) {
    for (Branch& branch : branches_of(meaning, part, name)) {
      if (condition) branch.conjuncts.insert(branch.conjuncts.begin(), *condition);
      result.push_back(std::move(branch));
    }
  };
  if (is_operator(node, "\\/")) {
    for (const TlaNode& child : node.children) append(child, std::nullopt);
  } else if (is_operator(node, "/\\")) {
    result.push_back({name, {}});
    for (const TlaNode& child : node.children)
      result = conjoin(meaning, std::move(result), branches_of(meaning, child, name));
  } else if (node.kind == TlaKind::kExists) {
    append(node.children[1], Conjunct{&node});
  } else if (node.kind == TlaKind::kIf && !is_action(node.children[0])) {
    append(node.children[1], Conjunct{&node.children.front(), false});
    append(node.children[2], Conjunct{&node.children.front(), true});
  } else {
    result.push_back({name, {{&node}}});
  }
  return result;
}

class BranchReader {
 public:
  BranchReader(TlaMeaning& meaning, const Branch& branch, const TlaNode* process)
      : meaning_(meaning), name_(branch.name), process_(process) {
    for (const Conjunct& conjunct : branch.conjuncts) read(conjunct);
  }

  void append_to(std::vector<TlaRule>& rules) {
    Rule rule;
    rule.id = name_.kind == TokenKind::kIdentifier ? name_.text : "Next";
    if (!placed_) meaning_.fail(name_, "expected " + rule.id + " to give ProcessesLocations' a value");
    const ThresholdAutomaton& automaton = meaning_.automaton();
    for (std::uint32_t i = 0; i < automaton.shared.size(); ++i) {
      const auto update = updates_.find(i);
      if (update == updates_.end())
        meaning_.fail(name_, "expected " + rule.id + " to change '" + automaton.shared[i] + "' or leave it UNCHANGED");
      if (update->second.reset || update->second.amount != 0) rule.updates.push_back(update->second);
    }
    if (process_ == nullptr) {
      if (!rule.updates.empty()) meaning_.fail(name_, "expected " + rule.id + " under \\E p \\in Processes");
      guard(kStutterGuard);  // checked only: [][Next]_vars allows a stuttering step anyway
      return;
    }
    const std::size_t end = from_ ? *from_ + 1 : automaton.locations.size();
    for (rule.from = from_.value_or(0); rule.from < end; ++rule.from) {
      constexpr std::size_t kRuleCost = 20;
      meaning_.place(*process_, rule.from);
      rule.to = to_.value_or(rule.from);
      rule.guard = guard(kActionGuard);
      if (rule.guard == truth(false)) continue;
      meaning_.charge(name_, kRuleCost + rule.updates.size());
      rules.push_back({rule, name_});
    }
  }

 private:
  Formula guard(const TaScope& scope) {
    std::vector<Formula> parts;
    for (const Conjunct& condition : conditions_) {
      Formula part = meaning_.formula(*condition.node, scope);
      parts.push_back(condition.negated ? fold_not(std::move(part)) : std::move(part));
    }
    return fold_and(std::move(parts));
  }

  bool is_process(const TlaNode& node) const {
    return process_ != nullptr && node.kind == TlaKind::kBound && node.binder == process_->binder;
  }

  void read(const Conjunct& conjunct) {
    const TlaNode& part = *conjunct.node;
    if (!is_action(part)) {
      conditions_.push_back(conjunct);
      // The usual test of the source location saves trying them all.
      if (!conjunct.negated && is_operator(part, "=") && part.children[0].kind == TlaKind::kIndex &&
          is_process(part.children[0].children[1]) && part.children[1].kind == TlaKind::kString)
        from_ = meaning_.location(part.children[1]);
    } else if (part.kind == TlaKind::kExists) {
      if (process_ != nullptr) meaning_.fail_expected(part, "an action of one process, not of a second");
      meaning_.demand_processes(part.children[0]);
      process_ = &part;
    } else if (is_operator(part, "UNCHANGED")) {
      for (const TlaNode* variable : tuple_members(part.children[0])) assign(*variable, *variable);
    } else if (is_operator(part, "=") && part.children[0].kind == TlaKind::kPrime) {
      assign(part.children[0].children[0], part.children[1]);
    } else {
      meaning_.fail_expected(part, "x' = e, UNCHANGED, and no primed variable in a guard");
    }
  }

  void assign(const TlaNode& variable, const TlaNode& value) {
    if (meaning_.is_name(variable, kTlaLocations)) return move(value);
    const auto shared = meaning_.find_shared(variable);
    if (!shared) meaning_.fail_expected(variable, "a shared variable");
    const LinearExpr after = meaning_.expression(value, kActionGuard);
    const bool reset = after == constant_expr(0);
    if (!reset && (after.denominator != 1 || after.terms != symbol_expr({SymbolKind::kShared, *shared}).terms))
      meaning_.fail(value.token, "expected " + describe(variable.token) +
                                     " plus or minus a whole number, or 0, found another expression");
    const Update update{.shared = *shared, .amount = after.constant, .reset = reset};
    if (updates_.emplace(*shared, update).first->second != update)
      meaning_.fail(variable.token, "expected one update per variable, found a second for " + describe(variable.token));
  }

  void move(const TlaNode& value) {
    if (std::exchange(placed_, true)) meaning_.fail_expected(value, "one next value of ProcessesLocations in a rule");
    if (meaning_.is_name(value, kTlaLocations)) return;
    if (value.kind != TlaKind::kExcept || !meaning_.is_name(value.children[0], kTlaLocations) ||
        !is_process(value.children[1]))
      meaning_.fail_expected(value, "[ProcessesLocations EXCEPT ![p] = ...] under \\E p \\in Processes");
    if (value.children[2].kind != TlaKind::kString) meaning_.fail_expected(value.children[2], "a string");
    to_ = meaning_.location(value.children[2]);
  }

  TlaMeaning& meaning_;
  Token name_;
  const TlaNode* process_;
  std::vector<Conjunct> conditions_;
  std::map<std::uint32_t, Update> updates_;
  std::optional<std::uint32_t> from_;
  std::optional<std::uint32_t> to_;
  bool placed_ = false;
};

}  // namespace

std::vector<const TlaNode*> tuple_members(const TlaNode& node) {
  if (node.kind != TlaKind::kTuple) return {&node};
  std::vector<const TlaNode*> result;
  for (const TlaNode& child : node.children) std::ranges::copy(tuple_members(child), std::back_inserter(result));
  return result;
}

std::vector<TlaRule> read_tla_action(TlaMeaning& meaning, const TlaNode& action, const TlaNode* process) {
  std::vector<TlaRule> rules;
  for (const Branch& branch : branches_of(meaning, action, action.token))
    BranchReader(meaning, branch, process).append_to(rules);
  return rules;
}

}  // namespace parley
