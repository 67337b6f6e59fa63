#include "checker/inductive/induction.hpp"

#include <algorithm>
#include <atomic>

namespace parley::first_order {
namespace {

void discharge(Solver& solver, const Query& query, Obligation& obligation) {
  const Deadline begin = Deadline::clock::now();
  obligation.answer = solver.solve(query);
  obligation.seconds += std::chrono::duration<double>(Deadline::clock::now() - begin).count();
  if (obligation.answer.satisfiable != Satisfiable::kNo) return;
  std::vector<std::size_t> used = std::move(obligation.answer.core);
  for (std::size_t& lemma : used) lemma = obligation.assumed[lemma];
  obligation.assumed = used;
}

// The obligations of the remaining invariants that have no proof from the remaining invariants.
std::vector<std::size_t> open_obligations(const Induction& induction) {
  const auto dropped = [&](std::size_t invariant) { return induction.failed[invariant].has_value(); };
  std::vector<std::size_t> open;
  for (std::size_t i = 0; i < induction.obligations.size(); ++i) {
    const Obligation& obligation = induction.obligations[i];
    if (dropped(obligation.invariant)) continue;
    if (obligation.answer.satisfiable != Satisfiable::kNo || std::ranges::any_of(obligation.assumed, dropped))
      open.push_back(i);
  }
  return open;
}

}  // namespace

bool affects(const Transition& transition, const Term& formula) {
  return any_node(formula, [&](const Node& node) { return node.op == Op::kApply && transition.modifies[node.id]; });
}

Query query_of(const Model& model, const Obligation& obligation) {
  const Term& formula = model.invariants[obligation.invariant].formula;
  Query query{{.from_initial = !obligation.transition}};
  if (obligation.transition) {
    query.scenario.steps.push_back({Call{*obligation.transition}});
    query.scenario.facts.push_back({formula});
  }
  query.scenario.facts.push_back({negate(formula), query.scenario.steps.size()});
  for (const std::size_t other : obligation.assumed) query.lemmas.push_back({model.invariants[other].formula});
  return query;
}

Induction check_induction(const Model& model, SolverPool& pool, bool certificates) {
  Induction induction;
  induction.failed.resize(model.invariants.size());
  for (std::size_t invariant = 0; invariant < model.invariants.size(); ++invariant) {
    induction.obligations.push_back({invariant});
    for (std::size_t transition = 0; transition < model.declared_transitions(); ++transition)
      if (affects(model.transitions[transition], model.invariants[invariant].formula))
        induction.obligations.push_back({invariant, transition});
  }
  // Once the whole is known not to be inductive, hard queries must leave time to search for a violation.
  std::atomic<bool> refuted = false;
  bool first_pass = true;
  for (auto open = open_obligations(induction); !open.empty(); open = open_obligations(induction)) {
    pool.for_each(open.size(), [&](Solver& solver, std::size_t i) {
      Obligation& obligation = induction.obligations[open[i]];
      obligation.assumed.clear();
      for (std::size_t other = 0; obligation.transition && other < model.invariants.size(); ++other)
        if (other != obligation.invariant && !induction.failed[other]) obligation.assumed.push_back(other);
      Query query = query_of(model, obligation);
      query.attempts = refuted || first_pass ? kQuickAttempts : kAllAttempts;
      query.wants_core = refuted;
      query.wants_certificate = certificates;
      discharge(solver, query, obligation);
      if (obligation.answer.satisfiable == Satisfiable::kYes) refuted = true;
    });
    for (const std::size_t i : open) {
      const Satisfiable answer = induction.obligations[i].answer.satisfiable;
      std::optional<std::size_t>& failed = induction.failed[induction.obligations[i].invariant];
      if (answer == Satisfiable::kNo || (answer == Satisfiable::kUnknown && first_pass)) continue;
      if (!failed || induction.obligations[*failed].answer.satisfiable == Satisfiable::kUnknown) failed = i;
    }
    first_pass = false;
  }
  return induction;
}

}  // namespace parley::first_order
