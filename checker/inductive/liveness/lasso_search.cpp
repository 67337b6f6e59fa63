#include "checker/inductive/liveness/lasso_search.hpp"

#include <algorithm>

#include "checker/inductive/grounding.hpp"
#include "checker/inductive/liveness/tableau.hpp"
#include "models/first_order/lasso.hpp"

namespace parley::first_order {
namespace {

constexpr std::size_t kMostLassoElements = 4;
constexpr std::size_t kLassoWork = 100'000'000;  // for one universe and length

// The loop starts in a state that equals a guessed copy, ends in another, and keeps each promise that is pending there.
class LassoEncoding {
 public:
  LassoEncoding(const Model& model, const std::vector<VariableId>& parameters, const Term& formula) : tableau_(model) {
    for (const VariableId parameter : parameters) tableau_.make_constant(parameter);
    first_.push_back(tableau_.lower(formula));
    const Term is_copy = add_copy();
    in_loop_ = tableau_.add_symbol("in-loop", {}, kBoolSort, Mutability::kMutable);
    first_.push_back(implies(in_loop_, is_copy));
    tableau_.in_steps.push_back(
        make_term(Op::kIf, {in_loop_, tableau_.in_next_state(in_loop_), tableau_.in_next_state(first_.back())}));
    last_.push_back(is_copy);
    for (const Tableau::Promise& promise : tableau_.promises) {
      const auto for_all = [&](const Term& body) { return quantify(Op::kForall, promise.variables, body); };
      const Term seen = tableau_.add_symbol("kept", promise.variables, kBoolSort, Mutability::kMutable);
      const Term by_now = make_term(Op::kOr, {seen, make_term(Op::kAnd, {in_loop_, promise.kept})});
      first_.push_back(for_all(negate(seen)));
      tableau_.in_steps.push_back(for_all(implies(tableau_.in_next_state(seen), by_now)));
      last_.push_back(for_all(implies(promise.pending, seen)));
    }
  }

  const Model& model() const { return tableau_.model; }

  Scenario scenario(std::size_t steps) const {
    Scenario all{true, std::vector<std::vector<Call>>(steps, model().any_step()), {{in_loop_, steps - 1}}};
    for (const Term& formula : first_) all.facts.push_back({formula, 0});
    for (const Term& formula : last_) all.facts.push_back({formula, steps});
    for (std::size_t state = 0; state < steps; ++state)
      for (const std::vector<Term>* formulas : {&tableau_.in_states, &tableau_.in_steps})
        for (const Term& formula : *formulas) all.facts.push_back({formula, state});
    return all;
  }

  Run decode(Run run, const Model& original) const {
    run.loop = std::ranges::count_if(run.states, [&](const State& state) { return state[in_loop_->id][0] == 0; });
    for (State& state : run.states) state.resize(original.symbols.size());
    return run;
  }

 private:
  Term add_copy() {
    std::vector<Term> equal;
    const std::vector<Symbol> symbols = model().symbols;
    for (SymbolId id = 0; id < symbols.size(); ++id) {
      if (symbols[id].mutability == Mutability::kImmutable) continue;
      std::vector<VariableId> variables;
      for (const SortId sort : symbols[id].domain) variables.push_back(tableau_.add_variable(sort));
      const Term copy = tableau_.add_symbol(symbols[id].name, variables, symbols[id].range, Mutability::kImmutable);
      const Term own = make_term({.op = Op::kApply, .id = id, .operands = copy->operands});
      equal.push_back(quantify(Op::kForall, variables, make_term(Op::kEqual, {own, copy})));
    }
    return make_term(Op::kAnd, equal);
  }

  Tableau tableau_;
  Term in_loop_;
  std::vector<Term> first_;
  std::vector<Term> last_;
};

Run without_idle_steps(const Model& model, const Term& formula, Run run) {
  for (std::size_t i = run.steps.size(); i-- > 0;) {
    if (run.states[i] != run.states[i + 1]) continue;
    Run shorter = run;
    shorter.steps.erase(shorter.steps.begin() + static_cast<std::ptrdiff_t>(i));
    shorter.states.erase(shorter.states.begin() + static_cast<std::ptrdiff_t>(i));
    if (run.loop && i < *run.loop) shorter.loop = *run.loop - 1;
    if (is_lasso_of(model, formula, shorter)) run = std::move(shorter);
  }
  return run;
}

}  // namespace

std::optional<Run> find_lasso(const Model& model, const std::vector<VariableId>& parameters, const Term& formula,
                              std::size_t depth, const Universe& hint, const Resources& resources) {
  const LassoEncoding encoding(model, parameters, formula);
  const Term closed = quantify(Op::kExists, parameters, formula);
  const bool has_integers = std::ranges::count(model.symbols, kIntSort, &Symbol::range) > 0 ||
                            std::ranges::count(model.variables, kIntSort, &Variable::sort) > 0;
  const std::size_t most = model.sorts.size() > kFirstDeclaredSort ? kMostLassoElements : 1;
  std::vector<Universe> universes;
  for (std::size_t elements = 1; elements <= most; ++elements) {
    universes.push_back(uniform_universe(model, elements));
    if (elements == 2 && !hint.empty() && std::ranges::max(hint) > elements) universes.push_back(hint);
  }
  for (const Universe& universe : universes) {
    Grounding grounding(encoding.model(), universe);
    for (std::size_t steps = 0, work = 0; steps < depth && !resources.exhausted();) {
      steps = std::min(depth, steps + 1 + steps / 2);
      const Query query{.scenario = encoding.scenario(steps), .bounds = grounding.bounds(), .attempts = kQuickAttempts};
      const Answer answer =
          has_integers ? Solver(encoding.model(), resources).solve(query) : grounding.solve(query, kLassoWork, work);
      if (answer.satisfiable == Satisfiable::kUnknown) break;
      if (!answer.run) continue;
      const Run run = encoding.decode(*answer.run, model);
      if (is_lasso_of(model, closed, run)) return without_idle_steps(model, closed, run);
    }
  }
  return std::nullopt;
}

}  // namespace parley::first_order
