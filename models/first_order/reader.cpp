#include "models/first_order/reader.hpp"

#include <algorithm>
#include <utility>

#include "models/first_order/resolver.hpp"

namespace parley::first_order {
namespace {

constexpr std::size_t kMaxDeclarations = 4000;
constexpr std::size_t kMaxTraceSteps = 200;

// The right side of `forall X... relation(X...) <-> right`; null if the constraint has another form.
Term definition_of(SymbolId relation, const Term& constraint) {
  const Term& body = constraint->op == Op::kForall ? constraint->operands[0] : constraint;
  if (body->op != Op::kEqual) return nullptr;
  const Node& left = *body->operands[0];
  if (left.op != Op::kApply || left.id != relation) return nullptr;
  std::vector<VariableId> unused = constraint->bound;
  for (const Term& argument : left.operands)
    if (argument->op != Op::kVariable || std::erase(unused, argument->id) == 0) return nullptr;
  return body->operands[1];
}

class Reader {
 public:
  Reader(const std::vector<Declaration>& declarations, bool is_run_1)
      : declarations_(declarations), is_run_1_(is_run_1), resolver_(declarations, model_, !is_run_1) {}

  Model read() && {
    for (const Declaration& declaration : declarations_)
      if (declaration.keyword.text == "transition") add_transition(declaration);
    for (const bool havoc : {false, true}) {
      Transition builtin{.name = havoc ? "(any change)" : "(stutter)", .body = make_boolean(true)};
      for (const Symbol& symbol : model_.symbols)
        builtin.modifies.push_back(havoc && symbol.mutability != Mutability::kImmutable);
      model_.transitions.push_back(std::move(builtin));
    }
    for (const Declaration& declaration : declarations_) add(declaration);
    add_liveness();
    return std::move(model_);
  }

 private:
  // Unique among the verdicts of the model: a declared name holds neither '-' nor '.'.
  std::string name_of(const Declaration& declaration, std::string_view kind) {
    std::string name(declaration.name.text);
    if (name.empty()) name.append(kind).append("-").append(std::to_string(declaration.keyword.line));
    const std::size_t uses = ++names_[name];
    return uses == 1 ? name : name + "." + std::to_string(uses);
  }

  void add(const Declaration& declaration) {
    const std::string_view keyword = declaration.keyword.text;
    if (keyword == "sat" || keyword == "unsat") return add_trace(declaration);
    if (keyword == "fbii") model_.unchecked.push_back(name_of(declaration, keyword));
    if (keyword == "transition" || keyword == "assume" || declaration.body.head.text.empty()) return;
    std::vector<VariableId> parameters;
    const Term formula = resolver_.body(declaration, parameters);
    if (keyword == "axiom") model_.axioms.push_back(formula);
    if (keyword == "init") model_.initial.push_back(formula);
    if (keyword == "relation") add_derived(resolver_.symbol(declaration.name), formula);
    if (keyword == "safety" || keyword == "invariant")
      model_.invariants.push_back({name_of(declaration, keyword), formula, keyword == "safety"});
    if (keyword == "theorem") {
      Scenario refutation;
      refutation.facts.push_back({negate(formula)});
      if (declaration.states == 2) refutation.steps.push_back({Call{model_.havoc()}});
      model_.claims.push_back({name_of(declaration, keyword), std::move(refutation)});
    }
  }

  void add_liveness() {
    std::vector<NamedFormula> shared;
    for (const Declaration& declaration : declarations_) {
      const std::string_view keyword = declaration.keyword.text;
      if (keyword == "assume" || keyword == "finite" || keyword == "wellfounded")
        shared.push_back(resolver_.assumption(declaration));
    }
    for (const Declaration& declaration : declarations_) {
      if (declaration.keyword.text != "liveness") continue;
      Liveness& property = model_.liveness.emplace_back(resolver_.liveness(declaration));
      property.name = name_of(declaration, "liveness");
      property.assumptions.insert(property.assumptions.begin(), shared.begin(), shared.end());
    }
  }

