#include "checker/inductive/step_solver.hpp"

#include <algorithm>

namespace parley::first_order {
namespace {

constexpr std::size_t kMaxGroundElements = 5;
constexpr std::array<std::size_t, 2> kGroundWork{1'000'000, 20'000'000};  // by turn
constexpr std::size_t kFirstProofWork = 300'000;
constexpr unsigned kLastAttempts = 3;
constexpr std::size_t kSolverWorkWeight = 50;  // about how much longer its unit of work takes

}  // namespace

StepSolver::StepSolver(const Model& model, const Resources& resources)
    : model_(model), resources_(resources), solver_(model, resources), sizes_(uniform_universe(model, 2)) {}

std::size_t StepSolver::work() const {
  return ground_work_ + kSolverWorkWeight * solver_.work();
}

Answer StepSolver::ground(const Query& query, std::size_t turn) {
  std::optional<Grounding>& grounding = groundings_[turn];
  Universe bounds = sizes_;
  for (SortId sort = kFirstDeclaredSort; sort < bounds.size(); ++sort) bounds[sort] += turn;
  if (!grounding || grounding->bounds() != bounds || grounding->crowded()) grounding.emplace(model_, bounds);
  return grounding->solve(query, kGroundWork[turn], ground_work_);
}

Answer StepSolver::prove_from(const Query& query, const std::vector<std::size_t>& lemmas) {
  Query narrow = query;
  narrow.lemmas.clear();
  for (const std::size_t lemma : lemmas) narrow.lemmas.push_back(query.lemmas[lemma]);
  Answer answer = solver_.solve(narrow);
  for (std::size_t& lemma : answer.core) lemma = lemmas[lemma];
  return answer;
}

Answer StepSolver::solve(Query query) {
  query.wants_core = true;
  query.first_work = kFirstProofWork;
  query.attempts = kQuickAttempts;
  Answer answer;
  for (std::size_t turn = 0; turn < groundings_.size() && !answer.run && !resources_.exhausted(); ++turn) {
    answer = ground(query, turn);
    // The lemmas that suffice in a small universe usually do in all, and the others would distract the solver.
    Answer proof;
    if (answer.satisfiable == Satisfiable::kNo) proof = prove_from(query, answer.core);
    if (answer.satisfiable == Satisfiable::kUnknown && turn == 0) proof = solver_.solve(query);
    if (proof.satisfiable == Satisfiable::kNo) return proof;
  }
  if (!answer.run) {
    query.attempts = kLastAttempts;
    answer = solver_.solve(query);
    if (!answer.run) return answer;
    answer.run = solver_.minimize(query, *answer.run);
  }
  for (SortId sort = kFirstDeclaredSort; sort < sizes_.size(); ++sort)
    sizes_[sort] = std::clamp(answer.run->universe[sort], sizes_[sort], kMaxGroundElements);
  return answer;
}

}  // namespace parley::first_order
