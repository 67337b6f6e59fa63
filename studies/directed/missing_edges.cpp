#include "studies/directed/missing_edges.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>
#include <z3++.h>

#include "studies/directed/fault_search.hpp"
#include "studies/directed/interruption.hpp"

namespace parley::directed {
namespace {

// What breaks the condition in graph after graph, by sets where there are not too many.
class Breaks {
 public:
  Breaks(Condition condition, std::uint32_t n, std::uint32_t f, const MissingEdgesLimits& limits,
         const StudyConditions& conditions)
      : condition_(condition), f_(f), graphs_left_(limits.graphs), conditions_(conditions) {
    if (n <= std::min(limits.most_set_nodes, kMostClosedNodes)) sets_.emplace(shape_of(condition, f), n, limits.pairs);
  }

  ClosedSets::Answer in(const Digraph& graph) {
    if (sets_) return sets_->find(graph, conditions_);
    if (graphs_left_ == 0) return {};
    --graphs_left_;
    const Weakness weakness = find_faults(condition_, graph, f_, conditions_);
    if (!weakness.violation) return {weakness.is_known, std::nullopt};
    const Violation& by = *weakness.violation;
    return {true, ClosedPair{reach(graph, by.u, by.shared_faults | by.u_faults),
                             reach(graph, by.v, by.shared_faults | by.v_faults), by.shared_faults}};
  }

 private:
  Condition condition_;
  std::uint32_t f_;
  std::uint64_t graphs_left_;
  const StudyConditions& conditions_;
  std::optional<ClosedSets> sets_ = {};
};

// U and V break the condition, with F, as long as neither hears so many others that they cannot all be faulty. So every
// answer has edges from enough others into one of them: the fewest edges with all that was required are tried next,
// until a graph breaks nothing. They are then the fewest of all.
class EdgeSearch {
 public:
  EdgeSearch(const Digraph& graph, Shape shape, unsigned steps, const StudyConditions& conditions)
      : graph_(graph), shape_(shape), steps_(steps), conditions_(conditions), solver_(z3_), added_(z3_) {
    for (Node from = 0; from < graph.size(); ++from)
      for (Node to = 0; to < graph.size(); ++to) {
        if (from == to || graph.has(from, to)) continue;
        edges_.emplace_back(from, to);
        added_.push_back(z3_.bool_const((std::to_string(from) + ">" + std::to_string(to)).c_str()));
        solver_.add_soft(!added_.back(), 1);
      }
  }

  // All edges that can be of use are added to `tried`.
  void require(Digraph& tried, const ClosedPair& broken) {
    z3::expr_vector either(z3_);
    if (shape_.apart == 0) {
      require_together(tried, broken, either);
    } else if (shape_.shared > 0 && size_of(broken.u_side) <= shape_.apart) {
      // To all others, U is faulty: whatever F is, it has to hear more than can be.
      const Nodes heard = graph_.into(broken.u_side);
      require_from(tried, graph_.nodes() & ~broken.u_side & ~heard, broken.u_side,
                   shape_.shared + shape_.apart + 1 - size_of(heard), either);
    } else {
      const Nodes faults = widened(broken);
      require_into(tried, broken.u_side, faults, either);
      require_into(tried, broken.v_side & ~faults, faults, either);
    }
    solver_.add(z3::mk_or(either));
  }

  // With the fewest edges that satisfy all that was required. None if stopped, or too hard.
  std::optional<Digraph> next() {
    const unsigned taken = steps_taken();
    if (taken >= steps_) return std::nullopt;
    z3::params limits(z3_);
    limits.set("rlimit", steps_ - taken);
    solver_.set(limits);
    const Interruption interruption(z3_, conditions_);
    try {
      if (solver_.check() == z3::sat) return graph_in(solver_.get_model());
    } catch (const z3::exception&) {  // interrupted
    }
    return std::nullopt;
  }

 private:
  unsigned steps_taken() const {
    const z3::stats counters = solver_.statistics();
    for (unsigned i = 0; i < counters.size(); ++i)
      if (counters.key(i) == "rlimit count") return counters.uint_value(i);
    return 0;  // before the first question
  }

  // The larger F is, the more is required. It may take nodes from V, which stays closed without them.
  Nodes widened(const ClosedPair& broken) const {
    const Nodes heard_by_u = graph_.into(broken.u_side);
    const Nodes outside = graph_.nodes() & ~broken.u_side;
    Nodes faults = broken.shared_faults;
    for (const Nodes from : {heard_by_u & graph_.into(broken.v_side), heard_by_u, outside & ~broken.v_side})
      for_each_node(from & outside & ~faults, [&](Node node) {
        const bool is_last = (broken.v_side & ~faults & ~only(node)) == 0;
        if (size_of(faults) < shape_.shared && !is_last) faults |= only(node);
      });
    return faults;
  }

