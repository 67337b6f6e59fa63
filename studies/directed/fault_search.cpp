#include "studies/directed/fault_search.hpp"

#include <array>
#include <string>
#include <z3++.h>

#include "studies/directed/interruption.hpp"
#include "studies/directed/model/closed_sets.hpp"

namespace parley::directed {
namespace {

constexpr std::uint64_t kMostCost = 2'000'000;  // pairs of fault sets, each some bytes

// A set of nodes as Boolean variables, or the empty set.
class NodeTerms {
 public:
  NodeTerms(z3::context& z3, const char* name, std::uint32_t n, bool may_have_nodes) : terms_(z3) {
    for (Node v = 0; v < n; ++v)
      terms_.push_back(may_have_nodes ? z3.bool_const((name + std::to_string(v)).c_str()) : z3.bool_val(false));
  }
  z3::expr operator[](Node v) const { return terms_[static_cast<int>(v)]; }
  const z3::expr_vector& all() const { return terms_; }
  Nodes in(const z3::model& model) const {
    Nodes found = 0;
    for (Node v = 0; v < terms_.size(); ++v) found |= model.eval((*this)[v], true).is_true() ? only(v) : 0;
    return found;
  }

 private:
  z3::expr_vector terms_;
};

class FaultSearch {
 public:
  FaultSearch(Condition condition, const Digraph& graph, std::uint32_t f, const StudyConditions& conditions)
      : graph_(graph), shape_(shape_of(condition, f)), conditions_(conditions), solver_(z3_, "QF_FD") {
    for (const NodeTerms* faults : {&shared_, &of_u_, &of_v_}) solver_.add(z3::atmost(faults->all(), f));
    require_closed(heard_by_u_, of_u_);
    require_closed(heard_by_v_, of_v_);
    z3::expr_vector common(z3_);
    for (Node v = 0; v < graph.size(); ++v) common.push_back(heard_by_u_[v] && heard_by_v_[v]);
    solver_.add(z3::atmost(common, shape_.least_common - 1));
    exclude_crowded_pairs(shape_.shared + 2 * shape_.apart);
    put_u_first();
  }

  // Each answer asks for a smaller one, so that only the last question has no answer: that is the dear one.
  Weakness operator()() {
    const Interruption interruption(z3_, conditions_);
    Weakness found = {};
    try {
      for (z3::check_result answer = solver_.check(); answer != z3::unknown; answer = solver_.check()) {
        found.is_known = answer == z3::unsat;
        if (found.is_known) return found;
        found.violation = violation_in(solver_.get_model());
        const std::uint32_t faults = size_of(found.violation->shared_faults) + size_of(found.violation->u_faults) +
                                     size_of(found.violation->v_faults);
        found.is_known = faults == 0;
        if (found.is_known) return found;
        require_fewer_than(faults);
      }
    } catch (const z3::exception&) {  // interrupted
    }
    return {};
  }

 private:
  void require_closed(const NodeTerms& heard, const NodeTerms& faults) {
    solver_.add(z3::mk_or(heard.all()));
    for (Node v = 0; v < graph_.size(); ++v) {
      solver_.add(!heard[v] || (!shared_[v] && !faults[v]));
      for_each_node(graph_.into(only(v)),
                    [&](Node from) { solver_.add(!heard[v] || heard[from] || shared_[from] || faults[from]); });
    }
  }

  // Implied, but a pigeonhole that takes a solver for ever on dense graphs: whom both u and v hear directly is common
  // or faulty, so u and v are not on their sides if these are too many.
  void exclude_crowded_pairs(std::uint32_t faults) {
    const std::uint32_t most = shape_.least_common - 1 + faults;
    for (Node u = 0; u < graph_.size(); ++u)
      for (Node v = 0; v < graph_.size(); ++v) {
        const Nodes both = (graph_.into(only(u)) | only(u)) & (graph_.into(only(v)) | only(v));
        if (size_of(both) > most) solver_.add(!heard_by_u_[u] || !heard_by_v_[v]);
      }
  }

  // The two sides may change places, so the first node that only one of them has is u's.
  void put_u_first() {
    z3::expr_vector before(z3_);
    before.push_back(z3_.bool_val(false));
    for (Node v = 0; v < graph_.size(); ++v) {
      solver_.add(!heard_by_v_[v] || heard_by_u_[v] || z3::mk_or(before));
      before.push_back(heard_by_u_[v] && !heard_by_v_[v]);
    }
  }

  void require_fewer_than(std::uint32_t faults) {
    z3::expr_vector all(z3_);
    for (const NodeTerms* set : {&shared_, &of_u_, &of_v_})
      for (Node v = 0; v < graph_.size(); ++v) all.push_back((*set)[v]);
    solver_.add(z3::atmost(all, faults - 1));
    exclude_crowded_pairs(faults - 1);
  }

  Violation violation_in(const z3::model& model) const {
    Violation found{shared_.in(model), of_u_.in(model), of_v_.in(model)};
    found.u = lowest(heard_by_u_.in(model));
    found.v = lowest(heard_by_v_.in(model));
    found.common = reach(graph_, found.u, found.shared_faults | found.u_faults) &
                   reach(graph_, found.v, found.shared_faults | found.v_faults);
    return found;
  }

  const Digraph& graph_;
  Shape shape_;
  const StudyConditions& conditions_;
  z3::context z3_;
  z3::solver solver_;  // for finite domains: counts nodes without arithmetic
  NodeTerms shared_{z3_, "F", graph_.size(), shape_.shared > 0};
  NodeTerms of_u_{z3_, "Fu", graph_.size(), shape_.apart > 0};
  NodeTerms of_v_{z3_, "Fv", graph_.size(), shape_.apart > 0};
  NodeTerms heard_by_u_{z3_, "U", graph_.size(), true};
  NodeTerms heard_by_v_{z3_, "V", graph_.size(), true};
};

}  // namespace

bool is_enumerable(std::uint32_t n, std::uint32_t f) {
  return Checker::cost(n, f) <= kMostCost;
}

Weakness find_faults(Condition condition, const Digraph& graph, std::uint32_t f, const StudyConditions& conditions) {
  if (conditions.is_stopped()) return {};
  return FaultSearch(condition, graph, f, conditions)();
}

Weakness find_weakness(Condition condition, const Digraph& graph, std::uint32_t f, const StudyConditions& conditions) {
  if (!is_enumerable(graph.size(), f)) return find_faults(condition, graph, f, conditions);
  return {true, Checker(graph.size(), f).smallest_violation(condition, graph)};
}

std::optional<ConditionSet> find_satisfied(const Digraph& graph, std::uint32_t f, const StudyConditions& conditions) {
  if (is_enumerable(graph.size(), f)) return Checker(graph.size(), f).satisfied(graph);
  ConditionSet found = {};
  for (const Condition condition : kConditions) {
    const Weakness weakness = find_faults(condition, graph, f, conditions);
    if (!weakness.is_known) return std::nullopt;
    if (!weakness.violation) found.insert(condition);
  }
  return found;
}

}  // namespace parley::directed
