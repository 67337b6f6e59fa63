#include "models/readers/tla/tla_properties.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "models/automata/folding.hpp"

namespace parley {
namespace {

bool has_temporal_operator(const TlaNode& node) {
  return node.kind == TlaKind::kBoxAction || node.kind == TlaKind::kFairness || is_operator(node, "[]") ||
         is_operator(node, "<>") || is_operator(node, "~>") ||
         std::ranges::any_of(node.children, has_temporal_operator);
}

bool is_fairness(const TlaNode& node) {
  if (node.kind == TlaKind::kForAll) return is_fairness(node.children[1]);
  return node.kind == TlaKind::kFairness ||
         (is_operator(node, "/\\") && std::ranges::all_of(node.children, is_fairness));
}

class PropertyReader {
 public:
  PropertyReader(TlaMeaning& meaning, const TlaBehavior& behavior, ThresholdAutomaton& automaton)
      : meaning_(meaning), main_(behavior), automaton_(automaton), steps_(step_keys(automaton.rules)) {}

  void run(const TlaModule& module, const TlaConfig& config) {
    demand_subactions(main_);
    for (std::size_t i = 0; i < module.theorems.size(); ++i)
      read_theorem(module.theorem_names[i], meaning_.expand(module.theorems[i]));
    for (const Token& name : config.invariants) {
      constexpr TaScope kInvariant{.locations = true, .shared = true, .temporal = false, .where = "an INVARIANT"};
      add(name, always(meaning_.formula(meaning_.expand(name), kInvariant)), main_);
    }
    for (const Token& name : config.properties) read_property(name, meaning_.expand(name));
    // Backwards, because a definition can only be used by later ones.
    for (std::size_t i = module.definitions.size(); i-- > 0;)
      if (!meaning_.was_used(module.definitions[i].name.text))
        read_unused(module.definitions[i], config.invariants.empty() && config.properties.empty());
    finish();
  }

 private:
  struct Property {
    Token name;
    Formula formula;
    std::vector<TlaFairness> fairness;  // empty for safety
  };

  void warn(const Token& where, const std::string& text) {
    automaton_.source.warnings.push_back(place_of(where) + ": " + text);
  }

  void read_unused(const TlaDefinition& definition, bool is_candidate) {
    const Token& name = definition.name;
    if (is_candidate && !in_dead_code_.contains(name.text) && definition.parameters.empty()) {
      const TlaNode body = meaning_.expand(name);
      const bool is_property = has_temporal_operator(body) ? !is_behavior(body) : !is_action(body) && is_boolean(body);
      if (is_property) return read_property(name, body);
      if (!is_boolean(body)) return;  // an unused number or set claims nothing
    }
    warn(name, describe(name) + " is neither used nor checked");
    note_dead_code(definition.body);
  }

  // The guard of a rule that Next leaves out is still no property.
  void note_dead_code(const TlaNode& node) {
    if (node.kind == TlaKind::kName) in_dead_code_.insert(node.token.text);
    for (const TlaNode& child : node.children) note_dead_code(child);
  }

  // Fairness or a whole specification, unlike the action property [][A]_v and the claim Spec => P.
  bool is_behavior(const TlaNode& node) const {
    const auto places_processes = [&](const TlaNode* part) { return meaning_.codomain(*part).has_value(); };
    return describes_behavior(node) &&
           (is_fairness(node) || std::ranges::any_of(operands_of(node, "/\\"), places_processes));
  }

  void read_property(const Token& name, const TlaNode& body) {
    if (!is_operator(body, "=>") || !describes_behavior(body.children[0]))
      return add(name, meaning_.formula(body, kTlaProperty), main_);
    TlaBehavior own;
    read_tla_behavior(meaning_, body.children[0], own);
    if (own.next) return add_claim(name, std::move(own), body);
    own = main_;
    read_tla_behavior(meaning_, body.children[0], own);
    add_claim(name, std::move(own), body);
  }

  void read_theorem(Token name, const TlaNode& theorem) {
    if (!is_operator(theorem, "=>")) meaning_.fail_expected(theorem, "a THEOREM of the form Spec => P");
    const TlaNode* subject = &theorem.children[1];
    if (subject->definition == nullptr && is_operator(*subject, "[]")) subject = &subject->children.front();
    if (theorem.definition != nullptr) subject = &theorem;
    if (subject->definition != nullptr) name = *subject->definition;
    TlaBehavior own;
    read_tla_behavior(meaning_, theorem.children[0], own);
    add_claim(name, std::move(own), theorem);
  }

