#include "checker/inductive/walker.hpp"

#include <algorithm>
#include <utility>

#include "checker/inductive/rewriting.hpp"

namespace parley::first_order {
namespace {

constexpr std::size_t kSweeps = 24;  // in each, a lane may take every transition once
constexpr std::size_t kSimulatedSteps = 40;
constexpr std::size_t kWorkPerSimulatedState = 1000;
constexpr std::size_t kMaxMutations = 32;  // of one symbol in an initial state
constexpr std::size_t kMaxChoices = 2000;  // tuples of arguments for one step

// Reads a formula over one state as assignments to the symbols that `assigned` selects.
std::vector<Assignment> solve_for(const Term& formula, const std::function<bool(SymbolId)>& assigned) {
  const Term primed = rewrite(formula, [&](const Term& term) -> Term {
    if (term->op != Op::kApply || !assigned(term->id)) return nullptr;
    return make_term({.op = Op::kApply, .id = term->id, .next = true, .operands = term->operands});
  });
  return assignments_of({.name = {}, .body = primed});
}

}  // namespace

// Between steps, next_ equals now_.
class Walker::Walk {
 public:
  Walk(Walker& walker, const Universe& universe, const State& origin)
      : walker_(walker),
        model_(walker.model_),
        rng_(walker.rng_),
        universe_(universe),
        origin_(pack(model_, universe, {origin})),
        now_(origin_),
        next_(origin_),
        step_(model_, universe, now_, next_),
        after_(model_, universe, next_, next_) {}

  // Moves to initial states, which differ at random from the origin in the lanes `varied`.
  void restart(const Lanes& varied) {
    for (const Assignment& assignment : walker_.initial_assignments_) assign(after_, assignment, used_);
    for (SymbolId id = 0; id < next_.size(); ++id) vary(id, varied);
    used_ = after_.holds(*make_term(Op::kAnd, walker_.initial_), derive(used_));
    now_ = next_;
  }

  // The lanes `steered` seldom add an entry to a relation that the origin lacks.
  std::vector<Batch> run(const Lanes& steered) {
    // Rates differ between lanes, so that some runs starve transitions that are always enabled.
    std::vector<Lanes> eager(walker_.actions_.size());
    for (Lanes& lanes : eager) lanes = ~random(2);
    std::vector<Batch> batches;
    while (batches.size() < kSweeps && used_ && !step_.exhausted() && !after_.exhausted()) {
      batches.push_back({universe_, now_, used_});
      for (std::size_t i = 0; i < eager.size(); ++i)
        advance(i, used_ & ((eager[i] & ~random(2)) | random(3)), steered & ~random(4));
    }
    walker_.work_ += step_.work() + after_.work();
    return batches;
  }

  // Each lane with probability 2^-halvings.
  Lanes random(std::size_t halvings) {
    Lanes lanes = ~Lanes{};
    for (std::uint64_t& word : lanes.w)
      for (std::size_t i = 0; i < halvings; ++i) word &= rng_.next();
    return lanes;
  }

 private:
  struct Choice {
    std::size_t arguments;  // offset in tuples_
    Lanes enabled;
  };

  // Changes a random entry in each of the lanes.
  void mutate(SymbolId id, const Lanes& where) {
    const std::size_t columns = columns_per_entry(universe_, model_.symbols[id]);
    LaneTable& table = next_[id];
    for (Lanes left = where; left;) {
      const Lanes lanes = left & random(2);
      const std::size_t chosen = rng_.below(table.size());
      const Lanes value = model_.symbols[id].range == kBoolSort ? ~table[chosen] : lanes;
      for (std::size_t k = 0; k < columns; ++k) table[chosen - chosen % columns + k] &= ~lanes;
      table[chosen] |= value & lanes;
      left &= ~lanes;
    }
  }

  void vary(SymbolId id, const Lanes& where) {
    std::vector<Term> constraints = walker_.initial_;
    std::erase_if(constraints, [&](const Term& formula) { return !mentions_symbol(formula, id); });
    const Term constraint = make_term(Op::kAnd, constraints);
    const Lanes dense = random(1);  // in the second half these only gain entries
    const std::size_t mutations = std::min(kMaxMutations, 2 * next_[id].size());
    for (std::size_t i = 0; i < mutations; ++i) {
      const LaneTable before = next_[id];
      const Lanes tried = where & ~random(2);
      mutate(id, tried);
      if (i > 0) mutate(id, tried & random(1));  // it takes two changes to move the value of a functional relation
      Lanes kept = after_.holds(*constraint, tried);
      const bool rigid = !kept;
      for (std::size_t k = 0; model_.symbols[id].range == kBoolSort && 2 * i >= mutations && k < before.size(); ++k)
        kept &= ~(dense & before[k] & ~next_[id][k]);
      for (std::size_t k = 0; k < before.size(); ++k) next_[id][k].blend(before[k], ~kept);
      if (rigid) return;
    }
  }