  // F is fixed: `side` has to hear more than f others.
  void require_into(Digraph& tried, Nodes side, Nodes faults, z3::expr_vector& either) {
    const Nodes heard = graph_.into(side) & ~faults;
    require_from(tried, graph_.nodes() & ~side & ~heard & ~faults, side, shape_.apart + 1 - size_of(heard), either);
  }

  // All faults are shared: both sides together have to hear more than f others, or one the other.
  void require_together(Digraph& tried, const ClosedPair& broken, z3::expr_vector& either) {
    const Nodes both = broken.u_side | broken.v_side;
    const Nodes heard = graph_.into(both);
    require_from(tried, graph_.nodes() & ~both & ~heard, both, shape_.shared + 1 - size_of(heard), either);
    require_from(tried, broken.v_side & ~broken.u_side, broken.u_side, 1, either);
    require_from(tried, broken.u_side & ~broken.v_side, broken.v_side, 1, either);
  }

  // That `into` hears `least` of the nodes `from`, none of which it hears in the graph.
  void require_from(Digraph& tried, Nodes from, Nodes into, std::uint32_t least, z3::expr_vector& either) {
    if (size_of(from) < least) return;
    z3::expr_vector heard(z3_);
    for_each_node(from, [&](Node node) {
      z3::expr_vector edges(z3_);
      for (std::size_t i = 0; i < edges_.size(); ++i) {
        if (edges_[i].first != node || !contains(into, edges_[i].second)) continue;
        edges.push_back(added_[static_cast<int>(i)]);
        tried.add(node, edges_[i].second);
      }
      heard.push_back(z3::mk_or(edges));
    });
    either.push_back(z3::atleast(heard, least));
  }

  Digraph graph_in(const z3::model& model) const {
    Digraph found = graph_;
    for (std::size_t i = 0; i < edges_.size(); ++i)
      if (model.eval(added_[static_cast<int>(i)], true).is_true()) found.add(edges_[i].first, edges_[i].second);
    return found;
  }

  const Digraph& graph_;
  Shape shape_;
  unsigned steps_;  // of all questions together
  const StudyConditions& conditions_;
  z3::context z3_;
  z3::optimize solver_;
  z3::expr_vector added_;
  std::vector<std::pair<Node, Node>> edges_ = {};
};

// `more` without the edges that the condition does not need, each tried once.
Digraph thinned(const Digraph& graph, const Digraph& more, Breaks& breaks) {
  std::vector<std::pair<Node, Node>> kept;
  for (Node from = 0; from < graph.size(); ++from)
    for_each_node(more.out(from) & ~graph.out(from), [&](Node to) { kept.emplace_back(from, to); });
  const auto with = [&](std::size_t left_out) {
    Digraph result = graph;
    for (std::size_t i = 0; i < kept.size(); ++i)
      if (i != left_out) result.add(kept[i].first, kept[i].second);
    return result;
  };
  for (std::size_t i = 0; i < kept.size();) {
    const ClosedSets::Answer answer = breaks.in(with(i));
    if (!answer.is_known) break;
    if (answer.broken_by) {
      ++i;
    } else {
      kept.erase(kept.begin() + static_cast<std::ptrdiff_t>(i));
    }
  }
  return with(kept.size());
}

}  // namespace

MissingEdges find_missing_edges(Condition condition, const Digraph& graph, std::uint32_t f,
                                const MissingEdgesLimits& limits, const StudyConditions& conditions) {
  MissingEdges missing;
  const Weakness complete = find_faults(condition, Digraph::complete(graph.size()), f, conditions);
  if (!complete.is_known || complete.violation) return missing;
  Breaks breaks(condition, graph.size(), f, limits, conditions);
  EdgeSearch search(graph, shape_of(condition, f), limits.solver_steps, conditions);
  std::optional<Digraph> satisfying;
  std::optional<Digraph> tried = graph;
  for (std::uint32_t round = 0; tried && round < limits.rounds; ++round, tried = search.next()) {
    missing.at_least = tried->edge_count() - graph.edge_count();
    // What no edge mends together tells more at a time than the first alone.
    Digraph mended = *tried;
    ClosedSets::Answer answer = breaks.in(mended);
    if (answer.is_known && !answer.broken_by) {
      missing.found = tried;
      return missing;
    }
    for (; answer.broken_by; answer = breaks.in(mended)) search.require(mended, *answer.broken_by);
    if (!answer.is_known) {
      if (const std::optional<Digraph> fewest = search.next())
        missing.at_least = fewest->edge_count() - graph.edge_count();
      break;
    }
    satisfying = mended;
  }
  if (!satisfying) return missing;
  Breaks once_more(condition, graph.size(), f, limits, conditions);
  missing.found = thinned(graph, *satisfying, once_more);
  return missing;
}

}  // namespace parley::directed
