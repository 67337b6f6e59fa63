#include "models/first_order/fragment.hpp"

#include <algorithm>

namespace parley::first_order {
namespace {

class SortGraph {
 public:
  explicit SortGraph(const Model& model)
      : model_(model), edges_(model.sorts.size()), finished_(model.sorts.size(), false) {}

  // `positive` and `negative` are the polarities in which the term occurs.
  void add(const Term& term, bool positive = true, bool negative = false) {
    if (term->op == Op::kNot) return add(term->operands[0], negative, positive);
    if (!term->bound.empty()) return add_quantifier(term, positive, negative);
    if (term->op == Op::kApply)
      for (const SortId sort : model_.symbols[term->id].domain) add_edge(sort, model_.symbols[term->id].range);
    if (term->op == Op::kMultiply && term->operands[0]->op != Op::kInteger && term->operands[1]->op != Op::kInteger)
      arithmetic_ = "nonlinear arithmetic";
    for (std::size_t i = 0; i < term->operands.size(); ++i) {
      const bool monotone = term->op == Op::kAnd || term->op == Op::kOr || (term->op == Op::kIf && i > 0);
      add(term->operands[i], positive || !monotone, negative || !monotone);
    }
  }

  std::string obstacle() {
    for (SortId sort = kFirstDeclaredSort; sort < edges_.size(); ++sort) {
      if (!find_cycle(sort)) continue;
      std::string text = "sort cycle ";
      for (const SortId member : path_) text += model_.sorts[member] + " -> ";
      return text + model_.sorts[path_[0]];
    }
    return arithmetic_;
  }

 private:
  void add_edge(SortId from, SortId to) {
    if (to >= kFirstDeclaredSort && std::ranges::count(edges_[from], to) == 0) edges_[from].push_back(to);
  }

  void add_quantifier(const Term& term, bool positive, bool negative) {
    const bool universal = term->op == Op::kForall ? positive : negative;
    const bool existential = term->op == Op::kExists ? positive : negative;
    for (const VariableId inner : term->bound) {
      const SortId sort = model_.variables[inner].sort;
      if (universal && sort == kIntSort) arithmetic_ = "a quantifier over the integers";
      for (const VariableId outer : universal_)
        if (existential && mentions_variable(term, outer)) add_edge(model_.variables[outer].sort, sort);
    }
    const std::size_t outside = universal_.size();
    if (universal) universal_.insert(universal_.end(), term->bound.begin(), term->bound.end());
    add(term->operands[0], positive, negative);
    universal_.resize(outside);
  }

  // Leaves the cycle in path_.
  bool find_cycle(SortId sort) {
    if (finished_[sort]) return false;
    if (const auto start = std::ranges::find(path_, sort); start != path_.end()) {
      path_.erase(path_.begin(), start);
      return true;
    }
    path_.push_back(sort);
    for (const SortId successor : edges_[sort])
      if (find_cycle(successor)) return true;
    path_.pop_back();
    finished_[sort] = true;
    return false;
  }

  const Model& model_;
  std::vector<std::vector<SortId>> edges_;
  std::vector<bool> finished_;
  std::vector<VariableId> universal_;
  std::vector<SortId> path_;
  std::string arithmetic_;
};

}  // namespace

std::string outside_fragment(const Model& model, const Scenario& scenario) {
  SortGraph graph(model);
  for (const Term& formula : model.axioms) graph.add(formula);
  for (const Term& formula : model.derived) graph.add(formula);
  if (scenario.from_initial)
    for (const Term& formula : model.initial) graph.add(formula);
  for (const std::vector<Call>& step : scenario.steps)
    for (const Call& call : step) graph.add(model.transitions[call.transition].body);
  for (const Fact& fact : scenario.facts) graph.add(fact.formula);
  return graph.obstacle();
}

}  // namespace parley::first_order
