#include "checker/smt/guard_forms.hpp"

#include <algorithm>
#include <iterator>
#include <stdexcept>

namespace parley {
namespace {

constexpr std::size_t kMaxCubes = 4096;
constexpr std::size_t kMaxFormSize = 10'000'000;
constexpr std::size_t kMaxSubsumptionSteps = 50'000'000;

}  // namespace

void GuardForms::charge(std::size_t size) {
  size_ += size;
  if (size_ > kMaxFormSize) throw std::length_error("the guards have too many alternatives");
}

bool GuardForms::is_subsumed(const Cube& cube, const std::vector<Cube>& list) {
  if (comparisons_ > kMaxSubsumptionSteps) return false;
  return std::ranges::any_of(list, [&](const Cube& weaker) {
    auto given = cube.begin();
    for (const auto& [sum, constant] : weaker) {
      for (++comparisons_; given != cube.end() && given->first < sum; ++comparisons_) ++given;
      if (given == cube.end() || given->first != sum || given->second > constant) return false;
    }
    return true;
  });
}

// Weaker cubes come first: they are shorter, or have larger constants.
std::vector<GuardForms::Cube> GuardForms::minimal(std::vector<Cube> cubes) {
  std::ranges::sort(cubes,
                    [](const Cube& a, const Cube& b) { return a.size() != b.size() ? a.size() < b.size() : a > b; });
  std::vector<Cube> kept;
  for (Cube& cube : cubes)
    if (!is_subsumed(cube, kept)) kept.push_back(std::move(cube));
  return kept;
}

std::vector<GuardForms::Cube> GuardForms::product(const std::vector<Cube>& left, const std::vector<Cube>& right) {
  if (left.size() * right.size() > kMaxCubes) throw std::length_error("a guard has too many alternatives");
  std::vector<Cube> result;
  for (const Cube& first : left)
    for (const Cube& second : right) {
      charge(first.size() + second.size());
      Cube& both = result.emplace_back();
      std::ranges::merge(first, second, std::back_inserter(both));
      const auto same_sum = [](const auto& a, const auto& b) { return a.first == b.first; };
      both.erase(std::unique(both.begin(), both.end(), same_sum), both.end());
    }
  return minimal(std::move(result));
}

std::vector<GuardForms::Cube> GuardForms::cubes_of(const Prop& guard) {
  if (guard.kind == PropKind::kAtom) {
    std::vector<std::pair<Symbol, std::int64_t>> sum;
    sum.reserve(guard.atom.terms.size());
    for (const Term& term : guard.atom.terms) sum.emplace_back(term.symbol, term.coefficient);
    const auto [known, added] = numbers_.try_emplace(std::move(sum), sums_.size());
    if (added) sums_.push_back(guard.atom);
    return {Cube{{known->second, guard.atom.constant}}};
  }
  std::vector<Cube> result;
  if (guard.kind == PropKind::kOr || guard.kind == PropKind::kFalse) {
    for (const Prop& child : guard.children) std::ranges::move(cubes_of(child), std::back_inserter(result));
    return minimal(std::move(result));
  }
  result.emplace_back();
  for (const Prop& child : guard.children) result = product(result, cubes_of(child));
  return result;
}

std::vector<LinearExpr> GuardForms::atoms_of(const Cube& cube) {
  std::vector<LinearExpr> atoms;
  for (const auto& [sum, constant] : cube) {
    charge(sums_[sum].terms.size());
    atoms.emplace_back(sums_[sum]).constant = constant;
  }
  return atoms;
}

}  // namespace parley
