#include "checker/smt/synthesis/generalize.hpp"

#include <algorithm>

#include "checker/smt/synthesis/sketch_evaluator.hpp"

namespace parley {
namespace {

class Generalizer {
 public:
  Generalizer(z3::context& context, const Sketch& sketch, const SymbolicConfiguration& unknowns,
              const Refutation& refutation)
      : context_(context),
        sketch_(sketch),
        unknowns_(unknowns),
        refutation_(refutation),
        path_{refutation.run.initial} {}

  z3::expr run() {
    for (const std::size_t update : sketch_.updates) evaluator(path_.front()).pin(update);
    for (const std::size_t assumption : sketch_.assumptions) conditions_.push_back(at(assumption, path_.front()));
    for (const std::size_t init : sketch_.inits) conditions_.push_back(at(init, path_.front()));
    follow(refutation_.run.steps);
    loop_start_ = path_.size() - 1;
    follow(refutation_.run.loop);
    const std::size_t specification = sketch_.specifications[refutation_.specification];
    const z3::expr on_lasso = along(specification, false, true).front();
    conditions_.push_back(refutation_.run.loop.empty()
                              ? along(specification, false, false).front() || (on_lasso && is_deadlocked())
                              : on_lasso);
    for (const std::size_t i : pinned_)
      conditions_.push_back(unknowns_.parameters[i] == context_.int_val(refutation_.candidate[i]));
    return all_of(context_, conditions_).simplify();
  }

 private:
  SketchEvaluator evaluator(const Configuration& configuration) {
    return {sketch_, configuration, refutation_.candidate, pinned_};
  }

  z3::expr at(std::size_t node, const Configuration& configuration) {
    return integer_term_of(context_, evaluator(configuration).condition(node), unknowns_);
  }

  void follow(const std::vector<AcceleratedStep>& steps) {
    for (const AcceleratedStep& step : steps)
      for (std::int64_t i = 0; i < step.count; ++i) {
        conditions_.push_back(at(sketch_.guards[step.rule], path_.back()));
        path_.push_back(path_.back());
        fire(refutation_.automaton.rules[step.rule], path_.back());
      }
  }

  z3::expr is_deadlocked() {
    std::vector<z3::expr> disabled;
    for (std::size_t i = 0; i < sketch_.guards.size(); ++i) {
      Rule unguarded = refutation_.automaton.rules[i];
      unguarded.guard = truth(true);
      if (is_enabled(unguarded, path_.back())) disabled.push_back(!at(sketch_.guards[i], path_.back()));
    }
    return all_of(context_, disabled);
  }

  // By position: the formula has the truth value `wanted`, on the lasso or else on every continuation of the path.
  std::vector<z3::expr> along(std::size_t position, bool wanted, bool lasso) {
    const SketchNode& node = sketch_.nodes[position];
    std::vector<z3::expr> values;
    if (!node.is_temporal) {
      for (const Configuration& here : path_) values.push_back(wanted ? at(position, here) : !at(position, here));
      return values;
    }
    if (node.op == "!") return along(node.operands[0], !wanted, lasso);
    const bool needs_all = (node.op == "&&" || node.op == "[]") == wanted;
    const auto join = [&](const z3::expr& a, const z3::expr& b) { return needs_all ? a && b : a || b; };
    const std::vector<z3::expr> first = along(node.operands[0], wanted != (node.op == "->"), lasso);
    if (node.operands.size() == 2) {
      const std::vector<z3::expr> second = along(node.operands[1], wanted, lasso);
      for (std::size_t i = 0; i < first.size(); ++i) values.push_back(join(first[i], second[i]));
      return values;
    }
    const std::vector<z3::expr> loop(first.begin() + static_cast<std::ptrdiff_t>(loop_start_), first.end());
    const z3::expr on_loop = needs_all ? all_of(context_, loop) : any_of(context_, loop);
    values.push_back(lasso ? on_loop : context_.bool_val(false));
    for (std::size_t i = first.size(); i-- > 0;) values.push_back(join(first[i], values.back()));
    return {values.rbegin(), values.rend() - 1};
  }

  z3::context& context_;
  const Sketch& sketch_;
  const SymbolicConfiguration& unknowns_;
  const Refutation& refutation_;
  std::vector<Configuration> path_;
  std::size_t loop_start_ = 0;
  std::vector<z3::expr> conditions_;
  std::set<std::size_t> pinned_;
};

}  // namespace

z3::expr generalize(z3::context& context, const Sketch& sketch, const SymbolicConfiguration& unknowns,
                    const Refutation& refutation) {
  return Generalizer(context, sketch, unknowns, refutation).run();
}

}  // namespace parley
