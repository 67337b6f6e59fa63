#include "models/first_order/lasso.hpp"

#include <algorithm>

#include "models/first_order/evaluator.hpp"

namespace parley::first_order {
namespace {

class LassoEvaluator {
 public:
  LassoEvaluator(const Model& model, const Run& run) : model_(model), run_(run), evaluator_(model, run.universe) {}

  Value at(const Term& term, std::size_t state) {
    constexpr std::size_t kMostVisits = 10'000'000;
    if (++visits_ > kMostVisits) return kUndefined;
    if (!any_node(term, [](const Node& node) { return node.op >= Op::kEventually; }))
      return evaluator_.evaluate(term, run_.states[state]);
    if (!term->bound.empty()) return quantified(*term, 0, state);
    if (term->op == Op::kEventually)
      return seek(1, std::min(state, run_.loop.value_or(0)), run_.steps.size(),
                  [&](std::size_t later) { return at(term->operands[0], later); });
    std::vector<Value> values;
    Node plain{.op = term->op, .id = term->id};
    for (const Term& operand : term->operands)
      plain.operands.push_back(make_term({.op = Op::kInteger, .value = values.emplace_back(at(operand, state))}));
    if (term->op != Op::kTaken) return evaluator_.evaluate(make_term(std::move(plain)), run_.states[state]);
    if (std::ranges::count(values, kUndefined) > 0) return kUndefined;
    return run_.steps[state].transition == term->id && run_.steps[state].arguments == values ? 1 : 0;
  }

 private:
  // A disjunction if `decisive` is 1, a conjunction if it is 0.
  static Value seek(Value decisive, std::size_t from, std::size_t end, const std::function<Value(std::size_t)>& part) {
    for (std::size_t i = from; i < end; ++i)
      if (const Value value = part(i); value != 1 - decisive) return value;
    return 1 - decisive;
  }

  Value quantified(const Node& node, std::size_t bound, std::size_t state) {
    if (bound == node.bound.size()) return at(node.operands[0], state);
    const SortId sort = model_.variables[node.bound[bound]].sort;
    if (sort == kIntSort) return kUndefined;
    const Value result = seek(node.op == Op::kExists ? 1 : 0, 0, run_.universe[sort], [&](std::size_t element) {
      evaluator_.bind(node.bound[bound], static_cast<Value>(element));
      return quantified(node, bound + 1, state);
    });
    evaluator_.bind(node.bound[bound], kUndefined);
    return result;
  }

  const Model& model_;
  const Run& run_;
  Evaluator evaluator_;
  std::size_t visits_ = 0;
};

}  // namespace

bool is_lasso_of(const Model& model, const Term& formula, const Run& run) {
  return run.loop && *run.loop < run.steps.size() &&
         replay(model, violation_of(model, make_boolean(false), run.steps.size()), run) == 1 &&
         run.states[*run.loop] == run.states.back() && LassoEvaluator(model, run).at(formula, 0) == 1;
}

}  // namespace parley::first_order
