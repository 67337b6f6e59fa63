#include "checker/inductive/sample.hpp"

#include <algorithm>

namespace parley::first_order {
namespace {

constexpr std::size_t kMaxMatchWork = 500'000;

}  // namespace

Sample::Sample(const Model& model, const std::vector<Predicate>& predicates, Batch batch)
    : model_(model),
      predicates_(predicates),
      batch_(std::move(batch)),
      tables_(predicates.size()),
      columns_(predicates.size()) {
  for (const LaneTable& table : batch_.packed) columns_ += table.size() * (1 + batch_.states.size());
}

LaneTable Sample::tabulate(const Predicate& predicate) const {
  std::size_t entries = 1;
  for (const SortId sort : predicate.domain) entries *= universe()[sort];
  LaneTable table(entries);
  if (batch_.states.empty()) {
    LaneEvaluator evaluator(model_, universe(), batch_.packed, batch_.packed);
    for (std::size_t entry = 0; entry < entries; ++entry) {
      for (std::size_t i = predicate.domain.size(), rest = entry; i-- > 0; rest /= universe()[predicate.domain[i]])
        evaluator.bind(predicate.parameters[i], rest % universe()[predicate.domain[i]]);
      const Lanes lanes = evaluator.holds(*predicate.formula, used());
      if (!evaluator.exhausted()) table[entry] = lanes;
    }
    return table;
  }
  Evaluator evaluator(model_, universe());
  for (std::size_t entry = 0; entry < entries; ++entry) {
    const std::vector<Value> tuple = tuple_at(universe(), predicate.domain, entry);
    for (std::size_t i = 0; i < tuple.size(); ++i) evaluator.bind(predicate.parameters[i], tuple[i]);
    for (std::size_t i = 0; i < batch_.states.size(); ++i)
      if (evaluator.evaluate(predicate.formula, batch_.states[i]) == 1)
        for (std::size_t lane = i; lane < Lanes::kCount; lane += batch_.states.size())
          table[entry] |= Lanes::only(lane);
  }
  return table;
}

// Completes next the literal that lacks the fewest variables. Relations are sparse, so positive literals prune best.
Matcher::Matcher(const Cube& cube) : sorts_(cube.variables), stages_(1), values_(sorts_.size()) {
  for (auto sort = sorts_.begin(); sort != sorts_.end(); ++sort)
    first_.push_back(static_cast<std::size_t>(std::count(sorts_.begin(), sort, *sort)));
  const auto unbound = [&](std::size_t variable) { return std::ranges::count(order_, variable) == 0; };
  for (std::vector<Literal> waiting = cube.literals; !waiting.empty();) {
    const auto next = std::ranges::min_element(waiting, {}, [&](const Literal& literal) {
      return std::ranges::count_if(literal.arguments, unbound) * (literal.positive ? 2 : 3);
    });
    for (const std::size_t variable : next->arguments)
      if (unbound(variable)) order_.push_back(variable);
    stages_.resize(order_.size() + 1);
    stages_.back().push_back(std::move(*next));
    waiting.erase(next);
  }
}

Lanes Matcher::match(Sample& sample, std::size_t& work) {
  std::size_t spent = 0;
  const Lanes lanes = extend(sample, 0, sample.used(), spent);
  work += spent;
  return lanes;
}

Lanes Matcher::extend(Sample& sample, std::size_t bound, Lanes among, std::size_t& work) {
  for (const Literal& literal : stages_[bound]) {
    ++work;
    among &= sample.where(literal, values_);
    if (!among) return among;
  }
  if (bound == order_.size()) return among;
  const std::size_t variable = order_[bound];
  const std::size_t elements = sample.universe()[sorts_[variable]];
  for (std::size_t i = 0, value = first_[variable]; i < elements && work < kMaxMatchWork; ++i, ++value) {
    if (value >= elements) value = 0;
    values_[variable] = value;
    if (const Lanes lanes = extend(sample, bound + 1, among, work)) return lanes;
  }
  return {};
}

}  // namespace parley::first_order