  void assign(LaneEvaluator& evaluator, const Assignment& assignment, const Lanes& where, std::size_t argument = 0,
              std::size_t entry = 0) {
    const Symbol& symbol = model_.symbols[assignment.target->id];
    if (argument == symbol.domain.size()) {
      const Lanes lanes = evaluator.holds(*assignment.condition, where);
      const std::size_t columns = columns_per_entry(universe_, symbol);
      for (std::size_t k = 0; k < columns && lanes; ++k)
        next_[assignment.target->id][entry * columns + k].blend(
            evaluator.equals(*assignment.value, symbol.range == kBoolSort ? 1 : k, lanes), lanes);
      return;
    }
    const Node& operand = *assignment.target->operands[argument];
    const std::size_t elements = universe_[symbol.domain[argument]];
    for (std::size_t value = 0; value < elements; ++value) {
      if (assignment.binds[argument]) evaluator.bind(operand.id, value);
      if (const Lanes lanes = evaluator.equals(operand, value, where))
        assign(evaluator, assignment, lanes, argument + 1, entry * elements + value);
    }
  }

  // Updates the derived relations; returns where their constraints then hold.
  Lanes derive(Lanes where) {
    for (const Assignment& assignment : walker_.derivations_) assign(after_, assignment, where);
    for (const Term& constraint : model_.derived) where = after_.holds(*constraint, where);
    return where;
  }

  void list_choices(std::size_t transition, std::vector<std::size_t>& arguments, Lanes where) {
    for (const Term& guard : walker_.actions_[transition].guards[arguments.size()])
      if (where) where = step_.holds(*guard, where);
    if (!where || choices_.size() == kMaxChoices || step_.exhausted()) return;
    const std::vector<VariableId>& parameters = model_.transitions[transition].parameters;
    if (arguments.size() == parameters.size()) {
      choices_.push_back({tuples_.size(), where});
      std::swap(choices_.back(), choices_[rng_.below(choices_.size())]);
      tuples_.insert(tuples_.end(), arguments.begin(), arguments.end());
      return;
    }
    const VariableId parameter = parameters[arguments.size()];
    const std::size_t elements = universe_[model_.variables[parameter].sort];
    for (std::size_t i = 0, first = rng_.below(elements); i < elements; ++i) {
      step_.bind(parameter, arguments.emplace_back((first + i) % elements));
      list_choices(transition, arguments, where);
      arguments.pop_back();
    }
  }

  // Binds the parameters to random values that satisfy the guards; returns where there are any.
  Lanes choose_arguments(std::size_t transition, const Lanes& where) {
    choices_.clear();
    tuples_.clear();
    std::vector<std::size_t> tuple;
    list_choices(transition, tuple, where);
    const std::vector<VariableId>& parameters = model_.transitions[transition].parameters;
    arguments_.resize(parameters.size());
    for (std::size_t i = 0; i < parameters.size(); ++i) {
      arguments_[i].assign(universe_[model_.variables[parameters[i]].sort], {});
      step_.bind(parameters[i], arguments_[i]);
    }
    Lanes served;
    for (const std::size_t halvings : {3U, 2U, 1U, 0U}) {
      for (const Choice& choice : choices_) {
        Lanes lanes = choice.enabled & ~served;
        if (!lanes) continue;
        lanes &= random(halvings);
        served |= lanes;
        for (std::size_t i = 0; i < parameters.size(); ++i) arguments_[i][tuples_[choice.arguments + i]] |= lanes;
      }
    }
    return served;
  }