  // `own` is the left side of the implication. It must describe this automaton, and may restrict it further.
  void add_claim(const Token& name, TlaBehavior own, const TlaNode& implication) {
    Formula conclusion = meaning_.formula(implication.children[1], kTlaProperty);
    bool same = !is_temporal(conclusion) && own.premises.empty() && own.fairness.empty();  // Init => P
    if (own.next) {
      std::vector<Rule> rules;
      for (const TlaRule& read : *own.next) rules.push_back(read.rule);
      same = step_keys(rules) == steps_;
    }
    if (own.inits != main_.inits) {
      meaning_.charge(name, own.inits.size() * main_.inits.size());
      for (const Formula& init : main_.inits) same = same && std::ranges::count(own.inits, init) > 0;
      for (const Formula& init : own.inits)
        if (std::ranges::count(main_.inits, init) == 0) own.premises.push_back(init);
    }
    if (!same)
      meaning_.fail(implication.token,
                    "expected a THEOREM about the module's Init /\\ [][Next]_vars, found another premise");
    demand_subactions(own);
    add(name, std::move(conclusion), own);
  }

  void demand_subactions(const TlaBehavior& behavior) const {
    for (const TlaFairness& fairness : behavior.fairness)
      if (!std::ranges::includes(steps_, step_keys(fairness.rules)))
        meaning_.fail(fairness.place,
                      "expected " + describe(fairness.place) + " of disjuncts of Next, found another action");
  }

  void add(const Token& name, Formula formula, const TlaBehavior& behavior) {
    if (behavior.next && is_state_predicate(formula))
      warn(name, describe(name) + " is a state predicate, checked in initial states only; an invariant needs []");
    const auto charge = [&](const Comparison& atom) { meaning_.charge(name, 1 + atom.expr.terms.size()); };
    for (const Formula& premise : behavior.premises) for_each_comparison(premise, charge);
    Property property{name, fold_implies(fold_and(behavior.premises), std::move(formula)), {}};
    if (!is_safety(property.formula)) {
      meaning_.charge(name, behavior.fairness.size() * automaton_.rules.size());
      property.fairness = behavior.fairness;
      has_liveness_ = true;
      // If every step belongs to a fair action, a behavior stutters forever only where no step is enabled.
      std::set<std::string> fair;
      for (const TlaFairness& fairness : behavior.fairness) fair.merge(step_keys(fairness.rules));
      may_stop_ = may_stop_ || fair != steps_;
    }
    properties_.emplace(std::pair(name.line, name.column), std::move(property));
  }

  void finish() {
    std::map<std::string, std::size_t> positions;
    for (auto& [place, property] : properties_) {
      std::vector<Formula> premises;
      for (const TlaFairness& fairness : property.fairness)
        if (may_stop_ || fairness.per_process || step_keys(fairness.rules) != steps_)  // else: runs are maximal
          premises.push_back(fairness_premise(meaning_, fairness));
      Formula formula = fold_implies(fold_and(std::move(premises)), std::move(property.formula));
      const std::string base =
          property.name.text == "THEOREM" ? "theorem_" + std::to_string(place.first) : std::string(property.name.text);
      std::string name = base;
      for (int i = 2; positions.contains(name) && automaton_.specifications[positions[name]].formula != formula; ++i)
        name = base + "_" + std::to_string(i);
      if (positions.emplace(name, automaton_.specifications.size()).second)
        automaton_.specifications.push_back({name, std::move(formula)});
    }
    if (!has_liveness_) return;
    automaton_.rules = without_stuttering(std::move(automaton_.rules));
    for (std::uint32_t i = 0; may_stop_ && i < automaton_.locations.size(); ++i)
      automaton_.rules.push_back({.id = "stutter", .from = i, .to = i, .guard = truth(true), .updates = {}});
  }

  TlaMeaning& meaning_;
  const TlaBehavior& main_;
  ThresholdAutomaton& automaton_;
  std::set<std::string> steps_;
  std::set<std::string_view> in_dead_code_;
  std::multimap<std::pair<std::size_t, std::size_t>, Property> properties_;  // by line and column
  bool has_liveness_ = false;
  bool may_stop_ = false;  // for some liveness property, a behavior may stutter forever although a step is enabled
};

}  // namespace

void read_tla_properties(TlaMeaning& meaning, const TlaModule& module, const TlaConfig& config,
                         const TlaBehavior& behavior, ThresholdAutomaton& automaton) {
  PropertyReader(meaning, behavior, automaton).run(module, config);
}

}  // namespace parley
