#include "models/first_order/simulator.hpp"

#include <algorithm>
#include <utility>

namespace parley::first_order {
namespace {

constexpr std::size_t kSearchBudget = 1'000'000;  // terms evaluated for one state
constexpr std::size_t kMaxOpenEntries = 4096;     // bounds the recursion
constexpr std::size_t kSampledIntegers = 8;

std::size_t choices_in(const Universe& universe, SortId sort) {
  return sort == kIntSort ? kSampledIntegers : universe[sort];
}

Term in_next_state(const Term& term) {
  Node node{term->op, term->value, term->id, term->op == Op::kApply, term->bound};
  for (const Term& operand : term->operands) node.operands.push_back(in_next_state(operand));
  return make_term(std::move(node));
}

void append_in_next_state(const std::vector<Term>& formulas, std::vector<Term>& constraints) {
  for (const Term& formula : formulas)
    for (const Term& part : conjuncts(formula)) constraints.push_back(in_next_state(part));
}

}  // namespace

struct Simulator::Search {
  const Universe& universe;
  Evaluator evaluator;
  const State& before;
  State after = {};
  std::vector<std::pair<SymbolId, std::size_t>> open = {};
  std::vector<Term> watched = {};  // by symbol with open entries: the constraints that mention it
};

Simulator::Simulator(const Model& model, std::uint64_t seed) : model_(model), rng_(seed) {
  for (const auto* formulas : {&model.axioms, &model.initial, &model.derived})
    append_in_next_state(*formulas, initial_);
  for (const Transition& transition : model.transitions) {
    std::vector<Term> guards;
    std::vector<Term>& effects = constraints_.emplace_back();
    for (const Term& part : conjuncts(transition.body)) (part->reads_next ? effects : guards).push_back(part);
    append_in_next_state(model.derived, effects);
    guards_.push_back(make_term(Op::kAnd, guards));
    assignments_.push_back(assignments_of(transition));
  }
}

Run Simulator::start(std::size_t max_elements) {
  Run run{uniform_universe(model_, 1)};
  for (SortId sort = kFirstDeclaredSort; sort < run.universe.size(); ++sort)
    run.universe[sort] += std::max(rng_.below(max_elements), rng_.below(max_elements));
  State blank;
  for (const Symbol& symbol : model_.symbols) {
    const std::size_t size = table_size(run.universe, symbol.domain);
    if (size > kMaxOpenEntries) return run;
    blank.emplace_back(size, kUndefined);
  }
  Search search{run.universe, Evaluator(model_, run.universe, kSearchBudget), blank, blank};
  for (const Assignment& assignment : assignments_of({.name = {}, .body = make_term(Op::kAnd, initial_)}))
    assign(search, assignment);
  if (complete(search, initial_)) run.states.push_back(std::move(search.after));
  return run;
}

void Simulator::extend(Run& run, std::size_t steps) {
  // Weights differ between runs, so that some runs starve transitions that are always enabled.
  std::vector<std::size_t> weighted;
  for (std::size_t transition = 0; transition < model_.declared_transitions(); ++transition)
    weighted.insert(weighted.end(), std::size_t{1} << rng_.below(4), transition);
  for (std::size_t i = 0; i < steps && !run.states.empty(); ++i) {
    for (std::vector<std::size_t> untried = weighted;;) {
      if (untried.empty()) return;
      const std::size_t transition = untried[rng_.below(untried.size())];
      if (advance(run, transition)) break;
      std::erase(untried, transition);
    }
  }
}

bool Simulator::advance(Run& run, std::size_t transition) {
  Search search{run.universe, Evaluator(model_, run.universe, kSearchBudget), run.states.back()};
  Step step{transition, std::vector<Value>(model_.transitions[transition].parameters.size())};
  if (!choose_arguments(search, step, 0)) return false;
  run.states.push_back(std::move(search.after));
  run.steps.push_back(std::move(step));
  return true;
}

bool Simulator::choose_arguments(Search& search, Step& step, std::size_t known) {
  const Transition& transition = model_.transitions[step.transition];
  const Value enabled = search.evaluator.evaluate(guards_[step.transition], search.before);
  if (enabled == 0 || search.evaluator.exhausted()) return false;
  if (known == step.arguments.size()) {
    search.after = search.before;
    for (SymbolId symbol = 0; symbol < search.after.size(); ++symbol)
      if (transition.modifies[symbol]) std::ranges::fill(search.after[symbol], kUndefined);
    for (const Assignment& assignment : assignments_[step.transition]) assign(search, assignment);
    return enabled == 1 && search.after != search.before && complete(search, constraints_[step.transition]) &&
           search.after != search.before;
  }
  const VariableId parameter = transition.parameters[known];
  const std::size_t choices = choices_in(search.universe, model_.variables[parameter].sort);
  for (std::size_t i = 0, first = rng_.below(choices); i < choices; ++i) {
    step.arguments[known] = static_cast<Value>((first + i) % choices);
    search.evaluator.bind(parameter, step.arguments[known]);
    if (choose_arguments(search, step, known + 1)) return true;
  }
  search.evaluator.bind(parameter, kUndefined);
  return false;
}

void Simulator::assign(Search& search, const Assignment& assignment) const {
  Evaluator& evaluator = search.evaluator;
  const std::vector<Term>& arguments = assignment.target->operands;
  Table& table = search.after[assignment.target->id];
  for (std::size_t index = 0; index < table.size(); ++index) {
    if (table[index] != kUndefined) continue;
    const std::vector<Value> tuple = tuple_at(search.universe, model_.symbols[assignment.target->id].domain, index);
    for (std::size_t i = 0; i < tuple.size(); ++i)
      if (assignment.binds[i]) evaluator.bind(arguments[i]->id, tuple[i]);
    bool applies = evaluator.evaluate(assignment.condition, search.before) == 1;
    for (std::size_t i = 0; i < tuple.size() && applies; ++i)
      applies = assignment.binds[i] || evaluator.evaluate(arguments[i], search.before) == tuple[i];
    if (applies) table[index] = evaluator.evaluate(assignment.value, search.before);
  }
  for (std::size_t i = 0; i < arguments.size(); ++i)
    if (assignment.binds[i]) evaluator.bind(arguments[i]->id, kUndefined);
}

// Chooses the open entries of the next state by backtracking.
bool Simulator::complete(Search& search, const std::vector<Term>& constraints) {
  search.open.clear();
  search.watched.resize(model_.symbols.size());
  for (SymbolId symbol = 0; symbol < search.after.size(); ++symbol) {
    for (std::size_t index = 0; index < search.after[symbol].size(); ++index)
      if (search.after[symbol][index] == kUndefined) search.open.emplace_back(symbol, index);
    if (search.open.empty() || search.open.back().first != symbol || search.watched[symbol]) continue;
    std::vector<Term> watched;
    for (const Term& constraint : constraints)
      if (any_node(constraint, [&](const Node& node) { return node.next && node.id == symbol; }))
        watched.push_back(constraint);
    search.watched[symbol] = make_term(Op::kAnd, watched);
  }
  return search.open.size() <= kMaxOpenEntries && fill(search, 0) &&
         search.evaluator.evaluate(make_term(Op::kAnd, constraints), search.before, search.after) == 1;
}

bool Simulator::fill(Search& search, std::size_t filled) {
  if (filled == search.open.size()) return true;
  const auto [symbol, index] = search.open[filled];
  const std::size_t choices = choices_in(search.universe, model_.symbols[symbol].range);
  for (std::size_t i = 0, first = rng_.below(choices); i < choices && !search.evaluator.exhausted(); ++i) {
    search.after[symbol][index] = static_cast<Value>((first + i) % choices);
    if (search.evaluator.evaluate(search.watched[symbol], search.before, search.after) != 0 && fill(search, filled + 1))
      return true;
  }
  search.after[symbol][index] = kUndefined;
  return false;
}

}  // namespace parley::first_order