  void add_transition(const Declaration& declaration) {
    if (!transitions_.emplace(declaration.name.text, model_.transitions.size()).second)
      reject(declaration.name, "a transition that is not declared yet");
    Transition transition{std::string(declaration.name.text)};
    transition.body = resolver_.body(declaration, transition.parameters);
    for (const Symbol& symbol : model_.symbols)
      transition.modifies.push_back(symbol.mutability == Mutability::kDerived);
    for (const Token& name : declaration.modifies) {
      const SymbolId symbol = resolver_.symbol(name);
      if (model_.symbols[symbol].mutability == Mutability::kImmutable) reject(name, "a mutable symbol");
      transition.modifies[symbol] = true;
      if (any_node(transition.body, [&](const Node& node) { return node.next && node.id == symbol; })) continue;
      if (!resolver_.old_dialect()) reject(name, "a symbol whose next value the transition mentions");
      resolver_.warn(name,
                     transition.name + " modifies " + std::string(name.text) + " but does not mention its next value");
    }
    // A forgotten `modifies` would turn an update into a guard and could make the proof vacuous.
    any_node(transition.body, [&](const Node& node) {
      if (node.next && !transition.modifies[node.id] && resolver_.names_next(node.id) && !is_run_1_)
        reject(declaration.name, model_.symbols[node.id].name + " in 'modifies'", "only a use of its next value");
      return false;
    });
    model_.transitions.push_back(std::move(transition));
  }

  // A derived relation keeps its value only where it is a function of symbols that keep theirs.
  void add_derived(SymbolId relation, const Term& constraint) {
    model_.derived.push_back(constraint);
    const Term definition = definition_of(relation, constraint);
    for (std::size_t i = 0; definition && i < model_.declared_transitions(); ++i) {
      std::vector<bool>& modifies = model_.transitions[i].modifies;
      modifies[relation] =
          any_node(definition, [&](const Node& node) { return node.op == Op::kApply && modifies[node.id]; });
    }
  }

  Call call_of(const Expression& call) {
    if (!transitions_.contains(call.head.text)) reject(call.head, "a declared transition");
    Call result{transitions_.at(call.head.text)};
    const std::vector<VariableId>& parameters = model_.transitions[result.transition].parameters;
    if (!call.operands.empty() && call.operands.size() != parameters.size())
      reject(call.head, std::to_string(parameters.size()) + " argument(s)", std::to_string(call.operands.size()));
    for (const Expression& argument : call.operands) {
      const SortId sort = model_.variables[parameters[result.arguments.size()]].sort;
      const bool arbitrary = argument.head.text == "*" && argument.operands.empty();
      result.arguments.push_back(arbitrary ? nullptr : resolver_.closed(argument, sort));
    }
    return result;
  }

  void add_trace(const Declaration& declaration) {
    const std::vector<Expression>& components = declaration.body.operands;
    Scenario scenario{.from_initial = !components.empty() && components[0].head.text != "assert"};
    for (const Expression& component : components) {
      if (component.head.text == "init") {
        if (!scenario.steps.empty()) reject(component.head, "'assert init' before the first step", "it later");
        scenario.from_initial = true;
      } else if (component.head.text == "assert") {
        scenario.facts.push_back({resolver_.closed(component.operands[0], kBoolSort), scenario.steps.size()});
      } else {
        if (scenario.steps.size() == kMaxTraceSteps) reject(component.head, "at most 200 steps", "more");
        scenario.steps.push_back(component.head.text == "any" ? model_.any_step() : std::vector<Call>());
        for (const Expression& call : component.operands) scenario.steps.back().push_back(call_of(call));
      }
    }
    const bool satisfiable = declaration.keyword.text == "sat";
    model_.claims.push_back({name_of(declaration, satisfiable ? "sat-trace" : "unsat-trace"), scenario, satisfiable});
  }

  const std::vector<Declaration>& declarations_;
  bool is_run_1_;
  Model model_;
  Resolver resolver_;
  std::map<std::string_view, std::size_t> transitions_;
  std::map<std::string, std::size_t> names_;
};

Model read_declarations(std::string_view text, std::string_view file, bool is_run_1) {
  const std::vector<Declaration> declarations = parse(tokenize(text, file));
  if (declarations.size() > kMaxDeclarations)
    reject(declarations[kMaxDeclarations].keyword, "at most 4,000 declarations", "more");
  return Reader(declarations, is_run_1).read();
}

}  // namespace

Model read_pyv(std::string_view text, std::string_view file) {
  return read_declarations(text, file, false);
}

Model read_pyv_of_run_1(std::string_view text, std::string_view file) {
  return read_declarations(text, file, true);
}

}  // namespace parley::first_order