  void advance(std::size_t transition, const Lanes& where, const Lanes& steered) {
    const Lanes enabled = choose_arguments(transition, where);
    if (!enabled) return;
    const std::vector<bool>& modifies = model_.transitions[transition].modifies;
    for (SymbolId id = 0; id < next_.size(); ++id)
      if (modifies[id]) mutate(id, enabled & random(1));  // lasts only in entries that the transition leaves open
    for (const Assignment& assignment : walker_.actions_[transition].assignments) assign(step_, assignment, enabled);
    Lanes taken = step_.holds(*walker_.actions_[transition].effect, derive(enabled));
    if (taken ^ enabled) walker_.missed_steps_ = true;
    for (SymbolId id = 0; id < next_.size(); ++id) {
      const Symbol& symbol = model_.symbols[id];
      if (!modifies[id] || symbol.range != kBoolSort || symbol.mutability != Mutability::kMutable) continue;
      for (std::size_t k = 0; k < next_[id].size(); ++k)
        taken &= ~(steered & next_[id][k] & ~now_[id][k] & ~origin_[id][k]);
    }
    for (SymbolId id = 0; id < next_.size(); ++id)
      for (std::size_t k = 0; modifies[id] && k < next_[id].size(); ++k) now_[id][k].blend(next_[id][k], taken);
    next_ = now_;
  }

  Walker& walker_;
  const Model& model_;
  Rng& rng_;
  const Universe& universe_;
  LaneState origin_;
  LaneState now_;
  LaneState next_;
  LaneEvaluator step_;
  LaneEvaluator after_;  // reads next_ alone
  Lanes used_ = ~Lanes{};
  std::vector<Choice> choices_;
  std::vector<std::size_t> tuples_;
  std::vector<LaneTable> arguments_;
};

Walker::Walker(const Model& model, std::uint64_t seed) : model_(model), rng_(seed), simulator_(model, seed) {
  std::vector<Term> formulas = model.axioms;
  formulas.insert(formulas.end(), model.initial.begin(), model.initial.end());
  initial_ = conjuncts(make_term(Op::kAnd, formulas));
  initial_assignments_ = solve_for(make_term(Op::kAnd, model.initial),
                                   [&](SymbolId id) { return model.symbols[id].mutability == Mutability::kMutable; });
  for (SymbolId id = 0, derived = 0; id < model.symbols.size(); ++id) {
    integers_ |= model.symbols[id].range == kIntSort;
    if (model.symbols[id].mutability != Mutability::kDerived) continue;
    const Term& constraint = formulas.emplace_back(model.derived[derived++]);
    for (const Assignment& assignment : solve_for(constraint, [&](SymbolId other) { return other == id; }))
      derivations_.push_back(assignment);
  }
  for (std::size_t i = 0; i < model.declared_transitions(); ++i) {
    const Transition& transition = model.transitions[i];
    Action action{std::vector<std::vector<Term>>(transition.parameters.size() + 1), assignments_of(transition)};
    std::vector<Term> effects;
    for (const Term& part : conjuncts(formulas.emplace_back(transition.body))) {
      std::size_t needed = transition.parameters.size();
      while (needed > 0 && !mentions_variable(part, transition.parameters[needed - 1])) --needed;
      (part->reads_next ? effects : action.guards[needed]).push_back(part);
    }
    action.effect = make_term(Op::kAnd, effects);
    actions_.push_back(std::move(action));
  }
  for (const Invariant& invariant : model.invariants) formulas.push_back(invariant.formula);
  for (const Variable& variable : model.variables) integers_ |= variable.sort == kIntSort;
  integers_ |= uses_integers(model, make_term(Op::kAnd, formulas));
}

Batch Walker::batch_of(const Universe& universe, const std::vector<State>& states) const {
  return {universe, pack(model_, universe, states), ~Lanes{}, integers_ ? states : std::vector<State>{}};
}

void Walker::simulate(Run run, std::vector<Batch>& batches) {
  if (!batches.empty() && !missed_steps_) return;
  simulator_.extend(run, kSimulatedSteps);
  work_ += kWorkPerSimulatedState * run.states.size();
  batches.push_back(batch_of(run.universe, run.states));
}

std::vector<Batch> Walker::anywhere(std::size_t max_elements) {
  const Run run = simulator_.start(max_elements);
  std::vector<Batch> batches;
  if (run.states.empty()) return batches;
  if (!integers_) {
    Walk walk(*this, run.universe, run.states[0]);
    walk.restart(~Lanes{});
    batches = walk.run({});
  }
  simulate(run, batches);
  return batches;
}

std::vector<Batch> Walker::towards(const Universe& universe, const State& target) {
  if (integers_) return {};
  Walk walk(*this, universe, target);
  walk.restart(walk.random(2));
  return walk.run(walk.random(1));
}

std::vector<Batch> Walker::onwards(const Universe& universe, const State& state) {
  std::vector<Batch> batches;
  if (!integers_) batches = Walk(*this, universe, state).run({});
  simulate({universe, {state}}, batches);
  return batches;
}

}  // namespace parley::first_order
