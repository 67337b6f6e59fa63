#include "checker/smt/synthesis/candidates.hpp"

#include "checker/smt/synthesis/sketch_evaluator.hpp"
#include "models/automata/folding.hpp"

namespace parley {
namespace {

Formula linear_constraint(const ModelTemplate& model) {
  const std::vector<std::int64_t> ones(model.unknowns().size(), 1);
  const Configuration nowhere;
  std::vector<Formula> parts;
  std::vector<std::size_t> open = model.sketch().assumptions;
  for (std::size_t i = 0; i < open.size(); ++i) {
    const SketchNode& node = model.sketch().nodes[open[i]];
    if (node.op == "&&") open.insert(open.end(), node.operands.begin(), node.operands.end());
    if (node.op == "&&" || node.has_symbol) continue;
    std::set<std::size_t> pinned;
    Formula part = SketchEvaluator(model.sketch(), nowhere, ones, pinned).condition(open[i]);
    if (pinned.empty()) parts.push_back(std::move(part));
  }
  return fold_and(std::move(parts));
}

}  // namespace

CandidateSet::CandidateSet(const ModelTemplate& model, const Limits& limits)
    : sketch_(model.sketch()),
      limits_(limits),
      constraint_(linear_constraint(model)),
      solver_(context_, z3::solver::simple()),
      watch_(context_, limits) {
  for (const std::string& name : model.unknowns()) unknowns_.parameters.push_back(context_.int_const(name.c_str()));
  solver_.set("arith.solver", 2U);
  solver_.add(integer_term_of(context_, constraint_, unknowns_));
}

std::optional<std::vector<std::int64_t>> CandidateSet::solve(const z3::expr& condition) {
  z3::expr_vector assumptions(context_);
  assumptions.push_back(condition);
  const z3::check_result answer = solver_.check(assumptions);
  if (answer == z3::unknown || limits_.reached()) throw z3::exception(solver_.reason_unknown().c_str());
  if (answer == z3::unsat) return std::nullopt;
  const z3::model model = solver_.get_model();
  std::vector<std::int64_t> values(unknowns_.parameters.size());
  for (std::size_t i = 0; i < values.size(); ++i)
    if (!model.eval(unknowns_.parameters[i], true).is_numeral_i64(values[i])) throw ArithmeticOverflow();
  return values;
}

std::optional<std::int64_t> CandidateSet::maximum(const z3::expr& term) {
  constexpr std::int64_t kFar = std::int64_t{1} << 30;
  const auto reaches = [&](std::int64_t value) {
    solver_.push();
    const bool found = solve(term >= context_.int_val(value)).has_value();
    solver_.pop();
    return found;
  };
  std::int64_t reached = -kFar;
  std::int64_t missed = kFar;
  if (reaches(missed) || !reaches(reached)) return std::nullopt;
  while (missed - reached > 1) {
    const std::int64_t middle = reached + (missed - reached) / 2;
    (reaches(middle) ? reached : missed) = middle;
  }
  return reached;
}

std::vector<UnknownBounds> CandidateSet::bounds() {
  std::vector<UnknownBounds> result;
  for (const z3::expr& unknown : unknowns_.parameters) {
    const auto negated_low = maximum(-unknown);
    result.push_back({negated_low ? std::optional(-*negated_low) : std::nullopt, maximum(unknown)});
  }
  return result;
}

std::optional<std::vector<std::int64_t>> CandidateSet::pick(const std::vector<UnknownBounds>& box) {
  std::vector<z3::expr> inside{context_.bool_val(true)};
  for (std::size_t i = 0; i < box.size(); ++i) {
    if (const auto low = box[i].low) inside.push_back(unknowns_.parameters[i] >= context_.int_val(*low));
    if (const auto high = box[i].high) inside.push_back(unknowns_.parameters[i] <= context_.int_val(*high));
  }
  return solve(all_of(context_, inside));
}

void CandidateSet::exclude(const std::vector<std::int64_t>& candidate) {
  std::vector<z3::expr> differences;
  for (std::size_t i = 0; i < candidate.size(); ++i) {
    differences.push_back(unknowns_.parameters[i] < context_.int_val(candidate[i]));
    differences.push_back(unknowns_.parameters[i] > context_.int_val(candidate[i]));
  }
  solver_.add(any_of(context_, differences));
}

void CandidateSet::exclude(const Refutation& refutation) {
  solver_.add(!generalize(context_, sketch_, unknowns_, refutation));
}

}  // namespace parley
